package formtotals

import (
	"slices"
	"strconv"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population/cellvalue"
	"tramxa/appliance/reporting/report"
)

// A Request says which report a column is read as.
type Request struct {
	Period Period
	Forms  []report.Layout // the period's own form, and then others whose names and codes the sheet may use
	Sender i18n.Text       // whom the user can ask about the file, such as "xã"; for AskAboutForeignRow

	// DashIsZero returns the user's answer about the dashes in the rows with the given codes. If nil, they stay unknown.
	DashIsZero func(codes []string) bool

	// IsFilled means that the user takes the sheet for a report, even if it looks unfilled.
	IsFilled bool

	Options
}

// Options holds the ways in which a station and a hub read differently.
type Options struct {
	// Rows, if not nil, replaces the rows of the period's form. A station also takes a month's deaths, which the
	// monthly form lacks, because it adds up its quarters from them.
	Rows []report.LayoutRow

	// AskAboutForeignRow asks about a row of another form, which is otherwise only listed as skipped. A hub sets it,
	// because a commune may have used an outdated form. A station's clerk uploads her own files.
	AskAboutForeignRow bool

	// RefuseRepeatedRow refuses a report that gives two values for a row. A hub sets it, because it saves a file's
	// values as they are. A station shows the first value in a table, where the clerk can correct it.
	RefuseRepeatedRow bool
}

func (q Request) form() report.Layout { return q.Forms[0] }

func (q Request) rows() []report.LayoutRow {
	if q.Rows != nil {
		return q.Rows
	}
	return q.form().Rows
}

// A Reading is the values of one report, and the questions that they raise.
type Reading struct {
	Values
	Questions []Question

	request Request
}

// ReadColumn reads c as the report that q describes. Running totals stay as the file has them; see Subtract.
func (f *Form) ReadColumn(c Column, q Request) *Reading {
	r := &Reading{Values: f.Values(c, q.rows(), q.Forms), request: q}
	if r.Unfilled && !q.IsFilled {
		r.Questions = []Question{unfilledQuestion} // no other question matters before this one
		return r
	}

	r.settleDashes()
	if !r.Guess.IsZero() {
		r.Questions = append(r.Questions, Question{Kind: RowByCode, Text: r.Guess})
	}
	if !f.sharesRowsWithOtherPeriods(c) {
		r.askAboutForm(c)
	}
	r.askAboutRepeatedRow()
	return r
}

func (r *Reading) settleDashes() {
	isZero := r.request.DashIsZero
	if len(r.Dashes) == 0 || isZero == nil || !isZero(r.Dashes) {
		return
	}

	for _, code := range r.Dashes {
		r.Text[code] = "0"
	}
}

// sharesRowsWithOtherPeriods reports whether the sheet's list of rows says nothing about the form of c. A sheet with
// columns for April, May, June and the second quarter numbers its rows in one way for all four.
func (f *Form) sharesRowsWithOtherPeriods(c Column) bool {
	if c.Place != "" {
		return false // the other columns are other communes
	}

	isComparison := !f.uses(c.Index)
	return len(f.Columns) > 1 || isComparison
}

// askAboutForm asks if the sheet is not on the form of its period.
func (r *Reading) askAboutForm(c Column) {
	q := r.request
	own := q.form().Form
	if r.Numbering != "" && r.Numbering != own {
		text := i18n.Sprintf("Tệp giống biểu %s, nhưng %s dùng biểu %s. Có đúng kỳ không?",
			"The file looks like form %s, but %s has form %s. Is the period right?", r.Numbering, PeriodName(q.Period.Months), own)
		r.Questions = append(r.Questions, Question{Kind: OtherForm, Text: text})
		return
	}

	// An outdated form gives the same numbers to other rows. A table of communes is no form, and may have any rows.
	line, found := r.firstSkipped(SkipCell)
	if found && q.AskAboutForeignRow && c.Place == "" {
		text := i18n.Sprintf("Biểu %s của kỳ này không có “%s”. Hãy hỏi lại %s: có dùng đúng mẫu không?",
			"This period's form %s has no row “%s”. Did the %s use the right form?", own, line.Text, q.Sender)
		r.Questions = append(r.Questions, Question{Kind: ForeignRow, Text: text})
	}
}

func (r *Reading) askAboutRepeatedRow() {
	line, found := r.firstSkipped(SkipRepeated)
	if !found {
		return
	}

	text := i18n.Sprintf("Hàng %d của tệp: “%s” đã có số khác ở trên.", "Line %d of the file: “%s” has another value above.", line.Line, line.Text)
	r.Questions = append(r.Questions, Question{Kind: RepeatedRow, Text: text, Refuses: r.request.RefuseRepeatedRow})
}

func (v Values) firstSkipped(why SkipReason) (_ Skipped, found bool) {
	for _, line := range v.Skipped {
		if line.Why == why {
			return line, true
		}
	}
	return Skipped{}, false
}

// Subtract is like the function Subtract, but replaces the running totals in r.Text. A row that cannot be subtracted
// becomes "", and a text that is no number stays for the user to correct. If a period is missing, nothing changes.
func (r *Reading) Subtract(earlier func(report.Months) map[string]int) Difference {
	q := r.request
	running := make(map[string]int)
	for _, row := range q.rows() {
		if n, ok := cellvalue.Number(r.Text[row.Code]); ok {
			running[row.Formula] = n
		}
	}

	d := subtract(q.form(), withCodesOf(q.form(), q.rows()), q.Period, running, earlier)
	if d.Missing != nil {
		return d
	}

	for _, row := range q.rows() {
		if n, ok := d.Totals[row.Formula]; ok {
			r.Text[row.Code] = strconv.Itoa(n)
		} else if _, wasNumber := running[row.Formula]; wasNumber {
			r.Text[row.Code] = ""
		}
	}
	return d
}

// withCodesOf returns rows with the codes that form prints, so that a message about a month calls births row 1,
// as the monthly form does, and not row 4, as the quarterly one does.
func withCodesOf(form report.Layout, rows []report.LayoutRow) []report.LayoutRow {
	rows = slices.Clone(rows)
	for _, own := range form.Rows {
		i := slices.IndexFunc(rows, func(row report.LayoutRow) bool { return row.Formula == own.Formula })
		if i >= 0 {
			rows[i] = own
		}
	}
	return rows
}
