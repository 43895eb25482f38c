package quality

import (
	"os"
	"testing"
)

// TestDuplicatesAreFound checks the detection rate on communes that were not used for tuning.
func TestDuplicatesAreFound(t *testing.T) {
	persons, seeds := 3000, []int64{2}
	if os.Getenv("TRAMXA_LONG") != "" {
		persons, seeds = 27000, []int64{2, 3, 4}
	}
	for _, seed := range seeds {
		if seed == WeightsSeed {
			t.Fatal("measured on the commune on which the weights were set")
		}
		list, err := Measure(t.Context(), t.TempDir(), seed, persons)
		if err != nil {
			t.Fatal(err)
		}
		of := make(map[Fault]Result)
		for _, r := range list {
			t.Logf("seed %d: %+v", seed, r)
			of[r.Kind] = r
		}
		share := func(f Fault, least float64) {
			if r := of[f]; r.Planted == 0 || float64(r.Found) < least*float64(r.Planted) {
				t.Errorf("seed %d: %s: found %d of %d, want %.0f %%", seed, f, r.Found, r.Planted, 100*least)
			}
		}
		share(Duplicate, 0.97)
		share(DuplicateHousehold, 0.9) // all of its members
		share(MissedChild, 0.9)
		if r := of[Duplicate]; float64(r.Found) < 0.95*float64(r.Found+r.FalseAlarms) {
			t.Errorf("seed %d: %d false alarms beside %d doubles found", seed, r.FalseAlarms, r.Found)
		}
	}
}
