package paperentry

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/formtotals"
	"tramxa/appliance/reporting/report"
	"tramxa/replication/province/paper"
)

// An intake turns the files of an upload into drafts.
type intake struct {
	*province
	Upload
	sources map[string][]paper.Report
	indexes map[report.Months]communeIndex
	reader  *formtotals.Reader
}

func newIntake(p *province, u Upload) (*intake, error) {
	sources, err := paper.BySource(p.v)
	if err != nil {
		return nil, err
	}

	in := &intake{province: p, Upload: u, sources: sources, indexes: make(map[report.Months]communeIndex)}
	in.reader = in.newReader()
	return in, nil
}

func (in *intake) thisMonth() report.Months {
	month := population.PeriodOf(in.today)
	return report.Months{From: month, To: month}
}

func (in *intake) index(m report.Months) communeIndex {
	if in.indexes[m] == nil {
		in.indexes[m] = newCommuneIndex(in.communes(m))
	}
	return in.indexes[m]
}

func (in *intake) answer(id string) Answer {
	if in.Answer == nil {
		return Answer{}
	}
	return in.Answer(id)
}

// A source is the place of one report in a file.
type source struct {
	form   *formtotals.Form
	column formtotals.Column
}

// readFile returns the drafts of a file, of which there may be at most limit.
//
// Each file is opened on its own, because the files come from different communes: a layout that the user points at
// holds for the later files, and leaves those before it as she has seen them.
func (in *intake) readFile(file File, limit int) ([]*draft, error) {
	file.Name = cmp.Or(file.Name, "?")
	books, err := in.reader.Open(file)
	if err != nil {
		return nil, err
	}

	var drafts []*draft
	for _, book := range books {
		count := 0
		for _, f := range book.Forms {
			count += len(f.Columns)
		}
		if len(drafts)+max(1, count) > limit {
			return nil, ErrTooMany
		}
		drafts = append(drafts, in.readBook(book)...)
	}
	return drafts, nil
}

// readBook returns a draft for each report in a workbook, and a refused one for each part that cannot be read.
func (in *intake) readBook(book *formtotals.Workbook) (drafts []*draft) {
	name := fmt.Sprintf("%.200s", book.Name)
	// The hash includes the name, because two communes may fill in a form alike.
	hash := fmt.Sprintf("%.16x", sha256.Sum256(fmt.Append(nil, name, book.Digest)))

	position := 0
	for _, f := range book.Forms {
		sheet := Result{File: name, Origin: newSheet(f)}
		if len(book.Forms) > 1 {
			sheet.Sheet = f.Sheet
		}
		first := len(drafts)

		if len(f.Columns) == 0 {
			d := &draft{Result: sheet}
			d.Hold = HoldLayout
			d.refuse("", "%s", "%s", f.Question)
			drafts = append(drafts, d)
		}
		for _, c := range f.Columns {
			d := &draft{Result: sheet, asks: in.Ask, source: fmt.Sprint(hash, ".", position)}
			d.ID = fmt.Sprint(bookID(book.ID), ".", position)
			position++
			if len(f.Columns) > 1 {
				d.Sheet = strings.TrimSpace(d.Sheet + " " + cmp.Or(c.Place, c.Heading))
			}
			in.readReport(d, source{f, c})
			drafts = append(drafts, d)
		}
		drafts[first].addNotes(f.Notes)
	}

	if drafts == nil {
		drafts = []*draft{{Result: Result{File: name}}}
		drafts[0].refuse("", "%s", "%s", book.Fault)
	}
	drafts[0].addNotes(book.Notes)
	return drafts
}

// readReport sets the commune, period and values of d.
func (in *intake) readReport(d *draft, s source) {
	in.identify(d, s)
	if d.State == "" {
		in.askAboutWhole(d, s)
		in.readValues(d, s)
	}
	if d.State == Unclear {
		in.readUnclear(d, s)
	}
}

func (d *draft) addNotes(notes []i18n.Text) {
	for _, text := range notes {
		d.Notes = append(d.Notes, Finding{Text: text})
	}
}

// sameFile reports whether two values of paper.Report.Source name one file.
func sameFile(a, b string) bool {
	a, _, _ = strings.Cut(a, ".")
	return strings.HasPrefix(b, a+".")
}

// recall completes a with the answers under which the same file was saved, unless the user gives others.
func (in *intake) recall(d *draft, s source, a Answer) Answer {
	if in.sources[d.source] == nil {
		return a
	}

	months := a.Months
	named := s.form.Period(s.column, report.Months{}).Months
	if named.To == 0 {
		months = cmp.Or(months, s.form.Period(s.column, in.Months).Months)
	}

	saved := slices.DeleteFunc(slices.Clone(in.sources[d.source]), func(r paper.Report) bool {
		otherCommune := a.Commune != "" && a.Commune != r.Commune
		otherPeriod := months.To != 0 && months != r.Months()
		return otherCommune || otherPeriod
	})
	if len(saved) != 1 {
		return a
	}
	r := saved[0]

	// Positions move when a further sheet or column of the file is understood, so the saved report may be a neighbor.
	if d.Sheet != "" && !in.hasValuesOf(s, r) {
		return a
	}

	a.Commune = r.Commune
	a.Months = r.Months()
	if r.NotRunning {
		a.Running = cmp.Or(a.Running, No)
	}
	return a
}

// hasValuesOf reports whether each value of s is the one that was saved for the commune and period of r.
func (in *intake) hasValuesOf(s source, r paper.Report) bool {
	sent := in.latest(r.Commune, r.Months()).AsSent()
	forms, err := in.formsOf(r.Months())
	if err != nil {
		return false
	}

	values := s.form.Values(s.column, forms[0].Rows, forms).Text
	return !slices.ContainsFunc(forms[0].Rows, func(row report.LayoutRow) bool {
		return values[row.Code] != "" && values[row.Code] != strconv.Itoa(sent[row.Formula])
	})
}

// identify sets the commune and period of d, or asks for them.
func (in *intake) identify(d *draft, s source) {
	a := in.answer(d.ID)
	if a.Commune == ownAlias {
		a.Commune = paper.Own
	}
	a = in.recall(d, s, a)
	d.confirm = a.Confirm

	in.setPeriod(d, s, a)
	in.setCommune(d, s, a)
	if a.Skip {
		d.State = Skipped
		return
	}

	if d.Commune.Code == "" {
		in.askForCommune(d, s)
	}
	if d.Period == "" {
		d.ask("", "Của kỳ nào?", "Which period? The title and the file's name do not name exactly one.")
	}
	if d.Questions != nil {
		d.State = Unclear
		if s.form.Titles != nil {
			d.note("Tiêu đề: %.400s", "Title: %.400s", strings.Join(s.form.Titles, " · "))
		}
	}
}

// setPeriod gives d the period that the user names, or else the file. It stays zero if neither does.
func (in *intake) setPeriod(d *draft, s source, a Answer) {
	period := s.form.Period(s.column, in.Months)
	if a.BadPeriod {
		period = formtotals.Period{}
	} else if a.Months.To != 0 {
		period = s.form.PeriodAs(s.column, a.Months)
	}

	d.Months = period.Months
	if d.Months.To != 0 {
		d.Period = d.Months.String()
	}
	d.backlog = in.Backlog || a.Months.To != 0 || d.Months == in.Months

	d.since = period.Since
	d.unsure = period.Unsure
	d.Running = period.Since != 0
	d.runningAnswer = a.Running
}

// setCommune gives d the commune that the user names, or else the file, among the communes of its period.
func (in *intake) setCommune(d *draft, s source, a Answer) {
	asOf := cmp.Or(d.Months, in.thisMonth())
	d.Choices = in.communes(asOf)

	if in.ofProvinces() {
		d.Commune.Code = identifyProvince(s, a.Commune, d.Choices)
	} else if index := in.index(asOf); index[a.Commune] == nil && index.has(a.Commune) { // a name, not a code
		d.Commune.Code = onlyCommune(index.find(a.Commune, inName))
	} else {
		d.Commune.Code = cmp.Or(a.Commune, s.commune(index))
	}

	for _, c := range d.Choices {
		if c.Code == d.Commune.Code {
			d.Commune = c.Unit
		}
	}
}

func (in *intake) askForCommune(d *draft, s source) {
	switch {
	case in.ofProvinces() && s.isBelowProvince():
		d.ask("", "Của tỉnh nào? Nếu không phải số của toàn tỉnh thì bỏ bản này.", "Which province? If this is not the total of a whole province, leave it out.")
	case s.isFromCentre():
		d.ask("", "Của xã nào? Nếu là số của cả khu vực thì bỏ bản này.", "Which commune? If this is the total of an area centre, leave it out.")
	default:
		d.ask("", "Của %s nào?", "Which %s? The title and the file's name do not name exactly one.", in.sender())
	}
}
