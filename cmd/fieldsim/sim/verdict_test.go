//go:build e2e

package sim

import (
	"strings"
	"testing"
)

// TestHarmlessFaultIsGreen keeps rule 7 from being met by stations that are always red.
func TestHarmlessFaultIsGreen(t *testing.T) {
	story, err := Parse(strings.NewReader("seed 1\nkill 1 1\npull-disk 2 1\n"))
	if err != nil {
		t.Fatal(err)
	}
	inChild(t, func(o Options) {
		if played, err := Run(t.Context(), story, o); err != nil {
			t.Fatalf("got %v, want no violation in\n%s", err, played)
		}
		for _, verdict := range []string{"green after a fault", "red after a fault"} {
			if o.Counts.Steps[verdict][done] == 0 {
				t.Errorf("got no station %s, want one", verdict)
			}
		}
	})
}
