package submissions

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"

	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
	"tramxa/appliance/reporting/summary"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/paper"
)

// A Publisher finds the summaries of a hub that the nation lacks: those of each station, and the province's totals.
type Publisher struct {
	h *hub.Hub

	mu      sync.Mutex
	senders map[journal.Station]*summary.Sender
	bodies  map[population.Period]countedBody
	totals  []CommuneTotal
}

// A countedBody caches the sums and filings of a month.
type countedBody struct {
	inputs [sha256.Size]byte
	totals []CommuneTotal
	summary.Body
}

// NewPublisher returns a Publisher for h. Its first call counts every month of every register.
func NewPublisher(h *hub.Hub) *Publisher {
	return &Publisher{h: h, senders: make(map[journal.Station]*summary.Sender), bodies: make(map[population.Period]countedBody)}
}

// Changed returns the summaries that differ from those in held, counted at one raft index and signed with key.
// They count only months that have ended; see summary.Options. The totals come last, and the receiver must store them together.
func (p *Publisher) Changed(ctx context.Context, province string, key ed25519.PrivateKey, held []summary.Entry) ([]summary.Signed, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	out := summary.NewOutbox(province, key, p.h.Now(), held)
	err := p.h.View(func(v *fsm.View) error {
		run := publication{Publisher: p, r: &hubReader{h: p.h, v: v, bulk: true, background: true}, out: out, today: out.Today(), lands: make(map[int]*borders.Map)}
		if err := run.addStations(ctx); err != nil {
			return err
		}
		return run.addTotals(ctx)
	})
	if err != nil {
		return nil, err
	}
	return out.Close()
}

// A publication is one call of Publisher.Changed.
type publication struct {
	*Publisher
	r        *hubReader
	out      *summary.Outbox
	today    population.Date
	stations []summary.Station
	layouts  []report.Layout
	lands    map[int]*borders.Map // by Date.Days
}

// land returns the borders on a day, or today's for a later day.
func (p *publication) land(day population.Date) (_ *borders.Map, err error) {
	if day.Days() > p.today.Days() {
		day = p.today
	}
	if p.lands[day.Days()] == nil {
		p.lands[day.Days()], err = p.r.Map(day)
	}
	return p.lands[day.Days()], err
}

func (p *publication) addStations(ctx context.Context) error {
	stations, err1 := p.r.stations(p.today)
	adopted, err2 := p.r.layouts()
	changes, err3 := p.r.Changes()
	today, err4 := p.land(p.today)
	if err := errors.Join(err1, err2, err3, err4); err != nil {
		return err
	}
	p.stations, p.layouts = slices.Clone(stations), []report.Layout{}
	for _, l := range adopted { // the last of equal ones is in force
		p.layouts = append(slices.DeleteFunc(p.layouts, func(o report.Layout) bool { return o.ID == l.ID }), l)
	}
	history := fmt.Sprintf("%x", sha256.Sum256(fmt.Append(nil, changes)))
	for i := range stations {
		s := &stations[i]
		counts := s.CountsBy(population.PeriodOf(p.today))
		if p.senders[s.Station] == nil || !counts {
			p.senders[s.Station] = new(summary.Sender)
		}
		if !counts {
			continue // the outbox withdraws the months that the nation has
		}
		share := func(day population.Date) (summary.Share, error) {
			land, err := p.land(day)
			if err != nil {
				return summary.Share{}, err
			}
			return shareOf(s.Station, land.Of(s.Station)), nil
		}
		o := summary.Options{Today: p.today, From: s.From, To: s.To, EndedOnly: true, Layouts: p.layouts, Share: share, Stamp: history + today.Of(s.Station).Stamp}
		err := p.senders[s.Station].Fill(p.out, p.r.v.Register(s.Station), p.r.rows[s.Station].Lane[journal.LaneRegister].Hash, o)
		if err := cmp.Or(err, ctx.Err()); err != nil {
			return fmt.Errorf("station %d: %w", s.Station, err)
		}
	}
	return nil
}

// addTotals adds the province's summary of each month, from the first with figures to the current one.
// The current month's summary also describes the pools and the rounds.
func (p *publication) addTotals(ctx context.Context) error {
	v := communeView{p.r}
	now := population.PeriodOf(p.today)
	region, err := v.Totals(ctx, p.lands[p.today.Days()], p.today)
	if err != nil {
		return err
	}
	first, err := paper.FirstMonth(p.r.v)
	if err != nil {
		return err
	}
	issued, err := editionsToSend(p.r.v, now)
	if err != nil {
		return err
	}
	first = cmp.Or(first, now)
	for month := range issued {
		first = min(first, month)
	}
	first = min(now, max(first, population.MonthPeriod(now.Year()-summary.MaxYears, 1)))
	for i := range p.stations {
		first = min(first, cmp.Or(p.senders[p.stations[i].Station].First(), now))
	}
	list := make([]summary.Summary, now-first+1)
	var begun []indicator.Book
	for _, b := range region.Books {
		b.Span = b.Span.Clip(0, now-1)
		if b.First < now {
			begun = append(begun, b)
		}
	}
	head := &list[len(list)-1]
	groups := indicator.Group(begun, p.today)
	pooling := fmt.Sprintf("%.8x", sha256.Sum256(fmt.Append(nil, groups)))
	for _, group := range groups {
		var books []indicator.Book
		for _, i := range group {
			books = append(books, begun[i])
		}
		members, months := indicator.Pool(books, first, now-1)
		head.Members = append(head.Members, members)
		for i, m := range months {
			list[i].Pools = append(list[i].Pools, m)
			list[i].Pooling = pooling
		}
	}
	head.Pooling = pooling
	if head.Rounds, err = p.r.packRounds(ctx); err != nil {
		return err
	}
	if err := p.describe(head); err != nil {
		return err
	}
	var totals []CommuneTotal
	for i := range list {
		s := &list[i]
		s.Month = first + population.Period(i)
		s.Issued = issued[s.Month]
		if err := p.count(ctx, s); err != nil {
			return fmt.Errorf("total of %s: %w", s.Month, err)
		}
		if _, err := p.out.Add(s); err != nil {
			return err
		}
		totals = append(totals, p.bodies[s.Month].totals...)
	}
	p.totals = totals
	return nil
}

// describe adds the province's current state to the summary of its newest month.
func (p *publication) describe(s *summary.Summary) error {
	c, err1 := p.r.readCalendar()
	changes, err2 := p.r.Changes()
	own, err3 := p.ownTotals()
	if err := cmp.Or(err1, err2, err3); err != nil {
		return err
	}
	s.OwnTotals = own
	s.Calendar, s.Layouts, s.Stations = &c, p.layouts, p.stations
	for _, c := range changes {
		change := summary.Change{Kind: string(c.Kind), Day: c.Day, To: summary.Unit(c.To), Founds: c.Founds, Station: c.Station}
		for _, u := range c.From {
			change.From = append(change.From, summary.Unit(u))
		}
		s.Changes = append(s.Changes, change)
	}
	for i := range s.Stations {
		k := &s.Stations[i]
		k.Span = k.Span.Clip(0, population.PeriodOf(p.today).Prev())
		var errs [5]error
		k.Areas, errs[0] = p.r.areas(source{Book: k.Book})
		k.Status, errs[1] = p.r.status(source{Book: k.Book}, p.h.Now())
		k.Editions, errs[2] = p.r.editions(source{Book: k.Book})
		k.Methods, errs[3] = p.r.methods(k.Station)
		k.Doubted, errs[4] = p.r.doubtedMonths(source{Book: k.Book, months: report.Months{From: k.From, To: k.Closed}})
		if err := errors.Join(errs[:]...); err != nil {
			return err
		}
	}
	return nil
}

// count adds the borders, deadline, sums and filings of its month to a total. It counts the sums again only
// if the borders, a paper report or a station's summary of that year have changed.
func (p *publication) count(ctx context.Context, s *summary.Summary) error {
	land, err1 := p.land(s.Month.Last())
	due, err2 := p.r.due(s.Month)
	forms, err3 := paper.Digest(p.r.v, report.Months{From: report.YearOf(s.Month).From, To: s.Month})
	parts, err4 := p.r.partCodes()
	if err := cmp.Or(err1, err2, err3, err4, ctx.Err()); err != nil {
		return err
	}
	s.Due, s.Land = due, &summary.Land{Name: land.Province.Name, Stamp: land.Stamp}
	for _, c := range land.Communes {
		s.Land.Communes = append(s.Land.Communes, summary.Commune{Unit: summary.Unit(c.Unit), Stations: c.Stations})
	}
	periods := summary.HubPeriods(s.Month, s.Month == population.PeriodOf(p.today))
	inputs := fmt.Append(nil, land.Stamp, p.layouts, periods, forms, parts)
	for i := range p.stations {
		k := &p.stations[i]
		s.Land.Shares = append(s.Land.Shares, shareOf(k.Station, land.Of(k.Station)))
		inputs = fmt.Append(inputs, k.Station, k.Empty, k.Peopled, k.First, k.Span.Opened, k.From, k.To, k.Joined, k.Fenced, min(k.Closed, s.Month))
		doubted, _ := slices.BinarySearch(k.Doubted, s.Month+1)
		inputs = fmt.Append(inputs, k.Postponed, k.Doubted[:doubted])
		names, err := p.r.formerNames(k.Station) // they decide where the forms of parts count
		if err != nil {
			return err
		}
		inputs = fmt.Appendf(inputs, "%q", names)
		for month := report.YearOf(s.Month).From; month <= s.Month; month++ {
			digest := p.senders[k.Station].Digest(month)
			inputs = append(inputs, digest[:]...)
		}
	}
	body := p.bodies[s.Month]
	if hash := sha256.Sum256(inputs); body.inputs != hash {
		var err error
		if body, err = p.countBody(ctx, s.Month, periods); err != nil {
			return err
		}
		body.inputs = hash
		p.bodies[s.Month] = body
	}
	s.Reports, s.Filings, s.QuarterFilings, s.YearFilings = body.Reports, body.Filings, body.QuarterFilings, body.YearFilings
	s.Paper = body.Paper
	return nil
}

// countBody computes the province's sums for the periods, and the stations' filings of the reports that end in month.
func (p *publication) countBody(ctx context.Context, month population.Period, periods []summary.Period) (b countedBody, _ error) {
	for _, period := range periods {
		layout, err := period.Layout(p.layouts)
		months := report.Months{From: period.From, To: min(period.To, population.PeriodOf(p.today).Prev())}
		if err != nil || months.From > months.To {
			continue // the form did not exist yet, or none of its months has ended
		}
		day := p.today
		if months == period.Months {
			day = months.To.Last()
		}
		c := &aggregator{v: communeView{p.r}, months: months, layout: layout}
		if err := c.findBooks(day); err != nil {
			return b, err
		}
		sum, err := c.sum(ctx, nil, nil)
		if err != nil {
			return b, err
		}
		if len(sum.Parts) > 0 {
			b.Reports = append(b.Reports, summary.Report{Packed: summary.Pack(sum.Report, period.Months), Basis: sum.Cover.Basis, Carried: c.carried})
		}
		withPaper, err := b.addPaper(ctx, c, period.Months)
		if err != nil {
			return b, err
		}
		if months == period.Months && layout.Form == months.Form() {
			b.totals = append(b.totals, cmp.Or(withPaper, sum).communeTotals(months)...)
		}
	}
	if err := p.addEarlyPaper(ctx, &b, month); err != nil {
		return b, err
	}
	for i := range p.stations {
		k := &p.stations[i]
		if p.senders[k.Station].Digest(month) == (summary.Digest{}) {
			continue
		}
		for _, m := range summary.Ending(month) {
			f, err := p.r.filing(source{Book: k.Book, station: k}, m)
			if err != nil {
				return b, err
			}
			list := b.FilingsOf(m)
			*list = append(*list, *f)
		}
	}
	return b, nil
}

// addEarlyPaper adds the sums that end in month and take an earlyLayout. A nation of an earlier release asks
// only for those in the monthly form.
func (p *publication) addEarlyPaper(ctx context.Context, b *countedBody, month population.Period) error {
	for _, m := range paper.PeriodsEnding(month) {
		layout, ok := earlyLayout(m.TotalsForm(), m)
		if !ok {
			continue
		}
		early, err := p.r.sumsEarly(m)
		if err == nil && early {
			c := &aggregator{v: communeView{p.r}, months: m, layout: layout}
			if err = c.findBooks(month.Last()); err == nil {
				_, err = b.addPaper(ctx, c, m)
			}
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// addPaper adds the sum of c with its paper reports as that of the months m, and returns it.
// It returns nil if there are no paper reports.
func (b *countedBody) addPaper(ctx context.Context, c *aggregator, m report.Months) (*Sum, error) {
	lines, err := c.v.paper(c)
	if len(lines) == 0 {
		return nil, err
	}
	sum, err := c.sum(ctx, nil, lines)
	if err != nil {
		return nil, err
	}
	packed := summary.PaperSum{Packed: summary.Pack(sum.Report, m), Basis: sum.Cover.Basis, Lines: maps.Clone(lines)}
	for _, l := range sum.Lines {
		if l.Paper && c.months != m { // the period has not ended
			rows := slices.Clone(l.Report.Rows)
			for i, row := range rows {
				rows[i].Incomplete = !row.Blank && !row.Heading
			}
			packed.Lines[l.Code] = summary.PaperLine{Rows: report.PackRows(rows)}
		}
	}
	b.Paper = append(b.Paper, packed)
	return sum, nil
}
