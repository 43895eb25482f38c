package checkpages

import (
	"context"
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/fieldwork/worklist"
	"tramxa/appliance/match"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/localui"
	"tramxa/localui/formguard"
	"tramxa/localui/stationpages/pagekit"
)

const duplicatesPerPage = 10

// lessSureList is the value of the query parameter "muc" that lists the less likely duplicates.
const lessSureList = "chua-chac"

type duplicatesBody struct {
	Pairs    []duplicateCard
	Total    int
	LessSure bool // the page lists the less sure pairs
	Others   int  // number of pairs in the other list
	Page     int
	Pager    localui.Pager
	OfOne    bool // the page lists only the pairs of one person
	Unknown  bool // the search has not finished
	CanWrite bool
	Said     *answeredLine // the last decision, which can be undone
	Refused  string
	Sure     sureView
}

// duplicateCard shows two possibly duplicate persons side by side.
type duplicateCard struct {
	A, B    string // ids
	Key     string // idempotency key of the decision
	Sure    string // the similarity in words
	Percent int
	For     []string
	Against []string
	Rows    []pagekit.PairRow
	House   bool          // the two households are duplicates
	With    []relatedPair // other pairs in the two households
	Choices [2]duplicateChoice
	Blocked bool // neither record can be kept yet
}

// duplicateChoice shows one of two duplicate persons, with its household, as the one to keep in a merge.
type duplicateChoice struct {
	ID       string
	Label    string
	Since    string   // when the record entered the household
	Members  []string // the other members, with their relations
	More     int      // members beyond those listed
	Learns   []string // values that it would inherit from the other record
	Proposed bool
	Why      string // why it is proposed, or why it cannot be kept
	Disabled bool
}

const maxListedMembers = 12

type relatedPair struct {
	Pair string // both ids, as the form sends them
	A, B string // names and years
}

func (s *Pages) duplicatesPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	q := r.URL.Query()
	b := duplicatesBody{CanWrite: pagekit.MayWrite(v.User), Refused: q.Get("loi"), LessSure: q.Get("muc") == lessSureList}
	page, _ := strconv.Atoi(q.Get("trang"))
	person, _ := population.ParseID(q.Get("nguoi")) // 0 lists everybody's pairs
	href := func(page int) string {
		to := url.Values{"trang": {strconv.Itoa(page)}}
		if b.LessSure {
			to.Set("muc", lessSureList)
		}
		if b.OfOne {
			to.Set("nguoi", person.String())
		}
		return "/nguoi-trung?" + to.Encode()
	}
	err := match.Review(r.Context(), s.Actions(v), v.Caller(), func(book *register.View) (bool, error) {
		lists, err := s.Worklists.Peek(book)
		if b.Unknown = lists == nil; b.Unknown {
			if b.CanWrite { // the undo must not wait for the search
				b.Sure = viewOfSure(v.Localizer, book, nil, q.Get(acceptedParam))
			}
			return false, err
		}
		book.CacheRows() // each pair's persons are read several times, and pairs share areas
		open, others := lists.Duplicates(b.LessSure), lists.Duplicates(!b.LessSure)
		// Once the person's pairs are decided, an empty page would suggest that all are.
		if b.OfOne = slices.ContainsFunc(open, func(g worklist.Group) bool { return g.Has(person) }); b.OfOne {
			open = slices.DeleteFunc(open, func(g worklist.Group) bool { return !g.Has(person) })
		}
		b.Total, b.Others = len(open), len(others)
		b.Pager = v.Pager(len(open), duplicatesPerPage, page, href)
		b.Page = b.Pager.From / duplicatesPerPage
		for _, d := range open[b.Pager.From:b.Pager.To] {
			if pairs := append([]match.Duplicate{d.Duplicate}, d.With...); len(match.UnresolvedDuplicates(book, pairs)) < len(pairs) {
				continue // the lists are newer than book
			}
			card, err := s.duplicateCard(book, v, d)
			if err != nil {
				return false, err
			}
			b.Pairs = append(b.Pairs, card)
		}
		if n, err := strconv.ParseUint(q.Get("ghi"), 10, 64); err == nil {
			b.Said = decisionAt(v.Localizer, book, n)
		}
		if b.CanWrite && !b.LessSure && !b.OfOne {
			b.Sure = viewOfSure(v.Localizer, book, sureProposals(book, lists), q.Get(acceptedParam))
		}
		return len(b.Pairs)+len(b.Sure.Lines) > 0, nil
	})
	if err == nil && b.Said != nil {
		b.Said.Key, err = s.NewFormKey(v)
	}
	if err != nil {
		return err
	}
	title := "doubles.title"
	if b.LessSure {
		title = "doubles.less_title"
	}
	return s.Show(w, v, http.StatusOK, "doubles", v.Text(title), b)
}

// DuplicateTodos returns the home page's to-do line for duplicates.
func (s *Pages) DuplicateTodos(v *localui.Visit, book *register.View) ([]pagekit.Todo, error) {
	n, err := s.CountWork(book, func(l *worklist.Lists) int { return len(l.Duplicates(false)) })
	return pagekit.CountTodo(v.Localizer, "doubles.home", n, "/nguoi-trung"), err
}

// duplicateCard compares the two records of a possible duplicate, and offers to keep either.
func (s *Pages) duplicateCard(book *register.View, v *localui.Visit, d worklist.Group) (duplicateCard, error) {
	a, b := book.Person(d.A), book.Person(d.B)
	c := duplicateCard{A: d.A.String(), B: d.B.String(), Percent: int(100 * d.Similarity), Sure: v.Text(similarityKey(d.Similarity))}
	c.For, c.Against = v.MatchReasons(d.Reasons)
	c.Rows, c.House = pagekit.SideBySide(v.Localizer, book, a, b), d.With != nil
	if x, y := exitText(v.Localizer, a), exitText(v.Localizer, b); x != "" || y != "" {
		c.Rows = append(c.Rows, pagekit.PairRow{Label: v.Text("join.exit"), A: x, B: y, Differs: x != y && x != "" && y != ""})
	}
	for _, p := range d.With {
		c.With = append(c.With, relatedPair{p.A.String() + " " + p.B.String(), v.ShortPerson(book.Person(p.A)), v.ShortPerson(book.Person(p.B))})
	}
	proposed, why := proposeKept(book, a, b)
	pair := [...]*population.Person{a, b}
	for i, p := range pair {
		es := joinEntries(book, s.Today(), append([]match.Duplicate{d.Duplicate}, d.With...), p.ID)
		c.Choices[i] = choiceOf(v.Localizer, book, p, pair[1-i], es)
		c.Choices[i].Proposed = p == proposed && es != nil
		if p == proposed && why != "" {
			c.Choices[i].Why = pagekit.ProposalText(v.Localizer, why)
		}
	}
	c.Blocked = c.Choices[0].Disabled && c.Choices[1].Disabled
	if a.Active() != b.Active() && !c.Choices[0].Disabled && !c.Choices[1].Disabled { // the register cannot tell whether the person has left
		c.Choices[0].Proposed, c.Choices[1].Proposed = false, false
	}
	var err error
	c.Key, err = s.NewFormKey(v)
	return c, err
}

// choiceOf describes p as the person to keep in a merge with other. es holds the merge's entries, or nil if p
// cannot be kept.
func choiceOf(w localui.Localizer, book *register.View, p, other *population.Person, es []population.Entry) duplicateChoice {
	c := duplicateChoice{ID: p.ID.String(), Learns: inheritedValues(w, book, es), Disabled: es == nil}
	switch {
	case c.Disabled && other.Dead:
		c.Why = w.Text("join.annul_death")
	case c.Disabled && !p.Active() && !p.Dead && !match.Overlap(p, other):
		c.Why = w.Text("join.returned")
	case c.Disabled:
		c.Why = w.Text("join.head_first")
	case p.Active() && !other.Active() && match.Overlap(p, other):
		c.Why = w.Text("join.annul_departure")
	}
	if !p.Active() {
		c.Label = exitText(w, p)
		return c
	}
	c.Label = w.Text("join.keep", "home", pagekit.HouseholdName(book, p))
	c.Since = w.Date(p.LastStay().From)
	if p.Household() == other.Household() {
		line := slices.Index(book.SheetLines(p.Household()), p.ID) + 1
		c.Label = w.Text("join.keep_line", "n", line, "home", pagekit.HouseholdName(book, p))
	}
	for _, id := range book.Members(p.Household()) {
		switch m := book.Person(id); {
		case id == p.ID || m == nil:
		case len(c.Members) == maxListedMembers:
			c.More++
		default:
			c.Members = append(c.Members, w.ShortPerson(m))
		}
	}
	return c
}

// exitText describes p's death or departure, or returns "" if p is a resident.
func exitText(w localui.Localizer, p *population.Person) string {
	switch {
	case p.Active():
		return ""
	case p.Dead:
		return w.Text("join.died", "date", w.Date(p.Died))
	}
	return w.Text("join.left", "date", w.Date(p.LastStay().To))
}

// inheritedValues describes the values that each person kept in a merge would inherit from the
// duplicate. With several persons, each line starts with the name.
func inheritedValues(w localui.Localizer, book *register.View, es []population.Entry) []string {
	var out []string
	for _, e := range es {
		if e, ok := registrar.MergedFacts(book, e); ok {
			line := pagekit.EntryDetails(w, book, e)
			if len(es) > 2 {
				line = book.Person(e.Person).Name + ": " + line
			}
			out = append(out, line)
		}
	}
	return out
}

func similarityKey(p float64) string {
	switch {
	case p >= 0.99:
		return "doubles.sure"
	case p >= 0.8:
		return "doubles.likely"
	case p < match.DuplicateThreshold:
		return "doubles.less_sure"
	}
	return "doubles.maybe"
}

// duplicatesPost records whether two possible duplicates are one person or two.
func (s *Pages) duplicatesPost(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	f := r.PostForm
	switch {
	case f.Has(acceptSureField):
		return s.acceptSure(w, r, v)
	case f.Has(undoSureField):
		return s.undoSure(w, r, v)
	}
	if title := map[string]string{"mot": "doubles.same", "rut": "doubles.take_back"}[f.Get("la")]; title != "" {
		if asked, err := s.AskAboutChanges(w, r, v, v.Text(title), tryDuplicate(f, s.Today())); asked || err != nil {
			return err
		}
	}
	ans, err := s.decideDuplicate(r.Context(), v.User.Number, f)
	q := url.Values{}
	if n := f.Get("trang"); n != "" && n != "0" {
		q.Set("trang", n)
	}
	if f.Get("muc") == lessSureList {
		q.Set("muc", lessSureList)
	}
	switch {
	case errors.Is(err, registrar.ErrForbidden):
		return localui.ErrForbidden
	case err != nil:
		return err
	case ans.Status != registrar.StatusRecorded:
		formguard.Of(r).Refuse()
		q.Set("loi", pagekit.FindingsText(ans.Findings, v.Lang))
	case f.Get("la") != "rut":
		q.Set("ghi", strconv.FormatUint(ans.Seqs[len(ans.Seqs)-1], 10))
	}
	return localui.Redirect(w, r, "/nguoi-trung?"+q.Encode())
}

// tryDuplicate returns the trial of a form's merge or undo. It leaves bad input to decideDuplicate.
func tryDuplicate(f url.Values, today population.Date) func(registrar.Trial) error {
	return func(t registrar.Trial) (err error) {
		seq, _ := strconv.ParseUint(f.Get("so"), 10, 64)
		if _, live := t.View().Entry(seq); live && f.Get("la") == "rut" {
			return t.Annul(t.View().CommandSeqs(seq))
		}
		keep, _ := population.ParseID(f.Get("giu"))
		if pairs, _ := pairsOf(f); pairs != nil && f.Get("la") == "mot" {
			if es := joinEntries(t.View(), today, pairs, keep); es != nil {
				_, err = t.Record(registrar.Command{Entries: es, ConfirmAll: pagekit.SameFigures})
			}
		}
		return err
	}
}

// decideDuplicate records whether the two persons in a form are duplicates, or undoes such a decision.
func (s *Pages) decideDuplicate(ctx context.Context, actor uint32, f url.Values) (registrar.Result, error) {
	key, err := registrar.ParseKey(f.Get("key"))
	if err != nil {
		return registrar.Result{}, localui.ErrBadInput
	}
	if seq, err := s.SeqForKey(ctx, key); err != nil || seq != 0 { // the button was pressed twice
		return registrar.Result{Status: registrar.StatusRecorded, Seqs: []uint64{seq}, Repeat: true}, err
	}
	if f.Get("la") == "rut" {
		seq, err := strconv.ParseUint(f.Get("so"), 10, 64)
		if err != nil {
			return registrar.Result{}, localui.ErrBadInput
		}
		return s.Registrar.AnnulAct(ctx, actor, key, seq, "hỏi lại")
	}
	pairs, err := pairsOf(f)
	if err != nil {
		return registrar.Result{}, err
	}
	switch f.Get("la") {
	case "mot":
		var es []population.Entry
		keep, bad := population.ParseID(f.Get("giu"))
		if bad != nil && f.Get("giu") != "" {
			return registrar.Result{}, localui.ErrBadInput
		}
		err := s.View(ctx, func(book *register.View) error {
			es = joinEntries(book, s.Status().Today, pairs, keep)
			return nil
		})
		if err != nil || es == nil {
			return registrar.Result{}, errors.Join(err, localui.ErrBadInput)
		}
		return s.Registrar.Record(ctx, actor, registrar.Command{Key: key, Entries: es, ConfirmAll: "đã xem cả hai bản ghi"})
	case "hai":
		return s.Registrar.MarkDistinct(ctx, actor, key, pairs[0].A, pairs[0].B, "")
	}
	return registrar.Result{}, localui.ErrBadInput
}

// pairsOf parses the pairs of possibly duplicate persons that a form decides together.
func pairsOf(f url.Values) ([]match.Duplicate, error) {
	var out []match.Duplicate
	for _, s := range append([]string{f.Get("a") + " " + f.Get("b")}, f["cung"]...) {
		first, second, _ := strings.Cut(s, " ")
		a, err1 := population.ParseID(first)
		b, err2 := population.ParseID(second)
		if err1 != nil || err2 != nil {
			return nil, localui.ErrBadInput
		}
		out = append(out, match.Duplicate{A: a, B: b})
	}
	return out, nil
}
