// Package paper stores the reports that communes send to the province on paper or as spreadsheets.
// The nation stores those of provinces in the same way, with a province's code as the commune.
//
// The reports are documents of the server, so every snapshot and backup has them.
// Package paperentry validates and audits what users enter, and package submissions decides where a report counts.
package paper

import (
	"time"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/report"
	"tramxa/replication/docstore"
)

// A Report is one commune's 01-DSX, 02-DSX or 03-DSX.
type Report struct {
	Commune string            `json:"commune"` // its code at the end of the period, that of a commune that had merged by then, a PartCode, or Own
	From    population.Period `json:"from"`
	To      population.Period `json:"to"`
	Layout  string            `json:"layout"`
	Totals  map[string]int    `json:"totals"` // by the row's formula, as in report.CarriedTotals; a missing row is unknown

	// Excludes lists the former communes in a station's book that the user has confirmed to be other places than this part.
	Excludes []string `json:"excludes,omitempty"`

	// Source is a hash of the file that last supplied the report, and of the report's position in it.
	Source string `json:"source,omitempty"`

	Running    *Running `json:"running,omitempty"`     // set if the file had running totals
	NotRunning bool     `json:"not_running,omitempty"` // the user has said that the file had none, despite its title

	Received  population.Date `json:"received"`       // the day on which the province first had the report
	File      string          `json:"file,omitempty"` // the spreadsheet's name; "" if typed
	By        string          `json:"by"`             // the login that last changed the report
	At        time.Time       `json:"at"`             // the time of that change
	Revision  int             `json:"revision"`       // 1 at first; each change adds 1
	Withdrawn bool            `json:"withdrawn,omitempty"`
}

// Running holds the running totals from which a report was derived. No sum reads it, so a release that ignores it
// shows the same figures.
type Running struct {
	Since  population.Period `json:"since"`  // the first month that Totals include
	Totals map[string]int    `json:"totals"` // as in the file

	// Difference is the result of the last subtraction that the user has answered for.
	Difference map[string]int `json:"difference"`

	// Corrected is set once a user has typed over the report, so that Totals may be out of date.
	Corrected bool `json:"corrected,omitempty"`
}

// AsSent returns the totals before any subtraction.
func (r Report) AsSent() map[string]int {
	if r.Running != nil {
		return r.Running.Totals
	}
	return r.Totals
}

// Months returns the report's month, quarter or year, or the first six or nine months of a year.
func (r Report) Months() report.Months { return report.Months{From: r.From, To: r.To} }

// PeriodsEnding returns the periods of the reports that end in a month, in the order of their keys.
func PeriodsEnding(month population.Period) (list []report.Months) {
	for from := report.YearOf(month).From; from <= month; from++ {
		if m := (report.Months{From: from, To: month}); m.TotalsForm() != "" {
			list = append(list, m)
		}
	}
	return list
}

// Reports holds the latest revision of each report under its [Key], including withdrawn reports.
const Reports docstore.Collection[Report] = "paper-report"

// Key returns the key of a commune's report in [Reports]. Keys sort by the period's last month.
func Key(commune string, m report.Months) string {
	return m.To.String() + "/" + m.From.String() + "/" + commune
}

// Edit returns the edit that stores r without validation or an audit log entry.
func (r Report) Edit() docstore.Edit { return Reports.Set(Key(r.Commune, r.Months()), r) }

// Get returns a commune's report for exactly the months m. ok is false if it is missing or withdrawn.
func Get(v docstore.Reader, commune string, m report.Months) (r Report, ok bool, err error) {
	d, err := Reports.Get(v, Key(commune, m))
	if err != nil || !d.Found() || d.Value.Withdrawn {
		return Report{}, false, err
	}
	return d.Value, true, nil
}

// List returns the reports whose periods end within m, in the order of their keys. It omits withdrawn reports.
func List(v docstore.Reader, m report.Months) (list []Report, err error) {
	for p := m.From; p <= m.To; p++ {
		docs, err := Reports.List(v, docstore.Range{Prefix: p.String() + "/"})
		if err != nil {
			return nil, err
		}
		for _, d := range docs {
			if !d.Value.Withdrawn {
				list = append(list, d.Value)
			}
		}
	}
	return list, nil
}
