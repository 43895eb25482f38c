package summary

import (
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/report"
)

// Issued is one edition of a report that a province or the nation has signed, without the lines of its parts.
type Issued struct {
	Number int             `json:"number"` // 1 for the first edition of its months
	Date   population.Date `json:"date"`
	Reason string          `json:"reason,omitempty"` // why it replaces the previous edition

	Total  report.Packed   `json:"total"` // in the form that report.Months.TotalsForm names, if that existed
	Basis  coverage.Basis  `json:"basis"`
	States coverage.Counts `json:"states"` // of its parts

	First  population.Period `json:"first,omitempty"`  // the first month of the earliest register
	Closed bool              `json:"closed,omitempty"` // there are registers, and all had closed the months
}

// Months returns the period of the report.
func (e *Issued) Months() report.Months { return report.Months{From: e.Total.From, To: e.Total.To} }

// A SentEdition is an edition in a province's summary. Only the latest few of a period have Total.Values.
type SentEdition struct {
	Issued
	ID string `json:"id"` // a hash of the whole edition, because a restored hub may use a Number again
}
