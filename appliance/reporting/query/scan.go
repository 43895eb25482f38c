package query

import (
	"context"
	"math/bits"
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/facts"
)

// A scanner runs a plan over the rows of all its books.
type scanner struct {
	*plan
	counts      []int32 // by offset; see axis.stride
	undecided   int
	undecidedBy [64]int // by position in Question.Filters
	backlog     int     // counted events that are dated before their book opened
	// visit, if set, is called for each row that is counted or undecided.
	visit func(t *facts.Traits, at *slot, offset int, undecided bool)
	batch batch

	// The current book.
	book       *bookPlan
	facts      *facts.Facts
	unrecorded facts.Recorded // what the book had not recorded by the end of the period
	health     *facts.HealthList
	homes      []home // by household; set only if a field needs it

	// The current row.
	month             population.Period
	person, household uint32
	event             *facts.Event
	missing           uint64 // the filters that it leaves undecided; set for visit
}

// A home sums up the usual residents of a household at the end of a month.
type home struct {
	member                         uint32 // index into Facts.Residents: the head if the head is a usual resident
	size, young, older, ageUnknown int32
}

func (s *scanner) run(ctx context.Context) error {
	s.counts = make([]int32, s.size)
	visitors, health := s.countsVisitors(), s.healthData()
	for _, b := range s.books {
		if err := ctx.Err(); err != nil {
			return err
		}
		if b.first > b.last || !slices.ContainsFunc(b.slots, func(s slot) bool { return !s.rejected }) {
			continue
		}
		s.book, s.facts, s.month = b, b.Facts, b.last
		switch s.q.Subject {
		case Persons:
			s.scanPersons(visitors, health)
		case Households:
			s.scanHouseholds()
		case Events:
			s.scanEvents()
		}
	}
	if s.texts != nil {
		return s.texts.Err()
	}
	return nil
}

// count applies the filters to the current row and reports whether it added the row to a cell.
func (s *scanner) count(t *facts.Traits, area uint16) bool {
	index := min(int(area), s.book.areas-1)
	at := &s.book.slots[index]
	if b := s.book; len(b.Communes) > 1 {
		commune := slices.Index(b.Communes, b.CommuneOf(s.facts.Households[s.household], s.facts.Areas[area]))
		at = &b.slots[max(commune, 0)*b.areas+index]
	}
	if at.rejected || s.limit != nil && s.q.Subject != Households && !s.limit.persons[s.person] {
		return false
	}
	missing := at.missing
	for i := range s.filters {
		switch f := &s.filters[i]; f.verdicts[f.read(s, t)] {
		case fail:
			return false
		case undecided:
			missing |= f.bit
		}
	}
	offset := at.offset
	for i := range s.groups {
		g := &s.groups[i]
		offset += int(g.offsets[g.read(s, t)])
	}
	if missing == 0 {
		s.counts[offset]++
	} else {
		s.addUndecided(missing)
	}
	if s.visit != nil {
		s.missing = missing
		s.visit(t, at, offset, missing != 0)
	}
	return missing == 0
}

func (s *scanner) addUndecided(filters uint64) {
	for s.undecided++; filters != 0; filters &= filters - 1 {
		s.undecidedBy[bits.TrailingZeros64(filters)]++
	}
}

func (s *scanner) scanPersons(visitors bool, health facts.Recorded) {
	s.unrecorded = s.book.unrecorded(health)
	s.health = s.book.healthList(health)
	if s.uses("household-size") {
		s.sumHomes()
	}
	if s.canBatch() {
		for rows := range s.batch.batches(runsAt(s.facts, s.month)...) {
			s.countBatch(rows)
		}
	} else {
		s.countSpells(s.facts.Residents)
	}
	if visitors {
		s.countSpells(s.facts.Visitors)
	}
}

func (s *scanner) countSpells(spells facts.Spells) {
	for run := range spells.At(s.month) {
		for i := range run {
			spell := &run[i]
			s.person, s.household = spell.Person, spell.Household
			s.count(&spell.Traits, spell.Area)
		}
	}
}

// scanHouseholds counts each household that has residents, with the traits of its head. If the head is not
// a resident, or the limit hides the head, only the kind of household is known.
func (s *scanner) scanHouseholds() {
	s.sumHomes()
	var headless facts.Traits
	rows := s.batch.rows[:0]
	heads := s.headColumn()
	batched := s.canBatch()
	for i, h := range s.homes {
		if h.size == 0 || s.limit != nil && !s.limit.households[i] {
			continue
		}
		if batched && heads[h.member] == rawBase+codeYes {
			rows = append(rows, h.member)
			if len(rows) == batchSize {
				s.countBatch(rows)
				rows = rows[:0]
			}
			continue
		}
		m := &s.facts.Residents[h.member]
		t := &m.Traits
		s.person, s.household = m.Person, uint32(i)
		if !t.Flags.Has(facts.Head) || s.limit != nil && !s.limit.persons[m.Person] {
			headless.Flags = t.Flags & (facts.Family | facts.Collective)
			s.person, t = 0, &headless
		}
		s.count(t, m.Area)
	}
	if batched {
		s.countBatch(rows)
	}
}

func (s *scanner) headColumn() []uint16 { return s.rawColumn(column{"head", readers["head"]}) }

func (s *scanner) scanEvents() {
	list := eventListOf(s.facts)
	start, _ := slices.BinarySearch(list.months, s.book.first)
	end, _ := slices.BinarySearch(list.months, s.book.last+1)
	if s.canBatch() {
		for rows := range s.batch.batches(run{uint32(start), uint32(end)}) {
			for _, i := range s.countBatch(rows) {
				if list.marks[i].Has(facts.Backlog) {
					s.backlog++
				}
			}
		}
		return
	}
	for _, i := range list.indexes[start:end] {
		e := &s.facts.Events[i.block][i.row]
		s.event, s.month, s.person, s.household = e, e.Period, e.Person, e.Household
		if s.count(&e.Traits, e.Area) && e.Marks.Has(facts.Backlog) {
			s.backlog++
		}
	}
}

// zeroed returns n zero values, reusing buf if it is large enough.
func zeroed[T any](buf []T, n int) []T {
	buf = slices.Grow(buf[:0], n)[:n]
	clear(buf)
	return buf
}

// sumHomes fills s.homes from the month's residents. It counts them by age only if the question needs that.
func (s *scanner) sumHomes() {
	s.homes = zeroed(s.homes, len(s.facts.Households))
	byAge := s.uses("young-members", "older-members")
	homes := s.homes
	households := householdColumn(s.facts)
	heads := s.headColumn()
	for rows := range s.batch.batches(runsAt(s.facts, s.month)...) {
		addMembers(homes, rows, households, heads)
		for j := 0; byAge && j < len(rows); j++ {
			spell := &s.facts.Residents[rows[j]]
			h := &homes[spell.Household]
			switch age := facts.Age(spell.Born, s.month); {
			case age < 0:
				h.ageUnknown++
			case age <= maxChildAge:
				h.young++
			case age >= minOlderAge:
				h.older++
			}
		}
	}
}

// addMembers adds the spells in rows to their homes. Its conditions compile to code without branches, which
// would be unpredictable in an old book: the members of a household are no longer adjacent there.
//
//go:noinline
func addMembers(homes []home, rows, households []uint32, heads []uint16) {
	for _, i := range rows {
		h := &homes[households[i]]
		member := h.member
		if h.size == 0 {
			member = i
		}
		if heads[i] == rawBase+codeYes {
			member = i
		}
		h.member, h.size = member, h.size+1
	}
}
