package handover

import (
	"reflect"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/register/timeline"
)

// healthBook is a book that has only the health entries of one person.
type healthBook []population.Entry

func (healthBook) Person(population.ID) *population.Person  { return nil }
func (healthBook) Members(population.ID) []population.ID    { return nil }
func (healthBook) Children(population.ID) []population.ID   { return nil }
func (healthBook) Duplicates(population.ID) []population.ID { return nil }

func (b healthBook) LiveEntries(population.Ref) (list []population.LiveEntry) {
	for i, e := range b {
		list = append(list, population.LiveEntry{Seq: uint64(i + 1), Entry: e})
	}
	return list
}

func TestResume(t *testing.T) {
	const coil, pill = 1, 5
	who := id(11)
	before, since, arrival := population.Date{Year: 2026, Month: 1, Day: 5}, population.Date{Year: 2026, Month: 5, Day: 5}, population.Date{Year: 2026, Month: 8, Day: 5}
	used := func(method population.Code, from population.Date) population.Entry {
		return population.ContraceptionStarted{Person: who, Date: from, Method: method, How: timeline.HowInUse}
	}
	stop := population.ContraceptionStopped{Person: who, Date: arrival, Method: coil}
	tests := []struct {
		name   string
		book   healthBook
		method population.Code
		want   []population.Entry
	}{
		{"newcomer", nil, coil, []population.Entry{used(coil, since)}},
		{"same method", healthBook{used(coil, before)}, coil, nil},
		{"stopped elsewhere", healthBook{used(coil, before)}, 0, []population.Entry{stop}},
		{"switched elsewhere", healthBook{used(coil, before)}, pill, []population.Entry{stop, used(pill, arrival)}},
		{"ended by a pregnancy here", healthBook{used(coil, before), population.PregnancyNoticed{Person: who, Date: since}}, 0, nil},
		{"a vasectomy is not reversed", healthBook{used(timeline.Vasectomy, before)}, 0, nil},
	}
	for _, test := range tests {
		if got := MethodEntries(test.book, who, test.method, since, arrival); !reflect.DeepEqual(got, test.want) {
			t.Errorf("%s: got %+v, want %+v", test.name, got, test.want)
		}
	}
}
