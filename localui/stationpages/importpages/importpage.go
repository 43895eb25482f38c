package importpages

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"iter"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/access"
	"tramxa/appliance/exchange/columnmap"
	"tramxa/appliance/exchange/importer"
	"tramxa/appliance/fieldwork/forms"
	"tramxa/appliance/fieldwork/worklist"
	"tramxa/appliance/lib/tablewriter"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui"
	"tramxa/localui/formguard"
	"tramxa/localui/stationpages/pagekit"
)

// undoneParam names the operation whose undo was requested.
const undoneParam = "da-lay"

func (s *Pages) importRoutes() {
	if s.Lists == nil {
		return
	}
	s.imports = &intake{kind: "import", title: "import.title", path: localui.ImportPath, o: s.Lists, today: s.Today, options: s.readingOptions,
		analyze: s.previewImport, askMore: s.formerQuestion, log: s.Log}
	s.intakeRoutes(s.imports)
	s.Handle("GET "+localui.ImportPath, access.Write, s.importPage)
	s.handleForm(s.imports, "/vao", s.importPost, s.datePost)
	s.handleForm(s.imports, "/ngay", s.datePost, s.datePost)
	s.handleForm(s.imports, "/quyet-dinh", s.decidePost, s.decidePost)
	s.handleForm(s.imports, "/tiep", s.continuePost, nil)
	s.handleForm(s.imports, "/van-nhap", s.importAnyway, nil)
	s.handleForm(s.imports, "/so-sanh", s.compareInstead, nil)
	s.Handle("POST "+localui.ImportPath+"/lay-lai", access.Write, s.undoPost)
	s.Handle("GET "+localui.ImportPath+"/lay-lai", access.Write, s.undoPage)
	s.HandleList(pagekit.ListPage{Path: localui.ImportPath + "/bo-sung",
		Title: "import.missing", About: "import.missing_about", Empty: "import.nothing_missing",
		Sheet: "export.missing", File: "can-bo-sung", Log: "missing", List: s.missingList}, access.Write)
	s.Handle("POST /tai-ve/nhap", access.Write, s.DownloadHandler("import", "export.import", s.writeIssues))
}

// importBody is the part of the page about an import.
type importBody struct {
	*listBody
	Undone  string // the file whose import was just undone
	Removed pagekit.UndoEvents
	Outlook pagekit.Outlook
	Events  bool     // the file lists events
	Coming  *outcome // the preview
	Begun   bool     // the import was interrupted
	First   bool     // the file opens the book
	BadDate bool
	Titled  bool   // the date comes from the title of the file
	Month   string // the first month in which the file counts
	Doubts  []uncertainRowView
	Settled []uncertainRowView
	Doubted int
	Asks    bool // some of the Doubts have no answer
	Holds   bool // the row of such a doubt is not imported until it has one
	Sample  []sampleHome
	Done    *outcome
	Missing int // values still missing from all imports
	Before  []pastImport
	Out     *localui.Download // exports the whole book

	RowsForm bool // the page has the form about single rows
	Deferred int  // rows that would be added although they may be in the book

	Outdated  bool // the import was not started, because the book has changed
	CanImport bool
	Leads     bool // the import button is the next step
	Focused   bool // one of the Groups has the focus
	Cause     *causeView
	Former    *formerView
	Places    []placeView
	Moved     bool         // some of the Places differ in the book
	Groups    []*groupView // the overview
	Twice     *groupView   // the one among Groups that lists persons in two households, or nil
	Group     *groupView   // the group whose rows are listed
}

// UndoForm returns the form that undoes the import op.
func (b importBody) UndoForm(op uint64) undoForm {
	return undoForm{At: b.At, Op: op, Closed: slices.ContainsFunc(b.Before, func(p pastImport) bool { return p.Op == op && p.closed })}
}

// causeView explains why many rows are refused.
type causeView struct {
	*importer.Cause
	Why, Next string
}

// sampleHome shows a household as it will be imported.
type sampleHome struct {
	Number, Area, Address string
	People                []samplePerson
}

type samplePerson struct{ Name, Relation, Sex, Born string }

const sampleHomes = 3

// importPage shows the current stage of an import (the file's reading, the preview or the outcome) and the earlier imports.
func (s *Pages) importPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	if f, ok := s.imports.snapshot().Found.(*preview); ok {
		signed := 0
		if err := s.View(r.Context(), func(book *register.View) error { signed = signedReports(book); return nil }); err != nil {
			return err
		}
		if f.level != s.Lists.Import.Store.Level() || f.signed != signed {
			s.imports.read() // an update was finalized or a report signed after the preview
		}
	}
	q := r.URL.Query()
	page, upload := newListBody(r, v, s.imports)
	if page.Task.Running {
		return s.showList(w, r, v, page)
	}
	b := importBody{listBody: page, BadDate: q.Has("ngay"), Begun: upload.Begun, Outdated: upload.Outdated}
	page.Import = &b
	_, err := s.imports.task.State()
	if refusal := undoRefusal(nil); errors.As(err, &refusal) {
		b.Reasons = refusal.reasons(v.Lang)
		b.More = importer.MoreObstacles(refusal, v.Lang)
	}
	if f, ok := upload.Found.(*preview); ok {
		b.fillPreview(v.Localizer, upload, f, q)
		if err := cmp.Or(s.logReview(r, v, &b), s.addOutlook(r.Context(), v, &b, f.result)); err != nil {
			return err
		}
	}
	if former, ok := upload.Found.(*importer.FormerQuestion); ok {
		b.Reading.Former = viewOfFormer(v.Localizer, former, upload.Mapping)
	}
	_, b.Events = upload.Found.(*eventFile)
	var o outcome
	if json.Unmarshal(upload.Result, &o) == nil && o.Op != 0 {
		access.MarkRead(r.Context(), 0)
		b.Done, b.Stale = &o, false
		b.Close = v.Text("import.close")
	}
	switch {
	case b.Group != nil:
		b.Reading = nil
	case b.Reading != nil:
		b.Close = v.Text("import.not")
	case b.Done == nil:
		b.Out = s.DownloadButton(v.Localizer, "so", nil)
	}
	b.Preview = b.preview(v.Localizer)
	if b.hasIssues() {
		b.Save = s.DownloadButton(v.Localizer, "nhap", nil)
		for i := range b.Save.Files {
			b.Save.Files[i].Note = v.Text("import.issues")
		}
	}
	err = s.View(r.Context(), func(book *register.View) error {
		b.Before = earlierImports(v.Localizer, book, s.Status())
		b.compareHomes(v.Localizer, book)
		return nil
	})
	if err != nil {
		return err
	}
	for _, e := range b.Before {
		justUndone := e.Undone && strconv.FormatUint(e.Op, 10) == q.Get(undoneParam)
		if justUndone && b.Done == nil && b.Fault == "" {
			b.Undone = e.File
		}
	}
	if b.Removed, err = s.justRemoved(r, v); err != nil {
		return err
	}
	if upload.Plan == nil {
		err := s.View(r.Context(), func(book *register.View) error {
			found, err := s.missingValues(book.Whole())
			b.Missing = len(found)
			return err
		})
		if err != nil {
			return err
		}
	}
	return s.showList(w, r, v, page)
}

// addOutlook sets b.Outlook. A file that opens the book needs none, because its date field names the month.
func (s *Pages) addOutlook(ctx context.Context, v *localui.Visit, b *importBody, res *importer.Result) error {
	if !b.CanImport || b.First || b.Begun && !res.Resumed { // that preview does not know the choice
		return nil
	}
	months := res.Months
	if res.Resumed { // the choice is made
		months.December = 0
	}
	err := s.View(ctx, func(book *register.View) error {
		b.Outlook = pagekit.NewOutlook(v.Localizer, book, months, nil)
		return nil
	})
	s.AddChanges(ctx, v, &b.Outlook, res.Try)
	return err
}

// fillPreview sets the fields that show the preview f.
func (b *importBody) fillPreview(w localui.Localizer, upload intakeView, f *preview, q url.Values) {
	b.Stamp += "." + f.result.Fingerprint()
	if !upload.Begun && !upload.Plan.OnlyHealthLists() || f.result.Former != nil {
		b.Former = viewOfFormer(w, f.result.Former, upload.Mapping)
	}
	if f.result.Former != nil && !upload.Begun {
		return // the rest depends on the answer
	}
	if b.Group = groupPage(w, f, upload.Decisions, q); b.Group != nil {
		return
	}
	coming := f.outcome
	if !upload.Begun {
		b.Deferred, coming.Doubles = f.splitDuplicates()
	}
	b.Coming = &coming
	b.Sample = sample(w, f)
	b.CanImport = f.canImport(upload.Begun)
	b.First = f.first
	b.Month = w.Period(population.PeriodOf(f.Date))
	b.Titled = upload.Plan.TitleDate == f.Date
	if f.Refused.N+f.Lost.N > 0 {
		b.Reading.Complete = false
	}
	b.Doubts, b.Settled = uncertainRowViews(w, f.doubts)
	b.Doubted = len(f.result.Doubts)
	b.Asks = slices.ContainsFunc(f.doubts, func(d uncertainRow) bool { return !d.answered() })
	b.Holds = slices.ContainsFunc(f.doubts, func(d uncertainRow) bool { return !d.answered() && d.Chosen == "" })
	b.Places, b.Moved = placeViews(w, f.result.Places)
	if f.cause != nil && !upload.Begun {
		b.Cause = &causeView{Cause: f.cause, Why: f.cause.Text(w.Lang), Next: f.cause.Remedy(w.Lang)}
	}
	if !f.first || f.Written < len(f.result.Items) {
		b.Groups = groupOverview(w, f, upload.Decisions, importer.Kind(q.Get(focusParam)))
	}
	if len(b.Groups) > 0 && b.Groups[0].Kind == importer.KindTwice {
		b.Twice = b.Groups[0]
	}
	b.RowsForm = b.Doubted > 0 || b.Twice != nil && len(b.Twice.Items)+len(b.Twice.Sure)+b.Twice.Accepted > 0
	for _, g := range b.Groups {
		g.SubmitsRows = b.RowsForm
	}
	b.Focused = slices.ContainsFunc(b.Groups, func(g *groupView) bool { return g.Focus })
	choice := slices.IndexFunc(b.Doubts, func(d uncertainRowView) bool { return !d.answered() && len(d.Candidates) > 0 })
	if choice >= 0 && !b.Focused && !upload.Begun {
		b.Doubts[choice].Focus = true
	}
	undecided := choice >= 0 || slices.ContainsFunc(b.Groups, func(g *groupView) bool { return g.Open > 0 })
	b.Leads = upload.Begun || b.Cause == nil && !undecided
}

// sample returns the first households, so that the user can see whether the file was parsed correctly.
func sample(w localui.Localizer, f *preview) []sampleHome {
	var out []sampleHome
	for _, h := range f.sample {
		a := f.book.Areas[h.Area]
		if f.result.Places[h.Area].Differs() {
			a.Number, a.Hamlet = f.result.Places[h.Area].To, f.result.Places[h.Area].Name
		}
		home := sampleHome{Number: h.Number.String(), Address: h.Address, Area: areaName(w, a.Number, a.Hamlet)}
		for _, m := range h.Members {
			home.People = append(home.People, samplePerson{m.Name, w.Code("relation", m.Relation), w.Sex(m.Sex), w.Date(m.Born)})
		}
		out = append(out, home)
	}
	return out
}

// badDateURL is the import page with a notice that the date is invalid.
const badDateURL = localui.ImportPath + "?ngay=sai"

var errBadDate = errors.New("invalid date of the file")

// formDate returns the file's date in a submitted form, or the zero date if the field is empty.
func (s *Pages) formDate(r *http.Request) (date population.Date, ok bool) {
	text := strings.TrimSpace(r.PostForm.Get("ngay"))
	if text == "" {
		return date, true
	}
	date, err := importer.ParseDate(forms.WithYear(text, s.Today()), s.Today())
	return date, err == nil
}

// importPost starts the previewed import. It returns errStale if the form shows another preview.
func (s *Pages) importPost(r *http.Request, v *localui.Visit, upload intakeView) (string, error) {
	date, ok := s.formDate(r)
	if !ok {
		return "", errBadDate
	}
	f, _ := upload.Found.(*preview)
	if f == nil || !f.canImport(upload.Begun) {
		formguard.Of(r).Refuse()
		return localui.ImportPath + "?" + confirmedParam + "=1", nil
	}
	if _, sum, ok := strings.Cut(r.PostForm.Get(stampField), "."); ok && sum != f.result.Fingerprint() {
		return "", errStale
	}
	return "", s.startImport(upload, f, v.User.Number, date, pagekit.OwnYear(r.PostForm))
}

// datePost previews the import again with another date.
func (s *Pages) datePost(r *http.Request, _ *localui.Visit, now intakeView) (string, error) {
	date, ok := s.formDate(r)
	if !ok || date.IsZero() {
		return "", errBadDate
	}
	if now.Plan == nil || now.Begun {
		return "", nil
	}
	var said columnmap.Mapping
	said.SetAnswer(columnmap.AskDate, date.String())
	return "", s.imports.correct(said)
}

// justRemoved describes the events of the operation that undoneParam names, if its undo succeeded.
func (s *Pages) justRemoved(r *http.Request, v *localui.Visit) (pagekit.UndoEvents, error) {
	op, _ := strconv.ParseUint(r.URL.Query().Get(undoneParam), 10, 64)
	events, err := s.DescribeUndo(r.Context(), v, op)
	if !events.Undone {
		return pagekit.UndoEvents{}, err
	}
	return events, err
}

// undoPage shows the signed figures that undoing or redoing an import would change.
func (s *Pages) undoPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	p := pagekit.UndoPage{Back: localui.ImportPath, Action: localui.ImportPath + "/lay-lai", Name: "op", Value: r.FormValue("op")}
	return s.showUndo(w, r, v, p, map[string]string{"import": "import.undo", "undo": "import.redo"})
}

// showUndo completes p for the operation p.Value and renders it. titles has a locale key for each allowed kind of operation.
func (s *Pages) showUndo(w http.ResponseWriter, r *http.Request, v *localui.Visit, p pagekit.UndoPage, titles map[string]string) error {
	p.Op, _ = strconv.ParseUint(p.Value, 10, 64)
	err := s.View(r.Context(), func(book *register.View) error {
		o := book.Operation(p.Op)
		if o == nil || titles[o.What] == "" {
			return localui.ErrNotFound
		}
		p.Title, p.About = v.Text(titles[o.What]), o.Source
		if o.What == "import" {
			p.About = v.Text("import.undo_all", "file", o.Source)
		}
		return nil
	})
	if err != nil {
		return err
	}
	return s.ShowUndo(w, r, v, p)
}

func (s *Pages) undoPost(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	op, err := strconv.ParseUint(r.PostForm.Get("op"), 10, 64)
	if err != nil || op == 0 {
		return localui.ErrBadInput
	}
	s.startUndo(v.User.Number, op)
	return localui.Redirect(w, r, localui.ImportPath+"?"+undoneParam+"="+strconv.FormatUint(op, 10))
}

// writeIssues exports the lines of the file that need attention, and the plan. The plan includes health
// data only for the purposes for which an export of the book does.
func (s *Pages) writeIssues(r *http.Request, v *localui.Visit, out tablewriter.Writer) (string, error) {
	upload := s.imports.snapshot()
	var o outcome
	var items iter.Seq[issueLine]
	if f, ok := upload.Found.(*preview); ok {
		o, items = f.outcome, itemLines(f.book.Lines, f.groups)
	} else if json.Unmarshal(upload.Result, &o) == nil {
		items = slices.Values(o.Items.Lines)
	} else {
		return "", localui.ErrNotFound
	}
	if err := out.Row(v.Text("import.part"), v.Text("import.sheet"), v.Text("compare.line"), v.Text("f.name"), v.Text("import.column"), v.Text("import.written"), v.Text("import.why")); err != nil {
		return "", err
	}
	for _, part := range []struct {
		label string
		issueList
	}{
		{v.Text("import.refused"), o.Refused},
		{v.Text("import.gone"), o.Gone},
		{v.Text("import.lost"), o.Lost},
		{v.Text("import.doubles"), o.Doubles},
		{v.Text("intake.aside"), o.Aside},
	} {
		for _, l := range part.Lines {
			if err := out.Row(part.label, l.Sheet, strconv.Itoa(l.Line), l.Name, l.Column.In(v.Lang), l.Written, l.Why.In(v.Lang)); err != nil {
				return "", err
			}
		}
		if n := part.N - len(part.Lines); n > 0 {
			if err := out.Row(part.label, "", "", "", "", "", v.Text("import.cut", "n", v.Num(n), "most", v.Num(maxIssues))); err != nil {
				return "", err
			}
		}
	}
	for _, heading := range o.Unused {
		if err := out.Row(v.Text("intake.unused"), "", "", "", heading, "", ""); err != nil {
			return "", err
		}
	}
	mayHealth := slices.Contains([]string{"work", "move"}, r.PostForm.Get("muc-dich"))
	wroteHealth := false
	omitted := o.Items.N - len(o.Items.Lines)
	for l := range items {
		if l.Health && !mayHealth {
			omitted++
			continue
		}
		wroteHealth = wroteHealth || l.Health
		if err := out.Row(l.Column.In(v.Lang), l.Sheet, strconv.Itoa(l.Line), l.Name, "", l.Written, l.Why.In(v.Lang)); err != nil {
			return "", err
		}
	}
	var err error
	if omitted > 0 {
		err = out.Row(v.Text("import.omitted", "n", v.Num(omitted), "most", v.Num(maxIssues)), "", "", "", "", "", "")
	}
	if err == nil && wroteHealth {
		err = s.LogAccess(r.Context(), v, access.KindHealth, 0)
	}
	return "nhap-so-" + s.Today().String(), err
}

// MissingValueTodos returns the home page's to-do line for values that imports left out.
func (s *Pages) MissingValueTodos(v *localui.Visit, book *register.View) ([]pagekit.Todo, error) {
	if s.imports == nil {
		return nil, nil
	}
	n, err := s.CountWork(book, func(l *worklist.Lists) int { return len(l.Missing(book)) })
	return pagekit.CountTodo(v.Localizer, "todo.missing", n, localui.ImportPath+"/bo-sung"), err
}

// missingValues reads the imports only while the work lists are being computed.
func (s *Pages) missingValues(book *register.View) ([]importer.MissingValue, error) {
	// After an import the station rebuilds the facts and then the lists. Both at once exceed a ward's memory limit.
	if lists, _ := s.Worklists.Ready(book); lists != nil {
		return lists.Missing(book), nil
	}
	return importer.ListMissing(book)
}

// missingList returns the values that imports rejected and that are still missing.
func (s *Pages) missingList(book *register.View, w localui.Localizer) (*localui.List, error) {
	found, err := s.missingValues(book)
	if err != nil {
		return nil, err
	}
	id := func(i int) population.ID { return found[i].Person }
	person := func(i int) *population.Person { return cmp.Or(book.Person(id(i)), new(population.Person)) }
	return &localui.List{Count: len(found), Columns: []localui.Column{
		{Label: "f.household_number", Class: "mono", Name: "ho", Order: s.PersonOrder(book, pagekit.ByHousehold, len(found), id)},
		{Label: "f.name", Class: "lead", Name: "ten", Order: s.PersonOrder(book, pagekit.ByName, len(found), id)},
		{Label: "f.born", Class: "mono"}, {Label: "import.column"}, {Label: "import.written"}, {},
	}, Row: func(i int) []localui.Cell {
		m, p := found[i], w.PersonLineWithHousehold(book, person(i), s.Today())
		return []localui.Cell{{Text: p.Home, Href: p.HomeHref}, {Text: p.Name, Href: p.Href}, {Text: p.Born}, {Text: m.Column.Label(w.Lang)}, {Text: m.Written},
			{Text: w.Text("import.fill_in"), Href: "/ghi/doi-thong-tin?nguoi=" + p.ID, Button: true}}
	}, Filters: []localui.Filter{
		{Name: "diaban", Label: "f.area", Of: func(i int) string { return pagekit.AreaName(book, w, person(i)) }},
		{Name: "cot", Label: "import.column", Of: func(i int) string { return found[i].Column.Label(w.Lang) }},
	}}, nil
}

// Enabled reports whether the station offers imports.
func (s *Pages) Enabled() bool { return s.imports != nil }
