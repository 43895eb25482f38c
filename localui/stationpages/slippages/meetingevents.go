package slippages

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"tramxa/appliance/fieldwork/review"
	"tramxa/appliance/fieldwork/roundfile"
	"tramxa/appliance/lib/smallsort"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

// allEntries returns the events of all areas that count in a month.
func allEntries(book *register.View, month population.Period) ([]population.LiveEntry, error) {
	var entries []population.LiveEntry
	collect := func(l population.LiveEntry) bool { entries = append(entries, l); return true }
	err := book.EntriesOfPeriod(month, collect, pagekit.EventKinds()...)
	return entries, err
}

// entriesAbout returns the events that count in a month and concern the households or anybody who has lived in them,
// in journal order.
func entriesAbout(book *register.View, homes []population.ID, month population.Period) []population.LiveEntry {
	found, persons, kinds := make(map[uint64]population.LiveEntry), make(map[population.ID]bool), pagekit.EventKinds()
	read := func(t population.EntityType, id population.ID) []population.LiveEntry {
		live := book.LiveEntries(population.Ref{Type: t, ID: id})
		for _, l := range live {
			if l.Entry.Counted() == month && slices.Contains(kinds, l.Entry.Kind()) {
				found[l.Seq] = l
			}
		}
		return live
	}
	for _, id := range homes {
		for _, l := range read(population.TypeHousehold, id) {
			for _, person := range population.Subjects(l.Entry) {
				persons[person] = true
			}
		}
	}
	for id := range persons {
		for _, t := range [...]population.EntityType{population.TypePerson, population.TypeHealth, population.TypeChildren} {
			read(t, id)
		}
	}
	return slices.SortedFunc(maps.Values(found), func(a, b population.LiveEntry) int { return cmp.Compare(a.Seq, b.Seq) })
}

// eventsByArea returns the lines of the meeting sheets for the events among a month's live entries, in the order of the households.
func eventsByArea(w localui.Localizer, book *register.View, entries []population.LiveEntry) map[population.ID][]meetingLine {
	byArea := make(map[population.ID][]meetingLine)
	for _, l := range entries {
		if !isNews(book, l) || isConsequence(book, l) {
			continue
		}

		who := subjectNames(book, l.Entry)
		what := pagekit.KindName(w, l.Entry) + " " + w.Date(l.Entry.When())
		for _, home := range homePerArea(book, l.Entry) {
			byArea[home.Area] = append(byArea[home.Area], meetingLine{Home: home.Number.String(), Who: who, Text: what, order: home.Number})
		}
	}

	for _, lines := range byArea {
		smallsort.StableFunc(lines, func(a, b meetingLine) int {
			return cmp.Or(cmp.Compare(a.order.Number, b.order.Number), cmp.Compare(a.Home, b.Home))
		})
	}
	return byArea
}

// isNews reports whether an entry says that something happened. Others only bring the book up to date: a coil
// from 2019 that a list of contraception adds in December counts in December's report, but is no news of that month.
//
// Another office's list of births or deaths is not an import in this sense. Its rows are recorded as the form's are.
func isNews(book *register.View, l population.LiveEntry) bool {
	switch l.Entry.Kind() {
	case population.KindHouseholdOpened, population.KindPersonRegistered:
		return false // a first registration; a family that moves in has an arrival for each member
	case population.KindBirth:
		return true // also from a household list, which records as births only those since the book opened
	}

	fromFile := book.IsImported(l.Seq) || isFromRoundTable(book, l.Seq)
	upkeep := review.IsReviewEntry(book, l) || pagekit.MarksDistinct(book, l.Seq, l.Entry)
	return !fromFile && !upkeep && !pagekit.IsPriorState(book, l.Entry)
}

// isFromRoundTable reports whether entry seq came with the import of a round's results, as a health check may.
func isFromRoundTable(book *register.View, seq uint64) bool {
	meta, ok := book.Meta(seq)
	if !ok || meta.Envelope.Op == 0 {
		return false
	}

	op := book.Operation(uint64(meta.Envelope.Op))
	return op != nil && op.What == roundfile.Operation
}

// isConsequence reports whether an entry only follows from another live entry of its act. The act of a
// wife's death also makes her husband a widower, and the sheet names the death alone.
func isConsequence(book *register.View, l population.LiveEntry) bool {
	if !register.IsSecondary(l.Entry) {
		return false
	}

	return slices.ContainsFunc(book.CommandSeqs(l.Seq), func(seq uint64) bool {
		e, live := book.Entry(seq)
		return e != nil && live && e.Counted() != 0 && !register.IsSecondary(e)
	})
}

// subjectNames lists all persons whom e concerns, with a bride or groom who is not in the book.
func subjectNames(book *register.View, e population.Entry) string {
	var names []string
	for _, id := range population.Subjects(e) {
		if p := book.Person(id); p != nil {
			names = append(names, p.Name)
		}
	}

	if wedding, ok := e.(population.Marriage); ok && wedding.B == 0 && wedding.OtherName != "" {
		names = append(names, wedding.OtherName)
	}
	return strings.Join(names, ", ")
}

// homePerArea returns a household for each area that e concerns. A move within the commune concerns the area that
// the persons leave and the one that they enter; a wedding, the areas of both spouses.
func homePerArea(book *register.View, e population.Entry) []*population.Household {
	var ids []population.ID
	for _, field := range slices.Backward(population.RefFields(e)) { // where they go to comes first
		if field.Type == population.TypeHousehold && field.ID != 0 {
			ids = append(ids, field.ID)
		}
	}
	if len(ids) == 0 {
		for _, id := range population.Subjects(e) {
			if p := book.Person(id); p != nil && p.Exists() {
				ids = append(ids, p.LastStay().Household)
			}
		}
	}

	var homes []*population.Household
	for _, id := range ids {
		home := book.Household(id)
		if home != nil && !slices.ContainsFunc(homes, func(h *population.Household) bool { return h.Area == home.Area }) {
			homes = append(homes, home)
		}
	}
	return homes
}
