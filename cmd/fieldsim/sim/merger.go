package sim

import (
	"cmp"
	"fmt"
	"slices"

	"tramxa/cmd/fieldsim/sim/model"
)

// innerTerms maps the balance terms of a move between two stations of a commune to those of migration.
var innerTerms = map[string]string{"moved_in": string(model.Arrival), "moved_out": string(model.Departure)}

// maxInnerMoves returns how many of the station's arrivals or departures may count within the commune. It includes
// annulled entries and former dates, which a signed report may hold.
func (c *commune) maxInnerMoves(kind model.Kind) (n int) {
	for _, version := range c.Entries {
		e := cmp.Or(version.Amends, version)
		elsewhere := func(o *commune) bool { return o.Name == e.Value && o.shared.IsZero() }
		leaves := kind == model.Departure && (e.Value == "" || slices.ContainsFunc(c.w.stations, elsewhere))
		if e.Kind == kind && !leaves && !c.shared.IsZero() && !version.Day.Before(c.shared) {
			n++
		}
	}
	return n
}

// asMigration adds a station's moves within its commune to its arrivals and departures, because the model
// cannot tell when a station hears of a merger.
func (c *commune) asMigration(r report) report {
	figures := r.figures()
	r.Balance = slices.Clone(r.Balance)
	for inner, term := range innerTerms {
		for i := range r.Balance {
			if r.Balance[i].Term == term {
				r.Balance[i].Total += min(figures[inner], c.maxInnerMoves(model.Kind(term)))
			}
		}
	}
	return r
}

// announceMergers lets the stations hear of the mergers, and checks that their departures to the other
// station then count within the commune.
func (w *world) announceMergers() {
	if !slices.ContainsFunc(w.stations, func(c *commune) bool { return !c.merged.IsZero() }) {
		return
	}
	w.await(ruleTally, func() string {
		w.notify()
		for _, c := range slices.Concat(w.stations, w.stations) { // the second round sends what the first has recorded
			c.deliver()
		}
		for _, c := range w.stations {
			if c.merged.IsZero() || c.divided || c.status().Level < postLevel {
				continue
			}
			p, want := model.PeriodOf(w.today, 1), 0
			for _, e := range c.Live() {
				if at := c.Dated(e); e.Kind == model.Departure && e.Value == w.stations[c.number%3].Name && !at.Day.Before(c.merged) && at.Month.Equal(p.From) {
					want++
				}
			}
			if got := c.report(p).figures()["moved_out"]; got < want {
				return fmt.Sprintf("%s, %s: got %d departures within the commune, want at least %d", c, p, got, want)
			}
		}
		return ""
	})
}
