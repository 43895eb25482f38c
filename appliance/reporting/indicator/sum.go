package indicator

import (
	"cmp"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/coverage"
)

// Sum holds the event counts, person-years and final population of a place over a range of months.
type Sum struct {
	Flows        // of the months that each book has reported
	Exposure     // of the months that each book has closed
	End          Stock
	Months       int // number of months that some book has reported
	ClosedMonths int // number of months that some book has closed
	Unclosed     int // books with a past month that Exposure lacks
	Extent       Extent
	// Couples is End.Couples without the unlisted ones, and without the books that have never recorded a method.
	Couples [Methods]int32

	health              [healthTopics]fraction
	openElderly         fraction // the part of health[elderly] whose books have closed none of the months
	registeredLate      int      // persons first registered after their book's opening month
	baseBoys, baseGirls int      // born in the same months a year earlier; 0 if the range exceeds a year
	base                Extent   // of those months; a book that opened after them is late
	countsOnly          bool     // see Place.Counts
}

// Exposure holds the numerators and denominators of rates, which come from the same books and months.
type Exposure struct {
	Closed Flows
	Years  [3][UnknownAge + 1]float64 // person-years by population.Sex and age
}

// A monthState says whether any book has reported a month, and whether any has closed it.
type monthState struct{ reported, closed bool }

// Extent says which books a Sum covers.
type Extent struct {
	Books         int  `json:"books"`          // that had opened by the end of the period
	Reporting     int  `json:"reporting"`      // that have reported at least one of its months
	Late          int  `json:"opened_late"`    // that opened after its first month
	Silent        int  `json:"silent"`         // that have not reported its last complete month
	SilentPersons int  `json:"silent_persons"` // the part of the final population that is in those books
	WithGaps      int  `json:"with_gaps"`      // books that have skipped one of its months and reported a later one
	Open          bool `json:"open"`           // a month that is counted has not been closed
	Backlog       int  `json:"backlog"`        // events left out; see coverage.IsBacklog
}

// Partial reports whether some book lacks a part of the period.
func (e Extent) Partial() bool { return e.Late+e.Silent+e.WithGaps > 0 }

// A topic is a kind of health data that a book may never have recorded.
type topic int

const (
	contraception topic = iota
	prenatal
	newborn
	premarital
	elderly
	healthTopics
)

// A fraction is a share over the books that record its topic.
type fraction struct {
	count, of, unknown int
	unrecorded         int // books left out
}

// Sum adds up p's totals for the months in [from, to], ignoring those after p.Today.
func (p Place) Sum(from, to population.Period) *Sum { return p.addTo(new(Sum), from, to) }

// Counts is like Sum, but faster. Only Flows, End and Couples are valid in the result, as are
// the Count of every indicator and the Of and Small of a share.
func (p Place) Counts(from, to population.Period) *Sum {
	if s := p.addTo(&Sum{countsOnly: true}, from, to); s.End.Persons != emptyMonth.Persons {
		return s
	}
	return p.Sum(from, to) // Indicator.Of needs the person-years of a place that has become empty
}

func (p Place) addTo(s *Sum, from, to population.Period) *Sum {
	if to = min(to, population.PeriodOf(p.Today)); from > to {
		return s
	}
	months := make([]monthState, to-from+1)
	for _, b := range p.books() {
		first, last := max(from, b.from), min(to, cmp.Or(b.to, to))
		if to-from < 12 && first > 12 && !s.countsOnly {
			s.addBase(&b, first, last)
		}
		if first <= last && b.pool != nil {
			s.addPool(&b, first, last, months[first-from:])
			continue
		}
		if first > last || b.Span.State(first, last) == coverage.NotJoined || b.end() <= first {
			continue
		}
		s.add(&b, first, last)
		for per := max(first, b.Span.First()); per <= min(last, b.Span.Last); per++ {
			m := &months[per-from]
			if b.Span.Contains(per) {
				m.reported, m.closed = true, m.closed || per <= b.Span.Closed
			}
		}
	}
	s.Closed.Events[Registered] = 0 // a pool does not tell those of closed months from the others
	for _, m := range months {
		if m.reported {
			s.Months++
		}
		if m.closed {
			s.ClosedMonths++
		}
	}
	return s
}

// add adds one book's flows in the months [from, to] to s, with its stock at their end.
// Only closed months add person-years.
func (s *Sum) add(b *Book, from, to population.Period) {
	var flows, closedFlows Flows
	reporting, closed := false, false
	for per := max(from, b.First); per <= min(to, b.end()-1); per++ {
		m := b.At(per)
		s.Extent.Backlog += int(m.Events[Backlog])
		if per > b.Span.First() {
			s.registeredLate += int(m.Events[Registered])
		}
		if !b.Span.Contains(per) {
			flows.Events[Registered] += m.Events[Registered]
			continue
		}
		reporting, s.Extent.Open = true, s.Extent.Open || per > b.Span.Closed
		if per > b.Span.Closed {
			flows.Add(&m.Flows)
			continue
		}
		closed = true
		closedFlows.Add(&m.Flows)
		if !s.countsOnly {
			b.addYears(&s.Years, per)
		}
	}
	if closed {
		flows.Add(&closedFlows)
		s.Closed.Add(&closedFlows)
	}
	if hasUnclosed(&b.Span, from, min(to, b.end()-1)) {
		s.Unclosed++
	}
	end := &b.At(to).Stock
	s.Flows.Add(&flows)
	s.End.Add(end)
	if s.Extent.add(&b.Span, b.Successor, from, min(to, b.end()-1), reporting) {
		s.Extent.SilentPersons += end.Total()
	}
	s.addHealth(b, &flows, from, to, reporting, closed)
}

// hasUnclosed reports whether a book has yet to close one of the months [from, to] that have ended.
func hasUnclosed(span *coverage.Span, from, to population.Period) bool {
	return max(from, span.First(), span.Closed+1) <= min(to, population.PeriodOf(span.Today).Prev())
}

// addBase adds the boys and girls that b has reported a year before the months [from, to].
func (s *Sum) addBase(b *Book, from, to population.Period) {
	for per := from - 12; per <= min(to-12, b.end()); per++ {
		m := b.At(per)
		if b.pool != nil || b.Span.Contains(per) {
			s.baseBoys += int(m.Events[Boys])
			s.baseGirls += int(m.Events[Girls])
		}
	}
	cover := func(span *coverage.Span, successor bool, end population.Period) {
		opened := span.First()
		if opened == 0 || from > to {
			return
		}
		if opened <= to && end >= from-12 {
			s.base.add(span, successor, from-12, min(to-12, end), false)
		}
	}
	if b.pool == nil {
		cover(&b.Span, b.Successor, b.end()-1)
		return
	}
	for i := range b.pool.members {
		m := &b.pool.members[i]
		cover(&m.Span, m.Successor, cmp.Or(m.Until, to))
	}
}

// addYears adds the person-years that b has observed in a month.
func (b *Book) addYears(years *[3][UnknownAge + 1]float64, per population.Period) {
	before, m := b.At(per.Prev()), b.At(per)
	start, end := b.Span.Weights(per)
	for sex := range years {
		sum, first, last := &years[sex], &before.Persons[sex], &m.Persons[sex]
		if *first == emptyMonth.Persons[sex] && *last == emptyMonth.Persons[sex] { // as for an unknown sex
			continue
		}
		for age := range sum {
			sum[age] += float64(first[age])*start + float64(last[age])*end
		}
	}
}

// add counts a book for the months [from, to], and reports whether it is silent.
func (e *Extent) add(span *coverage.Span, successor bool, from, to population.Period, reporting bool) (silent bool) {
	e.Books++
	if reporting {
		e.Reporting++
	}
	if span.First() > from && !successor {
		e.Late++
	}
	due, last := min(to, population.PeriodOf(span.Today).Prev()), span.LastThrough(to)
	if span.GapsIn(from, last) != nil {
		e.WithGaps++
	}
	if silent = due >= span.First() && last < due; silent {
		e.Silent++
	}
	return silent
}

// fractions returns b's share in each topic, given its events and final population in a number of months.
func (b *Book) fractions(f *Flows, end *Stock, months int) [healthTopics]fraction {
	n := func(e Event) int { return int(f.Events[e]) }
	listed := b.listedCouples(end)
	return [healthTopics]fraction{
		contraception: {count: total(listed[1:]), of: total(listed[:]), unknown: total(end.Couples[:]) - total(listed[:])},
		prenatal:      {count: n(PrenatalScreened), of: n(Births) - n(MotherAbsent), unknown: n(MotherAbsent)},
		newborn:       {count: n(NewbornScreened), of: n(Births)},
		premarital:    {count: n(PremaritalScreened), of: n(Married)},
		elderly:       {count: total(end.Examined[:min(months, len(end.Examined))]), of: end.CountByAge(60, OldestAge)},
	}
}

// listedCouples returns the couples in s, one of b's months, of the areas whose list of methods b has.
func (b *Book) listedCouples(s *Stock) (listed [Methods]int32) {
	if b.MethodsAtOpening {
		listed = s.Couples
		addTimes(listed[:], s.Unlisted[:], -1)
	}
	return listed
}

func (f *fraction) add(count, of, unknown int) {
	f.count, f.of, f.unknown = f.count+count, f.of+of, f.unknown+unknown
}

func (s *Sum) addHealth(b *Book, f *Flows, from, to population.Period, reporting, closed bool) {
	end := &b.At(to).Stock
	for t, part := range b.fractions(f, end, int(to-from)+1) {
		sum := &s.health[t]
		switch {
		case b.firstRecord(topic(t), cmp.Or(b.recordedBy, to)) == 0 || topic(t) == elderly && (!reporting || b.sharesGaps): // Examined cannot leave out a month
			sum.unrecorded++
			continue
		case topic(t) == contraception:
			listed := b.listedCouples(end)
			add(s.Couples[:], listed[:])
		case topic(t) == elderly && !closed:
			s.openElderly.add(part.count, part.of, 0)
		}
		sum.add(part.count, part.of, part.unknown)
	}
}

// firstRecord returns the first month up to until in which b has any data on t, or 0 if there is none. A successor
// lacks the checks of the elderly that its predecessor holds, so its own count only when they cover twelve months.
func (b *Book) firstRecord(t topic, until population.Period) population.Period {
	var earliest population.Period
	if t == elderly && b.Successor {
		earliest = b.Span.First() + 11
	}
	for per := b.First; per <= min(until, b.end()-1) && earliest <= until; per++ {
		m := b.At(per)
		if m.hasData(t) {
			return max(per, earliest)
		}
	}
	return 0
}

// hasData reports whether anything about the health topic t is recorded in m.
func (m *Month) hasData(t topic) bool {
	switch t {
	case contraception:
		return total(m.Couples[1:]) > 0
	case prenatal:
		return m.Events[PrenatalChecked]+m.Events[PrenatalScreened] > 0
	case newborn:
		return m.Events[NewbornChecked]+m.Events[NewbornScreened] > 0
	case premarital:
		return m.Events[PremaritalChecked]+m.Events[PremaritalScreened] > 0
	case elderly:
		return m.Events[ElderlyChecked] > 0 || total(m.Examined[:]) > 0
	}
	return false
}

// PersonYearsBySex returns the person-years lived by one sex at the ages in [from, to].
func (s *Sum) PersonYearsBySex(sex population.Sex, from, to int) (years float64) {
	for _, y := range s.Years[sex][from : to+1] {
		years += y
	}
	return years
}

// WomenScale returns the factor that distributes the person-years of women of unknown age over the other ages.
func (s *Sum) WomenScale() float64 {
	if known := s.PersonYearsBySex(population.Female, 0, OldestAge); known > 0 {
		return 1 + s.Years[population.Female][UnknownAge]/known
	}
	return 1
}

// PersonYears returns the person-years lived by all sexes at the ages in [from, to].
func (s *Sum) PersonYears(from, to int) float64 {
	return s.PersonYearsBySex(population.Male, from, to) + s.PersonYearsBySex(population.Female, from, to) + s.PersonYearsBySex(population.SexUnknown, from, to)
}

// HasLateRegistration reports whether more than 2% of the population was first registered after the month in
// which its book opened. Such persons count from the middle of their month, so rates are approximate.
func (s *Sum) HasLateRegistration() bool { return s.registeredLate*50 > s.End.Total() }

// HasInitialRegistration reports whether more than 2% of the population entered by first
// registration in these months, as happens when a register is opened.
func (s *Sum) HasInitialRegistration() bool { return int(s.Events[Registered])*50 > s.End.Total() }
