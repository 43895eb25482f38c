package registrar_test

import (
	"context"
	"reflect"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
)

// widowed returns the entries that the death form writes: the new head, the death and the widowhood.
func widowed(house, man, wife, child population.ID, on population.Date) []population.Entry {
	return []population.Entry{
		population.HeadChanged{Household: house, Head: wife, Date: on, Relations: []population.MemberRelation{{Person: child, Relation: population.RelChild}}},
		population.Death{Person: man, Date: on},
		population.InformationChanged{Person: wife, Changed: []population.Field{population.FieldMarital}, To: population.Facts{Marital: population.Widowed}, Date: on},
	}
}

// state returns the states of some persons and households, without sequence numbers.
func (s *station) state(ids ...population.ID) (out []any) {
	s.View(func(v *register.View) {
		for _, id := range ids {
			if p := v.Person(id); p != nil {
				p.Last = 0
				out = append(out, *p)
			}
			if h := v.Household(id); h != nil {
				h.Last = 0
				out = append(out, h.Head, h.Closed, len(v.Members(id)))
			}
		}
	})
	return out
}

func same(a, b []any) bool { return reflect.DeepEqual(a, b) }

func TestAnnulActAnnulsAllEntries(t *testing.T) {
	s := newStation(t).withOfficer()
	ctx := context.Background()
	f := s.MustRecord(2, family(population.NewID(mint, 1), 1))
	house, man, wife, child := f.IDs[0], f.IDs[1], f.IDs[2], f.IDs[3]
	before := s.state(f.IDs...)
	a := s.Submit(2, registrar.Command{Key: registrar.Key{Device: 3, Seq: 1}, Entries: widowed(house, man, wife, child, day(2026, 3, 1))})
	if a.Status != registrar.StatusRecorded || len(a.Seqs) != 3 {
		t.Fatalf("%+v", a)
	}
	s.View(func(v *register.View) {
		for _, seq := range a.Seqs {
			act := v.CommandSeqs(seq)
			if lead, e := v.MainEntry(act); len(act) != 3 || lead != a.Seqs[1] || e.Kind() != population.KindDeath {
				t.Errorf("entry %d: act %v led by %d", seq, act, lead)
			}
		}
	})
	gone := s.state(f.IDs...)
	key := registrar.Key{Device: 3, Seq: 2}
	for _, seq := range []uint64{a.Seqs[2], a.Seqs[0]} { // any entry of the act; the second time it is a repeat
		u, err := s.AnnulAct(ctx, 2, key, seq, "ghi nhầm người")
		if err != nil || u.Status != registrar.StatusRecorded || len(u.Seqs) != 1 {
			t.Fatalf("%+v %v", u, err)
		}
		if got := s.state(f.IDs...); !same(before, got) {
			t.Fatalf("before %+v\nafter  %+v", before, got)
		}
		a.Seqs = append(a.Seqs, u.Seqs[0])
	}
	r, err := s.AnnulAct(ctx, 2, registrar.Key{Device: 3, Seq: 3}, a.Seqs[3], "đúng là đã chết")
	if err != nil || r.Status != registrar.StatusRecorded || !same(gone, s.state(f.IDs...)) {
		t.Fatalf("restored: %+v %v", r, err)
	}
}

func TestAnnulActReportsDependentEntries(t *testing.T) {
	s := newStation(t).withOfficer()
	f := s.MustRecord(2, family(population.NewID(mint, 1), 1))
	house, man, wife, child := f.IDs[0], f.IDs[1], f.IDs[2], f.IDs[3]
	a := s.Submit(2, registrar.Command{Key: registrar.Key{Device: 3, Seq: 1}, Entries: widowed(house, man, wife, child, day(2026, 3, 1))})
	left := s.MustRecord(2, population.Departure{Household: house, Persons: []population.ID{wife, child}, Whole: true, Date: day(2026, 3, 5)})
	u, err := s.AnnulAct(context.Background(), 2, registrar.Key{Device: 3, Seq: 2}, a.Seqs[0], "nhầm")
	if err != nil || u.Status != registrar.StatusRefused {
		t.Fatalf("%+v %v", u, err)
	}
	for _, f := range u.Findings {
		t.Logf("%+v (departure is %d)", f, left.Seqs[0])
	}
}

func TestAmendingDateMovesDependentEntries(t *testing.T) {
	s := newStation(t).withOfficer()
	f := s.MustRecord(2, family(population.NewID(mint, 1), 1))
	house, man, wife, child := f.IDs[0], f.IDs[1], f.IDs[2], f.IDs[3]
	a := s.Submit(2, registrar.Command{Key: registrar.Key{Device: 3, Seq: 1}, Entries: widowed(house, man, wife, child, day(2026, 3, 9))})
	cmd := registrar.Command{Key: registrar.Key{Device: 3, Seq: 2}, Entries: []population.Entry{
		population.Amendment{Target: a.Seqs[1], By: population.Death{Person: man, Date: day(2026, 2, 27), Place: 1}}}}
	first := s.Submit(2, cmd)
	if first.Status != registrar.StatusRecorded || len(first.Seqs) != 3 {
		t.Fatalf("%+v", first)
	}
	if again := s.Submit(2, cmd); !again.Repeat {
		t.Fatalf("sent again: %+v", again)
	}
	s.View(func(v *register.View) {
		for _, seq := range a.Seqs {
			if e, _ := v.Entry(seq); e.When() != day(2026, 2, 27) || e.Counted() != population.MonthPeriod(2026, 2) {
				t.Errorf("%v is on %v, counts in %v", e.Kind(), e.When(), e.Counted())
			}
		}
	})
	// What was brought along is amended alone.
	widow := population.InformationChanged{Person: wife, Changed: []population.Field{population.FieldMarital}, To: population.Facts{Marital: population.Widowed}, Date: day(2026, 3, 1)}
	if b := s.MustRecord(2, population.Amendment{Target: a.Seqs[2], By: widow}); len(b.Seqs) != 1 {
		t.Errorf("%+v", b)
	}
}

// The active record must stay canonical, regardless of argument order and age, and Unmerge must
// restore the previous state.
func TestMergeKeepsActiveRecord(t *testing.T) {
	ctx := context.Background()
	for _, swapped := range []bool{false, true} {
		s := newStation(t).withOfficer()
		f := s.MustRecord(2, family(population.NewID(mint, 1), 1))
		house, old := f.IDs[0], f.IDs[3]
		s.MustRecord(2, population.Departure{Household: house, Persons: []population.ID{old}, Date: day(2026, 2, 1)})
		back := population.Arrival{Household: house, Date: day(2026, 3, 1), Member: population.Member{Relation: population.RelOther,
			Facts: population.Facts{Name: "Nguyễn Thị Chị", Sex: population.Female, Born: population.Date{Year: 2012}}}}
		b := s.Submit(2, registrar.Command{Entries: []population.Entry{back}})
		if b.Status != registrar.StatusAsk || b.Findings[0].Rule != "X09" || b.Findings[0].About[0] != old {
			t.Fatalf("the one who left is not thought of: %+v", b)
		}
		b = s.Submit(2, registrar.Command{Entries: []population.Entry{back}, Confirm: []population.Confirmation{{Rule: "X09", Reason: "người khác"}}})
		before := s.state(house, old, b.IDs[0])
		keep, other := old, b.IDs[0]
		if swapped {
			keep, other = other, keep
		}
		key := registrar.Key{Device: 3, Seq: 1}
		for range 2 {
			if a, err := s.Merge(ctx, 2, key, keep, other, ""); err != nil || a.Status != registrar.StatusRecorded {
				t.Fatalf("%+v %v", a, err)
			}
		}
		if p, q := s.person(b.IDs[0]), s.person(old); !p.Active() || q.Same != p.ID {
			t.Fatalf("the living: %+v\nthe other: %+v", p, q)
		}
		for range 2 {
			if a, err := s.Unmerge(ctx, 2, registrar.Key{Device: 3, Seq: 2}, keep, other, "hai chị em"); err != nil || a.Status != registrar.StatusRecorded {
				t.Fatalf("%+v %v", a, err)
			}
		}
		if after := s.state(house, old, b.IDs[0]); !same(before, after) {
			t.Errorf("before %+v\nafter  %+v", before, after)
		}
	}
}

func TestMarkDistinct(t *testing.T) {
	ctx := context.Background()
	s := newStation(t).withOfficer()
	f := s.MustRecord(2, family(population.NewID(mint, 1), 1))
	g := s.MustRecord(2, family(population.NewID(mint, 1), 2))
	before := s.state(append(f.IDs, g.IDs...)...)
	a, err := s.MarkDistinct(ctx, 2, registrar.Key{Device: 3, Seq: 1}, f.IDs[1], g.IDs[1], "hai anh em họ") // both are heads
	if err != nil || a.Status != registrar.StatusRecorded || len(a.Seqs) != 2 {
		t.Fatalf("%+v %v", a, err)
	}
	if after := s.state(append(f.IDs, g.IDs...)...); !same(before, after) {
		t.Errorf("before %+v\nafter  %+v", before, after)
	}
	// The one who is head stays, for the household needs one.
	if a, err := s.Merge(ctx, 2, registrar.Key{Device: 3, Seq: 2}, f.IDs[3], f.IDs[1], ""); err != nil || a.Status != registrar.StatusRecorded {
		t.Fatalf("%+v %v", a, err)
	}
	if p := s.person(f.IDs[1]); !p.Active() {
		t.Errorf("%+v", p)
	}
}
