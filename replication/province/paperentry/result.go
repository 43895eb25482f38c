package paperentry

import (
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/reporting/report"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/submissions"
)

// State is the outcome for one report.
type State string

// The values of State.
const (
	Refused     State = "refused"     // see Result.Faults
	Unclear     State = "unclear"     // the user must name the commune or period
	Unconfirmed State = "unconfirmed" // see Result.Questions
	Ready       State = "ready"       // only in a preview
	Saved       State = "saved"
	Unchanged   State = "unchanged"
	Skipped     State = "skipped" // by the user, or as a copy of another file
)

// States lists all states, starting with those that need the user.
var States = []State{Refused, Unclear, Unconfirmed, Ready, Saved, Unchanged, Skipped}

// NeedsUser reports whether a report in this state is not saved until the user acts.
func (s State) NeedsUser() bool { return s == Refused || s == Unclear || s == Unconfirmed }

// ConfirmAll takes the place of any Result.Token, unless the result has a Hold.
const ConfirmAll = "all"

// A Hold is a reason why a report's values may be misread. It needs an answer of its own.
type Hold string

// The values of Hold.
const (
	HoldLayout   Hold = "layout"   // the user must point at the sheet's columns
	HoldUnfilled Hold = "unfilled" // the sheet has only the zeros of formulas
	HoldMissing  Hold = "missing"  // a running total has no earlier values that can be subtracted
	HoldNegative Hold = "negative" // a running total contradicts the earlier months
	HoldRunning  Hold = "running"  // the sheet leaves open whether it has running totals
	HoldEarlier  Hold = "earlier"  // a running total includes a report that is not confirmed
)

// A Figure is the value of a main row. A nil value is unknown.
type Figure struct {
	Row      string `json:"row"`
	Name     string `json:"name"` // the row's formula
	Value    *int   `json:"value"`
	Previous *int   `json:"previous"` // in the period before
}

// A Finding is a message about a report, or about the row with the given code.
type Finding struct {
	Row string `json:"row,omitempty"`
	i18n.Text
}

// A Result says what became of one report.
type Result struct {
	ID        string       `json:"-"` // within an Upload
	File      string       `json:"file,omitempty"`
	Sheet     string       `json:"sheet,omitempty"` // set if the file has several reports
	Commune   borders.Unit `json:"commune"`
	Period    string       `json:"period"`
	State     State        `json:"state"`
	Rows      int          `json:"rows"` // that have a value
	Faults    []Finding    `json:"faults,omitempty"`
	Questions []Finding    `json:"questions,omitempty"`
	Notes     []Finding    `json:"notes,omitempty"` // the parts of the file that were not used

	Warnings   []Finding `json:"warnings,omitempty"` // they do not prevent saving
	Rechecks   []Recheck `json:"rechecks,omitempty"` // about later reports, after this one was saved
	Figures    []Figure  `json:"figures,omitempty"`
	Hold       Hold      `json:"hold,omitempty"`
	Dashes     int       `json:"dashes,omitempty"`     // cells whose dash may mean zero
	Unread     int       `json:"unread,omitempty"`     // lines with unknown labels, if the report has blank rows
	Running    bool      `json:"running,omitempty"`    // the title names a running total
	Subtracted bool      `json:"subtracted,omitempty"` // the earlier months were subtracted from it

	// Doubt is set if the commune will be incomplete until the user says whether its book or its paper counts.
	Doubt *submissions.Doubt `json:"book_doubt,omitempty"`

	Origin  *Sheet        `json:"-"` // nil if the report was typed or the file is unreadable
	Stale   bool          `json:"-"` // the period is older than expected
	Months  report.Months `json:"-"`
	Choices []Commune     `json:"-"` // the communes of the period; nil if the file is unreadable
	Token   string        `json:"-"` // confirms exactly these values and questions
}
