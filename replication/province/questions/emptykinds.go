package questions

import (
	"cmp"
	"context"
	"math"
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/facts"
	"tramxa/appliance/reporting/query"
)

// crossesBirths reports whether q combines fields by which the API divides births only one at a time.
func crossesBirths(q query.Question) bool {
	fields := slices.DeleteFunc(q.Fields(), func(f *query.Field) bool {
		return f.Code != "sex" && f.Code != "birth-order" && f.Code != "mother-age"
	})
	return slices.ContainsFunc(fields, func(f *query.Field) bool { return f != fields[0] })
}

// A birthKind is a combination of the classes into which the API divides births.
type birthKind struct {
	sex       population.Sex
	order     uint8 // 0 if unknown, and 3 for all later children
	motherAge int   // one of motherAges
}

// motherAges holds an age for each class: unknown, under 20, and older.
var motherAges = [...]int{0, 18, 30}

func kindOf(f *facts.Facts, e *facts.Event) birthKind {
	k := birthKind{sex: e.Sex, order: min(f.Details[e.Detail].Order, 3)}
	if age, _ := e.MotherBorn.First().AgeOn(cmp.Or(e.Date.Last(), e.Period.Last())); !e.MotherBorn.IsZero() {
		if k.motherAge = motherAges[2]; age < 20 {
			k.motherAge = motherAges[1]
		}
	}
	return k
}

// withEmptyKinds returns the events of src in the months [from, to], and a birth of no person for each kind that a
// commune's month lacks. An audit then protects those zeros: with six girls and five third children in the API,
// the absence of third-born boys reveals the other girl.
func withEmptyKinds(src query.Source, from, to population.Period) query.Source {
	filled, load := make(map[uint32]*facts.Facts), src.Load
	src.Load = func(ctx context.Context, first, last population.Period) (*query.Region, error) {
		loaded, err := load(ctx, first, last)
		if err != nil {
			return nil, err
		}
		r := *loaded
		r.Books = slices.Clone(r.Books)
		for i, b := range r.Books {
			if filled[b.Station] == nil {
				// These are all the tables that a hub's questions about events read.
				f := b.Facts
				all := &facts.Facts{Level: f.Level, Opening: f.Opening, Recorded: f.Recorded, Persons: f.Persons, Households: f.Households,
					Areas: f.Areas, Details: slices.Clone(f.Details)}
				for month := from; month <= to; month++ {
					all.Events = append(all.Events, f.During(month, month)...)
					addEmptyKinds(all, &b, month)
				}
				filled[b.Station] = all
			}
			r.Books[i].Facts = filled[b.Station]
		}
		return &r, nil
	}
	return src
}

// addEmptyKinds adds to all a birth of no person for each kind that is empty in a commune of b in a month. It is
// otherwise like the commune's first birth of that month, so that tables by other fields have a row for it.
func addEmptyKinds(all *facts.Facts, b *query.Book, month population.Period) {
	f := b.Facts
	var models []facts.Event // one for each commune
	communeOf := func(e *facts.Event) string {
		if len(b.Communes) == 1 {
			return ""
		}
		return b.CommuneOf(f.Households[e.Household], f.Areas[e.Area])
	}
	kinds := make(map[string][]birthKind)
	for _, e := range f.During(month, month) {
		if e.Kind == facts.Birth && !e.Marks.Has(facts.Backlog) {
			commune := communeOf(&e)
			if kinds[commune] = append(kinds[commune], kindOf(f, &e)); len(kinds[commune]) == 1 {
				models = append(models, e)
			}
		}
	}
	for _, e := range models {
		present, detail := kinds[communeOf(&e)], f.Details[e.Detail]
		for detail.Order = range uint8(4) {
			e.Detail, all.Details = uint32(len(all.Details)), append(all.Details, detail)
			for _, e.Sex = range []population.Sex{population.Male, population.Female} {
				for _, age := range motherAges {
					if e.MotherBorn = (population.Date{}); age > 0 {
						e.MotherBorn.Year = uint16(month.Year() - age)
					}
					if !slices.Contains(present, birthKind{e.Sex, detail.Order, age}) {
						e.Person, e.Mother = 0, math.MaxUint32-uint32(len(all.Events)) // so that none are twins
						all.Events = append(all.Events, e)
					}
				}
			}
		}
	}
}
