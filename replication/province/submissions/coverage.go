package submissions

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/report"
	"tramxa/appliance/reporting/summary"
	"tramxa/replication/province/borders"
)

// ErrCommune means that the commune does not exist within the requested borders.
var ErrCommune = errors.New("the commune does not exist on the requested date")

// source is a register that supplies a commune's figures for some months.
type source struct {
	summary.Book
	station     *summary.Station
	months      report.Months
	joined      population.Period // when it was registered
	follows     bool              // it replaces another station, or paper, after the first requested month
	partMissing bool              // the commune has absorbed one that has no register
	doubted     bool              // a Doubt concerns one of its months
}

// hasReported reports whether the register has reported any of its months.
func (k source) hasReported() bool {
	for p := k.months.From; p <= k.months.To; p++ {
		if k.Span.Contains(p) || k.Begun(p) && p <= k.Closed {
			return true
		}
	}
	return false
}

// sourcesOf returns the registers of each commune for the months m. It omits stations that
// joined later or were fenced before their first month, unless the commune has no other.
func (v communeView) sourcesOf(land *borders.Map, m report.Months) (map[string][]source, error) {
	of, err := v.registersOf(land, m)
	if err != nil {
		return nil, err
	}
	for _, books := range of {
		for i, k := range books {
			months, err := v.doubtedMonths(k)
			if err != nil {
				return nil, err
			}
			books[i].doubted = len(months) > 0
		}
	}
	return of, nil
}

// registersOf is like sourcesOf, but does not look for doubts.
func (v communeView) registersOf(land *borders.Map, m report.Months) (map[string][]source, error) {
	stations, err := v.stations(v.today())
	if err != nil {
		return nil, err
	}
	of, notJoined := make(map[string][]source, len(stations)), make(map[string][]source)
	for i := range stations {
		b := &stations[i]
		from, to := max(m.From, b.From), m.To
		if b.To != 0 {
			to = min(to, b.To)
		}
		if from > to {
			continue
		}
		into := of
		if joinsAfter(b, to) {
			into = notJoined
		}
		for _, code := range land.Of(b.Station).Communes {
			into[code] = append(into[code], source{Book: b.Book, station: b, months: report.Months{From: from, To: to}, joined: b.Joined, follows: from > m.From})
		}
	}
	for code, list := range notJoined {
		if of[code] == nil {
			of[code] = list
		}
	}
	return of, v.markMerged(land.Day, of)
}

// joinsAfter reports whether a station has no book in month p, and was registered later or is fenced.
func joinsAfter(s *summary.Station, p population.Period) bool {
	return !s.Begun(p) && (s.Joined > p || s.Fenced)
}

// opened reports whether a commune's registers hold all of it from the first requested month. If one
// covers that month, others may start when their station joined.
func opened(books []source) bool {
	if slices.ContainsFunc(books, source.lacksFirstMonths) {
		return false
	}
	return slices.ContainsFunc(books, func(k source) bool { return !k.follows && k.Begun(k.months.From) }) &&
		!slices.ContainsFunc(books, func(k source) bool { return k.partMissing || !k.Begun(max(k.months.From, k.joined)) })
}

// complete reports whether a commune's registers cover all requested months, have closed them, and are not in doubt.
func complete(books []source) bool {
	return opened(books) && !isDoubted(books) && !slices.ContainsFunc(books, func(k source) bool { return k.Closed < k.months.To })
}

// checkCodes returns ErrCommune unless land has all the given parts.
func checkCodes(land *borders.Map, codes []string) error {
	for _, code := range codes {
		if _, ok := land.Commune(code); !ok {
			return fmt.Errorf("%w: %q on %s", ErrCommune, code, land.Day)
		}
	}
	return nil
}

// isChosen reports whether code is one of codes, or there are none.
func isChosen(codes []string, code string) bool {
	return len(codes) == 0 || slices.Contains(codes, code)
}

// Coverage counts the parts of land that have closed the months m and lists the others. It considers
// the parts with the given codes, or all if there are none. It does not scan the registers.
func Coverage(v View, land *borders.Map, m report.Months, codes ...string) (report.Cover, error) {
	if err := checkCodes(land, codes); err != nil {
		return report.Cover{}, err
	}
	list, err := v.coverage(land, m)
	return coverOf(v.level(), land, list, codes), err
}

// coverOf sums up the coverage of the communes in list that codes choose.
func coverOf(level coverage.Level, land *borders.Map, list []CommuneCoverage, codes []string) report.Cover {
	c := report.Cover{Borders: land.Day, Missing: []report.Commune{}, ByCommune: make(map[string]coverage.State), Basis: coverage.AsKnownNow}
	c.States.Level = level
	var names []string
	for i := range list {
		part := &list[i]
		if !isChosen(codes, part.Code) {
			continue
		}
		commune := report.Commune{Code: part.Code, Name: part.Title()}
		names = append(names, commune.Name)
		c.Add(commune, part.State)
		c.States.AddCommunes(part.Communes)
		if part.paper > 0 {
			c.Paper = append(c.Paper, report.PaperPart{Code: commune.Code, Name: commune.Name, Complete: part.reported()})
			c.States.AddPaper(part.State, part.paper, part.paperComplete)
		}
		if part.Unconfirmed {
			c.Unconfirmed = append(c.Unconfirmed, commune)
		}
	}
	c.Place = strings.Join(names, ", ")
	if len(names) == len(land.Communes) && len(names) != 1 {
		c.Place = c.States.Title(land.Province.Name).Vi
	}
	return c
}

// stateOf returns the coverage state of a commune with the given registers.
func stateOf(books []source) coverage.State {
	switch {
	case !slices.ContainsFunc(books, func(k source) bool { return k.Begun(k.months.To) }):
		return coverage.NotJoined
	case complete(books):
		return coverage.Closed
	case !opened(books) || isDoubted(books) || slices.ContainsFunc(books, func(k source) bool {
		return k.Span.State(max(k.months.From, k.Span.First()), k.months.To) == coverage.Partial
	}):
		return coverage.Partial
	}
	return coverage.Open
}

// CommuneCoverage is the state of a commune, province or region in a period.
type CommuneCoverage struct {
	borders.Unit
	State       coverage.State
	PartMissing bool            // it has absorbed a commune that has no register
	Doubted     bool            // see Doubt
	Unconfirmed bool            // see Row.Unconfirmed
	Spans       []coverage.Span // of a commune's registers
	Communes    coverage.Counts // of a province or region

	paper         int // its communes with figures from paper; only sums and boards count them
	paperComplete bool
}

// reported reports whether the part is complete, from closed books or with paper.
func (c *CommuneCoverage) reported() bool { return c.State == coverage.Closed || c.paperComplete }

// ListCoverage returns the state of each part of land in the months m.
func ListCoverage(v View, land *borders.Map, m report.Months) ([]CommuneCoverage, error) {
	return v.coverage(land, m)
}

// ReadCoverage is like [ListCoverage] for the parts that exist on a day.
func ReadCoverage(ctx context.Context, s Source, m report.Months, day population.Date) (list []CommuneCoverage, err error) {
	err = s.View(ctx, func(v View) error {
		land, err := v.Map(day)
		if err == nil {
			list, err = v.coverage(land, m)
		}
		return err
	})
	return list, err
}

func (v communeView) coverage(land *borders.Map, m report.Months) ([]CommuneCoverage, error) {
	of, err := v.sourcesOf(land, m)
	if err != nil {
		return nil, err
	}
	return v.statesOf(land, of)
}

// statesOf returns the states of the communes of land, in order, given their registers.
func (v communeView) statesOf(land *borders.Map, of map[string][]source) ([]CommuneCoverage, error) {
	list := make([]CommuneCoverage, len(land.Communes))
	for i, c := range land.Communes {
		state := &list[i]
		state.Unit, state.State = c.Unit, stateOf(of[c.Code])
		state.Doubted = isDoubted(of[c.Code])
		for _, k := range of[c.Code] {
			state.PartMissing = k.partMissing
			if k.Peopled {
				state.Spans = append(state.Spans, k.Span)
			}
			unconfirmed, err := v.unconfirmed(k)
			if err != nil {
				return nil, err
			}
			state.Unconfirmed = state.Unconfirmed || unconfirmed
		}
	}
	return list, nil
}
