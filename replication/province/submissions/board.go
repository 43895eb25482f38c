package submissions

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/smallsort"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/report"
	"tramxa/appliance/reporting/summary"
	"tramxa/replication/province/borders"
)

// A State says whether a report is open, closed or signed.
type State string

// The values of State.
const (
	Open   State = "open"
	Closed State = "closed"
	Signed State = "signed"
	// Unknown is the state of a closed quarter or year if the sender's release does not say whether it is signed.
	Unknown State = "unknown"
)

// Unsigned reports whether the report is known not to be signed.
func (s State) Unsigned() bool { return s == Open || s == Closed }

// ErrPeriod means that the communes sign no report for the requested months.
var ErrPeriod = errors.New("the period must be a month such as 2026-03 or, from 2026 on, a quarter such as 2026-Q1 or a year")

// A Board shows, for a month, quarter or year, which communes have closed and signed their reports.
type Board struct {
	Deadline                 // of the last month; see circular.ReportSettings.DueOf
	Months   report.Months   `json:"-"`
	Period   string          `json:"period"`
	Today    population.Date `json:"today"`
	Cover    report.Cover    `json:"cover"`
	Rows     []Row           `json:"communes"` // those furthest behind first, then those with problems
	// OldBorders is set if the borders of the month differ from today's.
	OldBorders bool `json:"old_borders,omitempty"`
	// Outstanding lists what the rows owe today for any period, in signing order.
	Outstanding []Outstanding `json:"outstanding,omitempty"`
}

func newBoard(m report.Months, now time.Time) *Board {
	return &Board{Months: m, Period: m.String(), Today: VietnamDate(now), Rows: []Row{}}
}

func (b *Board) add(row Row) {
	b.Rows, b.Outstanding = append(b.Rows, row), mergeOutstanding(b.Outstanding, row.Outstanding, false)
}

// Row is the submission state of one commune, province or region on a Board.
type Row struct {
	borders.Unit
	State    State          `json:"state"`
	Coverage coverage.State `json:"coverage"`
	Late     bool           `json:"late"` // the deadline has passed without a station's signed report
	Contact  Contact        `json:"contact,omitzero"`
	Reasons  []Reason       `json:"reasons"` // of all its stations
	Stations []Station      `json:"stations"`

	// Paper is set if the period has figures from paper reports. State, Coverage and Late describe only books.
	Paper *PaperFiling `json:"paper,omitempty"`

	// PaperDue is set if the commune has no book and has not reported, while the province takes paper reports for the period.
	// At the nation, it says the same of a province without figures from a hub.
	PaperDue bool `json:"paper_due,omitempty"`

	// Postponed is set if the commune has a station whose book the province does not count in the period.
	Postponed bool `json:"book_postponed,omitempty"`

	// Doubted is set until the province has said whether the book or the paper counts; see Doubt.
	Doubted bool `json:"book_doubted,omitempty"`

	// Overdue is like Late, but accepts a paper report, and expects one where PaperDue is set.
	Overdue bool `json:"overdue,omitempty"`

	EditionDue     bool          `json:"edition_due,omitempty"`     // at any of its stations
	EditionUnknown bool          `json:"edition_unknown,omitempty"` // at any of its stations
	Outstanding    []Outstanding `json:"outstanding,omitempty"`     // see Board.Outstanding

	// Unconfirmed is set at a district if the figures rest on records that the province does not have yet.
	Unconfirmed bool `json:"unconfirmed,omitempty" hidden:"true"`

	// A province or region has no Stations, but counts of its communes.
	Communes     coverage.Counts `json:"communes,omitzero" hidden:"true"`
	Signed       int             `json:"communes_signed,omitempty" hidden:"true"`
	LateCommunes int             `json:"communes_late,omitempty" hidden:"true"`
	Heard        time.Time       `json:"last_contact,omitzero" hidden:"true"` // the earliest Province.Contact

	OverdueCommunes int `json:"communes_overdue,omitempty" hidden:"true"` // like LateCommunes, with the communes on paper

	// Issued lists the reports that the province, or those of the region, have signed for the period.
	Issued []ProvinceReport `json:"issued,omitempty" hidden:"true"`

	// PaperUnused is set if a province has a paper report at the nation, but its hub's figures are used.
	PaperUnused bool `json:"paper_unused,omitempty" hidden:"true"`
}

// A PaperFiling is the state of a Row's paper reports.
type PaperFiling struct {
	Complete     bool            `json:"complete"`
	Received     population.Date `json:"received,omitzero"` // of the period's own form
	ReceivedLate bool            `json:"received_late,omitempty"`
}

// FiledOnPaper reports whether paper completes a period that no book has closed.
func (r Row) FiledOnPaper() bool { return r.Paper != nil && r.Paper.Complete && r.State == Open }

// Station is the submission state of one station on a Board.
type Station struct {
	Station    journal.Station   `json:"station"`
	Name       string            `json:"name,omitempty"`
	State      State             `json:"state"`
	Late       bool              `json:"late"`
	Closed     population.Period `json:"closed,omitempty"`        // its newest closed month
	Behind     int               `json:"months_behind,omitempty"` // past months up to the board's that are open
	SignedOn   population.Date   `json:"signed_on,omitzero"`
	SignedLate bool              `json:"signed_late,omitempty"`
	Differs    int               `json:"differs,omitempty"` // signed lines that differ from the hub's count
	Odd        []summary.Outlier `json:"odd,omitempty"`
	Reasons    []Reason          `json:"reasons"` // based on the station's current health
	Contact    time.Time         `json:"last_contact,omitzero"`
	Reminded   time.Time         `json:"reminded,omitzero"` // last reminder for this period

	Edition        int             `json:"edition,omitempty"` // the latest; SignedOn is the date of the first
	Reissued       population.Date `json:"reissued_on,omitzero"`
	EditionDue     bool            `json:"edition_due,omitempty"`     // see report.DueEditions
	EditionUnknown bool            `json:"edition_unknown,omitempty"` // the sender is too old to say, or the hub is still counting

	// Exempt is set if the quarter or year ended by the day on which the register opened, or if the
	// period ended before the station joined and the register does not cover it.
	Exempt bool `json:"exempt,omitempty"`

	outstanding []Outstanding
}

// Odd reports whether a station of the commune has outliers, or signed figures that differ from
// the hub's count.
func (r Row) Odd() bool {
	return slices.ContainsFunc(r.Stations, func(s Station) bool { return s.Differs > 0 || len(s.Odd) > 0 })
}

// HasProblems reports whether a station of the commune has a technical problem.
func (r Row) HasProblems() bool {
	return slices.ContainsFunc(r.Reasons, func(why Reason) bool { return why != NoStation && why != NotStarted && why != PartMissing })
}

// NeedsCall reports whether the commune has a station that is late or has a technical problem, or its
// paper report is late.
func (r Row) NeedsCall() bool { return (r.Running() || r.PaperDue) && (r.Overdue || r.HasProblems()) }

// Running reports whether the commune has a station, or the province or region a hub that has been in contact.
func (r Row) Running() bool {
	return len(r.Stations) > 0 || r.Communes.Joined() > 0 || !r.Heard.IsZero()
}

// Exempt reports whether the commune has stations, and none of them owes the report.
func (r Row) Exempt() bool {
	return len(r.Stations) > 0 && !slices.ContainsFunc(r.Stations, func(s Station) bool { return !s.Exempt })
}

// backlog returns the most months that a station of the commune has left open, not counting the latest.
func (r Row) backlog() (months int) {
	for _, s := range r.Stations {
		months = max(months, s.Behind-1)
	}
	return months
}

// rank returns the row's sort key, which puts first the communes where a phone call can help.
func (r Row) rank() int {
	running := r.Running() || r.PaperDue
	absent := r.Coverage == coverage.NotJoined && len(r.Stations) == 0 // such as a province that has sent nothing
	return slices.Index([]bool{r.HasProblems() && r.State != Signed && !absent, running && r.State == Open && !r.FiledOnPaper(), r.State == Closed,
		r.EditionDue, r.HasProblems(), r.Odd(), !running && !r.FiledOnPaper(), r.Outstanding != nil, true}, true)
}

// DueMonth returns the month whose reports are due at now: the previous month.
func DueMonth(now time.Time) population.Period { return population.PeriodOf(VietnamDate(now)).Prev() }

// ParsePeriod parses the period of a board. The default is the DueMonth. The error is ErrPeriod.
func ParsePeriod(s string, now time.Time) (report.Months, error) {
	m, err := report.ParseMonths(cmp.Or(s, DueMonth(now).String()))
	if err != nil || !HasBoard(m) {
		return m, ErrPeriod
	}
	return m, nil
}

// HasBoard reports whether m is a month, or a quarter or year that has a form.
func HasBoard(m report.Months) bool { return m.To != 0 && slices.Contains(summary.Ending(m.To), m) }

// ReadBoard returns every part's report status for a month, quarter or year, using the borders of its last day.
func ReadBoard(ctx context.Context, s Source, m report.Months, now time.Time) (b *Board, err error) {
	if !HasBoard(m) {
		return nil, ErrPeriod
	}
	err = s.View(ctx, func(v View) error {
		b, err = v.board(ctx, m, now)
		return err
	})
	if err != nil {
		return nil, err
	}
	smallsort.StableFunc(b.Rows, func(a, b Row) int {
		return cmp.Or(b.backlog()-a.backlog(), a.rank()-b.rank(), cmp.Compare(population.PlainNameKey(a.Name), population.PlainNameKey(b.Name)))
	})
	return b, nil
}

type boardReader struct {
	*Board
	v     communeView
	now   time.Time
	ended []endedPeriod

	postponed map[string]bool // the communes that have a postponed book
}

// board returns the state of each commune's report for the months m, whether it is signed at a station or filed on paper.
func (v communeView) board(ctx context.Context, m report.Months, now time.Time) (*Board, error) {
	r := boardReader{Board: newBoard(m, now), v: v, now: now}
	land, books, paper, err1 := v.boardSources(m)
	current, err2 := v.Map(r.Today)
	if err := cmp.Or(err1, err2); err != nil {
		return nil, err
	}
	states, err3 := v.statesOf(land, books)
	r.Deadline, err1 = v.deadline(m.To)
	r.ended, err2 = v.endedPeriods(r.Today)
	stations, err4 := v.stations(v.today())
	if err := cmp.Or(err1, err2, err3, err4); err != nil {
		return nil, err
	}
	r.postponed = postponedCommunes(land, stations)
	notePaper(states, paper)
	r.Cover = coverOf(v.level(), land, states, nil)
	r.OldBorders = land.Stamp != current.Stamp
	for i, c := range land.Communes {
		row, err := r.row(c, books[c.Code])
		if err := cmp.Or(err, ctx.Err()); err != nil {
			return nil, err
		}
		row.Coverage, row.Unconfirmed = states[i].State, states[i].Unconfirmed
		if line, ok := paper[c.Code]; ok {
			late := !line.Received.IsZero() && line.Received.Days() > r.Due.Days()
			row.Paper = &PaperFiling{Complete: line.Complete, Received: line.Received, ReceivedLate: late}
		}
		row.Doubted = states[i].Doubted
		row.PaperDue = (len(paper) > 0 || row.Postponed) && row.Coverage == coverage.NotJoined && !row.FiledOnPaper()
		// A form with blank main rows is incomplete, but it has arrived.
		arrived := row.FiledOnPaper() || row.State == Open && (paper[c.Code].LacksMainRows || row.Doubted && !paper[c.Code].Received.IsZero())
		row.Overdue = !arrived && (row.Late || row.PaperDue && r.Overdue())
		r.add(row)
	}
	return r.Board, nil
}

// boardSources returns the communes, their registers and their paper reports as the sum of m has them, so that
// both call the same communes complete.
func (v communeView) boardSources(m report.Months) (*borders.Map, map[string][]source, paperLines, error) {
	c, err := v.prepare(Query{Months: m})
	if m.From == m.To && errors.Is(err, report.ErrLayout) { // a month before the first form still has a board
		c = &aggregator{v: v, months: m}
		err = c.findBooks(m.To.Last())
	}
	if err != nil {
		return nil, nil, nil, err
	}
	paper, err := v.paper(c)
	return c.land, c.books, paper, err
}

// Overdue reports whether the deadline has passed.
func (b *Board) Overdue() bool { return b.Today.Days() > b.Due.Days() }

// slowest returns the less advanced of two states.
func slowest(a, b State) State {
	if b == Open || a == Signed || a == Unknown && b == Closed {
		return b
	}
	return a
}

// row returns a commune's row of the board. Its state is that of its slowest station.
func (r boardReader) row(c borders.Commune, books []source) (Row, error) {
	row := Row{Unit: c.Unit, State: Signed, Reasons: []Reason{}, Stations: []Station{}}
	if len(books) == 0 {
		row.State = Open
		row.Late = r.Overdue()
		row.Postponed = r.postponed[c.Code]
		if !row.Postponed {
			row.Reasons = []Reason{NoStation}
		}
	} else if books[0].partMissing {
		row.Reasons = []Reason{PartMissing}
	}
	for _, k := range books {
		if k.months.To < r.Month && slices.ContainsFunc(books, func(k source) bool { return k.follows }) {
			continue // its successor signs the quarter or year
		}
		s, err := r.station(k, slices.Contains(c.Stations, k.Station))
		if err != nil {
			return row, err
		}
		row.State = slowest(row.State, s.State)
		row.Stations = append(row.Stations, s)
		row.Reasons = append(row.Reasons, s.Reasons...)
		row.EditionDue = row.EditionDue || s.EditionDue
		row.EditionUnknown = row.EditionUnknown || s.EditionUnknown
		row.Late = row.Late || s.Late
		row.Outstanding = mergeOutstanding(row.Outstanding, s.outstanding, true)
	}
	slices.Sort(row.Reasons)
	row.Reasons = slices.Compact(row.Reasons)
	var err error
	row.Contact, err = r.v.contact(c.Code, books)
	return row, err
}

// station returns the report status of one station. It omits reasons for delay if the station was replaced.
func (r boardReader) station(k source, current bool) (Station, error) {
	s := Station{Station: k.Station, Name: k.station.Name, State: Open, Closed: k.Closed, Reasons: []Reason{}, Exempt: k.exempt(r.Months)}
	filing, err1 := r.v.filing(k, r.Months)
	status, err2 := r.v.status(k, r.now)
	editions, err3 := r.v.editions(k)
	outstanding, err4 := r.outstanding(k, editions)
	if err := cmp.Or(err1, err2, err3, err4); err != nil {
		return s, err
	}
	s.outstanding = outstanding
	if filing != nil {
		s.Differs, s.Odd = filing.Differs, filing.Odd
	}
	if k.Begun(r.Month) && k.Closed >= r.Month {
		s.State = Closed
		if filing == nil {
			s.State = Unknown
		} else if filing.Signed {
			s.Edition, s.Reissued = filing.Edition, filing.Reissued
			s.EditionDue = editions.IsDue(r.Months)
			s.EditionUnknown = editions == nil
			on := filing.SignedOn
			s.State, s.SignedOn = Signed, on
			s.SignedLate = on.Exact() && on.Days() > r.Due.Days()
			if on.Exact() && on.Days() > r.Today.Days()+1 { // signed under a clock that was ahead
				s.SignedLate = false
			}
		}
	}
	if k.Begun(r.Month) { // a month that is not over cannot be closed yet
		s.Behind = max(0, int(min(r.Month, DueMonth(r.now)))-int(max(k.Closed, k.station.First.Prev())))
	}
	s.Late = s.State.Unsigned() && !s.Exempt && r.Overdue()
	if status.Contact > 0 && !inFuture(time.Unix(status.Contact, 0), r.now) {
		s.Contact = time.Unix(status.Contact, 0).UTC()
	}
	s.Reminded = status.Reminders[r.Period]
	if r.Period == status.RemindedMonth.String() {
		s.Reminded = status.Reminded
	}
	if current {
		for _, why := range status.Problems {
			s.Reasons = append(s.Reasons, Reason(why))
		}
		if !k.Begun(r.Month) {
			at := slices.Index(append(s.Reasons, Quarantined), Quarantined)
			s.Reasons = slices.Insert(s.Reasons, at, NotStarted)
		}
	}
	return s, nil
}
