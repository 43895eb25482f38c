package summary

import (
	"errors"
	"strings"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/report"
)

// Comparison compares a signed report with a new count of the register.
type Comparison struct {
	Form    string            `json:"form"`
	Signed  *report.Signature `json:"signed"`
	Unread  bool              `json:"unread,omitempty"` // the signed rows cannot be interpreted; Lines is empty
	Lines   []ComparedLine    `json:"lines"`
	Differs int               `json:"differs"`
	Caveats []report.Note     `json:"-"` // of the signed report, as pages word them
}

// A ComparedLine holds the signed and the recounted value of a report row or population balance line.
type ComparedLine struct {
	Code    string `json:"code"`
	Vi      string `json:"vi"`
	En      string `json:"en"`
	Signed  int    `json:"signed"`
	Counted int    `json:"counted"`

	// The two values with their remarks, such as 126 of whom 113 are unknown. A line of the balance has no remarks.
	SignedRow, CountedRow report.Row `json:"-"`
}

// OfBalance reports whether p is a line of the population balance rather than a row of the form.
func (p ComparedLine) OfBalance() bool { return strings.HasPrefix(p.Code, "balance.") }

// Compare compares the signed report k with a new count.
func Compare(book *register.View, k *population.StoredReport) (Comparison, error) {
	c := Comparison{Form: k.Form, Lines: []ComparedLine{}}
	signed, err := report.FromSigned(book, k)
	if errors.Is(err, report.ErrSigned) || errors.Is(err, report.ErrLayout) {
		c.Unread, c.Differs = true, len(k.Rows)
		return c, nil
	}
	if err != nil {
		return c, err
	}
	now, err := report.Recount(book, signed)
	if err != nil {
		return c, err
	}

	add := func(was, is report.Row) {
		c.Lines = append(c.Lines, ComparedLine{
			Code: was.Code, Vi: was.Vi, En: was.En,
			Signed: was.Value, Counted: is.Value, SignedRow: was, CountedRow: is,
		})
		if was.Value != is.Value {
			c.Differs++
		}
	}
	for i, r := range signed.Rows {
		if !r.Heading {
			add(r, now.Rows[i])
		}
	}
	for _, l := range now.Balance {
		was := report.Row{Code: "balance." + l.Term, Vi: l.Vi, En: l.En, Value: settled(signed, l.Term)}
		is := report.Row{Value: settled(now, l.Term)}
		if was.Value != 0 || is.Value != 0 {
			add(was, is)
		}
	}

	c.Signed = signed.Signed
	c.Caveats = signed.PageCaveats()
	return c, nil
}

// settled returns a line of the population balance, with corrections to earlier months counted in the
// starting population. Signing those months again moves them there, which must not count as a
// difference.
func settled(r *report.Report, term string) int {
	switch term {
	case "start":
		return r.Line(term).Total + r.Line("corrected_in").Total - r.Line("corrected_out").Total
	case "corrected_in", "corrected_out":
		return 0
	}
	return r.Line(term).Total
}
