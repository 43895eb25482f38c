package importpages

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"strconv"
	"strings"

	"tramxa/appliance/exchange/importer"
	"tramxa/appliance/lib/tablewriter"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

func (s *Pages) importRoutes() {
	if s.Lists == nil {
		return
	}
	s.imports = &intake{kind: "import", o: s.Lists, today: s.Today, options: s.readingOptions, analyze: s.previewImport, log: s.Log}
	s.missing.Query = s.countMissing
	s.intakeRoutes(localui.ImportPath, s.imports)
	s.Handle("GET "+localui.ImportPath, pagekit.RolesWrite, s.importPage)
	s.Handle("POST "+localui.ImportPath+"/vao", pagekit.RolesWrite, s.importPost)
	s.Handle("POST "+localui.ImportPath+"/lay-lai", pagekit.RolesWrite, s.undoPost)
	s.HandleList(pagekit.ListPage{Path: localui.ImportPath + "/bo-sung", Up: localui.Link{Href: localui.ImportPath, Label: "import.title"},
		Title: "import.missing", About: "import.missing_about", Empty: "import.nothing_missing",
		Sheet: "export.missing", File: "can-bo-sung", Log: "missing", List: s.missingList}, pagekit.RolesWrite)
	s.Handle("POST /tai-ve/nhap", pagekit.RolesWrite, s.DownloadHandler("import", "export.import", s.writeIssues))
}

type importBody struct {
	At      string
	Task    localui.TaskView
	Fault   string
	NoFile  bool
	Plan    *planView
	Coming  *outcome // the preview
	Begun   bool     // the import was interrupted
	First   bool     // the file opens the book
	BadDate bool
	Titled  bool   // the date comes from the title of the file
	Month   string // the first month in which the file counts
	Doubts  []uncertainRowView
	Doubted int
	Areas   []importer.Area
	Sample  []sampleHome
	Done    *outcome
	File    string
	Missing int // values still missing from all imports
	Before  []pastImport
	Save    *pagekit.DownloadButton
	Out     *pagekit.DownloadButton // exports the whole book
}

// sampleHome shows a household as it will be imported.
type sampleHome struct {
	Number, Area, Address string
	People                []samplePerson
}

type samplePerson struct{ Name, Relation, Sex, Born string }

const sampleHomes = 3

func (s *Pages) importPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	now := s.imports.snapshot()
	b := importBody{At: localui.ImportPath, Task: s.imports.task.View(v.Localizer), NoFile: r.URL.Query().Has("thieu"), Begun: now.Begun, File: now.File}
	if b.Task.Running {
		w.Header().Set("Refresh", "2; url="+localui.ImportPath)
		return s.Show(w, v, http.StatusOK, "import", v.Text("import.title"), b)
	}
	_, err := s.imports.task.State()
	if b.Fault = fileProblem(v.Localizer, err); err != nil && b.Fault == "" {
		b.Fault = v.Text("intake.broken")
	}
	if now.Plan != nil {
		b.Plan = viewOfPlan(v.Localizer, localui.ImportPath, now.File, now.Plan)
	}
	if f, ok := now.Found.(*preview); ok {
		b.Coming, b.Areas, b.Sample = &f.outcome, f.book.Areas, sample(v.Localizer, f)
		b.First, b.BadDate, b.Month = f.first, r.URL.Query().Has("ngay"), v.Period(population.PeriodOf(f.Date))
		b.Titled = now.Plan != nil && now.Plan.TitleDate == f.Date
		if b.Plan != nil && f.Refused.N+f.Lost.N > 0 {
			b.Plan.Complete = false
		}
		b.Doubts, b.Doubted = uncertainRowViews(v.Localizer, f.doubts), len(f.doubts)
	}
	var o outcome
	if json.Unmarshal(now.Result, &o) == nil && o.Op != 0 {
		b.Done = &o
	}
	if b.Plan == nil && b.Done == nil {
		b.Out = s.DownloadButton(v.Localizer, "so", nil)
	}
	if b.Coming != nil || b.Done != nil {
		b.Save = s.DownloadButton(v.Localizer, "nhap", nil)
	}
	err = s.View(r.Context(), func(book *register.View) error {
		b.Before = earlierImports(v.Localizer, book, s.Status())
		return nil
	})
	if err != nil {
		return err
	}
	b.Missing, _, _ = s.missing.Get(s.Status().Head, true)
	return s.Show(w, v, http.StatusOK, "import", v.Text("import.title"), b)
}

// sample returns the first households, so that the user can see whether the file was parsed correctly.
func sample(w localui.Localizer, f *preview) []sampleHome {
	var out []sampleHome
	b := f.book
	for _, h := range b.Households {
		if f.left[h.Lines[0]] { // the head's line was rejected
			continue
		}
		if len(out) == sampleHomes {
			break
		}
		home := sampleHome{Number: h.Number.String(), Address: h.Address, Area: w.AreaName(&population.Area{Number: b.Areas[h.Area].Number, Hamlet: b.Areas[h.Area].Hamlet})}
		for _, m := range h.Members {
			home.People = append(home.People, samplePerson{m.Name, w.Code("relation", m.Relation), w.Sex(m.Sex), w.Date(m.Born)})
		}
		out = append(out, home)
	}
	return out
}

func (s *Pages) importPost(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	var date population.Date
	if text := strings.TrimSpace(r.PostForm.Get("ngay")); text != "" {
		var err error
		if date, err = importer.ParseDate(text, s.Today()); err != nil {
			return localui.Redirect(w, r, localui.ImportPath+"?ngay=sai")
		}
	}
	if err := s.startImport(v.User.Number, date); err != nil && err != errBusy {
		return err
	}
	return localui.Redirect(w, r, localui.ImportPath)
}

func (s *Pages) undoPost(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	op, err := strconv.ParseUint(r.PostForm.Get("op"), 10, 64)
	if err != nil || op == 0 {
		return localui.ErrBadInput
	}
	s.startUndo(v.User.Number, op)
	return localui.Redirect(w, r, localui.ImportPath)
}

// writeIssues exports the lines of the file that need attention.
func (s *Pages) writeIssues(_ *http.Request, v *localui.Visit, out tablewriter.Writer) (string, error) {
	now := s.imports.snapshot()
	var o outcome
	if f, ok := now.Found.(*preview); ok {
		o = f.outcome
	} else if json.Unmarshal(now.Result, &o) != nil {
		return "", localui.ErrNotFound
	}
	if err := out.Row(v.Text("import.part"), v.Text("import.sheet"), v.Text("compare.line"), v.Text("f.name"), v.Text("import.column"), v.Text("import.written"), v.Text("import.why")); err != nil {
		return "", err
	}
	for _, part := range []struct {
		label string
		issueList
	}{{v.Text("import.refused"), o.Refused}, {v.Text("import.lost"), o.Lost}, {v.Text("import.doubles"), o.Doubles}, {v.Text("intake.aside"), o.Aside}} {
		for _, l := range part.Lines {
			if err := out.Row(part.label, l.Sheet, strconv.Itoa(l.Line), l.Name, l.Column.In(v.Lang), l.Written, l.Why.In(v.Lang)); err != nil {
				return "", err
			}
		}
	}
	for _, heading := range o.Unused {
		if err := out.Row(v.Text("intake.unused"), "", "", "", heading, "", ""); err != nil {
			return "", err
		}
	}
	return "nhap-so-" + s.Today().String(), nil
}

// countMissing counts the values that imports rejected and that the book still lacks.
func (s *Pages) countMissing(ctx context.Context) (n int, at uint64, err error) {
	err = s.View(ctx, func(book *register.View) error {
		at = uint64(book.Applied())
		list, err := importer.ListMissing(book)
		n = len(list)
		return err
	})
	return n, at, err
}

// MissingValueTodos returns the home page's to-do line for values that imports left out.
func (s *Pages) MissingValueTodos(v *localui.Visit, _ *register.View) ([]pagekit.Todo, error) {
	if s.imports == nil {
		return nil, nil
	}
	return pagekit.CountTodo(v.Localizer, "todo.missing", s.missing.Peek(s.Status().Head), localui.ImportPath+"/bo-sung"), nil
}

// missingList returns the values that imports rejected and that are still missing.
func (s *Pages) missingList(book *register.View, w localui.Localizer) (*pagekit.List, error) {
	found, err := importer.ListMissing(book)
	if err != nil {
		return nil, err
	}
	s.missing.Update(func(n *int) { *n = len(found) })
	person := func(i int) *population.Person { return cmp.Or(book.Person(found[i].Person), new(population.Person)) }
	return &pagekit.List{Count: len(found), Columns: []pagekit.Column{
		{Label: "f.household_number", Class: "mono", Name: "ho", Order: func(i int) string { return pagekit.TextSortKey(pagekit.HouseholdName(book, person(i))) }},
		{Label: "f.name", Class: "lead", Name: "ten", Order: func(i int) string { return pagekit.NameSortKey(person(i).Name) }},
		{Label: "f.born", Class: "mono"}, {Label: "import.column"}, {Label: "import.written"}, {},
	}, Row: func(i int) []pagekit.Cell {
		m, p := found[i], w.PersonLineWithHousehold(book, person(i), s.Today())
		return []pagekit.Cell{{Text: p.Home, Href: p.HomeHref}, {Text: p.Name, Href: p.Href}, {Text: p.Born}, {Text: m.Column.Label(w.Lang)}, {Text: m.Written},
			{Text: w.Text("import.fill_in"), Href: "/ghi/doi-thong-tin?nguoi=" + p.ID, Button: true}}
	}, Filters: []pagekit.Filter{
		{Name: "diaban", Label: "f.area", Of: func(i int) string { return pagekit.AreaName(book, w, person(i)) }},
		{Name: "cot", Label: "import.column", Of: func(i int) string { return found[i].Column.Label(w.Lang) }},
	}}, nil
}

// Enabled reports whether the station offers imports.
func (s *Pages) Enabled() bool { return s.imports != nil }
