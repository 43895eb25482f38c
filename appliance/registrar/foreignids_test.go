package registrar_test

import (
	"errors"
	"math"
	"slices"
	"testing"

	"tramxa/appliance/exchange/unmatched"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
)

// TestForeignIDs receives a couple by handover, with ids that may collide with local ones.
func TestForeignIDs(t *testing.T) {
	own := func(n uint32) population.ID { return population.NewID(mint, n) }
	far := func(n uint32) population.ID { return population.NewID(mint+1, n) }
	s := newStation(t).withOfficer()
	if err := s.store.RaiseLevel(2); err != nil {
		t.Fatal(err)
	}
	area := own(1)
	residents := s.MustRecord(2, family(area, 1)).IDs // the household, then three persons
	s.MustRecord(2, population.ContraceptionStarted{Person: residents[2], Method: 1, How: 1, Date: day(2026, 2, 1)})
	names := map[population.ID]string{}
	for _, id := range residents[1:] {
		names[id] = s.person(id).Name
	}
	for i, c := range []struct {
		what       string
		man, woman population.ID
		given      string
		kept       bool
	}{
		{"residents' ids", residents[1], residents[2], "Ân", false},
		{"ids of the area and a household", area, residents[0], "Bích", false},
		{"the next ids of this station", own(13), own(14), "Cầm", false},
		{"later ids of this station", own(900), own(901), "Dũ", false},
		{"unused foreign ids", far(1), far(2), "Gấm", true},
		{"the same foreign ids from a third province", far(1), far(2), "Hợi", false},
	} {
		year := uint16(1980 + 2*i)
		item := unmatched.Item{Number: uint64(i + 1), Kind: unmatched.Coming, Unit: uint32(26041 + i), Place: "Xã Xa", Date: day(2026, 3, 1), Slip: own(4), Theirs: []unmatched.Person{
			{ID: c.man, Name: "Vi Văn " + c.given, Sex: population.Male, Born: day(1970, 1, i+1), Marital: population.Married, Spouse: c.woman},
			{ID: c.woman, Name: "Lò Thị " + c.given, Sex: population.Female, Born: population.Date{Year: year}, Marital: population.Married, Spouse: c.man, Method: 5, Since: day(2025, 1, 1)},
		}}
		cmd := registrar.Command{Key: registrar.Key{Device: 3, Seq: uint64(i + 1)}, ConfirmAll: "theo thư"}
		s.View(func(v *register.View) {
			rest, _ := item.Remaining(v)
			if len(rest.Theirs) != 2 {
				t.Fatalf("%s: the item offers %+v", c.what, rest.Theirs)
			}
			cmd.Entries = rest.Accept(v, unmatched.AcceptOptions{Area: area, Date: day(2026, 3, 2),
				Relations: map[population.ID]population.Code{c.man: population.RelHead, c.woman: population.RelSpouse}})
		})
		a := s.Submit(2, cmd)
		if a.Status != registrar.StatusRecorded {
			t.Fatalf("%s: %+v", c.what, a)
		}
		if again := s.Submit(2, cmd); !again.Repeat || !slices.Equal(again.IDs, a.IDs) {
			t.Errorf("%s: sent twice: %+v, want %+v", c.what, again, a)
		}
		s.View(func(v *register.View) {
			ids := v.Members(a.IDs[0])
			man, woman := v.Person(ids[0]), v.Person(ids[1])
			names[man.ID], names[woman.ID] = item.Theirs[0].Name, item.Theirs[1].Name
			if man.Spouse != woman.ID || woman.Spouse != man.ID || c.kept != (len(a.IDs) == 1) || c.kept && man.ID != c.man {
				t.Errorf("%s: minted %v for\n%+v\n%+v", c.what, a.IDs, man, woman)
			}
			if h := v.Health(woman.ID); h == nil || len(h.Methods) != 1 || h.Methods[0].Method != 5 {
				t.Errorf("%s: her method is %+v", c.what, h)
			}
			if taken := v.LiveEntries(population.Ref{Type: population.TypeHandover, ID: own(4)}); len(taken) != i+1 {
				t.Errorf("%s: %d slips have the number", c.what, len(taken))
			}
			if rest, open := item.Remaining(v); open {
				t.Errorf("%s: the item still offers %+v", c.what, rest.Theirs)
			}
		})
	}
	for id, name := range names {
		if p := s.person(id); p.Name != name || len(p.Stays) != 1 {
			t.Errorf("%s became %+v", name, p)
		}
	}
	s.View(func(v *register.View) {
		if h := v.Health(residents[2]); len(names) != 15 || len(h.Methods) != 1 || h.Methods[0].Method != 1 {
			t.Errorf("%d persons; the resident's method is %+v", len(names), h)
		}
	})

	last := population.HandoverTaken{Handover: own(math.MaxUint32), Household: residents[0], Date: day(2026, 3, 2)}
	if _, err := s.Record(t.Context(), 2, registrar.Command{Entries: []population.Entry{last}}); !errors.Is(err, registrar.ErrBadCommand) {
		t.Errorf("a slip with the station's last serial: %v", err)
	}
}
