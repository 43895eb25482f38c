package editions

import (
	"crypto/sha256"
	"fmt"
	"slices"

	"tramxa/appliance/reporting/report"
	"tramxa/replication/province/submissions"
)

// A Difference is what a new edition would change.
type Difference struct {
	Total []Change     `json:"changes,omitempty"`
	Parts []PartChange `json:"changed_parts,omitempty"`
}

// Due reports whether the report needs a new edition. Parts can differ although the total does not.
func (d Difference) Due() bool { return len(d.Total)+len(d.Parts) > 0 }

// A Change is a row of the form, or a line of the population balance, that differs from the edition.
type Change struct {
	Code string `json:"code"` // "" for a line of the balance
	Vi   string `json:"vi"`
	En   string `json:"en"`
	Was  string `json:"was"` // "" is blank
	Is   string `json:"is"`
}

// A PartChange is a commune or province that differs from the edition.
type PartChange struct {
	report.Commune
	WasComplete bool     `json:"was_complete"`
	IsComplete  bool     `json:"is_complete"`
	Changes     []Change `json:"changes,omitempty"`
}

// compare returns the difference between an edition and the current sum. A part that only changes its source, as when
// a station signs the figures that were counted before, is no difference.
func compare(signed, now *submissions.Sum) Difference {
	d := Difference{Total: changes(signed.Report, signed.Report, now.Report)}
	add := func(l, was, is submissions.Line) {
		c := PartChange{report.Commune{Code: l.Code, Name: l.Title()}, was.Reported, is.Reported, changes(signed.Report, was.Report, is.Report)}
		if c.Changes != nil || c.WasComplete != c.IsComplete {
			d.Parts = append(d.Parts, c)
		}
	}
	for _, is := range now.Lines {
		add(is, lineOf(signed, is.Code), is)
	}
	for _, was := range signed.Lines {
		if lineOf(now, was.Code).Code == "" { // a change of borders was entered later
			add(was, was, submissions.Line{})
		}
	}
	return d
}

// lineOf returns the line with the given code, or the zero Line.
func lineOf(sum *submissions.Sum, code string) submissions.Line {
	if i := slices.IndexFunc(sum.Lines, func(l submissions.Line) bool { return l.Code == code }); i >= 0 {
		return sum.Lines[i]
	}
	return submissions.Line{}
}

// changes compares two reports in the rows of form. Either may be nil. It adds to a station's rule the rows that
// have become blank, because a corrected paper report can take back any figure, even a zero.
func changes(form, was, is *report.Report) (list []Change) {
	was, is = inRowsOf(form, was), inRowsOf(form, is)
	for _, c := range (report.DueEdition{Signed: was, Now: is}).Changes() {
		list = append(list, Change(c))
	}
	for i, row := range was.Rows {
		blanked := Change{Code: row.Code, Vi: row.Vi, En: row.En, Was: row.Cell()}
		if blanked.Was != "" && is.Rows[i].Cell() == "" && !slices.Contains(list, blanked) {
			list = append(list, blanked)
		}
	}
	return list
}

// inRowsOf returns r with the rows of form, because a circular may change the layout after the signing.
func inRowsOf(form, r *report.Report) *report.Report {
	if r != nil && r.Layout == form.Layout && len(r.Rows) == len(form.Rows) {
		return r
	}
	if r == nil {
		r = new(report.Report)
	}
	aligned := &report.Report{Balance: r.Balance}
	for _, row := range form.Rows {
		found, known := r.Total(row.ID)
		row.Value, row.Blank, row.Unknown, row.Incomplete = found.Value, !known, false, found.Incomplete
		aligned.Rows = append(aligned.Rows, row)
	}
	return aligned
}

// Digest identifies the figures of a sum, so that a signing can tell whether the user has read them.
func Digest(sum *submissions.Sum) string {
	h := sha256.New()
	add := func(r *report.Report) {
		if r == nil {
			return
		}
		for _, row := range r.Rows {
			fmt.Fprintln(h, row.ID, row.Cell())
		}
		fmt.Fprintln(h, r.Balance)
	}
	add(sum.Report)
	for _, l := range sum.Lines {
		fmt.Fprintln(h, l.Code, l.Reported)
		add(l.Report)
	}
	return fmt.Sprintf("%.16x", h.Sum(nil))
}
