package importpages

import (
	"cmp"
	"context"
	"encoding/json"
	"strconv"

	"tramxa/appliance/clock"
	"tramxa/appliance/exchange/columnmap"
	"tramxa/appliance/exchange/importer"
	"tramxa/appliance/journal"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

// preview is the result of a dry run of an import.
type preview struct {
	book   *importer.Book
	left   map[int]bool // rejected lines
	doubts []uncertainRow
	first  bool // the book is empty, so the import opens it
	outcome
}

// outcome is the expected or actual result of an import.
type outcome struct {
	Op         uint64                `json:"op,omitempty"` // 0 for a preview
	Lines      int                   `json:"lines"`
	Taken      int                   `json:"taken"`
	Known      int                   `json:"known,omitempty"`
	Changed    int                   `json:"changed,omitempty"`
	Households int                   `json:"households"`
	Refused    issueList             `json:"refused"`
	Counted    issueList             `json:"counted"` // rejected lines whose persons the book still counts
	Lost       issueList             `json:"lost"`
	Doubles    issueList             `json:"doubles"`
	Aside      issueList             `json:"aside"`
	Unused     []string              `json:"unused,omitempty"`
	Health     importer.HealthCounts `json:"health"`
	Date       population.Date       `json:"date,omitzero"`
	TakenBack  uint64                `json:"taken_back,omitempty"` // the operation that undid it
}

// issueList counts the lines that need attention and holds the first maxIssues of them.
type issueList struct {
	N     int         `json:"n"`
	Lines []issueLine `json:"lines,omitempty"`
}

type issueLine struct {
	Sheet   string     `json:"sheet,omitempty"`
	Line    int        `json:"line"`
	Rows    int        `json:"rows,omitempty"` // set for a whole sheet; Line is then 0
	Name    string     `json:"name,omitempty"`
	Href    string     `json:"href,omitempty"` // the person's page
	Column  storedText `json:"column"`
	Written string     `json:"written,omitempty"`
	Why     storedText `json:"why"`
}

// storedText is an i18n.Text with the JSON keys of stored import results, "Vi" and "En".
type storedText struct{ Vi, En string }

func (t storedText) In(lang string) string { return i18n.Text(t).In(lang) }

func (o outcome) HasHealth() bool { return o.Health != importer.HealthCounts{} }

const maxIssues = 5000

func (h issueList) First() []issueLine { return h.Lines[:min(len(h.Lines), 50)] }

func (h *issueList) add(l issueLine) {
	if h.N++; h.N <= maxIssues {
		h.Lines = append(h.Lines, l)
	}
}

// importOptions returns the options for an import by the user who uploaded the list. stage
// labels its progress.
func (s *Pages) importOptions(v intakeView, stage i18n.Text, progress localui.Progress) importer.Options {
	o := s.Lists.Import()
	o.Actor, o.Source = v.By, v.File
	o.Progress = func(_ string, done, total int) { progress(stage, int64(done), int64(total)) }
	return o
}

// readingOptions sets the options for parsing a list to import: that it must name households, whether
// the book already has data, and the date that the user entered.
func (s *Pages) readingOptions(ctx context.Context, o *columnmap.Options, said columnmap.Mapping) error {
	o.House, o.Date = true, answeredDate(said)
	return s.View(ctx, func(b *register.View) error {
		o.Book = b.Opening().Period != 0
		return nil
	})
}

func answeredDate(m columnmap.Mapping) population.Date {
	d, _ := population.ParseDate(m.Answers[columnmap.AskDate]) // zero if none was given
	return d
}

// previewImport computes the result of importing the list, without recording anything.
func (s *Pages) previewImport(ctx context.Context, v intakeView, progress localui.Progress) (any, error) {
	o, first := columnmap.Options{Today: s.Today()}, false
	err := s.View(ctx, func(b *register.View) error {
		o.Date, first = cmp.Or(answeredDate(v.Mapping), importer.ProposeDate(b, o.Today, v.Plan.LastBorn, v.Plan.TitleDate)), b.Opening().Period == 0
		return nil
	})
	if err != nil {
		return nil, err
	}
	book := importer.Assemble(v.Plan, o)
	res, err := importer.Preview(ctx, book, s.importOptions(v, i18n.Text{Vi: "Đang xem trước", En: "preparing the preview"}, progress))
	if err != nil {
		return nil, err
	}
	f := &preview{book: book, left: make(map[int]bool), doubts: uncertainRows(v.Plan, res.Doubts), first: first}
	for _, r := range res.Refused {
		f.left[r.Line] = true
	}
	return f, s.View(ctx, func(b *register.View) error {
		f.outcome = outcomeOf(b, v.Plan, res)
		f.Date = o.Date
		return nil
	})
}

// outcomeOf converts an import's result to a summary that can be shown after the uploaded file is deleted.
func outcomeOf(book *register.View, p *columnmap.Plan, res *importer.Result) outcome {
	o := outcome{Op: uint64(res.Op), Lines: res.Lines, Taken: res.Taken, Known: res.Known, Changed: res.Changed, Households: res.Households,
		Aside: skippedRows(p), Unused: unusedOf(p), Health: res.Health}
	names := make(map[int]string)
	for _, r := range res.Refused {
		names[r.Line] = ""
	}
	for _, l := range res.Lost {
		names[l.Line] = ""
	}
	for _, d := range res.Duplicates {
		names[d.Line], names[d.OtherLine] = "", ""
	}
	for x := range p.People() {
		if _, wanted := names[x.At]; wanted {
			names[x.At] = x.Member.Name
		}
	}
	at := func(line int, c columnmap.Column, why storedText) issueLine {
		h := issueLine{Name: names[line], Why: why}
		h.Sheet, h.Line = p.Locate(line)
		if c != "" {
			h.Column = storedText{Vi: c.Label("vi"), En: c.Label("en")}
		}
		return h
	}
	for _, r := range res.Refused {
		h := at(r.Line, r.Column, storedText{Vi: r.Text("vi"), En: r.Text("en")})
		if r.Person != 0 {
			h.Href = "/nguoi/" + r.Person.String()
			o.Counted.add(h)
		}
		o.Refused.add(h)
	}
	for _, l := range res.Lost {
		h := at(l.Line, l.Column, storedText{Vi: l.Text("vi"), En: l.Text("en")})
		h.Written = l.Written
		o.Lost.add(h)
	}
	for _, d := range res.Duplicates {
		h := at(d.Line, "", storedText{})
		if other := book.Person(d.Other); d.Other != 0 && other != nil {
			h.Why = storedText{Vi: other.Name + " · " + other.Born.Vi() + " (trong sổ)", En: other.Name + " · " + other.Born.Vi() + " (in the book)"}
		} else {
			_, line := p.Locate(d.OtherLine)
			n := strconv.Itoa(line)
			h.Why = storedText{Vi: names[d.OtherLine] + " (dòng " + n + ")", En: names[d.OtherLine] + " (line " + n + ")"}
		}
		o.Doubles.add(h)
	}
	return o
}

// ImportTodos returns the home page's to-do line for a running or interrupted import.
func (s *Pages) ImportTodos(v *localui.Visit, _ *register.View) ([]pagekit.Todo, error) {
	if s.imports == nil {
		return nil, nil
	}
	s.imports.mu.Lock()
	s.imports.load()
	begun := s.imports.state.Begun && len(s.imports.state.Result) == 0
	s.imports.mu.Unlock()
	if !begun {
		return nil, nil
	}
	if t := s.imports.task.View(v.Localizer); t.Running {
		return []pagekit.Todo{{Text: v.Text("import.running", "n", max(0, t.Percent)), Href: localui.ImportPath}}, nil
	}
	return []pagekit.Todo{{Text: v.Text("import.unfinished"), Href: localui.ImportPath, Warn: true}}, nil
}

// startImport imports the list in the background. Calling it again resumes an interrupted
// import. A zero date selects the preview's date. If another date changes how the file is
// parsed, startImport builds a new preview instead.
func (s *Pages) startImport(by uint32, date population.Date) error {
	now := s.imports.snapshot()
	f, _ := now.Found.(*preview)
	if f == nil {
		return errBusy
	}
	if date.IsZero() || now.Begun {
		date = f.Date
	}
	var said columnmap.Mapping
	said.SetAnswer(columnmap.AskDate, date.String())
	said.SetAnswer(columnmap.AskKind, map[bool]string{false: "book", true: "list"}[now.Plan.OnlyHealthLists()]) // a resumed import finds a book where there was none
	if date != f.Date && (date.Before(now.Plan.LastBorn) == population.Yes || !answeredDate(now.Mapping).IsZero()) {
		return s.imports.correct(said)
	}
	err := s.imports.update(func(k *intakeState) { k.By, k.Begun, k.Mapping = by, true, k.Mapping.With(said) })
	if err != nil {
		return err
	}
	now.By = by
	s.imports.work(func(ctx context.Context, progress localui.Progress) error {
		f.book.SetDate(date)
		res, err := importer.Run(ctx, f.book, s.importOptions(now, i18n.Text{Vi: "Đang ghi vào sổ", En: "importing into the book"}, progress))
		if err != nil {
			return err
		}
		var o outcome
		err = s.View(ctx, func(b *register.View) error {
			o = outcomeOf(b, now.Plan, res)
			o.Date = date
			return nil
		})
		if err != nil {
			return err
		}
		// The import's rules find only close duplicates. The preview also matched the file's rows.
		if f.Doubles.N >= o.Doubles.N {
			o.Doubles = f.Doubles
		}
		return s.imports.finish(o)
	})
	return nil
}

// startUndo undoes an import, or an earlier undo, in the background. It takes as long as the
// import did.
func (s *Pages) startUndo(by uint32, op uint64) {
	s.imports.work(func(ctx context.Context, progress localui.Progress) error {
		if err := s.abortImport(ctx, by, op); err != nil {
			return err
		}
		u, err := s.Registrar.UndoOperation(ctx, by, journal.Seq(op), func(done, total int) {
			progress(i18n.Text{Vi: "Đang lấy lại", En: "undoing the import"}, int64(done), int64(total))
		})
		if err != nil {
			return err
		}
		if len(u.Findings) > 0 {
			return i18n.NewError(pagekit.FindingsText(u.Findings, "vi"), pagekit.FindingsText(u.Findings, "en"))
		}
		return s.imports.update(func(k *intakeState) {
			var o outcome
			if json.Unmarshal(k.Result, &o) != nil || o.Op != op && o.TakenBack != op {
				return
			}
			if o.TakenBack == op {
				o.TakenBack = 0
			} else {
				o.TakenBack = uint64(u.Op)
			}
			k.Result, _ = json.Marshal(o)
		})
	})
}

// abortImport ends an interrupted import so that it can be undone.
func (s *Pages) abortImport(ctx context.Context, by uint32, op uint64) error {
	var open bool
	err := s.View(ctx, func(b *register.View) error {
		o := b.Operation(op)
		open = o != nil && !o.Ended
		return nil
	})
	if err != nil || !open {
		return err
	}
	return s.Registrar.EndOperation(ctx, by, population.OperationEnded{Operation: op, Broken: true})
}

type pastImport struct {
	Op      uint64
	File    string
	When    string
	Taken   int
	Undone  bool
	Unended bool
}

func earlierImports(w localui.Localizer, book *register.View, st pagekit.Status) []pastImport {
	var out []pastImport
	for _, o := range book.Operations() {
		if o.What != "import" {
			continue
		}
		e := pastImport{Op: o.ID, File: o.Source, Taken: int(o.Taken), Undone: book.IsOperationUndone(o.ID), Unended: !o.Ended}
		if m, ok := book.Meta(o.ID); ok {
			e.When = w.Clock(clock.RecordTime(m.Envelope.At, m.Envelope.Offset), st.Now)
		}
		out = append([]pastImport{e}, out...)
	}
	return out
}
