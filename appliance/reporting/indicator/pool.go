package indicator

import (
	"cmp"
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/coverage"
)

// A pool replaces several books by their monthly sums, so that a nation need not hold the months of every
// commune. Place.Sum gives the same result for a pool as for its books. A comparison uses all books of a pool
// or none, in the months that all of them can compare.
type pool struct {
	members []Member
	months  []*PoolMonth      // as in the Book's Series
	closed  population.Period // the last month that all members have closed

	// mixed lists the months in which an older hub has added open books to closed ones. Rates leave them out.
	mixed []population.Period
}

// A Member holds what a pool needs of one of its books.
type Member struct {
	Span      coverage.Span                   `json:"span"`
	Successor bool                            `json:"successor,omitempty"`
	First     population.Period               `json:"first"`           // of its series
	Until     population.Period               `json:"until,omitempty"` // the last month of a replaced book
	Records   [healthTopics]population.Period `json:"records"`         // by topic: its first month with data
}

// A PoolMonth holds one month of a pool.
type PoolMonth struct {
	*Month                  // the reported events, and the population of the books that have opened
	years                   [3][UnknownAge + 1]float64
	backlog, registeredLate int32
	flows                   []flowTerm
	stocks                  []stockTerm
	steadyFirst, steadyLast population.Period // see Book.steady

	// closed is the part of the events and years whose books have closed the month. It is nil if that is
	// all of them. Release 0.5.0 does not send it, and computes its rates from the whole.
	closed *Exposure
}

// The other topics of terms.
const (
	beforeOpening   = healthTopics + iota // a flowTerm with backlog events and registrations
	residents                             // a stockTerm with the number of persons
	elderlyOpenTo                         // the part of the stockTerm elderly whose books have not closed the month last
	elderlyClosedTo                       // the same books by their last closed month; the difference is Sum.openElderly
)

// A flowTerm holds events that count only in periods that reach the month since, in which their books
// opened or first recorded the topic.
type flowTerm struct {
	topic topic
	since population.Period
	n     [3]int32 // count, of and unknown of a fraction
}

// A stockTerm is like a flowTerm for the final population of the books that have reported through the month last.
type stockTerm struct {
	topic       topic
	since, last population.Period
	n           [13]int32 // Stock.Couples or Stock.Examined; n[extra] holds the unknown couples, the elderly or the persons
}

const extra = 12

// maxPools is the number of pools that Group tries not to exceed.
const maxPools = 8

// Group divides books into the sets to pool, and returns their indexes. If few ranges of comparable months
// occur, each gets a pool, and comparisons are those of the books. Otherwise there is one pool for each month,
// quarter, half-year or year in which such ranges begin, and one for the books that are more than a month late.
func Group(books []Book, today population.Date) [][]int {
	now := population.PeriodOf(today)
	groupBy := func(key func(first, last, closed population.Period) int64) (groups [][]int) {
		var keys []int64
		for i := range books {
			first, last := books[i].steady(now)
			k := key(first, last, min(last, books[i].Span.Closed))
			if !slices.Contains(keys, k) {
				keys, groups = append(keys, k), append(groups, nil)
			}
			at := slices.Index(keys, k)
			groups[at] = append(groups[at], i)
		}
		return groups
	}
	groups := groupBy(func(first, last, closed population.Period) int64 {
		return int64(first)<<32 | int64(last)<<16 | int64(closed)
	})
	for _, months := range [...]int64{1, 3, 6, 12} {
		if len(groups) <= maxPools {
			break
		}
		groups = groupBy(func(first, last, closed population.Period) int64 {
			if first > last || closed+2 < now {
				return 0
			}
			return int64(first.Prev()) / months // a book that opens in December is comparable from January
		})
	}
	return groups
}

// Pool adds up books for the months [first, last].
func Pool(books []Book, first, last population.Period) (members []Member, months []*PoolMonth) {
	months = make([]*PoolMonth, last+1-first)
	for i := range months {
		months[i] = &PoolMonth{Month: new(Month), steadyLast: last}
		per := first + population.Period(i)
		if slices.ContainsFunc(books, func(b Book) bool { return isOpen(&b.Span, per) }) {
			months[i].closed = new(Exposure)
		}
	}
	for i := range books {
		b := &books[i]
		member := Member{Span: b.Span, Successor: b.Successor, First: b.First}
		if b.end() <= last {
			member.Until = b.end() - 1
		}
		for t := range healthTopics {
			member.Records[t] = b.firstRecord(t, last)
		}
		members = append(members, member)
		for i, m := range months {
			m.add(b, &member, first+population.Period(i))
		}
	}
	return members, months
}

// isOpen reports whether a book has reported a month without closing it.
func isOpen(span *coverage.Span, per population.Period) bool {
	return per > span.Closed && span.Contains(per)
}

// add adds a month of b, by the rules of Sum.add.
func (p *PoolMonth) add(b *Book, member *Member, per population.Period) {
	first, last := b.steady(per)
	p.steadyFirst, p.steadyLast = max(p.steadyFirst, first), min(p.steadyLast, last)
	m, opened := b.At(per), b.Span.First()
	if m == &emptyMonth || opened == 0 {
		return
	}
	if per < opened {
		p.addFlow(beforeOpening, opened, fraction{count: int(m.Events[Backlog]), of: int(m.Events[Registered])})
		return
	}
	p.backlog += m.Events[Backlog]
	if per > opened {
		p.registeredLate += m.Events[Registered]
	}
	parts := b.fractions(&m.Flows, &m.Stock, 1)
	if b.Span.Contains(per) {
		p.Flows.Add(&m.Flows)
		b.addYears(&p.years, per)
		if p.closed != nil && per <= b.Span.Closed {
			p.closed.Closed.Add(&m.Flows)
			b.addYears(&p.closed.Years, per)
		}
		for _, t := range [...]topic{prenatal, newborn, premarital} {
			if since := member.Records[t]; since != 0 {
				p.addFlow(t, since, parts[t])
			}
		}
	} else {
		p.Events[Registered] += m.Events[Registered]
	}
	p.Stock.Add(&m.Stock)
	reported := b.Span.LastThrough(per)
	p.addStock(residents, min(per, opened), reported, nil, m.Total())
	if since := member.Records[contraception]; since != 0 && since <= per {
		listed := b.listedCouples(&m.Stock)
		p.addStock(contraception, since, 0, listed[:], parts[contraception].unknown)
	}
	if since := member.Records[elderly]; since != 0 && since <= per && reported >= opened {
		p.addStock(elderly, since, reported, m.Examined[:], parts[elderly].of)
		if closed := b.Span.Closed; closed < reported {
			p.addStock(elderlyOpenTo, since, reported, m.Examined[:], parts[elderly].of)
			if closed >= opened {
				p.addStock(elderlyClosedTo, since, closed, m.Examined[:], parts[elderly].of)
			}
		}
	}
}

func (p *PoolMonth) addFlow(t topic, since population.Period, f fraction) {
	if f == (fraction{}) {
		return
	}
	i := 0
	for i < len(p.flows) && (p.flows[i].topic != t || p.flows[i].since != since) {
		i++
	}
	if i == len(p.flows) {
		p.flows = append(p.flows, flowTerm{topic: t, since: since})
	}
	add(p.flows[i].n[:], []int32{int32(f.count), int32(f.of), int32(f.unknown)})
}

// addStock adds n to the counts of the stockTerm with the given topic and months, and more to its
// n[extra]. It creates the term if necessary.
func (p *PoolMonth) addStock(t topic, since, last population.Period, n []int32, more int) {
	i := 0
	for i < len(p.stocks) && (p.stocks[i].topic != t || p.stocks[i].since != since || p.stocks[i].last != last) {
		i++
	}
	if i == len(p.stocks) {
		p.stocks = append(p.stocks, stockTerm{topic: t, since: since, last: last})
	}
	add(p.stocks[i].n[:], n)
	p.stocks[i].n[extra] += int32(more)
}

// PooledBook returns the Book that stands for the members, given the consecutive months from first that Pool
// returned. If these end before today, the members are silent and keep their population. The Book takes over the months.
func PooledBook(members []Member, first population.Period, months []*PoolMonth, today population.Date) Book {
	now := population.PeriodOf(today)
	if len(months) == 0 || first > now {
		return Book{}
	}
	p := &pool{slices.Clone(members), slices.Clone(months[:min(len(months), int(now-first)+1)]), now, nil}
	b := Book{Series: Series{first, make([]Month, len(p.months))}, pool: p}
	for i, m := range p.months {
		b.Months[i] = *m.Month
	}
	b.Series = b.Extend(now)
	for i, m := range p.months {
		m.Month = &b.Months[i]
	}
	end := p.months[len(p.months)-1]
	silent := &PoolMonth{stocks: end.stocks, steadyFirst: end.steadyFirst, steadyLast: end.steadyLast}
	for len(p.months) < len(b.Months) {
		p.months = append(p.months, silent)
	}
	for i := range p.members {
		span := &p.members[i].Span
		span.Today = today
		if i == 0 || span.Opened.Days() > b.Span.Opened.Days() {
			b.Span = *span
		}
		p.closed = min(p.closed, span.Closed)
	}
	for per := max(first, p.closed+1); per < b.end(); per++ {
		if b.pooledAt(per).closed == nil && slices.ContainsFunc(p.members, func(m Member) bool { return isOpen(&m.Span, per) }) {
			p.mixed = append(p.mixed, per)
		}
	}
	return b
}

// size returns the number of registers that b stands for.
func (b *Book) size() int {
	if b.pool != nil {
		return len(b.pool.members)
	}
	return 1
}

var emptyPoolMonth PoolMonth

func (b *Book) pooledAt(per population.Period) *PoolMonth {
	if per < b.First || per >= b.end() {
		return &emptyPoolMonth
	}
	return b.pool.months[per-b.First]
}

// addPool is like add for a pool. It also updates the states of the months, counted from from.
func (s *Sum) addPool(b *Book, from, to population.Period, months []monthState) {
	recordedBy := cmp.Or(b.recordedBy, to)
	for per := max(from, b.First); per <= min(to, b.end()-1); per++ {
		m := b.pooledAt(per)
		s.Flows.Add(&b.At(per).Flows)
		s.Extent.Backlog += int(m.backlog)
		s.registeredLate += int(m.registeredLate)
		if m.closed != nil {
			s.addExposure(&m.closed.Closed, &m.closed.Years)
		} else if !slices.Contains(b.pool.mixed, per) {
			s.addExposure(&b.At(per).Flows, &m.years)
		}
		for _, t := range m.flows {
			if t.topic == beforeOpening && t.since <= to {
				s.Extent.Backlog += int(t.n[0])
				s.Events[Registered] += t.n[1]
			} else if t.topic < healthTopics && t.since <= recordedBy {
				s.health[t.topic].add(int(t.n[0]), int(t.n[1]), int(t.n[2]))
			}
		}
	}
	s.End.Add(&b.At(to).Stock)
	due := min(to, population.PeriodOf(b.Span.Today).Prev())
	stocks := b.pooledAt(to).stocks
	for i := range stocks {
		switch t := &stocks[i]; {
		case t.topic == residents && t.since <= due && t.last < due:
			s.Extent.SilentPersons += int(t.n[extra])
		case t.topic == contraception && t.since <= recordedBy:
			add(s.Couples[:], t.n[:Methods])
			s.health[contraception].add(total(t.n[1:Methods]), total(t.n[:Methods]), int(t.n[extra]))
		case t.topic == elderly && t.since <= recordedBy && t.last >= from:
			s.health[elderly].add(total(t.n[:min(int(to-from)+1, extra)]), int(t.n[extra]), 0)
		case t.topic == elderlyOpenTo && t.since <= recordedBy && t.last >= from:
			s.openElderly.add(total(t.n[:min(int(to-from)+1, extra)]), int(t.n[extra]), 0)
		case t.topic == elderlyClosedTo && t.since <= recordedBy && t.last >= from:
			s.openElderly.add(-total(t.n[:min(int(to-from)+1, extra)]), -int(t.n[extra]), 0)
		}
	}
	for i := range b.pool.members {
		if s.countsOnly && s.Extent.Reporting > 0 { // the counts are known
			break
		}
		s.addMember(b.pool, &b.pool.members[i], from, to, recordedBy, months)
	}
}

func (s *Sum) addExposure(f *Flows, years *[3][UnknownAge + 1]float64) {
	s.Closed.Add(f)
	for sex := 0; sex < len(s.Years) && !s.countsOnly; sex++ {
		for age, y := range &years[sex] {
			s.Years[sex][age] += y
		}
	}
}

// addMember adds the coverage of one of p's books to s and to the states of the months. addPool adds its counts.
func (s *Sum) addMember(p *pool, m *Member, from, to, recordedBy population.Period, months []monthState) {
	opened := m.Span.First()
	end := min(to, cmp.Or(m.Until, to))
	if opened == 0 || opened > to || end < from {
		return
	}
	first, last := max(from, opened), m.Span.LastThrough(end)
	for per := first; per <= last; per++ {
		state := &months[per-from]
		if m.Span.Contains(per) {
			closed := per <= m.Span.Closed && !slices.Contains(p.mixed, per)
			state.reported = true
			state.closed = state.closed || closed
		}
	}
	if hasUnclosed(&m.Span, from, end) {
		s.Unclosed++
	}
	reporting := max(first, m.First) <= last
	s.Extent.Open = s.Extent.Open || reporting && last > m.Span.Closed
	s.Extent.add(&m.Span, m.Successor, from, end, reporting)
	for t, since := range m.Records {
		recorded := since != 0 && since <= recordedBy
		if !recorded || topic(t) == elderly && !reporting {
			s.health[t].unrecorded++
		}
	}
}
