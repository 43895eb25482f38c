package main

import (
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/service/update"
)

// TestDataLevelCoversEntryKinds checks that a released data level gets no new entry kind and
// that no kind is above the newest level. Rollback depends on both. See 'go doc
// ./service/update'.
func TestDataLevelCoversEntryKinds(t *testing.T) {
	t.Parallel()
	// lastKind[n-1] is the highest kind of released level n. A release appends its level.
	lastKind := []population.Kind{25, 42, 42, 42, 49, 51}
	f := update.ThisFormats
	if f.Reads[1] != register.FoldVersion || f.Writes > f.Reads[1] || f.Reads[1] > len(lastKind)+1 || population.Version != 1 {
		t.Errorf("formats %+v do not match fold version %d, entry version %d and %d released levels", f, register.FoldVersion, population.Version, len(lastKind))
	}
	for _, k := range population.Kinds() {
		want := 1
		for _, last := range lastKind {
			if k > last {
				want++
			}
		}
		if k.Level() != want || want > f.Reads[1] {
			t.Errorf("kind %s has level %d, want %d; this source reads up to level %d", k, k.Level(), want, f.Reads[1])
		}
	}
}
