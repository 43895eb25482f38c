//go:build e2e

package movers

import (
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	pt "tramxa/appliance/synthetic"
	"tramxa/replication/fsm"
	"tramxa/replication/province/provincetest"
)

// TestSyntheticMovesAreMatched compares the results with the generator's moves while batches
// arrive. TRAMXA_LONG selects the size of the demo.
func TestSyntheticMovesAreMatched(t *testing.T) {
	o := pt.ProvinceOptions{Seed: 1, Communes: 6, Persons: 700, Months: 24, Signed: -1}
	if os.Getenv("TRAMXA_LONG") != "" {
		o = pt.ProvinceOptions{Seed: 1, Signed: -1}
	}
	w := provincetest.Open(t, pt.NewProvince(o))
	l, checked := New(w.Hub, w.Now), 0
	w.Batch = 200
	// Each station that is not silent sends at least one batch a month.
	batch, chosen := 0, rand.New(rand.NewPCG(1, 2)).Perm(len(w.Places) * int(w.Last-w.First+1))[:100]
	w.OnBatch = func() {
		if batch++; slices.Contains(chosen, batch-1) {
			checked++
			r := must(l.Update(t.Context()))
			got, want := r.Balance, trueBalance(t, w)
			if got.Total != got.ByEvents || [3]int{got.Communes, got.OnTheWay, got.NotLetGo + got.Untraced} != want || want[1]+want[2] != len(r.Waiting) {
				t.Errorf("raft index %d: %+v; the truth is %v", r.Index, got, want)
			}
		}
	}
	for month := w.First; month <= w.Last+1; month++ {
		w.RunUntil(month.Last())
	}
	r := checkAgainstFullPass(t, w, l)
	s := scoreOf(r, w.Truth)
	t.Logf("the balance was compared at %d of %d raft indexes with a batch; at the last: %+v%s", checked, batch, r.Balance, s)
	for kind, planted := range s.planted {
		if found := s.found[kind]; innocent(kind) && found > 0 || !innocent(kind) && found*100 < planted*95 {
			t.Errorf("%s: %d of %d are listed", kind, found, planted)
		}
	}
	if checked != 100 || len(s.planted) != 13 || s.wrong[Move] > 0 || s.wrong[Departure]+s.wrong[Arrival]+s.wrong[Duplicate] > 3 {
		t.Error("too few checks or kinds, or too many false alarms")
	}
	moves := 0
	for _, f := range r.Flows(0) {
		if f.From != "" && f.To != "" {
			moves += f.Persons
		}
	}
	if want := len(r.Moved) + len(r.Waiting) + r.Balance.Settled; moves != want {
		t.Errorf("the table has %d moves between communes, the lists %d", moves, want)
	}
}

// trueBalance computes the balance from the registers and the generator's moves, without matching.
func trueBalance(t *testing.T, w *provincetest.Fixture) (b [3]int) {
	err := w.Hub.View(func(v *fsm.View) error {
		regs, in := registersOf(v), make(map[uint32]int)
		for _, p := range w.Places {
			if err := regs.of(journal.Station(p.Station)).PersonSummaries(func(q *population.Person) bool {
				if q.Active() {
					in[p.Station]++
					b[0]++
				}
				return true
			}); err != nil {
				return err
			}
		}
		for _, c := range w.Truth {
			if in[c.A.Station] == 0 || in[c.B.Station] == 0 || !strings.HasPrefix(string(c.Kind), "mover") && !strings.HasSuffix(string(c.Kind), "only") {
				continue
			}
			from := regs.of(journal.Station(c.A.Station))
			was, arrived := from.Person(c.A.Person), regs.of(journal.Station(c.B.Station)).Person(c.B.Person) != nil
			switch left := was != nil && !was.Active(); {
			case arrived && !left:
				b[2]++
			case left && !arrived && placeOf(from.OriginalEntry(was.Stays[len(was.Stays)-1].ToSeq)).text != "không rõ":
				b[1]++
			}
		}
		return regs.err()
	})
	if err != nil {
		t.Fatal(err)
	}
	return b
}
