package query

import (
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/facts"
)

// Facts are stored by row. So that a filter need not read the rows that it rejects, the scanner copies
// each field that it needs into a column. A column is built on first use and is kept with the facts.

// The keys for facts.Memo.
type (
	spellColumnKey string
	eventColumnKey string
	runsKey        population.Period
	eventListKey   struct{}
)

// spellColumn returns a value for each of f.Residents.
func spellColumn[T any](f *facts.Facts, name string, value func(*facts.Spell) T) []T {
	return facts.Memo(f, spellColumnKey(name), func() []T {
		values := make([]T, len(f.Residents))
		for i := range values {
			values[i] = value(&f.Residents[i])
		}
		return values
	})
}

func householdColumn(f *facts.Facts) []uint32 {
	return spellColumn(f, "household", func(s *facts.Spell) uint32 { return s.Household })
}

// rawColumn returns the raw values of a field for the current book's residents, or nil if they depend on the
// question. The column of "age" holds the month of birth, and that of "marital" is unknown for a blank status.
func (s *scanner) rawColumn(c column) []uint16 {
	switch c.code {
	case "age":
		return spellColumn(s.facts, c.code, func(s *facts.Spell) uint16 {
			return uint16(population.MonthPeriod(int(s.Born.Year), int(max(s.Born.Month, 1))))
		})
	case "method", "pregnant", "newborn-screening", "premarital-check":
		if s.unrecorded != 0 || s.health != nil {
			return nil
		}
		fallthrough
	case "sex", "birth-year", "ethnicity", "schooling", "marital", "residence", "children", "sons", "daughters", "insured", "head", "household-type",
		"numbered", "birth-month", "relation":
		return spellColumn(s.facts, c.code, func(s *facts.Spell) uint16 { return uint16(c.read(&noQuestion, &s.Traits)) })
	}
	return nil
}

// areaColumn returns the index in Facts.Areas for the rows of the current book.
func (s *scanner) areaColumn() []uint16 {
	if s.q.Subject == Events {
		return eventColumn(s.facts, column{"area", func(s *scanner, _ *facts.Traits) int { return int(s.event.Area) }})
	}
	return spellColumn(s.facts, "area", func(s *facts.Spell) uint16 { return s.Area })
}

// noQuestion is the scanner for readers whose results must not depend on a question. It is never modified.
var noQuestion scanner

// A run is a range [start, end) of indexes into Facts.Residents.
type run struct{ start, end uint32 }

// runsAt is like f.Residents.At, but returns indexes.
func runsAt(f *facts.Facts, month population.Period) []run {
	return facts.Memo(f, runsKey(month), func() (runs []run) {
		for spells := range f.Residents.At(month) {
			start := cap(f.Residents) - cap(spells)
			runs = append(runs, run{uint32(start), uint32(start + len(spells))})
		}
		return runs
	})
}

// An eventList holds the events of the kinds that questions count.
type eventList struct {
	indexes []eventIndex
	months  []population.Period
	marks   []facts.Marks
}

// An eventIndex is a position in Facts.Events.
type eventIndex struct{ block, row uint32 }

func eventListOf(f *facts.Facts) eventList {
	return facts.Memo(f, eventListKey{}, func() (list eventList) {
		n := 0
		for e := range f.Events.All() {
			n += int(min(eventCodes[e.Kind], 1))
		}
		list = eventList{make([]eventIndex, 0, n), make([]population.Period, 0, n), make([]facts.Marks, 0, n)}
		for b, block := range f.Events {
			for i := range block {
				if e := &block[i]; eventCodes[e.Kind] != 0 {
					list = eventList{append(list.indexes, eventIndex{uint32(b), uint32(i)}), append(list.months, e.Period), append(list.marks, e.Marks)}
				}
			}
		}
		return list
	})
}

// eventColumn returns the raw values of a field for the eventList of f. The field must not be a time.
func eventColumn(f *facts.Facts, c column) []uint16 {
	return facts.Memo(f, eventColumnKey(c.code), func() []uint16 {
		indexes := eventListOf(f).indexes
		s, values := &scanner{facts: f}, make([]uint16, len(indexes))
		for j, i := range indexes {
			s.event = &f.Events[i.block][i.row]
			s.month = s.event.Period
			values[j] = uint16(c.read(s, &s.event.Traits))
		}
		return values
	})
}
