package pagekit

import (
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/register/timeline"
)

// FamilyReader returns a Reader for some persons that does not scan the book. A couple's method may be
// recorded for the husband, and a vasectomy for his former wife, so it follows their marriages
// and looks at everyone who has lived in their households.
func FamilyReader(book *register.View, persons []population.ID) *timeline.Reader {
	ids, homes := slices.Clone(persons), make(map[population.ID]bool)
	for range 2 {
		for _, id := range ids {
			for _, record := range timeline.MergedIDs(book, id) {
				if p := book.Person(record); p != nil {
					ids = append(ids, record, timeline.CanonicalID(book, book.SpouseOf(p)))
					for _, stay := range p.Stays {
						homes[stay.Household] = true
					}
					live := population.InFoldOrder(book.LiveEntries(population.Ref{Type: population.TypePerson, ID: record}))
					for n := 1; n < len(live); n++ { // the health page also shows the years with a former spouse
						ids = append(ids, population.FoldPerson(record, live[:n]).Spouse)
					}
				}
			}
			for _, l := range timeline.LiveEntries(book, population.TypePerson, id) {
				if k := l.Entry.Kind(); k == population.KindMarriage || k == population.KindDivorce {
					ids = append(ids, population.Subjects(l.Entry)...)
				}
			}
		}
		ids = unique(ids)
	}
	for home := range homes {
		ids = append(ids, book.SheetLines(home)...)
	}
	return timeline.NewReaderAmong(book, slices.DeleteFunc(unique(ids), func(id population.ID) bool { return !timeline.HasManMethod(book, id) }))
}

// unique sorts ids and removes zeros and repeats.
func unique(ids []population.ID) []population.ID {
	slices.Sort(ids)
	return slices.DeleteFunc(slices.Compact(ids), func(id population.ID) bool { return id == 0 })
}
