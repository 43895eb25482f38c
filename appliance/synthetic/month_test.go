package synthetic_test

import (
	"io"
	"slices"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/synthetic"
)

// book is a minimal register: all entries of each entity.
type book struct {
	seq  uint64
	live map[population.Ref][]population.LiveEntry
}

func (b *book) add(e population.Entry) {
	b.seq++
	for _, r := range e.Refs() {
		b.live[r] = append(b.live[r], population.LiveEntry{Seq: b.seq, Entry: e})
	}
}

// replay returns a commune and everything it emitted in some months.
func replay(t testing.TB, o synthetic.Options, months int) (*synthetic.Commune, *book, []synthetic.Event) {
	t.Helper()
	c := synthetic.New(o)
	b := &book{live: make(map[population.Ref][]population.LiveEntry)}
	for _, h := range c.Households {
		b.add(h)
	}
	var all []synthetic.Event
	for i, p := 0, population.PeriodOf(c.Options().Start); i < months; i, p = i+1, p.Next() {
		for _, e := range c.GenerateMonth(p) {
			b.add(e.Entry)
			all = append(all, e)
		}
	}
	return c, b, all
}

// Folding the emitted entries must give the state of the generator's independent model.
func TestFoldAgreesWithTheGenerator(t *testing.T) {
	for name, o := range map[string]synthetic.Options{
		"clean":      {Seed: 21, Persons: 4000},
		"errors":     {Seed: 22, Persons: 4000, Errors: synthetic.TypicalErrorRates()},
		"industrial": {Seed: 23, Persons: 4000, Flavour: synthetic.DongNai, Errors: synthetic.ErrorRates{Late: 0.6}},
	} {
		t.Run(name, func(t *testing.T) {
			c, b, _ := replay(t, o, 36)
			believed := make(map[population.ID]synthetic.Resident)
			heads := make(map[population.ID]population.ID)
			for l := range c.Residents() {
				believed[l.ID] = l
				if l.Relation == population.RelHead {
					if heads[l.Household] != 0 {
						t.Errorf("household %v has two heads", l.Household)
					}
					heads[l.Household] = l.ID
				}
			}
			active := 0
			for ref, live := range b.live {
				switch ref.Type {
				case population.TypePerson:
					p := population.FoldPerson(ref.ID, live)
					l, in := believed[ref.ID]
					if p.Active() != in {
						t.Fatalf("person %v: in the book %v, believed %v", ref.ID, p.Active(), in)
					}
					if !in {
						continue
					}
					active++
					if p.Household() != l.Household || p.Relation != l.Relation || p.Facts != l.Facts {
						t.Fatalf("person %v:\nfold     %v %v %+v\nbelieved %v %v %+v", ref.ID, p.Household(), p.Relation, p.Facts, l.Household, l.Relation, l.Facts)
					}
				case population.TypeHousehold:
					h := population.FoldHousehold(ref.ID, live)
					if h.Closed != (heads[ref.ID] == 0) || !h.Closed && h.Head != heads[ref.ID] {
						t.Fatalf("household %v: head %v closed %v, believed %v", ref.ID, h.Head, h.Closed, heads[ref.ID])
					}
				}
			}
			if active != c.PersonCount() || active < 3000 {
				t.Errorf("%d in the fold, %d believed", active, c.PersonCount())
			}
		})
	}
}

// P(end) = P(start) + births − deaths + in − out + scope corrections.
func TestMonthsBalance(t *testing.T) {
	c := synthetic.New(synthetic.Options{Seed: 31, Persons: 8000, Errors: synthetic.TypicalErrorRates()})
	for i, p := 0, population.PeriodOf(c.Options().Start); i < 12; i, p = i+1, p.Next() {
		before, change := c.PersonCount(), 0
		for _, e := range c.GenerateMonth(p) {
			if e.Entry.Counted() != p {
				t.Errorf("%v counts in %v, want %v", e.Entry.Kind(), e.Entry.Counted(), p)
			}
			change += delta(e.Entry)
		}
		if c.PersonCount() != before+change {
			t.Errorf("%v: %d persons, want %d", p, c.PersonCount(), before+change)
		}
	}
}

func delta(e population.Entry) int {
	switch e := e.(type) {
	case population.Birth, population.Arrival:
		return 1
	case population.Death:
		return -1
	case population.Departure:
		return -len(e.Persons)
	case population.ScopeCorrection:
		if e.Scope == population.ScopeMissed {
			return 1
		}
		return -1
	}
	return 0
}

// No event is reported before it happens, the events of one command share a day, and about one
// in ten is a month or more late.
func TestEventsComeInOrderAndSomeLate(t *testing.T) {
	_, _, events := replay(t, synthetic.Options{Seed: 41, Persons: 20_000}, 24)
	late, act := 0, -1
	for i, e := range events {
		if i > 0 && e.Day.Days() < events[i-1].Day.Days() {
			t.Fatalf("event %d is known before the one before it", i)
		}
		if w := e.Entry.When(); e.Day.Before(w) == population.Yes {
			t.Errorf("%v known on %v, happened on %v", e.Entry.Kind(), e.Day, w)
		}
		if e.Command == act && e.Day != events[i-1].Day {
			t.Error("one act on two days")
		}
		act = e.Command
		if e.Late {
			late++
		}
	}
	if part := float64(late) / float64(len(events)); part < 0.04 || part > 0.13 {
		t.Errorf("%.3f of the entries are late, want about 0.1", part)
	}
	_, _, none := replay(t, synthetic.Options{Seed: 41, Persons: 5000, Errors: synthetic.ErrorRates{Late: -1}}, 6)
	if slices.ContainsFunc(none, func(e synthetic.Event) bool { return e.Late }) {
		t.Error("late entries although none were asked for")
	}
}

// A command has at most sixteen entries.
func TestCommandsFitEntryLimit(t *testing.T) {
	_, _, events := replay(t, synthetic.Options{Seed: 51, Persons: 20_000, Errors: synthetic.TypicalErrorRates()}, 12)
	n := 0
	for i, e := range events {
		if i > 0 && e.Command != events[i-1].Command || i > 0 && e.Entry.Counted() != events[i-1].Entry.Counted() {
			n = 0
		}
		if n++; n > 16 {
			t.Fatalf("act %d has more than 16 entries", e.Command)
		}
	}
}

// WriteCSV must not affect later months.
func TestWritingTheSpreadsheetChangesNothing(t *testing.T) {
	o := synthetic.Options{Seed: 72, Persons: 2000}
	plain, written := synthetic.New(o), synthetic.New(o)
	if _, _, err := written.WriteCSV(io.Discard, synthetic.CSVOptions{BrokenShare: 0.1}); err != nil {
		t.Fatal(err)
	}
	for i, p := 0, population.PeriodOf(plain.Options().Start); i < 6; i, p = i+1, p.Next() {
		a, b := plain.GenerateMonth(p), written.GenerateMonth(p)
		if !slices.EqualFunc(a, b, func(x, y synthetic.Event) bool {
			return slices.Equal(encode(t, x.Entry), encode(t, y.Entry))
		}) {
			t.Fatalf("%v differs", p)
		}
	}
}

func TestMonthsAreDrawnOnce(t *testing.T) {
	c := synthetic.New(synthetic.Options{Seed: 71, Persons: 3000})
	p := population.PeriodOf(c.Options().Start)
	if got := c.GenerateMonth(p - 1); got != nil {
		t.Error("entries before the start")
	}
	if got := c.GenerateMonth(p); len(got) == 0 {
		t.Error("no entries in the first month")
	}
	if got := c.GenerateMonth(p); got != nil {
		t.Error("a month drawn twice")
	}
}
