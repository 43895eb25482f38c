package importpages

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"iter"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/access"
	"tramxa/appliance/clock"
	"tramxa/appliance/exchange/columnmap"
	"tramxa/appliance/exchange/eventlist"
	"tramxa/appliance/exchange/importer"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/lib/tablereader"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/report"
	"tramxa/appliance/rules"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
	"tramxa/replication/stationstatus"
)

// preview is the result of a dry run of an import.
type preview struct {
	book   *importer.Book
	labels *rowLabels
	result *importer.Result
	groups []importer.Group
	cause  *importer.Cause // nil unless many rows are refused
	sample []importer.Household
	doubts []uncertainRow
	first  bool            // the book is empty, so the import opens it
	level  uint8           // the station's data level
	signed int             // see signedReports
	seq    uint64          // the newest record when the file was parsed
	today  population.Date // when it was parsed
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
	Counted    issueList             `json:"counted"`       // rejected lines whose persons the book still counts
	Gone       issueList             `json:"gone,omitzero"` // lines of persons who have died or left
	Lost       issueList             `json:"lost"`
	Doubles    issueList             `json:"doubles"`
	Aside      issueList             `json:"aside"`
	Unused     []string              `json:"unused,omitempty"`
	Health     importer.HealthCounts `json:"health"`
	Date       population.Date       `json:"date,omitzero"`
	TakenBack  uint64                `json:"taken_back,omitempty"` // the operation that undid it
	Written    int                   `json:"written,omitempty"`    // items that are written
	Decided    []decidedCount        `json:"decided,omitempty"`    // the written items that needed a decision
	Later      bool                  `json:"later,omitempty"`      // Date is not the book's opening date
	Open       int                   `json:"open,omitempty"`       // items and rows that wait for a decision
	Items      issueList             `json:"items,omitzero"`       // of an import; a preview has them in its groups

	OriginsLost bool `json:"origins_lost,omitempty"` // see importer.Result
	NeedUpdate  int  `json:"need_update,omitempty"`  // the Lost values that the data level cannot store
}

// LevelNotes returns the warnings about what the station's data level cannot store.
func (o outcome) LevelNotes(lang string) (notes []string) {
	if o.OriginsLost {
		notes = append(notes, importer.ReasonText(importer.OriginsLost, lang))
	}
	if o.NeedUpdate > 0 {
		notes = append(notes, i18n.Sprintf("%d giá trị của mục II %s.", "%d values of mục II are left out: %s.", o.NeedUpdate, importer.ReasonText(importer.NeedsUpdate, lang)).In(lang))
	}
	return notes
}

// decidedCount counts the items of one kind that are written with the same choice.
type decidedCount struct {
	Kind   importer.Kind   `json:"kind"`
	Choice importer.Choice `json:"choice"`
	N      int             `json:"n"`
}

// Label names the kind, and the choice unless it is the usual one.
func (c decidedCount) Label(lang string) string {
	if c.Choice == importer.Accept {
		return strings.ToLower(c.Kind.Title(lang))
	}
	return strings.ToLower(c.Kind.Title(lang) + ": " + c.Kind.Label(c.Choice, lang))
}

func (o *outcome) countDecided(it *importer.Item) {
	i := slices.IndexFunc(o.Decided, func(c decidedCount) bool { return c.Kind == it.Kind && c.Choice == it.Choice })
	if i < 0 {
		i, o.Decided = len(o.Decided), append(o.Decided, decidedCount{Kind: it.Kind, Choice: it.Choice})
	}
	o.Decided[i].N++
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
	Health  bool       `json:"health,omitempty"` // the line discloses health data
}

// storedText is an i18n.Text with the JSON keys of stored import results, "Vi" and "En".
type storedText struct{ Vi, En string }

func (t storedText) In(lang string) string { return i18n.Text(t).In(lang) }

const maxIssues = 5000

func (h issueList) First() []issueLine { return h.Lines[:min(len(h.Lines), 50)] }

func (h *issueList) add(l issueLine) {
	if h.N++; h.N <= maxIssues {
		h.Lines = append(h.Lines, l)
	}
}

// importClerk returns the clerk of the given user, with the rights that the user has now: an import
// runs in the background, and may be resumed after a restart.
func (s *Pages) importClerk(ctx context.Context, user uint32) (importer.Clerk, error) {
	c := importer.Clerk{Options: s.Lists.Import}
	err := s.View(ctx, func(b *register.View) error {
		if u := b.User(user); u != nil {
			c.By = access.As(*u)
		}
		return nil
	})
	c.Station = s.Actions(&localui.Visit{User: c.By.User})
	return c, err
}

// listClerk returns the clerk of the user who uploaded the list. stage labels its progress.
func (s *Pages) listClerk(ctx context.Context, v intakeView, stage i18n.Text, progress localui.Progress) (importer.Clerk, error) {
	c, err := s.importClerk(ctx, v.By)
	c.Options.Source, c.Options.Decisions = v.File, v.Decisions
	c.Options.Progress = func(_ string, done, total int) { progress(stage, int64(done), int64(total)) }
	return c, err
}

// readingOptions sets the options for parsing a list to import: that it must name households, whether
// the book already has data, the date that the user entered, and which tables list events.
func (s *Pages) readingOptions(ctx context.Context, t *tablereader.Table, o *columnmap.Options, said columnmap.Mapping) error {
	o.House, o.Date, o.Events = true, answeredDate(said), eventlist.Tables(t, o.Today)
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
	o := columnmap.Options{Today: s.Today()}
	f := &preview{labels: newLabels(v.Plan.Lines), today: o.Today}
	err := s.View(ctx, func(b *register.View) error {
		o.Date = cmp.Or(answeredDate(v.Mapping), importer.ProposeDate(b, v.Plan.Digest(), o.Today, v.Plan.LastBorn, v.Plan.TitleDate))
		f.first, f.seq = b.Opening().Period == 0, b.NewestSeq()
		return nil
	})
	if err != nil {
		return nil, err
	}
	f.book = importer.AssembleFunc(v.Plan, o, f.labels.add)
	v.Plan.Release()
	return s.previewBook(ctx, v, f, progress)
}

// formerQuestion returns the *importer.FormerQuestion of a list that has other open questions, or nil, so that one
// form asks them all. It discards the preview, which rests on missing answers.
func (s *Pages) formerQuestion(ctx context.Context, v intakeView, progress localui.Progress) (any, error) {
	// A question without choices asks for the names or places, on which this one depends.
	needless := v.Mapping.Answers[columnmap.AskFormer] != "" || slices.ContainsFunc(v.Plan.Questions, func(q columnmap.Question) bool { return len(q.Choices) == 0 })
	err := s.View(ctx, func(b *register.View) error {
		needless = needless || b.Opening().Period == 0
		return nil
	})
	if err != nil || needless || v.Plan.OnlyHealthLists() {
		return nil, err
	}
	found, err := s.previewImport(ctx, v, progress)
	if f, ok := found.(*preview); ok && err == nil && f.result.Former != nil {
		return f.result.Former, nil
	}
	return nil, ctx.Err() // the preview after the answers reports any other error
}

// previewBook returns a new preview of the list in from, which was assembled from v.Plan.
func (s *Pages) previewBook(ctx context.Context, v intakeView, from *preview, progress localui.Progress) (*preview, error) {
	book, labels, first := from.book, from.labels, from.first
	const candidates = 20 * sampleHomes
	homes := slices.Clone(book.Households[:min(len(book.Households), candidates)])
	c, err := s.listClerk(ctx, v, i18n.Text{Vi: "Đang xem trước", En: "preparing the preview"}, progress)
	if err != nil {
		return nil, err
	}
	level := c.Options.Store.Level()
	c.Options.OwnYear = true // the preselected choice
	c.Options.Shown = from.result
	res, err := c.Preview(ctx, book)
	if err != nil {
		return nil, err
	}
	f := &preview{book: book, labels: labels, first: first, level: level, seq: from.seq, today: from.today,
		result: res, groups: res.Groups(), cause: res.MainCause(), doubts: uncertainRows(book, labels, res.Doubts)}
	if res.Known == 0 { // otherwise the groups show what changes
		f.sample = slices.DeleteFunc(homes, func(h importer.Household) bool {
			_, refused := slices.BinarySearchFunc(res.Refused, h.Lines[0], func(r importer.Refusal, line int) int { return cmp.Compare(r.Line, line) })
			return refused || !res.Places[h.Area].New && !first // in a known area the number may change
		})
		f.sample = f.sample[:min(len(f.sample), sampleHomes)]
	}
	return f, s.View(ctx, func(b *register.View) error {
		f.outcome = outcomeOf(b, v.Plan, labels, res)
		f.Date, f.signed = book.Date(), signedReports(b)
		return nil
	})
}

// signedReports returns the number of signed periods. Signing another may change where an import counts.
func signedReports(book *register.View) int { return len(report.LatestEditions(book)) }

// itemLines returns an iterator over the items as lines of a download, group by group.
func itemLines(lines columnmap.Lines, groups []importer.Group) iter.Seq[issueLine] {
	return func(yield func(issueLine) bool) {
		for _, g := range groups {
			for _, it := range g.Items {
				l := issueLine{Name: it.Name, Written: strings.Join(it.Texts("vi", localui.Mask), "; "), Health: it.IsHealth(),
					Column: storedText{Vi: g.Kind.Title("vi"), En: g.Kind.Title("en")},
					Why:    storedText{Vi: g.Kind.Label(it.Choice, "vi"), En: g.Kind.Label(it.Choice, "en")}}
				l.Sheet, l.Line = lines.Locate(it.Line)
				if !yield(l) {
					return
				}
			}
		}
	}
}

// outcomeOf converts an import's result to a summary that can be shown after the uploaded file is deleted.
func outcomeOf(book *register.View, p *columnmap.Plan, labels *rowLabels, res *importer.Result) outcome {
	o := outcome{Op: uint64(res.Op), Lines: res.Lines, Taken: res.Taken, Known: res.Known, Changed: res.Changed, Households: res.Households,
		Aside: skippedRows(p), Unused: unusedOf(p), Health: res.Health, OriginsLost: res.OriginsLost}
	open, kept := make(map[int]bool), make(map[int]bool) // lines with an open item, and with one that is not written
	returns := make(map[int]*importer.Item)
	for _, it := range res.Items {
		if it.Kind == importer.KindReturn {
			returns[it.Line] = it
		}
		if it.Written() && it.Kind.NeedsDecision() {
			o.countDecided(it)
		}
		if it.Written() {
			o.Written++
		} else {
			kept[it.Line] = true
		}
		if it.Open() {
			o.Open++
			open[it.Line] = true
		}
	}
	for _, d := range res.Doubts {
		if isOpen(d) && len(d.Candidates) > 0 && !open[d.Line] {
			o.Open++
		}
	}
	refused := slices.DeleteFunc(slices.Clone(res.Refused), func(r importer.Refusal) bool {
		staysAway := r.Reason == importer.LeftBook && returns[r.Line] != nil && !returns[r.Line].Written()
		return r.Reason == importer.NewBirth || r.Reason == importer.Rejected || staysAway // the groups show them
	})
	at := func(line int, c columnmap.Column, why storedText) issueLine {
		h := issueLine{Why: why}
		h.Name, _ = labels.of(line)
		h.Sheet, h.Line = p.Locate(line)
		if c != "" {
			h.Column = storedText{Vi: c.Label("vi"), En: c.Label("en")}
		}
		return h
	}
	for _, r := range refused {
		h := at(r.Line, r.Column, refusalText(p, r))
		h.Written = r.HeadName
		leftBook := r.Reason == importer.LeftBook && returns[r.Line] == nil
		if leftBook || r.Reason == columnmap.MarkedGone {
			o.Gone.add(h)
			continue
		}
		if r.Person != 0 {
			h.Href = "/nguoi/" + r.Person.String()
			o.Counted.add(h)
		}
		o.Refused.add(h)
	}
	for _, l := range res.Lost {
		differs := l.Reason == importer.BookDiffers || l.Reason == importer.OtherInBook
		numberHeld := l.Reason == importer.NumberHeld && res.Op == 0
		if kept[l.Line] && (differs || numberHeld) {
			continue // the groups show it
		}
		if l.Reason == importer.NeedsUpdate {
			o.NeedUpdate++
		}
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
			name, _ := labels.of(d.OtherLine)
			h.Why = storedText{Vi: name + " (dòng " + n + ")", En: name + " (line " + n + ")"}
		}
		o.Doubles.add(h)
	}
	return o
}

// refusalText says why a row is refused, and where the heads are who fit it: "… (các chủ hộ ấy ở dòng 108, 109)".
func refusalText(p *columnmap.Plan, r importer.Refusal) storedText {
	text := storedText{Vi: r.Text("vi"), En: r.Text("en")}
	if len(r.HeadLines) == 0 {
		return text
	}

	ownSheet, _ := p.Locate(r.Line)
	var lines []string
	for _, at := range r.HeadLines {
		sheet, line := p.Locate(at)
		label := strconv.Itoa(line)
		if sheet != ownSheet {
			label += " “" + sheet + "”"
		}
		lines = append(lines, label)
	}
	if r.MoreHeads {
		lines = append(lines, "…")
	}

	list := strings.Join(lines, ", ")
	text.Vi += " (các chủ hộ ấy ở dòng " + list + ")"
	text.En += " (those heads are on lines " + list + ")"
	return text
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

// canImport reports whether the page offers to import the list.
func (f *preview) canImport(begun bool) bool {
	return begun || f.result.Former == nil && f.Taken+f.Changed+f.Written > 0
}

// startImport imports the list as f previews it, in the background. Calling it again resumes an
// interrupted import. A zero date selects the preview's date. If the book or another date changes
// the outcome, startImport builds a new preview instead.
func (s *Pages) startImport(now intakeView, f *preview, by uint32, date population.Date, ownYear bool) error {
	if date.IsZero() || now.Begun {
		date = f.Date
	}
	if !now.Begun {
		now.OwnYear = ownYear
	}
	var dated, said columnmap.Mapping
	dated.SetAnswer(columnmap.AskDate, date.String())
	if date != f.Date && (date.Before(now.Plan.LastBorn) == population.Yes || !answeredDate(now.Mapping).IsZero()) {
		return s.imports.correct(dated) // the date changes how the file is parsed
	}
	said.SetAnswer(columnmap.AskKind, map[bool]string{false: "book", true: "list"}[now.Plan.OnlyHealthLists()]) // a resumed import finds a book where there was none
	summary := *f                                                                                               // the import builds the items again
	summary.result, summary.groups = f.result.Summary(), nil
	f = &summary
	err := s.imports.update(func(k *intakeState) {
		k.By, k.Begun, k.Outdated, k.Mapping = by, true, false, k.Mapping.With(dated).With(said)
		k.OwnYear, s.imports.found = now.OwnYear, f
	})
	if err != nil {
		return err
	}
	now.By, now.Found = by, nil
	s.imports.work(func(ctx context.Context, progress localui.Progress) error {
		err := s.runImport(ctx, now, f, date, progress)
		if !errors.Is(err, importer.ErrPlanChanged) {
			return err
		}
		f, now.Plan = nil, nil // free the memory for the next preview
		err = s.imports.update(func(k *intakeState) { k.Begun, k.Outdated, k.Mapping = now.Begun, true, now.Mapping.With(dated) })
		if err != nil {
			return err
		}
		return s.imports.process(ctx, progress)
	})
	return nil
}

// runImport writes what f shows and stores the outcome, or returns importer.ErrPlanChanged.
func (s *Pages) runImport(ctx context.Context, now intakeView, f *preview, date population.Date, progress localui.Progress) error {
	c, err := s.listClerk(ctx, now, i18n.Text{Vi: "Đang ghi vào sổ", En: "importing into the book"}, progress)
	if err != nil {
		return err
	}
	c.Options.Shown, c.Options.Brief, c.Options.OwnYear = f.result, true, now.OwnYear
	f.book.SetDate(date)
	if date != f.Date {
		dated, err := s.previewBook(ctx, now, f, progress)
		if err != nil {
			return err
		}
		if dated.result.Fingerprint() != f.result.Fingerprint() || dated.result.Months.December != f.result.Months.December {
			return importer.ErrPlanChanged
		}
		c.Options.Shown = dated.result.Summary()
	}
	res, err := c.Import(ctx, f.book)
	if err != nil {
		return err
	}
	s.imports.acceptUnread(now.Plan)
	var done outcome
	err = s.View(ctx, func(b *register.View) error {
		done = outcomeOf(b, now.Plan, f.labels, res)
		done.Later = date != b.Opening().Date
		return nil
	})
	if err != nil {
		return err
	}
	done.Date = date
	// The import's rules find only close duplicates. The preview also matched the file's rows.
	if f.Doubles.N >= done.Doubles.N {
		done.Doubles = f.Doubles
	}
	for l := range itemLines(f.book.Lines, res.Groups()) {
		done.Items.add(l)
		if done.Items.N == maxIssues {
			break
		}
	}
	done.Items.N = len(res.Items)
	for _, n := range res.Omitted {
		done.Items.N += n
	}
	return s.imports.finish(done, done.Open > 0)
}

// startUndo undoes an import, or an earlier undo, in the background.
func (s *Pages) startUndo(by uint32, op uint64) {
	s.imports.work(func(ctx context.Context, progress localui.Progress) error {
		c, err := s.importClerk(ctx, by)
		if err != nil {
			return err
		}
		u, err := c.Undo(ctx, op, func(done, total int) {
			progress(i18n.Text{Vi: "Đang lấy lại", En: "undoing the import"}, int64(done), int64(total))
		})
		if err != nil {
			return err
		}
		if len(u.Findings) > 0 {
			return undoRefusal(u.Findings)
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

// An undoRefusal holds the findings that prevent an undo. They name the later work.
type undoRefusal []rules.Finding

func (e undoRefusal) Error() string { return e.Text("en") + " " + pagekit.FindingsText(e, "en") }

// Text returns the heading for the list of reasons.
func (e undoRefusal) Text(lang string) string {
	return i18n.Text{Vi: "Chưa lấy lại được:", En: "The import cannot be undone yet:"}.In(lang)
}

// reasons returns the distinct texts of the findings, each with the page of its entry if it names one.
func (e undoRefusal) reasons(lang string) (list []localui.Link) {
	for _, f := range e {
		l := localui.Link{Label: pagekit.FindingText(f, lang)}
		if seq := f.Args["seq"]; seq != "" {
			l.Href = "/da-luu/" + seq
		}
		if !slices.Contains(list, l) {
			list = append(list, l)
		}
	}
	return list
}

// undoForm is the form that undoes an import once the user has confirmed it.
type undoForm struct {
	At     string
	Op     uint64
	Closed bool // see mayCountInClosedMonth
}

type pastImport struct {
	Op      uint64
	File    string
	When    string
	Rows    int
	Taken   int // persons added or changed
	Undone  bool
	Unended bool
	closed  bool
}

func earlierImports(w localui.Localizer, book *register.View, st stationstatus.Status) []pastImport {
	var out []pastImport
	for _, o := range book.OperationsOf("import") {
		e := pastImport{Op: o.ID, File: o.Source, Rows: int(o.Rows), Taken: int(o.Taken), Undone: book.IsOperationUndone(o.ID), Unended: !o.Ended}
		e.closed = mayCountInClosedMonth(book, o.ID)
		if m, ok := book.Meta(o.ID); ok {
			e.When = w.Clock(clock.RecordTime(m.Envelope.At, m.Envelope.Offset), st.Now)
		}
		out = append([]pastImport{e}, out...)
	}
	return out
}

// mayCountInClosedMonth reports whether the undo of op needs the page that previews signed figures. To keep
// the list of imports fast, it assumes so for a large operation.
func mayCountInClosedMonth(book *register.View, op uint64) (may bool) {
	const maxRead = 200
	closed, read := book.LastClosed(), 0
	if closed == 0 || op == 0 {
		return false
	}
	err := book.OperationSeqs(op, func(seq uint64) bool {
		e, _ := book.Entry(seq)
		read++
		may = read > maxRead || e != nil && e.Counted() != 0 && e.Counted() <= closed
		return !may
	})
	return may || err != nil
}
