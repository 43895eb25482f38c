package reportpages

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/fieldwork/forms"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/appliance/reporting/formtotals"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

// totalsGrid is the input table of report totals from before the register began: rows, periods, stored values.
type totalsGrid struct {
	opening register.Opening
	rows    []formtotals.Row
	forms   []report.Layout
	periods []report.Months // each quarter after its months
	stored  map[formtotals.Cell]int
	figures map[formtotals.Cell]report.ManualFigure // the cells that are stored as the office's figures
}

// readTotalsGrid returns the grid of carried totals: the forms' rows by the opening year's months and quarters
// that precede the register, with the values stored so far.
func readTotalsGrid(book *register.View) (*totalsGrid, error) {
	g := &totalsGrid{opening: book.Opening(), stored: make(map[formtotals.Cell]int), figures: make(map[formtotals.Cell]report.ManualFigure)}
	before, ok := report.UnrecordedMonths(g.opening, report.YearOf(g.opening.Period))
	if !ok {
		return g, nil
	}
	monthly, err := report.LayoutOf(book, report.Months{From: before.To, To: before.To})
	if err != nil {
		return nil, err
	}
	quarterly, err := report.LayoutOf(book, report.QuarterOf(before.To))
	if err != nil && !errors.Is(err, report.ErrLayout) {
		return nil, err
	}
	yearly, err := report.LayoutOf(book, report.YearOf(before.To))
	if err != nil && !errors.Is(err, report.ErrLayout) {
		return nil, err
	}
	g.rows = formtotals.Rows(monthly, quarterly)
	g.forms = []report.Layout{monthly, quarterly, yearly}
	for p := before.From; p <= before.To; p++ {
		g.periods = append(g.periods, report.Months{From: p, To: p})
		if q := report.QuarterOf(p); q.To == p && quarterly.ID != "" && report.ReportedBeforeOpening(g.opening, q) {
			g.periods = append(g.periods, q)
		}
	}
	carried := report.ReadCarriedTotals(book)
	for _, m := range g.periods {
		wanted, err := report.ManualFigures(book, m)
		if err != nil && !errors.Is(err, report.ErrLayout) {
			return nil, err
		}
		for _, row := range g.rows {
			at := formtotals.Cell{Months: m, Key: row.Key()}
			n, ok := carried[m][row.Formula]
			if i := slices.IndexFunc(wanted, func(w report.ManualFigure) bool { return w.Line.Formula == row.Formula }); i >= 0 {
				g.figures[at] = wanted[i]
				n, ok = wanted[i].Value, wanted[i].Given
			}
			if ok {
				g.stored[at] = n
			}
		}
	}
	return g, nil
}

// layout returns the form of a month or quarter.
func (g *totalsGrid) layout(m report.Months) report.Layout {
	if m.From == m.To {
		return g.forms[0]
	}
	return g.forms[1]
}

// cells returns the cells that take a total.
func (g *totalsGrid) cells() (list []formtotals.Cell) {
	for _, m := range g.periods {
		for _, row := range formtotals.RowsFor(g.rows, m) {
			list = append(list, formtotals.Cell{Months: m, Key: row.Code})
		}
	}
	return list
}

// input returns the cells that a submitted form has.
func (g *totalsGrid) input(form url.Values) totalsInput {
	in := totalsInput{values: make(map[formtotals.Cell]string)}
	for _, at := range g.cells() {
		if form.Has(totalField(at)) {
			in.values[at] = localui.CleanLine(form.Get(totalField(at)))
		}
	}
	return in
}

// digest hashes the stored totals, to detect a concurrent save by another user.
func (g *totalsGrid) digest() string {
	return fmt.Sprintf("%.8x", sha256.Sum256(fmt.Append(nil, g.stored))) // fmt sorts a map's keys
}

func totalField(at formtotals.Cell) string { return "so." + at.Months.String() + "." + at.Key }

func totalLabel(w localui.Localizer, row formtotals.Row) string {
	if w.Lang == "en" {
		return row.En
	}
	return strings.TrimSuffix(row.Vi, " trong quý")
}

// totalsInput holds the entered or uploaded report totals and their errors.
type totalsInput struct {
	values map[formtotals.Cell]string
	faults map[formtotals.Cell]string
}

type totalsBody struct {
	Date            string
	Wait            string
	Saved           bool
	Message, Read   string
	Doubts          []string
	Questions       totalsQuestions
	Preview         *totalsPreview
	Seen            string
	ByMonth, Toggle bool
	Columns         []string
	Periods         []localui.OptionView
	Rows            []totalsRow
	Displaced       []displacedNote
}

type totalsRow struct {
	Monthly, Quarterly, Label string
	Cells                     []totalsCell
}

type totalsCell struct{ Name, Label, Value, Fault string } // a cell with an empty Name has no input

func (s *Pages) totalsPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	return s.totalsShow(w, r, v, http.StatusOK, totalsBody{Saved: r.URL.Query().Has("da-luu")}, totalsInput{})
}

func (s *Pages) totalsGrid(r *http.Request) (g *totalsGrid, err error) {
	err = s.View(r.Context(), func(book *register.View) error {
		g, err = readTotalsGrid(book)
		return err
	})
	return g, err
}

// totalsShow renders the grid of carried totals, with in's values in place of the stored ones. It hides
// a quarter's empty months unless the user asks for them.
func (s *Pages) totalsShow(w http.ResponseWriter, r *http.Request, v *localui.Visit, status int, b totalsBody, in totalsInput) error {
	g, err := s.totalsGrid(r)
	if err != nil {
		return s.noForm(w, v, v.Text("totals.title"), err)
	}
	err = s.View(r.Context(), func(book *register.View) error {
		b.Displaced = displacedNotes(v.Localizer, book)
		return nil
	})
	if err != nil {
		return err
	}
	if !s.CanRecord(population.KindTotalsCarried) {
		b.Wait = s.DataLevelMessage(v.Localizer)
	}
	b.Date = g.opening.Date.Vi()
	b.Seen = g.digest()
	b.ByMonth = r.URL.Query().Get("theo") == "thang"
	if r.URL.Query().Has("con-lai") {
		b.Doubts = []string{v.Text("totals.left_out")}
	}
	if r.URL.Query().Has("go-tay") {
		for _, m := range g.periods {
			b.Doubts = append(b.Doubts, g.periodDoubts(v.Localizer, m, nil)...)
		}
	}
	if r.URL.Query().Has("ky-sau") {
		b.Doubts = append(b.Doubts, v.Text("totals.ask.later"))
	}
	var shown []report.Months
	for _, m := range g.periods {
		b.Periods = append(b.Periods, localui.OptionView{Value: m.String(), Label: v.PeriodName(m)})
		inQuarter := m.From == m.To && slices.Contains(g.periods, report.QuarterOf(m.From))
		used := slices.ContainsFunc(g.rows, func(row formtotals.Row) bool {
			at := formtotals.Cell{Months: m, Key: row.Key()}
			_, stored := g.stored[at]
			return stored || in.values[at] != ""
		})
		b.Toggle = b.Toggle || inQuarter
		if !inQuarter || b.ByMonth || used {
			shown = append(shown, m)
			name := v.PeriodName(m)
			if !report.ReportedBeforeOpening(g.opening, m) {
				name = v.Text("totals.part", "period", name, "date", b.Date)
			}
			b.Columns = append(b.Columns, name)
		}
	}
	for _, row := range g.rows {
		line := totalsRow{Monthly: row.Monthly, Quarterly: row.Quarterly, Label: totalLabel(v.Localizer, row)}
		for i, m := range shown {
			var c totalsCell
			at := formtotals.Cell{Months: m, Key: row.Key()}
			if row.AppliesTo(m) {
				c = totalsCell{Name: totalField(at), Label: line.Label + ", " + b.Columns[i], Fault: in.faults[at]}
				if typed, ok := in.values[at]; ok {
					c.Value = typed
				} else if n, ok := g.stored[at]; ok {
					c.Value = v.Num(n)
				}
			}
			line.Cells = append(line.Cells, c)
		}
		if slices.ContainsFunc(line.Cells, func(c totalsCell) bool { return c.Name != "" }) {
			b.Rows = append(b.Rows, line)
		}
	}
	return s.Show(w, v, status, "totals", v.Text("totals.title"), b)
}

// parse returns all totals as they would be after saving the input, and stores input errors in in.faults.
func (g *totalsGrid) parse(w localui.Localizer, in *totalsInput) map[formtotals.Cell]int {
	values := maps.Clone(g.stored)
	in.faults = make(map[formtotals.Cell]string)
	for at, text := range in.values {
		figure, isFigure := g.figures[at]
		n, err := strconv.ParseUint(forms.PlainDigits(text), 10, 64)
		switch {
		case text == "" && isFigure && figure.Given:
			in.faults[at] = w.Text("figures.emptied", "n", w.Num(figure.Value))
		case text == "":
			delete(values, at)
		case err != nil || n > maxTyped:
			in.faults[at] = w.Text("figures.bad")
		case isFigure && int(n) < figure.Rest:
			in.faults[at] = w.Text("figures.less", "n", w.Num(figure.Rest))
		default:
			values[at] = int(n)
		}
	}
	for _, q := range g.periods {
		for _, row := range g.rows {
			at := formtotals.Cell{Months: q, Key: row.Key()}
			total, ok := values[at]
			if !ok || q.From == q.To {
				continue
			}
			valueOf := func(m report.Months) (int, bool) {
				n, ok := values[formtotals.Cell{Months: m, Key: at.Key}]
				return n, ok
			}
			if sum, agrees := formtotals.CheckSum(row.LayoutRow, q, total, valueOf); !agrees {
				in.faults[at] = w.Text("totals.sum", "n", w.Num(sum))
			}
		}
	}
	return values
}

// entries returns the entries that change the stored totals to the given values.
func (g *totalsGrid) entries(values map[formtotals.Cell]int) (list []population.Entry) {
	for _, m := range g.periods {
		totals := population.TotalsCarried{From: m.From, To: m.To}
		figures := population.FiguresGiven{Period: m.To}
		changed := false
		for _, row := range g.rows {
			at := formtotals.Cell{Months: m, Key: row.Key()}
			n, given := values[at]
			was, stored := g.stored[at]
			differs := given != stored || n != was
			if f, ok := g.figures[at]; ok {
				if differs {
					figures.Figures = append(figures.Figures, population.Figure{What: f.What, Value: uint64(n - f.Rest)})
				}
				continue
			}
			changed = changed || differs
			if given {
				totals.Totals = append(totals.Totals, population.RowTotal{Formula: row.Formula, Value: uint64(n)})
			}
		}
		if changed {
			list = append(list, totals)
		}
		if len(figures.Figures) > 0 {
			list = append(list, figures)
		}
	}
	return list
}

// totalsPost saves the carried totals. If the form refers to uploaded files, it first shows their values until the user
// has seen the current proposal.
func (s *Pages) totalsPost(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	if err := s.RequireDataLevel(population.KindTotalsCarried); err != nil {
		return err
	}
	g, err := s.totalsGrid(r)
	if err != nil {
		return s.noForm(w, v, v.Text("totals.title"), err)
	}
	g.subtractAgain(v.Localizer, r.PostForm)
	in := g.input(r.PostForm)
	readAgain := r.PostForm.Has("doc-lai")
	u, err := s.findTotalsUpload(v, r.PostForm)
	if err != nil {
		return err
	}
	switch {
	case u == nil && readAgain:
		return s.totalsShow(w, r, v, http.StatusGone, totalsBody{Message: v.Text("totals.choose_again")}, in)
	case u == nil && r.PostForm.Has("lan-tai") && len(g.entries(g.parse(v.Localizer, &in))) > 0:
		// The user's last answers may not be in the table.
		return s.totalsShow(w, r, v, http.StatusGone, totalsBody{Message: v.Text("totals.files_gone")}, in)
	case u == nil:
		return s.saveTotals(w, r, v, g, in, nil)
	}
	f, err := s.fillTotals(v.Localizer, g, u, r.PostForm)
	if err != nil {
		return s.refuseTotalsFiles(w, r, v, err, in)
	}
	isEmpty := len(f.input().values) == 0
	if readAgain || isEmpty || f.proposal() != r.PostForm.Get("da-dien") {
		return s.showFilled(w, r, v, f)
	}
	return s.saveTotals(w, r, v, g, in, f)
}

// saveTotals records the table. from is the upload that filled it, or nil.
func (s *Pages) saveTotals(w http.ResponseWriter, r *http.Request, v *localui.Visit, g *totalsGrid, in totalsInput, from *totalsFill) error {
	values := g.parse(v.Localizer, &in)
	questions := g.questions(v.Localizer, r.PostForm, from)
	asks := r.PostForm.Has(asksField)
	refuse := func(status int, message string) error {
		b := totalsBody{Message: message, Questions: questions}
		if from != nil {
			b.Preview = from.preview()
		}
		return s.totalsShow(w, r, v, status, b, in)
	}
	if len(in.faults) > 0 {
		return refuse(http.StatusUnprocessableEntity, v.Text("form.refused"))
	}
	if from != nil && slices.ContainsFunc(from.reports, (*fileReport).isUnconfirmed) {
		return refuse(http.StatusUnprocessableEntity, v.Text("totals.unconfirmed"))
	}
	entries := g.entries(values)
	if seen := r.PostForm.Get("da-xem"); len(entries) > 0 && seen != "" && seen != g.digest() {
		return refuse(http.StatusConflict, v.Text("totals.changed"))
	}
	if asks && !questions.areAnswered() {
		return refuse(http.StatusUnprocessableEntity, v.Text("totals.unanswered"))
	}
	parts := slices.Collect(slices.Chunk(entries, registrar.MaxEntries))
	// In this form, pagekit.ChangesField holds the digest of the stored totals.
	if asked, err := s.AskAboutChangesIn("da-xem-so-doi", w, r, v, v.Text("form.save"), pagekit.TryCommands(parts...)); asked || err != nil {
		return err
	}
	if from != nil {
		if err := from.files.remember(); err != nil {
			return err
		}
	}
	for _, part := range parts {
		a, err := s.RecordConfirmed(r.Context(), v, "số liệu đã báo cáo trước khi mở sổ", part...)
		if err != nil {
			return err
		}
		if a.Status != registrar.StatusRecorded {
			return refuse(http.StatusUnprocessableEntity, pagekit.FindingsText(a.Findings, v.Lang))
		}
	}
	next := pagekit.TotalsPath + "?da-luu=1"
	switch {
	case !asks:
		next += "&go-tay=1"
	case from == nil:
	case from.preview().hasFaults():
		next += "&con-lai=1"
	default:
		s.totalsUploads.Release(v, from.upload.id)
	}
	if !asks && questions.Later != nil {
		next += "&ky-sau=1"
	}
	return localui.Redirect(w, r, next)
}
