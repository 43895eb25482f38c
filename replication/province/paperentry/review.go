package paperentry

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population"
	"tramxa/appliance/population/cellvalue"
	"tramxa/appliance/reporting/formtotals"
	"tramxa/appliance/reporting/report"
	"tramxa/replication/docstore"
	"tramxa/replication/province/paper"
)

// A draft is a report under review. Its State is empty until a check decides it.
type draft struct {
	Result
	values   map[string]string // by row code
	received population.Date   // zero keeps the stored day
	confirm  string
	source   string // see paper.Report.Source
	replaces bool   // the user has seen the stored report
	asks     bool   // doubts are questions instead of warnings

	expected report.Months // the period that the user is collecting; may be zero
	backlog  bool          // the user has said that an old period is right

	since         population.Period // the first month of the file's running totals, or 0
	unsure        bool              // see formtotals.Period.Unsure
	runningAnswer YesNo
	running       *paper.Running

	layout report.Layout
	totals map[string]int // by formula
	old    docstore.Doc[paper.Report]

	excludes []string // what saving adds to the report's Excludes
}

func (d *draft) key() string { return paper.Key(d.Commune.Code, d.Months) }

func (d *draft) refuse(row, vi, en string, args ...any) {
	d.State, d.Faults = Refused, append(d.Faults, Finding{row, i18n.Sprintf(vi, en, args...)})
}

func (d *draft) ask(row, vi, en string, args ...any) {
	d.Questions = append(d.Questions, Finding{row, i18n.Sprintf(vi, en, args...)})
}

func (d *draft) note(vi, en string, args ...any) {
	d.Notes = append(d.Notes, Finding{Text: i18n.Sprintf(vi, en, args...)})
}

func (d *draft) warn(vi, en string, args ...any) {
	d.Warnings = append(d.Warnings, Finding{Text: i18n.Sprintf(vi, en, args...)})
}

// doubt adds a question for a page. A command only warns, because scripts rely on its exit code.
func (d *draft) doubt(row string, text i18n.Text) {
	if d.asks {
		d.Questions = append(d.Questions, Finding{row, text})
	} else {
		d.Warnings = append(d.Warnings, Finding{row, text})
	}
}

// byPeriod groups the undecided drafts by commune and period, earliest first: a running total needs the months before it.
func byPeriod(drafts []*draft) (groups [][]*draft) {
	same := make(map[string][]*draft)
	for _, d := range drafts {
		if d.State == "" {
			same[d.key()] = append(same[d.key()], d)
		}
	}
	for _, key := range slices.Sorted(maps.Keys(same)) {
		groups = append(groups, same[key])
	}
	return groups
}

// review decides the state of each draft. It compares drafts with each other too, so their order does not matter.
func (p *province) review(ctx context.Context, drafts []*draft) {
	for _, d := range drafts {
		if d.State == "" {
			p.validate(d)
		}
	}
	isDecided := func(d *draft) bool { return d.State != "" }
	for _, same := range byPeriod(drafts) {
		p.skipUnfilled(same)
		same = slices.DeleteFunc(same, isDecided)
		for _, d := range same {
			p.subtractEarlier(ctx, d)
		}
		same = slices.DeleteFunc(same, isDecided)
		p.checkCopies(same)
		if len(same) > 0 && same[0].State == "" && same[0].Hold != HoldUnfilled {
			p.drafts[same[0].key()] = same[0]
		}
	}
	for _, same := range byPeriod(drafts) {
		p.decide(ctx, same[0])
	}
	for _, d := range drafts {
		if d.totals != nil {
			d.setFigures(p.knownTotals(ctx, d.Commune.Code, d.Months.Step(-1), d.Months.To))
		}
	}
	p.addDoubts(drafts)
}

// decide sets the state of a valid draft.
func (p *province) decide(ctx context.Context, d *draft) {
	changed := !maps.Equal(d.totals, p.totals(d.Commune.Code, d.Months))
	sameDay := d.received.IsZero() || d.received == d.old.Value.Received
	if changed {
		p.askAboutValues(ctx, d)
	} else if len(d.excludes) == 0 && sameDay && d.keepsRunning() {
		d.State = Unchanged
		d.Questions = nil
		d.Hold = ""
		return
	}
	// The token omits the question of an old period, so that one answer for the upload voids no confirmation.
	d.Token = fmt.Sprintf("%.8x", sha256.Sum256(fmt.Append(nil, d.key(), d.totals, d.Questions)))
	p.askAboutPeriod(d)

	confirmed := d.confirm == d.Token || d.confirm == ConfirmAll && d.Hold == ""
	if d.Questions == nil || confirmed {
		d.State = Ready
		d.Hold = ""
	} else {
		d.State = Unconfirmed
	}
	p.awaitEarlier(d)
}

// skipUnfilled leaves out the unfilled sheets of a commune and period that have another report.
func (p *province) skipUnfilled(same []*draft) {
	hasFilled := slices.ContainsFunc(same, func(d *draft) bool { return d.Hold != HoldUnfilled })
	for _, d := range same {
		saved := p.totals(d.Commune.Code, d.Months)
		hasOther := hasFilled || saved != nil && !maps.Equal(saved, d.totals)
		if d.Hold == HoldUnfilled && hasOther {
			d.skipAsUnfilled()
		}
	}
}

func (d *draft) skipAsUnfilled() {
	d.State = Skipped
	d.Questions = nil
	d.totals = nil
	d.note("Trang chưa điền.", "The sheet is not filled in.")
}

func (d *draft) setFigures(previous map[string]int) {
	for _, row := range formtotals.MainRows(d.layout) {
		f := Figure{Row: row.Code, Name: row.Formula}
		if n, ok := d.totals[row.Formula]; ok {
			f.Value = &n
		}
		if n, ok := previous[row.Formula]; ok {
			f.Previous = &n
		}
		d.Figures = append(d.Figures, f)
	}
}

// checkCopies lets only the first of several drafts for one commune and period pass, and none if they differ.
func (p *province) checkCopies(same []*draft) {
	for i, d := range same {
		if k := slices.IndexFunc(same, func(o *draft) bool { return !maps.Equal(o.totals, d.totals) }); k >= 0 {
			d.refuse("", "“%s” cùng %s, cùng kỳ nhưng khác số. Hãy bỏ một bản.",
				"“%s” has other values for the same %s and period. Leave one out.", strings.TrimSpace(same[k].File+" "+same[k].Sheet), p.sender())
		} else if i > 0 {
			d.State = Skipped
			d.note("Giống hệt “%s”.", "It is a copy of “%s”.", same[0].File)
		}
	}
}

// validate parses the values of d, and refuses it if it cannot be right.
func (p *province) validate(d *draft) {
	layout, err1 := p.layout(d.Months)
	commune, err2 := p.commune(d.Commune.Code, d.Months)
	d.layout, d.Commune = layout, commune.Unit
	if err := cmp.Or(err1, err2); err != nil {
		d.refuse("", "%s", "%s", err.Text)
		return
	}
	d.old = p.stored(d.Commune.Code, d.Months)
	if d.File != "" && d.old.Found() { // the day of a whole upload must not redate the reports that came earlier
		d.received = population.Date{}
	}
	if d.Months.To > population.PeriodOf(p.today) {
		d.refuse("", "Chưa đến kỳ báo cáo %s.", "It is too early for a report of %s.", formtotals.PeriodName(d.Months))
	} else if d.Months.Form() == "" && !IsPastYear(d.Months, p.today) {
		d.refuse("", "Năm nay hãy nhập từng quý. Báo cáo 6 tháng, 9 tháng chỉ nhập cho các năm đã qua.",
			"Enter this year's quarters. Reports of six or nine months are taken only for past years.")
	} else if day := d.received; !day.IsZero() && (day.Days() > p.today.Days() || population.PeriodOf(day) < d.Months.To) {
		d.refuse("", "Ngày nhận phải từ %s đến hôm nay.", "The day of receipt must be between %s and today.", d.Months.To.First().Vi())
	}
	if day := commune.Merged; !day.IsZero() && day.Days() <= d.Months.From.First().Days() && !d.old.Found() {
		d.ask("", "%s đã sáp nhập từ %s. Báo cáo này chỉ gồm phần xã cũ?", "%s merged on %s. Does this report cover only the former commune?", commune.Title(), day.Vi())
	}
	// A former commune's report would count for its months alone, and the new code's months would be added again.
	if code := p.newCode(commune); code != "" && d.Months.From < population.PeriodOf(commune.Merged) && !d.old.Found() {
		d.refuse("", "%s mang mã %s từ %s. Hãy nhập báo cáo này với mã ấy.", "%s has had the code %s since %s. Enter this report under that code.",
			commune.Title(), code, commune.Merged.Vi())
	}
	d.warnOfMergers(commune)
	p.askAboutPart(d)
	d.parse(p.ofProvinces())
	for _, e := range formtotals.CheckParts(layout, d.totals) {
		d.refuse(e.Parts[0], "Dòng %s là %d, lớn hơn tổng số ở dòng %s là %d.", "Row %s is %d, more than its total in row %s, which is %d.",
			strings.Join(e.Parts, " + "), e.Sum, e.Whole, e.Total)
	}
	if d.Rows = len(d.totals); d.Rows == 0 && d.State == "" {
		d.refuse("", "Báo cáo chưa có số nào.", "The report has no values.")
	}
}

// parse converts d.values to d.totals, and refuses invalid numbers and rows that the form lacks.
func (d *draft) parse(ofProvince bool) {
	d.totals = make(map[string]int)
	unknown := maps.Clone(d.values)
	for _, row := range d.layout.Rows {
		if row.Heading {
			continue
		}
		delete(unknown, row.Code)
		text := strings.TrimSpace(d.values[row.Code])
		switch n, ok := cellvalue.Number(text); {
		case text == "":
		case !ok:
			d.refuse(row.Code, "Dòng %s: “%.40s” không phải số nguyên từ 0 trở lên.", "Row %s: “%.40s” is not a whole number of 0 or more.", row.Code, text)
		case n > 1 && !ofProvince && d.Commune.Code != paper.Own && report.ManualFigure{Line: row}.CountsCommunes():
			d.refuse(row.Code, "Dòng %s đếm số xã: chỉ ghi 0 hoặc 1.", "Row %s counts communes: write 0 or 1.", row.Code)
		default:
			d.totals[row.Formula] = n
		}
	}
	for _, code := range slices.Sorted(maps.Keys(unknown)) {
		d.refuse("", "Biểu %s không có dòng “%.40s”.", "Form %s has no row “%.40s”.", d.layout.Form, code)
	}
}
