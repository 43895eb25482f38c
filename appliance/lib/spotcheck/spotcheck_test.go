package spotcheck

import (
	"slices"
	"testing"
)

func TestSharesCoverEverybody(t *testing.T) {
	for _, n := range []int{0, 1, 499, 500, 27_001} {
		seen := make([]bool, n)
		for day := range 55 {
			share := Share(seen, 20_000+day)
			if len(share) > 500 {
				t.Fatalf("got a share of %d, want at most 500", len(share))
			}
			for i := range share {
				share[i] = true
			}
		}
		if i := slices.Index(seen, false); i >= 0 {
			t.Errorf("got no check of element %d of %d, want one", i, n)
		}
	}
}
