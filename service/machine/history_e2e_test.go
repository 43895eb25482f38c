//go:build e2e

package machine_test

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"testing"

	"tramxa/appliance/lib/vfs/crashfs"
	"tramxa/service/machine"
)

// TestHistoryIsPureAndBounded applies random observations and checks that the old value is
// unchanged, the size is bounded and the file round-trips.
func TestHistoryIsPureAndBounded(t *testing.T) {
	rng := rand.New(rand.NewPCG(3, 4))
	disk := crashfs.New(crashfs.Options{})
	w, aside, err := machine.OpenHistoryFile(disk, "/machine.json")
	if err != nil || aside != nil {
		t.Fatal(err, aside)
	}
	for i := range 600 {
		before := w.History()
		copied := fmt.Sprintf("%+v", before)
		if err := w.Observe(randomObservation(rng, i)); err != nil {
			t.Fatal(err)
		}
		if fmt.Sprintf("%+v", before) != copied {
			t.Fatalf("step %d changed the history before", i)
		}
		if h := w.History(); len(h.Boots) > 16 || len(h.Days) > 120 {
			t.Fatalf("step %d: %d boots, %d days", i, len(h.Boots), len(h.Days))
		}
	}
	again, aside, err := machine.OpenHistoryFile(disk, "/machine.json")
	if err != nil || aside != nil || !reflect.DeepEqual(again.History(), w.History()) {
		t.Errorf("read back: %v, %v\n%+v\n%+v", err, aside, again.History(), w.History())
	}
}
