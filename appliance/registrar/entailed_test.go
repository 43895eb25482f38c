package registrar_test

import (
	"slices"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
)

func TestEntail(t *testing.T) {
	s, on := stationAt(t, 6), day(2026, 2, 1)
	var key uint64
	record := func(entries ...population.Entry) registrar.Result {
		t.Helper()
		key++
		cmd := registrar.Command{Key: registrar.Key{Device: 9, Seq: key}, Entries: entries, CompleteBirths: true, Consequences: true}
		a, err := s.App.Registrar().Record(t.Context(), 2, cmd)
		if err != nil || a.Status != registrar.StatusRecorded {
			t.Fatalf("got %+v, %v, want the command recorded", a, err)
		}
		if again, err := s.App.Registrar().Record(t.Context(), 2, cmd); err != nil || !again.Repeat || !slices.Equal(again.Seqs, a.Seqs) {
			t.Fatalf("resent: got %+v, %v, want a repeat of %v", again, err, a.Seqs)
		}
		return a
	}
	open := func(number uint32, husbandBorn int) []population.ID {
		e := family(area1, number)
		e.Members[0].Born.Year = uint16(husbandBorn)
		if husbandBorn > 2000 { // a mistyped year, which would not allow the daughter
			e.Members = e.Members[:2]
		}
		e.Members[0].Marital, e.Members[1].Marital = population.Married, population.Married
		e.Members[1].Residence = population.ResPresent
		return s.MustConfirm(2, "test", e).IDs
	}
	born := func(home []population.ID, name string, order uint8) (e population.Birth) {
		t.Helper()
		child := population.Member{Relation: population.RelChild, Facts: population.Facts{Name: name, Sex: population.Male, Born: on, Mother: home[2]}}
		a := record(population.Birth{Household: home[0], Child: child, Order: order})
		s.View(func(v *register.View) { e = v.OriginalEntry(a.Seqs[0]).(population.Birth) })
		return e
	}
	first, second := open(1, 1980), open(2, 1970)
	if e := born(first, "Nguyễn Văn Dũng", 0); e.Order != 2 || e.Child.Father != first[1] {
		t.Errorf("got the order %d and the father %v, want 2 and %v", e.Order, e.Child.Father, first[1])
	}
	if e := born(second, "Lê Minh Quân", 4); e.Order != 4 {
		t.Errorf("got the order %d, want the given 4", e.Order)
	}
	if e := born(open(3, 2015), "Cao Gia Bảo", 0); e.Child.Father != 0 || e.Child.Residence != population.ResPresent {
		t.Errorf("got the father %v and the residence %d, want no father, because the rules would ask about his age, and the mother's residence",
			e.Child.Father, e.Child.Residence)
	}

	on = on.AddDays(5)
	record(population.Death{Person: first[2], Date: on})
	s.View(func(v *register.View) {
		if got := v.Person(first[1]).Marital; got != population.Widowed {
			t.Errorf("got the marital status %d, want widowed", got)
		}
	})
	if a := record(population.Death{Person: second[2], Date: on}, marital(second[1], population.Widowed, on)); len(a.Seqs) != 2 {
		t.Errorf("got %d entries, want the 2 given ones", len(a.Seqs))
	}

	single := family(area1, 4)
	single.Members = single.Members[:1]
	groom := s.MustConfirm(2, "test", single).IDs
	bride := population.Member{Relation: population.RelSpouse, Facts: population.Facts{Name: "Cao Thị Liên", Sex: population.Female, Born: day(1990, 3, 4)}}
	record(population.Marriage{A: groom[1], OtherName: bride.Name, Date: on})
	id := record(population.Arrival{Household: groom[0], Member: bride, From: "Huế", Date: on}).IDs[0]
	s.View(func(v *register.View) {
		if p := v.Person(id); p.Marital != population.Married || p.Spouse != groom[1] {
			t.Errorf("got a bride with the status %d and the spouse %v, want her married to %v", p.Marital, p.Spouse, groom[1])
		}
	})
}

func TestParseConsequences(t *testing.T) {
	for field, want := range map[string]bool{``: false, `"consequences":false,`: false, `"consequences": true ,`: true} {
		if c, err := registrar.ParseCommand([]byte("{" + field + validLine()[1:])); err != nil || c.Consequences != want {
			t.Errorf("%q: got %v, %v, want %v", field, c.Consequences, err, want)
		}
	}
	if _, err := registrar.ParseCommand([]byte(`{"consequences":"yes",` + validLine()[1:])); err == nil {
		t.Error("got no error for a string, want one")
	}
}

func TestOmittedWidowhoodIsReported(t *testing.T) {
	s := stationAt(t, 6)
	for i, consequences := range []bool{false, true} {
		e := family(area1, uint32(i+1))
		e.Members[0].Marital, e.Members[1].Marital = population.Married, population.Married
		ids := s.MustConfirm(2, "test", e).IDs
		death := population.Death{Person: ids[2], Date: day(2026, 2, 6)}
		a, err := s.App.Registrar().Record(t.Context(), 2, registrar.Command{Entries: []population.Entry{death}, Consequences: consequences, ReportOmitted: true})
		reported := len(a.Findings) == 1 && a.Findings[0].Rule == "V12" && a.Findings[0].Who == ids[1]
		if err != nil || a.Status != registrar.StatusRecorded || len(a.Seqs) != i+1 || reported == consequences {
			t.Errorf("consequences=%v: got %+v, %v, want the widowhood either recorded or reported", consequences, a, err)
		}
	}
}
