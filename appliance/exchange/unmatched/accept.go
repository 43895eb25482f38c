package unmatched

import (
	"cmp"
	"fmt"
	"hash/crc32"
	"slices"

	"tramxa/appliance/exchange/handover"
	"tramxa/appliance/lib/smallsort"
	"tramxa/appliance/match"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/register/timeline"
	"tramxa/appliance/rules"
)

// PersonsFromSlip converts the members of a moving slip to the form used in an Item.
func PersonsFromSlip(s handover.Slip) (list []Person) {
	for _, m := range s.Members {
		p := personOf(m)
		for _, use := range s.Methods {
			if use.Person == m.ID {
				p.Method, p.Since = use.Method, use.Date
			}
		}
		list = append(list, p)
	}
	return list
}

// AcceptOptions specifies where and when the persons of an unmatched move arrived.
type AcceptOptions struct {
	Household population.ID // if 0, a new household is created in Area
	Area      population.ID
	Date      population.Date
	Relations map[population.ID]population.Code // relation to the head; persons not listed did not arrive
}

// Accept returns the entries that record the arrival of the persons of an item of kind Coming, or nil
// if none arrived. The entries use the other commune's IDs, which the registrar replaces if they
// collide. Persons who do not fit in one command remain in the item.
func (it Item) Accept(book *register.View, w AcceptOptions) []population.Entry {
	came := slices.DeleteFunc(slices.Clone(it.Theirs), func(p Person) bool { return w.Relations[p.ID] == 0 })
	smallsort.StableFunc(came, func(a, b Person) int { return cmp.Compare(w.Relations[a.ID], w.Relations[b.ID]) }) // the head first
	for ; len(came) > 0; came = came[:len(came)-1] {
		if list := it.arrive(book, w, came); len(list) <= population.MaxCommandEntries {
			return list
		}
	}
	return nil
}

func (it Item) arrive(book *register.View, w AcceptOptions, came []Person) (list []population.Entry) {
	taken := population.HandoverTaken{Handover: it.handover(book), Household: w.Household, FromUnit: it.Unit, Date: w.Date}
	if it.Far && taken.Handover == it.Slip { // this province may have issued a slip with the same number
		taken.Digest = it.Digest
	}
	if w.Household == 0 {
		home := population.HouseholdOpened{Type: population.KindFamily, Area: w.Area, Number: population.HouseholdNumber{Number: 1}, Date: w.Date}
		for _, h := range book.HouseholdsOf(w.Area) {
			home.Number.Number = max(home.Number.Number, h.Number.Number+1)
		}
		list, taken.Household = append(list, home), population.PlaceholderID(1)
	}
	var after []population.Entry
	for i, p := range came {
		m := p.member()
		m.Relation = w.Relations[p.ID]
		if later := it.kin(p, &m, came[:i], came[i+1:]); len(later.Changed) > 0 {
			later.Date = w.Date
			after = append(after, later)
		}
		list = append(list, population.Arrival{Household: taken.Household, Member: m, FromUnit: it.Unit, From: it.Place, Reason: it.Why, Date: w.Date})
		taken.Persons = append(taken.Persons, p.ID)
		known := match.FindLocalID(book, m)
		after = append(after, handover.MethodEntriesForForeignID(book, p.ID, known, p.Method, p.Since, w.Date)...)
		after = append(after, p.Pregnancy.entries(book, p.ID, known, w.Date)...)
		// Her former commune has not recorded the wedding, and this one could record it only for her spouse.
		// Her entry has the date of her arrival, because the rules refuse an event before it.
		if spouse, e := timeline.WeddingByName(book, w.Household, p.Name, w.Date); spouse != nil && p.Marital != population.Married {
			after = append(after, population.Marriage{A: p.ID, OtherName: spouse.Name, Kin: e.Kin, Date: w.Date})
		}
	}
	return append(append(list, taken), after...)
}

// handover returns the handover ID to record: that of the printed moving slip, so that it cannot be
// used again, or else a new ID with handover.HubMint.
func (it Item) handover(book *register.View) population.ID {
	if it.Slip != 0 && rules.PriorHandover(book, population.HandoverTaken{Handover: it.Slip, FromUnit: it.Unit}, 0) == nil {
		return it.Slip
	}
	return population.NewID(handover.HubMint, crc32.ChecksumIEEE(fmt.Append(nil, it.Number, book.Applied()))>>1|1)
}

// kin links m to the relatives who precede m in the command. It returns an entry that links the others.
func (it Item) kin(p Person, m *population.Member, before, after []Person) population.InformationChanged {
	change := population.InformationChanged{Person: p.ID}
	link := func(field population.Field, id population.ID, now, later *population.ID) {
		is := func(q Person) bool { return q.ID == id }
		switch {
		case id == 0:
		case slices.ContainsFunc(before, is):
			*now = id
		case slices.ContainsFunc(after, is):
			*later, change.Changed = id, append(change.Changed, field)
		case !slices.ContainsFunc(it.Theirs, func(q Person) bool { return q.ID == it.arrived[id] }): // the registrar would rename it
			*now = it.arrived[id]
		}
	}
	link(population.FieldMother, p.Mother, &m.Mother, &change.To.Mother)
	link(population.FieldFather, p.Father, &m.Father, &change.To.Father)
	link(population.FieldSpouse, p.Spouse, &m.Spouse, &change.To.Spouse)
	return change
}
