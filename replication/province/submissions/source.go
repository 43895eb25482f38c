package submissions

import (
	"context"
	"time"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
	"tramxa/appliance/reporting/summary"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/paper"
)

// A Source supplies the figures of a territory. [FromHub] counts them from registers, and an [Archive] reads
// them from stored summaries.
type Source interface {
	// View calls fn with a View that is valid until fn returns.
	View(ctx context.Context, fn func(View) error) error
}

// A View reads a Source. It is not safe for concurrent use. The parts of its territory are communes, provinces
// or regions; all three appear as a borders.Commune.
type View interface {
	// Map returns the parts on a day.
	Map(day population.Date) (*borders.Map, error)
	// Changes lists the changes of the parts' borders in order.
	Changes() ([]borders.Change, error)
	// Totals returns the monthly totals up to today of the territory and the parts in land. The result is
	// shared and must not be modified.
	Totals(ctx context.Context, land *borders.Map, today population.Date) (*indicator.Region, error)

	board(ctx context.Context, m report.Months, now time.Time) (*Board, error)
	aggregate(ctx context.Context, q Query) (*Sum, error)
	// coverage returns the states of the parts of land in the months m.
	coverage(land *borders.Map, m report.Months) ([]CommuneCoverage, error)
	level() coverage.Level
	layouts() ([]report.Layout, error)
	// ownForms returns the office's own totals that end within m; see paper.Own.
	ownForms(m report.Months) ([]paper.Report, error)
	// rounds lists the province's rounds, and counts those that count selects.
	rounds(ctx context.Context, count func(*Round) bool) ([]*Round, error)
}

// LevelOf returns the kind of territory that v reads.
func LevelOf(v View) coverage.Level { return v.level() }

// ReadParts returns the parts of a territory on a day, and the changes of their borders.
func ReadParts(ctx context.Context, s Source, day population.Date) (land *borders.Map, changes []borders.Change, err error) {
	err = s.View(ctx, func(v View) (err error) {
		if land, err = v.Map(day); err == nil {
			changes, err = v.Changes()
		}
		return err
	})
	return land, changes, err
}

// communeView is the View of a territory whose parts are communes.
type communeView struct{ bookReader }

// A bookReader reads what a communeView needs of the stations' registers.
type bookReader interface {
	Map(day population.Date) (*borders.Map, error)
	Changes() ([]borders.Change, error)
	level() coverage.Level
	today() population.Date
	rounds(ctx context.Context, count func(*Round) bool) ([]*Round, error)

	// stations returns the stations that count in any month or are postponed, by number. Their spans are limited
	// to those months. The Areas, Methods, Editions, Status and Doubted may be unset.
	stations(today population.Date) ([]summary.Station, error)
	areas(k source) (summary.Areas, error)
	status(k source, now time.Time) (summary.Status, error)
	contact(code string, books []source) (Contact, error)
	// unconfirmed reports whether the figures of k rest on records that the province does not have.
	unconfirmed(k source) (bool, error)
	// doubtedMonths returns those of the months of k that a Doubt concerns.
	doubtedMonths(k source) ([]population.Period, error)

	deadline(month population.Period) (Deadline, error)
	// filing returns the filing of a month, quarter or year, or nil if the sender's release does not send it.
	filing(k source, m report.Months) (*summary.Filing, error)
	// editions returns nil if they are unknown.
	editions(k source) (*summary.Editions, error)
	// signed reports whether a register whose editions are unknown has signed a quarter or year.
	signed(k source, m report.Months) (signed, known bool, err error)

	// layouts returns the layouts of the stations' circulars.
	layouts() ([]report.Layout, error)
	// sumsEarly reports whether a sum of the months m takes its earlyLayout.
	sumsEarly(m report.Months) (bool, error)
	ownForms(m report.Months) ([]paper.Report, error)
	// checkQuery returns an error if the reader has no reports for c.
	checkQuery(c *aggregator) error
	// carried reports whether carried totals supply the months of k before its register opened.
	carried(c *aggregator, k source) (bool, error)
	// report returns the result of c.adapt for the households of k in one commune, or nil if it is missing.
	report(c *aggregator, k source, code string) (*report.Report, error)
	// paper returns the communes of c that have figures from paper reports. The result must not be modified.
	paper(c *aggregator) (paperLines, error)

	// series returns a register's monthly totals by commune code, and its summary.Book.Methods. A register within
	// a single commune has the one key "".
	series(k *summary.Station, share borders.Assignment, last population.Period) (parts map[string]indicator.Series, methods bool, err error)
}
