//go:build e2e

package round

import (
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/appliance/reporting/query"
	"tramxa/appliance/synthetic/appliancetest"
)

// After any change, a cached roll equals a new one, and the roll that it replaces is unchanged.
func TestCachedRollEqualsNew(t *testing.T) {
	rnd, w := rand.New(rand.NewPCG(1, 59)), newWorld(t, 6)
	for range 30 {
		w.arrive(rnd.IntN(6), 1960+rnd.IntN(12))
	}
	rounds := []Definition{{Question: "age=60-130", CheckYear: 2026}, {Question: "subject=persons", Sample: 20}, {Question: "household-size=1-5"}, {Question: "subject=households&household-size=5-50", Households: true},
		{Question: "subject=persons"}, {Question: "birth-year=1800-1965"}}
	for i := range rounds {
		d := &rounds[i]
		d.Version, d.ID, d.Title, d.Closes, d.Form = Version, string(rune('a'+i)), "Thử", today.AddDays(160), Template(HealthCheck, 2026).Form
		w.open(d)
	}
	var written []uint64
	ids, last, kinds := slices.Sorted(maps.Keys(w.persons)), make(map[string][2]*Roll), make(map[population.Kind]bool)
	for step := range 400 {
		day := today.AddDays(step / 10 * 5) // a new day selects everybody again, which would hide a fault
		id, other, to := ids[rnd.IntN(len(ids))], ids[rnd.IntN(len(ids))], w.homes[rnd.IntN(6)]
		var from population.ID
		w.Station.View(func(v *register.View) { from = v.Person(id).Household() })
		area, number := w.areas[rnd.IntN(2)], population.HouseholdNumber{Number: 10 + rnd.Uint32N(900)}
		events := []population.Entry{
			population.Death{Person: id, Date: today},
			population.Birth{Household: to, Child: appliancetest.Member("Lê Thị Nụ", population.RelChild, population.Female, today.AddDays(-step/2), 1)},
			population.MoveInside{From: from, Into: to, Persons: []population.MemberRelation{{Person: id, Relation: 7}}, Date: today},
			population.HouseholdSplit{From: from, Type: population.KindFamily, Area: area, Number: number, Persons: []population.MemberRelation{{Person: id, Relation: population.RelHead}}, Date: today},
			population.HouseholdChanged{Household: to, Area: area, Number: number, Date: today},
			population.InformationChanged{Person: id, Changed: []population.Field{population.FieldBorn}, To: population.Facts{Born: population.Date{Year: uint16(1960 + rnd.IntN(12))}}, Date: today},
			population.InformationChanged{Person: id, Changed: []population.Field{population.FieldResidence}, To: population.Facts{Residence: population.Code(1 + rnd.IntN(4))}, Date: today},
			population.SamePerson{Canonical: id, Other: other, Date: today},
			population.ScopeCorrection{Scope: population.ScopeDuplicate, Person: id, Canonical: other, Date: today},
			population.HealthChecked{Person: id, What: generalCheck, Date: today},
			population.RoundAnswered{Round: "a", Person: id, State: Absent, Date: today},
			population.RoundAnswered{Round: "d", Household: to, State: Refused, Date: today},
		}
		e := events[rnd.IntN(len(events))]
		if n := len(written); n > 0 && rnd.IntN(3) == 0 {
			seq := written[max(0, n-1-rnd.IntN(3))]
			e = population.Annulment{Common: population.Common{Note: "ghi nhầm"}, First: seq, Last: seq}
		}
		if res := must(w.Registrar.Record(t.Context(), 2, registrar.Command{Entries: []population.Entry{e}, ConfirmAll: "thử"})); res.Status == registrar.StatusRecorded {
			written, kinds[e.Kind()] = append(written, res.Seqs[0]), true
		}
		w.Station.View(func(v *register.View) {
			for _, d := range rounds {
				got, want := must(w.Rolls.Of(t.Context(), v, d.ID, day)), must((&Rolls{Ask: query.SubjectIDs}).Of(t.Context(), v, d.ID, day))
				if !reflect.DeepEqual(got.Areas, want.Areas) || !slices.Equal(got.selected, want.selected) || got.respondents != want.respondents {
					t.Fatalf("step %d, %+v, %s: got %v, want %v", step, e, d.Question, got.Areas, want.Areas)
				}
				if old := last[d.ID]; step > 0 && !reflect.DeepEqual(old[0].Areas, old[1].Areas) {
					t.Fatalf("step %d, %s: got %v in the previous roll, want %v", step, d.Question, old[0].Areas, old[1].Areas)
				}
				for s := range want.Subjects() {
					if found, _ := got.Find(s.ID); found != s {
						t.Fatalf("step %d, %s: got %v from Find, want %v", step, d.Question, found, s)
					}
				}
				last[d.ID] = [2]*Roll{got, want}
			}
		})
	}
	if len(kinds) != 11 {
		t.Errorf("got entries of the kinds %v, want 11 kinds", kinds)
	}
}
