package movers

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"reflect"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	pt "tramxa/appliance/synthetic"
	"tramxa/replication/fsm"
	"tramxa/replication/province/provincetest"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func lineOf(s pt.PersonRef) PersonRef { return PersonRef{journal.Station(s.Station), s.Person} }

// score is how a result compares with the truth.
type score struct {
	planted, found map[pt.TruthKind]int
	wrong          map[Kind]int // false alarms
}

func scoreOf(r *Result, truth []pt.GroundTruth) score {
	type key struct {
		kind Kind
		who  pair
	}
	keyOf := func(kind Kind, a, b PersonRef) key {
		return key{kind, map[Kind]pair{Move: {a, b}, Departure: {a}, Arrival: {b}, Duplicate: pairOf(a, b)}[kind]}
	}
	said := make(map[key]bool)
	for _, c := range slices.Concat(r.Moved, r.Waiting, r.Doubts) {
		said[keyOf(c.Kind, c.From.PersonRef, c.To.PersonRef)] = true
	}
	s := score{map[pt.TruthKind]int{}, map[pt.TruthKind]int{}, map[Kind]int{}}
	for _, c := range truth {
		family, _, _ := strings.Cut(string(c.Kind), "_")
		k := keyOf(map[string]Kind{"mover": Move, "departure": Departure, "out": Departure, "arrival": Arrival, "double": Duplicate, "namesake": Duplicate}[family], lineOf(c.A), lineOf(c.B))
		if !c.Over {
			if s.planted[c.Kind]++; said[k] {
				s.found[c.Kind]++
			}
		}
		if !innocent(c.Kind) {
			delete(said, k)
		}
	}
	for k := range said {
		s.wrong[k.kind]++
	}
	return s
}

func innocent(k pt.TruthKind) bool {
	return k == pt.OutOfProvince || k == pt.Namesake || k == pt.NamesakeChild
}

func (s score) String() (text string) {
	for _, k := range slices.Sorted(maps.Keys(s.planted)) {
		text += fmt.Sprintf("\n%-17s planted %5d, listed %5d", k, s.planted[k], s.found[k])
	}
	return text + fmt.Sprintf("\nfalse alarms: %d moves, %d departures, %d arrivals, %d doubts", s.wrong[Move], s.wrong[Departure], s.wrong[Arrival], s.wrong[Duplicate])
}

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

// checkAgainstFullPass compares an incrementally updated Matcher with a new one.
func checkAgainstFullPass(t *testing.T, w *provincetest.Fixture, l *Matcher) *Result {
	t.Helper()
	r, anew := must(l.Update(t.Context())), *must(New(w.Hub, w.Now).Update(t.Context()))
	if anew.Index, anew.Map = r.Index, r.Map; !reflect.DeepEqual(r, &anew) {
		t.Errorf("step by step %+v, at once %+v", r.Balance, anew.Balance)
	}
	return r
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

// BenchmarkProvince measures the pass after one departure, with TRAMXA_COMMUNES communes of
// 11,112 persons and a year of events. 135 communes make 1.5 million persons.
func BenchmarkProvince(b *testing.B) {
	communes, _ := strconv.Atoi(os.Getenv("TRAMXA_COMMUNES"))
	p := pt.NewProvince(pt.ProvinceOptions{Seed: 2, Communes: max(communes, 2), Persons: 11_112, Months: 12, Signed: -1})
	for _, place := range p.Places { // health entries are numerous and irrelevant here
		place.Commands = slices.DeleteFunc(place.Commands, func(a pt.Command) bool { return population.GroupOf(a.Entries[0]) == population.Health })
	}
	w := provincetest.Open(b, p)
	w.RunUntil(w.Today)
	for _, place := range p.Places {
		place.Commands = nil
	}
	l, began := New(w.Hub, w.Now), time.Now()
	r := must(l.Update(b.Context()))
	fmt.Printf("first pass %v; %d pairs; %+v%s\n", time.Since(began), len(l.pairs), r.Balance, scoreOf(r, w.Truth))
	began = time.Now()
	fmt.Printf("%d letters in %v\n", must(l.NotifyStations(b.Context())), time.Since(began))
	for i := 0; b.Loop(); i++ {
		w.Write(1, population.Departure{Persons: []population.ID{l.books[1].lines[i].id}, ToUnit: 99002, Date: w.Today, Period: w.Last + 1})
		must(l.Update(b.Context()))
	}
	if err := w.Hub.Close(); err != nil { // its caches and compactions would blur the count
		b.Fatal(err)
	}
	with := liveHeap()
	*l = Matcher{}
	b.ReportMetric((with-liveHeap())/1e6, "MB-kept")
	runtime.KeepAlive(w)
}

func liveHeap() float64 {
	var m runtime.MemStats
	runtime.GC()
	runtime.GC()
	runtime.ReadMemStats(&m)
	return float64(m.HeapAlloc)
}
