package submissions

import (
	"encoding/json"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"tramxa/appliance/fieldwork/round"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/synthetic"
	"tramxa/replication/province/provincetest"
	"tramxa/replication/province/staff"
)

func TestPageDoesNotWaitForCount(t *testing.T) {
	w := provincetest.New(t, synthetic.ProvinceOptions{Seed: 1, Communes: 1, Persons: 30, Months: 1, Signed: -1, Punctual: true})
	d := round.Template(round.HealthCheck, 2020) // too old to be counted unless a page asks
	d.ID, d.Province, d.Sample = "tinh-cu", true, 5
	definition, err := d.Encode()
	must(t, err)
	var ids []population.ID
	must(t, w.Hub.Register(1, func(v *register.View) error {
		ids = v.PersonIDs()[:5]
		return nil
	}))
	w.Write(1, population.RoundChanged{Round: d.ID, Step: population.RoundOpened, Date: w.Today, Definition: definition, Frame: 30},
		population.RoundChanged{Round: d.ID, Step: population.RoundListed, Date: w.Today, Parts: []population.RollPart{{Subjects: ids}}})
	answer := func(i int) {
		w.Write(1, population.RoundAnswered{Round: d.ID, Person: ids[i], State: round.Answered, Date: w.Today,
			Values: []population.RoundValue{{Question: round.Examined, Value: "0"}}})
	}
	exceedBudget := func() {
		other := population.RoundAnswered{Round: "khac", Person: ids[4], State: round.Absent, Date: w.Today}
		for range 10 {
			w.Write(1, slices.Repeat([]population.Entry{other}, pageBudget/10)...)
		}
	}
	const unknown = -1
	page := func(when string, answers int, counting bool, at time.Time) {
		t.Helper()
		r, err := PeekRound(t.Context(), FromHub(w.Hub), staff.AtConsole, d.ID)
		must(t, err)
		got := unknown
		if r.Result != nil {
			got = r.Result.Total.States[round.Answered]
		}
		if got != answers || r.Counting != counting || (r.Parts[0].State == RoundCounting) != counting || !r.CountedAt.Equal(at) {
			t.Fatalf("%s: got %d answers, the state %s and the time %v; want %d, counting %v and %v", when, got, r.Parts[0].State, r.CountedAt, answers, counting, at)
		}
	}
	restart := func() { clear(roundCacheOf(w.Hub).books) }
	updater := roundUpdater{h: w.Hub}

	answer(0)
	exceedBudget()
	must(t, updater.step(t.Context()))
	must(t, updater.step(t.Context()))
	page("never counted", unknown, true, time.Time{})
	must(t, updater.step(t.Context()))
	page("counted in the background", 1, false, time.Time{})
	restart()
	must(t, updater.step(t.Context()))
	if n := len(roundCacheOf(w.Hub).books); n != 0 {
		t.Errorf("got %d visited registers although nothing has changed, want 0", n)
	}
	answer(1)
	page("one answer after a restart", 2, false, time.Time{})

	counted := w.Now()
	w.SetDay(w.Today.AddDays(1))
	answer(2)
	exceedBudget()
	restart()
	page("many records after a restart", 2, true, counted)
	r, err := ReadRound(t.Context(), FromHub(w.Hub), staff.AtConsole, d.ID)
	must(t, err)
	if r.Counting || r.Result.Total.States[round.Answered] != 3 {
		t.Errorf("got %v and counting %v for a command, want 3 current answers", r.Result.Total.States, r.Counting)
	}
	w.Write(1, population.RoundChanged{Round: d.ID, Step: population.RoundClosed, Date: w.Today})
	page("closed", 3, true, w.Now())

	file := w.Hub.Derived().File("1." + countFile(d.ID))
	good, err := os.ReadFile(file)
	must(t, err)
	for when, at := range map[string]int{"another history": 7, "damaged figures": len(good) / 2} {
		data := slices.Clone(good)
		data[at] ^= 2
		must(t, os.WriteFile(file, data, 0o600))
		restart()
		page(when, unknown, true, time.Time{})
	}
}

func TestRollsOfAllCommunesAreBounded(t *testing.T) {
	var c roundCache
	books := make([]bookRounds, 135)
	for i := range books {
		c.keep(&books[i], c.rollsOf(&books[i]), 20<<20) // ten rounds of 27,000 persons
	}
	for i := range books {
		if got, want := books[i].rolls != nil, i >= 132; got != want {
			t.Errorf("commune %d: got cached %v, want %v", i, got, want)
		}
	}
}

const goldenCount = `{"Version":1,"Seq":7,"Day":9,"Share":"23764","At":"2026-10-20T03:00:00Z",` +
	`"Whole":{"frame":3,"covered":3,"total":{"states":[2,1,0,0,0]}},"Communes":{"23764":{"states":[2,1,0,0,0]}}}`

func TestStoredCountFormat(t *testing.T) {
	var c storedCount
	must(t, c.read(strings.NewReader(goldenCount)))
	if got, err := json.Marshal(c); err != nil || string(got) != goldenCount {
		t.Errorf("got %s and %v, want %s", got, err, goldenCount)
	}
	if c.read(strings.NewReader(`{"Version":2}`)) == nil {
		t.Error("got no error for version 2, want one")
	}
}

func FuzzStoredCount(f *testing.F) {
	f.Add(goldenCount)
	f.Fuzz(func(t *testing.T, text string) {
		var c storedCount
		if c.read(strings.NewReader(text)) == nil && c.Whole != nil {
			new(round.Result).Add(c.Whole)
		}
	})
}
