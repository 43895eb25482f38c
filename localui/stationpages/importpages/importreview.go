package importpages

import (
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/access"
	"tramxa/appliance/exchange/columnmap"
	"tramxa/appliance/exchange/importer"
	"tramxa/appliance/population"
	"tramxa/localui"
)

// Names of the review's query parameters and form fields.
const (
	groupParam     = "nhom" // the group whose rows are listed
	focusParam     = "tai"  // the group that was just decided in the overview
	decisionPrefix = "qd."  // followed by an item's ID or a kind
)

const (
	sampleItems  = 3  // of each group, in the overview
	itemsPerPage = 50 // of one group
)

// groupView shows the differences of one kind: the first ones in the overview, or one page of all.
type groupView struct {
	Kind              importer.Kind
	Title, Href       string
	Why               string // why accepted items are not written, or ""
	N, Open, Written  int
	Rejected          int
	More              int // items that the overview omits
	Adds, Focus       bool
	SubmitsRows       bool                 // the buttons submit the form about rows, so that its choices are not lost
	Choices           []localui.OptionView // for the whole group
	Items             []itemView
	Page, NextPage    int // NextPage is 0 on the last page
	Pager             localui.Pager
	Following         *localui.Link // the next group that has open items
	showsBook, health bool          // what Items disclose

	// Only in the overview of importer.KindTwice:
	Sure                 []itemView
	Accepted             int    // sure proposals in force
	SureIDs, AcceptedIDs string // see acceptSureField
}

type itemView struct {
	ID, Sheet  string
	Line       int
	Name, Href string
	Changes    []string
	State, Why string
	Focus      bool
	InForm     bool // the row is among unsaved choices
	Choices    []localui.OptionView
	Twice      *twiceView
	item       *importer.Item
}

func groupURL(k importer.Kind, page int) string {
	at := localui.ImportPath + "?" + groupParam + "=" + string(k)
	if page > 0 {
		at += "&" + localui.PageParam + "=" + strconv.Itoa(page)
	}
	return at
}

// viewOfGroup returns a view of g with the given items. all is the choice in force for the whole group.
func viewOfGroup(w localui.Localizer, lines columnmap.Lines, g importer.Group, items []*importer.Item, all importer.Choice) *groupView {
	b := &groupView{Kind: g.Kind, Title: g.Kind.Title(w.Lang), Href: groupURL(g.Kind, 0), N: len(g.Items), Open: g.Open, Written: g.Written,
		Rejected: len(g.Items) - g.Open - g.Written, Adds: g.Kind.Adds()}
	if i := slices.IndexFunc(g.Items, func(it *importer.Item) bool { return it.Reason != "" }); i >= 0 {
		b.Why = importer.ReasonText(g.Items[i].Reason, w.Lang)
	}
	options := func(on importer.Choice, undecided bool) (list []localui.OptionView) {
		choices := g.Kind.Choices()
		if undecided && g.Kind.NeedsDecision() {
			choices = slices.Insert(choices, len(choices), importer.Undecided)
		}
		for _, c := range choices {
			list = append(list, localui.OptionView{Value: string(c), Label: g.Kind.Label(c, w.Lang), On: c == on})
		}
		return list
	}
	b.Choices = options(all, g.Open < len(g.Items))
	for _, it := range items {
		// A row without a choice follows its group, so it cannot be undecided once the group is decided.
		v := itemView{ID: it.ID(), Name: it.Name, Changes: it.Texts(w.Lang, localui.Mask), State: g.Kind.Label(it.Choice, w.Lang),
			Choices: options(it.Choice, all == importer.Undecided), item: it}
		v.Sheet, v.Line = lines.Locate(it.Line)
		if it.Reason != "" {
			v.Why = importer.ReasonText(it.Reason, w.Lang)
		}
		if it.Person != 0 {
			v.Href, b.showsBook = "/nguoi/"+it.Person.String(), true
		}
		if it.IsHealth() {
			v.Name, b.health = localui.MaskName(it.Name), true
		}
		b.Items = append(b.Items, v)
	}
	return b
}

// groupOverview returns all groups, with the first items of those that do more than add. The focus is on the
// first group with open items, starting from the given one.
func groupOverview(w localui.Localizer, f *preview, d importer.Decisions, focus importer.Kind) (list []*groupView) {
	for _, g := range f.groups {
		if g.Kind == importer.KindTwice {
			list = append(list, twiceOverview(w, f, g, d))
			continue
		}
		n := min(len(g.Items), sampleItems)
		if g.Kind.Adds() {
			n = 0
		}
		b := viewOfGroup(w, f.book.Lines, g, g.Items[:n], d[string(g.Kind)])
		b.More = len(g.Items) - n
		list = append(list, b)
	}
	from := max(0, slices.IndexFunc(list, func(g *groupView) bool { return g.Kind == focus }))
	for _, g := range slices.Concat(list[from:], list[:from]) {
		if g.Focus = g.Open > 0; g.Focus {
			break
		}
	}
	return list
}

// groupPage returns the page of a group's rows that q selects, or nil if the preview has no such group.
func groupPage(w localui.Localizer, f *preview, d importer.Decisions, q url.Values) *groupView {
	i := slices.IndexFunc(f.groups, func(g importer.Group) bool { return string(g.Kind) == q.Get(groupParam) })
	if i < 0 {
		return nil
	}
	g := f.groups[i]
	page, _ := strconv.Atoi(q.Get(localui.PageParam)) // the first page by default
	pager := w.Pager(len(g.Items), itemsPerPage, page, func(n int) string { return groupURL(g.Kind, n) })
	from, to := pager.From, pager.To
	b := viewOfGroup(w, f.book.Lines, g, g.Items[from:to], d[string(g.Kind)])
	for k := range b.Items {
		b.Items[k].InForm = true
	}
	b.Page, b.Pager = from/itemsPerPage, pager
	if pager.Next != "" {
		b.NextPage = b.Page + 1
	}
	if k := slices.IndexFunc(g.Items[from:to], (*importer.Item).Open); k >= 0 {
		b.Items[k].Focus = true
	} else {
		b.Focus, b.Pager.Focus = true, b.Open > 0
	}
	for _, next := range slices.Concat(f.groups[i+1:], f.groups[:i]) {
		if next.Open > 0 {
			b.Following = &localui.Link{Href: groupURL(next.Kind, 0), Label: next.Kind.Title(w.Lang)}
			break
		}
	}
	return b
}

// logReview records in the access log what the page discloses from the book.
func (s *Pages) logReview(r *http.Request, v *localui.Visit, b *importBody) error {
	book, health := b.Doubted > 0, false
	for _, g := range append(slices.Clone(b.Groups), b.Group) {
		if g != nil {
			book, health = book || g.showsBook, health || g.showsBook && g.health
		}
	}
	if health {
		if err := s.LogAccess(r.Context(), v, access.KindHealth, 0); err != nil {
			return err
		}
	}
	if !book {
		return nil
	}
	return s.LogAccess(r.Context(), v, access.List("import"), 0)
}

// withChoices returns a copy of d with the choices in a submitted form, and the kind of one of them.
// A choice for a group removes the earlier choices for its rows.
func withChoices(d importer.Decisions, form url.Values) (_ importer.Decisions, kind string, err error) {
	out := make(importer.Decisions)
	maps.Copy(out, d)
	for _, name := range slices.Sorted(maps.Keys(form)) { // a group sorts before its rows
		id, ok := strings.CutPrefix(name, decisionPrefix)
		if !ok {
			continue
		}
		group, _, row := strings.Cut(id, ":")
		if kind == "" || !row {
			kind = group
		}
		if !row {
			maps.DeleteFunc(out, func(old string, _ importer.Choice) bool { return strings.HasPrefix(old, id+":") })
		}
		if err := out.Set(id, importer.Choice(form.Get(name))); err != nil {
			return nil, "", err
		}
	}
	return out, kind, nil
}

// decidePost stores the submitted choices, previews the import again, and returns the user to her group.
func (s *Pages) decidePost(r *http.Request, _ *localui.Visit, now intakeView) (next string, err error) {
	if now.File == "" || now.Begun {
		return "", nil
	}
	decisions, kind, err := withChoices(now.Decisions, r.PostForm)
	if err != nil {
		return "", localui.ErrBadInput
	}
	next = localui.ImportPath + "?" + focusParam + "=" + kind
	if k := importer.Kind(r.PostForm.Get(groupParam)); slices.Contains(importer.Kinds(), k) {
		page, _ := strconv.Atoi(r.PostForm.Get(localui.PageParam)) // the first page by default
		next = groupURL(k, page)
	}
	_, hasPreview := now.Found.(*preview)
	if !hasPreview || now.Plan == nil {
		return next, s.decide(now, decisions)
	}
	// A group's button also submits the preview's answers about rows, which decide would lose.
	// answerRows stores them with the choices, which it reads from the form again.
	corrections := s.imports.readingOf(now).corrections(r.PostForm)
	return next, s.answerRows(now, corrections, r.PostForm)
}

// continuePost reopens an imported file, so that the user can decide its remaining items.
func (s *Pages) continuePost(_ *http.Request, _ *localui.Visit, now intakeView) (string, error) {
	if len(now.Result) == 0 {
		return "", nil
	}
	return "", s.imports.reread(func(k *intakeState) {
		k.Result, k.Begun = nil, false
		// The accepted items and the new persons are in the book, and must not be written again.
		k.Decisions, k.Mapping = maps.Clone(k.Decisions), k.Mapping.With(columnmap.Mapping{})
		maps.DeleteFunc(k.Decisions, func(_ string, c importer.Choice) bool { return c != importer.Reject })
		maps.DeleteFunc(k.Mapping.Answers, func(id, answer string) bool {
			return strings.HasPrefix(id, columnmap.AskLine) && (answer == importer.NewRow || answer == importer.DeferRow)
		})
	})
}

// formerView asks which former commune a file describes.
type formerView struct {
	Asked   bool   // the file's places collide with the book's, so an answer is required
	Areas   string // the first colliding areas
	Name    string // the former commune that the user named
	Same    bool   // the user answered importer.SameCommune
	Known   []string
	Unnamed bool
	Book    string // the former commune that the user named for the book's areas
}

func viewOfFormer(w localui.Localizer, q *importer.FormerQuestion, said columnmap.Mapping) *formerView {
	const most = 5
	b := &formerView{Name: said.Answers[columnmap.AskFormer], Book: said.Answers[columnmap.AskFormerBook]}
	if b.Name == importer.SameCommune {
		b.Name, b.Same = "", true
	}
	b.Unnamed = b.Book != ""
	if q == nil {
		return b
	}
	var names []string
	for _, a := range q.Areas[:min(len(q.Areas), most)] {
		names = append(names, areaName(w, a.Number, a.Hamlet))
	}
	if len(q.Areas) > most {
		names = append(names, "…")
	}
	b.Asked, b.Areas, b.Known, b.Unnamed = true, strings.Join(names, "; "), q.Known, q.Unnamed
	return b
}

func areaName(w localui.Localizer, number uint32, hamlet string) string {
	if number == 0 {
		return hamlet
	}
	return w.AreaName(&population.Area{Number: number, Hamlet: hamlet})
}

// placeView says where one of the file's areas goes.
type placeView struct {
	importer.Place
	From, Into string
}

// placeViews describes the file's areas, and reports whether any differs in the book.
func placeViews(w localui.Localizer, places []importer.Place) (list []placeView, differ bool) {
	for _, p := range places {
		v := placeView{Place: p, From: areaName(w, p.Number, p.Hamlet)}
		if p.To != 0 {
			v.Into = areaName(w, p.To, p.Name)
		}
		list, differ = append(list, v), differ || p.Differs()
	}
	return list, differ
}
