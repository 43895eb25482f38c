package foldtest

import (
	"fmt"
	"reflect"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/synthetic/muddletest"
)

type lookup func(*register.Tracer) any

// lookupsOf returns every kind of lookup, by its description, for some ids and values.
func lookupsOf(ids []population.ID, values population.Facts) map[string]lookup {
	all := map[string]lookup{
		"name":   func(b *register.Tracer) any { return b.PersonsByName(population.PlainNameKey(values.Name)) },
		"number": func(b *register.Tracer) any { return b.ByPersonalNumber(values.Number) },
		"born":   func(b *register.Tracer) any { return b.PersonsByBirthDate(values.Born) },
	}
	for _, id := range ids {
		health := population.Ref{Type: population.TypeHealth, ID: id}
		all[fmt.Sprint("person ", id)] = func(b *register.Tracer) any { return b.Person(id) }
		all[fmt.Sprint("health of ", id)] = func(b *register.Tracer) any { return b.LiveEntries(health) }
		all[fmt.Sprint("members of ", id)] = func(b *register.Tracer) any { return b.Members(id) }
		all[fmt.Sprint("children of ", id)] = func(b *register.Tracer) any { return b.Children(id) }
		all[fmt.Sprint("duplicates of ", id)] = func(b *register.Tracer) any { return b.Duplicates(id) }
		all[fmt.Sprint("canonical of ", id)] = func(b *register.Tracer) any { return b.MergedInto(id) }
	}
	return all
}

// Whenever a record changes the answer of a lookup, it must touch that lookup's footprint. Most records must not.
func TestChangedAnswerTouchesItsFootprint(t *testing.T) {
	s, m := newTestJournal(t), muddletest.New(1, mint, 6)
	s.enter(m.Opening()...)

	var ids, persons []population.ID
	for serial := range uint32(50) { // also of persons and households that are added later
		ids = append(ids, id(serial+1))
	}
	s.view(func(v *register.View) { persons = v.PersonIDs() })
	sought := population.Facts{Name: "Siu Ánh", Number: "064190012345", Born: day("1990-05-03")}
	other := population.Facts{Name: "Kpă Thoan", Number: "064091005678", Born: day("1991-06-02")}
	lookups := lookupsOf(ids, sought)

	// next returns a random record, or now and then one that gives a person the sought values or takes them away.
	next := func(step int) population.Entry {
		per := muddletest.Start + population.Period(step/20)
		if step%10 != 0 {
			return m.Month(per, 1)[0]
		}
		return m.Add(population.InformationChanged{Person: persons[step/20], To: []population.Facts{sought, other}[step/10%2],
			Changed: []population.Field{population.FieldName, population.FieldBorn, population.FieldNumber}, Date: per.Last(), Period: per})
	}

	type result struct {
		answer any
		basis  register.Footprint
	}
	results := make(map[string]result)
	const steps = 150
	touched := 0
	for step := range steps {
		e := next(step)
		s.write(e)
		s.apply()

		s.view(func(v *register.View) {
			changes, err := v.ChangeSetSince(v.NewestSeq() - 1)
			if err != nil {
				t.Fatal(err)
			}

			for name, lookup := range lookups {
				book := v.Trace()
				answer := lookup(book)
				was, known := results[name]
				if !known || changes.Touches(was.basis) {
					results[name] = result{answer, book.Footprint()}
					touched++
				} else if !reflect.DeepEqual(answer, was.answer) {
					t.Fatalf("%s after %T%+[2]v: got %v with an untouched footprint, want %v", name, e, answer, was.answer)
				}
			}
		})
	}

	if all := steps * len(lookups); touched > all/5 {
		t.Errorf("got %d of %d lookups touched, want at most a fifth", touched, all)
	}
}
