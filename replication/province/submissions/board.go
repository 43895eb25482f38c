package submissions

import (
	"cmp"
	"context"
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

// A State says whether a month's report is open, closed or signed.
type State string

// The values of State.
const (
	Open   State = "open"
	Closed State = "closed"
	Signed State = "signed"
)

// A Board shows, for one month, which communes have closed and signed their reports.
type Board struct {
	Deadline
	Today population.Date `json:"today"`
	Cover report.Cover    `json:"cover"`
	Rows  []Row           `json:"communes"` // those furthest behind first, then those with problems
	// OldBorders is set if the borders of the month differ from today's.
	OldBorders bool `json:"old_borders,omitempty"`
}

// Row is the submission state of one commune, province or region on a Board.
type Row struct {
	borders.Unit
	State    State          `json:"state"`
	Coverage coverage.State `json:"coverage"`
	Late     bool           `json:"late"`
	Contact  Contact        `json:"contact,omitzero"`
	Reasons  []Reason       `json:"reasons"` // of all its stations
	Stations []Station      `json:"stations"`

	// Unconfirmed is set at a district if the figures rest on records that the province does not have yet.
	Unconfirmed bool `json:"unconfirmed,omitempty" hidden:"true"`

	// A province or region has no Stations, but counts of its communes.
	Communes     coverage.Counts `json:"communes,omitzero" hidden:"true"`
	Signed       int             `json:"communes_signed,omitempty" hidden:"true"`
	LateCommunes int             `json:"communes_late,omitempty" hidden:"true"`
	Heard        time.Time       `json:"last_contact,omitzero" hidden:"true"` // the earliest Province.Contact
}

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
	Reminded   time.Time         `json:"reminded,omitzero"` // last reminder for this month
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

// NeedsCall reports whether the commune has a station that is late or has a technical problem.
func (r Row) NeedsCall() bool { return r.Running() && (r.Late || r.HasProblems()) }

// Running reports whether the commune has a station, or the province or region a hub that has been in contact.
func (r Row) Running() bool {
	return len(r.Stations) > 0 || r.Communes.Joined() > 0 || !r.Heard.IsZero()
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
	running := r.Running()
	absent := r.Coverage == coverage.NotJoined && len(r.Stations) == 0 // such as a province that has sent nothing
	return slices.Index([]bool{r.HasProblems() && r.State != Signed && !absent, running && r.State == Open, r.State == Closed, r.HasProblems(), r.Odd(), !running, true}, true)
}

// DueMonth returns the month whose reports are due at now: the previous month.
func DueMonth(now time.Time) population.Period { return population.PeriodOf(VietnamDate(now)).Prev() }

// ReadBoard returns every part's report status for a month, using the borders of the month's last day.
func ReadBoard(ctx context.Context, s Source, month population.Period, now time.Time) (b *Board, err error) {
	err = s.View(ctx, func(v View) error {
		b, err = v.board(ctx, month, now)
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
	v   communeView
	now time.Time
}

func (v communeView) board(ctx context.Context, month population.Period, now time.Time) (*Board, error) {
	r := boardReader{&Board{Today: VietnamDate(now), Rows: []Row{}}, v, now}
	land, err1 := v.Map(month.Last())
	current, err2 := v.Map(r.Today)
	if err := cmp.Or(err1, err2); err != nil {
		return nil, err
	}
	books, err := v.sourcesOf(land, report.Months{From: month, To: month})
	if err != nil {
		return nil, err
	}
	states, err1 := v.statesOf(land, books)
	r.Deadline, err2 = v.deadline(month)
	if err := cmp.Or(err1, err2); err != nil {
		return nil, err
	}
	r.Cover, r.OldBorders = coverOf(v.level(), land, states, nil), land.Stamp != current.Stamp
	for i, c := range land.Communes {
		row, err := r.row(c, books[c.Code])
		if err := cmp.Or(err, ctx.Err()); err != nil {
			return nil, err
		}
		row.Coverage, row.Unconfirmed = states[i].State, states[i].Unconfirmed
		r.Rows = append(r.Rows, row)
	}
	return r.Board, nil
}

// Overdue reports whether the deadline has passed.
func (b *Board) Overdue() bool { return b.Today.Days() > b.Due.Days() }

// slowest returns the less advanced of two states.
func slowest(a, b State) State {
	if b == Open || a == Signed {
		return b
	}
	return a
}

func (r boardReader) row(c borders.Commune, books []source) (Row, error) {
	row := Row{Unit: c.Unit, State: Signed, Reasons: []Reason{}, Stations: []Station{}}
	if len(books) == 0 {
		row.State, row.Reasons = Open, []Reason{NoStation}
	} else if books[0].partMissing {
		row.Reasons = []Reason{PartMissing}
	}
	for _, k := range books {
		s, err := r.station(k, slices.Contains(c.Stations, k.Station))
		if err != nil {
			return row, err
		}
		row.State, row.Stations, row.Reasons = slowest(row.State, s.State), append(row.Stations, s), append(row.Reasons, s.Reasons...)
	}
	slices.Sort(row.Reasons)
	row.Reasons, row.Late = slices.Compact(row.Reasons), row.State != Signed && r.Overdue()
	var err error
	row.Contact, err = r.v.contact(c.Code, books)
	return row, err
}

// station returns the report status of one station. It omits reasons for delay if the station was replaced.
func (r boardReader) station(k source, current bool) (Station, error) {
	s := Station{Station: k.Station, Name: k.station.Name, State: Open, Closed: k.Closed, Reasons: []Reason{}}
	filing, err1 := r.v.filing(k)
	status, err2 := r.v.status(k, r.now)
	if err := cmp.Or(err1, err2); err != nil {
		return s, err
	}
	if k.Begun(r.Month) && k.Closed >= r.Month {
		if s.State = Closed; filing.Signed {
			on := filing.SignedOn
			s.State, s.SignedOn, s.SignedLate = Signed, on, on.Exact() && on.Days() > r.Due.Days()
			if on.Exact() && on.Days() > r.Today.Days()+1 { // signed under a clock that was ahead
				s.SignedLate = false
			}
		}
	}
	if k.Begun(r.Month) { // a month that is not over cannot be closed yet
		s.Behind = max(0, int(min(r.Month, DueMonth(r.now)))-int(max(k.Closed, k.First.Prev())))
	}
	s.Late, s.Differs, s.Odd = s.State != Signed && r.Overdue(), filing.Differs, filing.Odd
	if status.Contact > 0 && !inFuture(time.Unix(status.Contact, 0), r.now) {
		s.Contact = time.Unix(status.Contact, 0).UTC()
	}
	if status.RemindedMonth == r.Month {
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
