package report

import (
	"maps"
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/register/communepart"
	"tramxa/appliance/reporting/facts"
)

// ChangedPerson describes a person who is now counted differently than in a signed report, or
// who has an entry in the report's months that changed after signing.
type ChangedPerson struct {
	Was, Now *population.Person      // at signing and today; nil if not in the register
	Then     []Line                  // balance lines that counted the person at signing, without counts
	Today    []Line                  // balance lines that count the person now
	Entries  []register.HistoryEntry // entries of the months that were added or changed after signing
}

// ChangedPersons returns the persons whose data changed in a way that affects the signed report k,
// sorted by id. Changed health entries are sensitive, so only their number is returned, as health.
func ChangedPersons(v *register.View, k *population.StoredReport) (list []ChangedPerson, health int, err error) {
	touched, health, err := touchedSince(v, k)
	if err != nil {
		return nil, 0, err
	}
	s := newSpan(k.From, k.To)
	if isLegacy(k) || !slices.Equal(communepart.Read(v, k.AsOf), communepart.Read(v, 0)) { // unchanged persons may count differently
		err = v.Persons(func(p *population.Person) bool {
			if _, known := touched[p.ID]; !known && !slices.Equal(historyAsSigned(v, k, p), facts.HistoryOf(v, p, 0)) {
				touched[p.ID] = nil
			}
			return true
		})
	}
	if err != nil {
		return nil, 0, err
	}
	for _, id := range slices.Sorted(maps.Keys(touched)) {
		d := ChangedPerson{Now: v.Person(id)}
		if d.Was, err = v.PersonAsOf(id, population.Date{}, k.AsOf); err != nil {
			return nil, 0, err
		}
		d.Then = balanceLinesOf(historyAsSigned(v, k, d.Was), s)
		if d.Now != nil {
			d.Today = balanceLinesOf(facts.HistoryOf(v, d.Now, 0), s)
		}
		for _, seq := range touched[id] {
			p, err := v.HistoryEntry(seq)
			if err != nil {
				return nil, 0, err
			}
			d.Entries = append(d.Entries, p)
		}
		if d.matters() {
			list = append(list, d)
		}
	}
	return list, health, v.Err()
}

// historyAsSigned returns a person's history as the signed report k counted it. p is the
// person's state at signing, or nil.
func historyAsSigned(v *register.View, k *population.StoredReport, p *population.Person) facts.History {
	switch {
	case p == nil:
		return nil
	case isLegacy(k):
		return facts.StatedHistory(p)
	}
	return facts.HistoryOf(v, p, k.AsOf)
}

func (d ChangedPerson) matters() bool {
	if !slices.Equal(d.Then, d.Today) {
		return true
	}
	return len(d.Then) > 0 && (len(d.Entries) > 0 || d.Was.Sex != d.Now.Sex || d.Was.Born != d.Now.Born)
}

// touchedSince returns the persons changed since report k was signed, with their changed entries in its months.
// health is the number of changed health entries in those months, which touched does not list.
func touchedSince(v *register.View, k *population.StoredReport) (touched map[population.ID][]uint64, health int, err error) {
	touched = make(map[population.ID][]uint64)
	seen := make(map[uint64]bool)
	err = v.ChangesSince(k.AsOf, func(c register.Change) bool {
		for _, r := range c.Refs {
			if _, known := touched[r.ID]; r.Type == population.TypePerson && !known {
				touched[r.ID] = nil
			}
		}
		for _, seq := range c.Affected {
			e := v.OriginalEntry(seq)
			if e == nil || seen[seq] {
				continue
			}
			inMonths := k.From <= e.Counted() && e.Counted() <= k.To
			if !inMonths || population.GroupOf(e) == population.Office {
				continue
			}
			seen[seq] = true
			if population.GroupOf(e) == population.Health {
				health++
				continue
			}
			for _, id := range population.Subjects(e) {
				touched[id] = append(touched[id], seq)
			}
		}
		return true
	})
	return touched, health, err
}

// balanceLinesOf returns the lines of the population balance that count a person in the months s.
func balanceLinesOf(history facts.History, s span) (list []Line) {
	add := func(what term, counts bool) {
		a := what.info()
		if counts {
			list = append(list, Line{Term: a.name, Vi: a.vi, En: a.en, Sign: a.sign})
		}
	}
	add(termStart, history.At(s.from.Prev()).Present)
	for _, st := range history {
		if s.from <= st.Period && st.Period <= s.to && st.From.Present != st.To.Present {
			add(balanceTerm(st.Kind(), st.To.Present), true)
		}
	}
	add(termEnd, history.At(s.to).Present)
	return list
}

// Recount recomputes a signed report from the current register, with the same layout.
func Recount(v *register.View, signed *Report) (*Report, error) {
	layout, err := layoutNamed(v, signed.Layout)
	if err != nil {
		return nil, err
	}
	return computeAfter(v, Months{signed.From, signed.To}, layout, nil, signed.countedUnder())
}
