package pgfeed

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/report"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/submissions"
)

// This file defines the tables of the whole province, which every sync rewrites.

const (
	stations = iota
	units
	borderChanges
	communes
	placements
	coverages
)

var ofProvince = [...]table{
	stations:      {"station", "station, unit, name, counts_from, counts_to, observed_from, last_reported, last_closed, gaps"},
	units:         {"unit", "code, kind, name, valid_from, valid_to"},
	borderChanges: {"border_change", "id, kind, day, from_unit, from_name, to_unit, to_name, source"},
	communes:      {"commune", "code, kind, name, valid_from, valid_to"},
	placements:    {"placement", "station, household, commune, from_month, until_month, valid_from, valid_to"},
	coverages:     {"coverage", "commune, state, from_month, to_month"},
}

// A stationList holds the hub's stations, including replaced ones, and the rows of the tables in ofProvince.
type stationList struct {
	numbers []journal.Station
	sheets  [len(ofProvince)]*copyData
}

func newStationList(province int) (r stationList) {
	for i, t := range ofProvince {
		r.sheets[i] = &copyData{table: t, leading: fmt.Sprint(province)}
	}
	return r
}

func readStationList(h *hub.Hub, v *fsm.View, province int, today population.Date) (stationList, error) {
	r := newStationList(province)
	books, err1 := submissions.CountedBooks(v)
	changes, err2 := borders.Changes(v)
	eras, err3 := borders.Eras(h, v)
	if err := errors.Join(err1, err2, err3); err != nil {
		return r, err
	}
	now := population.PeriodOf(today)
	first := now
	for _, b := range books {
		span, err := submissions.SpanOf(h, v, b.Book, today)
		if err != nil {
			return r, err
		}
		first = min(first, cmp.Or(span.First(), now))
		r.numbers = append(r.numbers, b.Station)
		r.addPlacements(b.Station, eras)
		if b.Postponed && b.To != 0 && b.To < b.From {
			continue // it was replaced before it counted, and daterange refuses such bounds
		}
		r.sheets[stations].add(0, int64(b.Station), b.Unit, b.Name, b.From, b.To, span.Opened, span.Last, span.Closed, span.Gaps)
	}
	for _, c := range changes {
		for _, from := range c.From {
			r.sheets[borderChanges].add(0, c.ID, string(c.Kind), c.Day, from.Code, from.Name, c.To.Code, c.To.Name, c.Source)
		}
	}
	r.addCommunes(eras)
	if err := r.addCoverage(h, v, eras, max(first, now-12*coverageYears), now); err != nil {
		return r, err
	}
	return r, v.Units(func(u fsm.UnitRow) error {
		if u.Province == fmt.Sprintf("%02d", province) {
			from, _ := population.ParseDate(u.From) // an empty date is an open end
			to, _ := population.ParseDate(u.To)
			r.sheets[units].add(0, u.Code, u.Kind, u.Name, from, to)
		}
		return nil
	})
}

// addCommunes adds one row for each run of eras in which a commune has the same kind and name.
func (r *stationList) addCommunes(eras []borders.Era) {
	has := func(i int, u borders.Unit) bool {
		if i < 0 || i >= len(eras) {
			return false
		}
		c, _ := eras[i].Commune(u.Code)
		return c.Unit == u
	}
	for i, era := range eras {
		for _, c := range era.Communes {
			if has(i-1, c.Unit) {
				continue
			}
			last := i
			for has(last+1, c.Unit) {
				last++
			}
			r.sheets[communes].add(0, c.Code, c.Kind, c.Name, era.From, eras[last].To)
		}
	}
}

// addPlacements adds a station's rows once for each run of eras in which its assignment is the same.
func (r *stationList) addPlacements(s journal.Station, eras []borders.Era) {
	for i := 0; i < len(eras); i++ {
		share, from := eras[i].Of(s), eras[i].From
		for i+1 < len(eras) && eras[i+1].Of(s).Stamp == share.Stamp {
			i++
		}
		for _, p := range append(share.Exceptions(), borders.Placement{Commune: share.Main}) {
			r.sheets[placements].add(0, int64(s), code(p.Household), p.Commune, p.From, p.Until, from, eras[i].To)
		}
	}
}

// coverageYears is the maximum number of past years in the table coverage.
const coverageYears = 20

// addCoverage adds one row for each run of months in which a commune has the same state. Each month is
// taken in its own borders.
func (r *stationList) addCoverage(h *hub.Hub, v *fsm.View, eras []borders.Era, first, last population.Period) error {
	var states []map[string]coverage.State
	figures := submissions.HubView(h, v)
	for month := first; month <= last; month++ {
		for !eras[0].Contains(month.Last()) {
			eras = eras[1:]
		}
		c, err := submissions.Coverage(figures, eras[0].Map, report.Months{From: month, To: month})
		if err != nil {
			return err
		}
		states = append(states, c.ByCommune)
	}
	for i, month := range states {
		for commune, state := range month {
			if i > 0 && states[i-1][commune] == state {
				continue
			}
			end := i
			for end+1 < len(states) && states[end+1][commune] == state {
				end++
			}
			r.sheets[coverages].add(0, commune, string(state), first+population.Period(i), first+population.Period(end))
		}
	}
	return nil
}

func (r stationList) lacks(cursors map[journal.Station]cursor) []journal.Station {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(cursors)), func(s journal.Station) bool { return slices.Contains(r.numbers, s) })
}
