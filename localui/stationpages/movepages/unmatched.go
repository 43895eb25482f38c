package movepages

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"
	"strconv"

	"tramxa/appliance/access"
	"tramxa/appliance/exchange/unmatched"
	"tramxa/appliance/lib/smallsort"
	"tramxa/appliance/match"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/register/communepart"
	"tramxa/appliance/register/timeline"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

func (s *Pages) unmatchedRoutes() {
	if s.Unmatched != nil {
		s.Handle("GET "+pagekit.UnmatchedPath, access.Write, func(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
			return s.unmatchedShow(w, r, v, unmatched.Kind(r.URL.Query().Get("loai")), nil)
		})
		s.Handle("POST "+pagekit.UnmatchedPath, access.Write, s.unmatchedPost)
	}
}

type unmatchedBody struct {
	Kind  unmatched.Kind
	Tabs  []unmatchedTab
	Cards []unmatchedCard
	More  bool
	Gone  bool   // the posted item is no longer in the list
	Saved uint64 // the entry of the answer just recorded
	Begun string // the household into which part of a family was just accepted
}

type unmatchedTab struct {
	Kind unmatched.Kind
	Open int
}

// unmatchedCard is an unmatched move with its details from the book.
type unmatchedCard struct {
	unmatched.Item
	Heading      string
	Day, Key     string
	Within       bool // the move is between two stations of this commune
	People       []unmatchedPerson
	For, Against []string
	Answer       population.Code
	AnswerAt     uint64
	Welcome      *acceptForm
	Problem      *unmatchedProblem
}

// Disputed reports whether both communes claim the person or the death.
func (c unmatchedCard) Disputed() bool {
	return c.Answer == unmatched.LivesHere && c.Said == unmatched.LivesHere
}

// SharesNumber reports whether the answer "two persons" would leave both with one personal number.
func (c unmatchedCard) SharesNumber() bool {
	return c.Kind.Allows(unmatched.LivesHere) && slices.Contains(c.Reasons, match.NumberSame)
}

// NeedsNumber reports whether a commune answered "two persons", so that one personal number must be corrected.
func (c unmatchedCard) NeedsNumber() bool {
	return c.SharesNumber() && (c.Answer == unmatched.Denied || c.TwoPersons)
}

// open reports whether the officer has something left to do. No answer settles a person whom no book counts.
func (c unmatchedCard) open() bool {
	return c.Answer == 0 || c.Disputed() || c.NeedsNumber() || c.Kind == unmatched.Lost
}

// needsAction reports whether c is open and does not merely wait for the other commune.
func (c unmatchedCard) needsAction() bool {
	waits := c.Said == 0 && (c.Kind == unmatched.Left || c.Kind == unmatched.Came)
	return c.open() && !waits
}

func (c unmatchedCard) heading(w localui.Localizer) string {
	switch {
	case c.Dead:
		return w.Text("suspense.head_dead", "place", c.Place)
	case c.Unwed:
		return w.Text("suspense.head_unwed", "place", c.Place)
	}
	return w.Text("suspense.head_"+string(c.Kind), "place", c.Place, "date", w.Date(c.Date))
}

type unmatchedPerson struct{ Book, Href, Name, Born, Sex, Number, Hamlet string }

// unmatchedCards returns the unmatched moves that the book has not resolved, the unanswered first.
func (s *Pages) unmatchedCards(book *register.View) (cards []unmatchedCard, more bool) {
	if s.Unmatched == nil {
		return nil, false
	}
	items, more := s.Unmatched.Items()
	for _, it := range items {
		if c, ok := remainingCard(book, it); ok {
			cards = append(cards, c)
		}
	}
	smallsort.StableFunc(cards, func(a, b unmatchedCard) int { return cmp.Compare(a.Answer, b.Answer) })
	return cards, more
}

// remainingCard returns the part of an item that the book has not resolved, and false if there is none.
func remainingCard(book *register.View, it unmatched.Item) (c unmatchedCard, ok bool) {
	if c.Item, ok = it.Remaining(book); ok {
		c.Answer, c.AnswerAt = unmatched.RecordedAnswer(book, it.Number)
	}
	return c, ok
}

// PersonTodos returns a line for each unmatched move of a person that this commune must act on. It returns nil
// for a user who may not open the list of moves.
func (s *Pages) PersonTodos(v *localui.Visit, book *register.View, person population.ID) (lines []pagekit.Todo) {
	if s.Unmatched == nil || !pagekit.MayWrite(v.User) {
		return nil
	}
	items, _ := s.Unmatched.Items()
	for _, it := range items {
		if !slices.Contains(it.Ours, person) {
			continue
		}
		if c, ok := remainingCard(book, it); ok && c.needsAction() && slices.Contains(c.Ours, person) {
			lines = append(lines, pagekit.Todo{
				Text: v.Text("suspense.tab_"+string(c.Kind)) + ": " + c.heading(v.Localizer),
				Href: pagekit.UnmatchedPath + "?loai=" + string(c.Kind) + "#so-" + strconv.FormatUint(c.Number, 10),
			})
		}
	}
	return lines
}

func (s *Pages) unmatchedCardOf(book *register.View, number string) (unmatchedCard, bool) {
	cards, _ := s.unmatchedCards(book)
	for _, c := range cards {
		if strconv.FormatUint(c.Number, 10) == number {
			return c, true
		}
	}
	return unmatchedCard{}, false
}

// UnmatchedTodos returns the home page's to-do lines for unmatched moves that this commune must act on.
func (s *Pages) UnmatchedTodos(v *localui.Visit, book *register.View) (lines []pagekit.Todo, err error) {
	cards, _ := s.unmatchedCards(book)
	for _, kind := range unmatched.Kinds() {
		n, seen := 0, make(map[population.ID]bool)
		countsPersons := kind != unmatched.EventTwice && kind != unmatched.Inside
		for _, c := range cards {
			if c.Kind == kind && c.needsAction() {
				n += max(len(c.Ours), len(c.Theirs))
				for _, id := range c.Ours {
					if countsPersons && seen[id] { // a person has a card for each other commune
						n--
					}
					seen[id] = true
				}
			}
		}
		if n > 0 {
			lines = append(lines, pagekit.Todo{Text: v.Text("suspense.todo_"+string(kind), "n", n), Href: pagekit.UnmatchedPath + "?loai=" + string(kind)})
		}
	}
	return lines, book.Err()
}

// unmatchedShow renders the unmatched moves of one kind or, if problem is set, only the affected move.
func (s *Pages) unmatchedShow(w http.ResponseWriter, r *http.Request, v *localui.Visit, kind unmatched.Kind, problem *unmatchedProblem) error {
	if kind != "" && !slices.Contains(unmatched.Kinds(), kind) {
		return localui.ErrNotFound
	}
	b, status := unmatchedBody{Kind: kind, Gone: r.URL.Query().Has("het")}, http.StatusOK
	err := s.View(r.Context(), func(book *register.View) (err error) {
		b.Cards, b.More = s.unmatchedCards(book)
		b.tabs()
		b.Cards = slices.DeleteFunc(b.Cards, func(c unmatchedCard) bool { return c.Kind != b.Kind || problem != nil && c.Number != problem.number })
		for i := range b.Cards {
			c := &b.Cards[i]
			if c.Key, err = s.NewFormKey(v); err != nil {
				return err
			}
			c.Problem = problem
			c.describe(v.Localizer, book)
			if c.Kind == unmatched.Coming && c.Answer == 0 {
				c.Welcome = s.acceptFormOf(v.Localizer, book, c.Item, r.PostForm)
			}
		}
		seq, _ := strconv.ParseUint(r.URL.Query().Get("ghi"), 10, 64)
		b.confirm(book, seq)
		return nil
	})
	if err == nil && len(b.Cards) > 0 {
		err = s.LogAccess(r.Context(), v, access.List("moves"), 0)
	}
	if err != nil {
		return err
	}
	if problem != nil {
		status = http.StatusUnprocessableEntity
	}
	return s.Show(w, v, status, "suspense", v.Text("suspense.title"), b)
}

// confirm fills in the page's "saved" message from the command that wrote the given record, if it exists.
func (b *unmatchedBody) confirm(book *register.View, of uint64) {
	for _, seq := range book.CommandSeqs(of) {
		e, live := book.Entry(seq)
		if taken, ok := e.(population.HandoverTaken); ok && live && book.Household(taken.Household) != nil {
			b.Begun = localui.HouseholdLabel(book, book.Household(taken.Household))
		}
		if _, ok := e.(population.NoticeAnswered); ok && live {
			b.Saved = seq
		}
	}
}

// tabs adds a tab with a person count for each kind of unmatched move. The default is the first nonempty tab.
func (b *unmatchedBody) tabs() {
	for _, kind := range unmatched.Kinds() {
		tab := unmatchedTab{Kind: kind}
		for _, c := range b.Cards {
			if c.Kind == kind && c.open() {
				tab.Open += max(len(c.Ours), len(c.Theirs))
				b.Kind = cmp.Or(b.Kind, kind)
			}
		}
		rare := kind == unmatched.Died || kind == unmatched.DiedTwice || kind == unmatched.Lost || kind.AboutEvent()
		if !rare || b.Kind == kind || slices.ContainsFunc(b.Cards, func(c unmatchedCard) bool { return c.Kind == kind }) {
			b.Tabs = append(b.Tabs, tab)
		}
	}
	b.Kind = cmp.Or(b.Kind, unmatched.Coming)
}

// describe fills in the card's date, the reasons for the match, and the persons of both communes.
func (c *unmatchedCard) describe(w localui.Localizer, book *register.View) {
	c.Heading, c.Day = c.heading(w), w.Date(c.Date)
	switch c.Kind {
	case unmatched.Coming, unmatched.Claimed, unmatched.Left, unmatched.Came:
		c.Within = communepart.Read(book, 0).Within(population.Arrival{FromUnit: c.Unit, Date: c.Date})
	}
	c.For, c.Against = w.MatchReasons(c.Reasons)
	for _, id := range c.Ours {
		p := book.Person(id)
		line := unmatchedPerson{w.Text("suspense.this_book"), "/nguoi/" + id.String(), p.Name, w.Date(p.Born), w.Sex(p.Sex), localui.Mask(p.Number), ""}
		if h := book.Household(p.Household()); h != nil && book.Area(h.Area) != nil {
			line.Hamlet = book.Area(h.Area).Hamlet
		}
		c.People = append(c.People, line)
	}
	for _, p := range c.Theirs {
		c.People = append(c.People, unmatchedPerson{c.Place, "", p.Name, w.Date(p.Born), w.Sex(p.Sex), localui.MaskSuffix(p.Number), p.Hamlet})
	}
}

// FillForm prefills a form with the other commune's data from the unmatched move with the given number.
func (s *Pages) FillForm(w localui.Localizer, book *register.View, number string, values url.Values) {
	if number == "" {
		return
	}
	switch c, _ := s.unmatchedCardOf(book, number); c.Kind {
	case unmatched.Claimed:
		values.Set("to", c.Place)
		values.Set("to_unit", strconv.Itoa(int(c.Unit)))
		values.Set("date", c.Date.Vi())
	case unmatched.EventMissed:
		values.Set("date", c.Date.Vi())
		p := book.Person(c.Ours[0])
		if spouse, _ := timeline.WeddingByName(book, p.Household(), p.Name, c.Date); spouse != nil {
			values.Set("other_name", spouse.Name)
		}
	case unmatched.Doubt, unmatched.DiedTwice:
		if c.Unreported { // the form is that of a death
			values.Set("date", c.Date.Vi())
			return
		}
		values.Set("note", w.Text("suspense.note", "place", c.Place))
		if c.Dead || c.Kind == unmatched.DiedTwice {
			values.Set("note", w.Text("suspense.note_dead", "place", c.Place))
		}
		values.Set("date", s.Today().Vi())
	}
}
