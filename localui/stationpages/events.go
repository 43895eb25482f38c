package stationpages

import (
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"sync"

	"tramxa/appliance/fieldwork/forms"
	"tramxa/appliance/fieldwork/review"
	"tramxa/appliance/population"
	"tramxa/appliance/population/territory"
	"tramxa/appliance/register"
	"tramxa/localui"
)

const entriesPerPage = 100

// eventsBody is what counts in a month, entry by entry.
type eventsBody struct {
	Ky, Period string
	Prev, Next string
	Kinds      []kindCount
	Kind       string
	Entries    []entryLine
	Total      int
	Late       int
	Older      string
	CanWrite   bool
}

type kindCount struct {
	Label, Href string
	N           int
	On          bool
}

// eventKinds are the kinds that count in a month, in the order of the forms.
var eventKinds = sync.OnceValue(func() (kinds []population.Kind) {
	add := func(k population.Kind) {
		if k.Group() != population.Office && !slices.Contains(kinds, k) {
			kinds = append(kinds, k)
		}
	}
	for _, f := range forms.All() {
		add(f.Kind)
	}
	for _, k := range register.Kinds() { // without a form of their own
		add(k)
	}
	return kinds
})

func (s *station) events(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	q := r.URL.Query()
	o, err := s.monthOptions(q)
	if err != nil {
		return err
	}
	b := eventsBody{CanWrite: mayWrite(v.User), Ky: o.From.String(), Period: v.Period(o.From), Prev: "/bien-dong?ky=" + o.From.Prev().String(), Next: "/bien-dong?ky=" + o.From.Next().String()}
	only, _ := population.ParseKind(q.Get("loai"))
	if only.Group() == population.Health {
		if !mayWrite(v.User) {
			return localui.ErrForbidden
		}
		if err := s.looked(r.Context(), v, LookHealth, 0); err != nil {
			return err
		}
	}
	page, _ := strconv.Atoi(q.Get("trang"))
	page = min(max(page, 0), 10000)
	counts := make(map[population.Kind]int)
	err = s.view(r.Context(), func(book *register.View) error {
		var list []population.Located
		err := book.EntriesOfPeriod(o.From, func(l population.Located) bool {
			if review.Wrote(book, l) {
				return true
			}
			health := population.GroupOf(l.Entry) == population.Health
			if health && !mayWrite(v.User) {
				return true
			}
			counts[l.Entry.Kind()]++
			if only == 0 && !health || l.Entry.Kind() == only { // what is sensitive only for who asks for it
				list = append(list, l)
			}
			return true
		}, eventKinds()...)
		if err != nil {
			return err
		}
		slices.Reverse(list)
		list = oneAnAct(book, list)
		b.Total = len(list)
		from := min(page*entriesPerPage, len(list))
		to := min(from+entriesPerPage, len(list))
		for _, l := range list {
			if d := l.Entry.When(); d.Month != 0 && population.PeriodOf(d) < o.From && !notNew(book, l.Entry) {
				b.Late++
			}
		}
		for _, l := range list[from:to] {
			line, err := wholeAct(v.Words, book, l.Seq)
			if err != nil {
				return err
			}
			if only.Group() == population.Health {
				line.maskNames()
			}
			b.Entries = append(b.Entries, line)
		}
		if to < len(list) {
			q := url.Values{"ky": {b.Ky}, "trang": {strconv.Itoa(page + 1)}}
			if only != 0 {
				q.Set("loai", only.String())
			}
			b.Older = "/bien-dong?" + q.Encode()
		}
		return nil
	})
	if err != nil {
		return err
	}
	for _, k := range eventKinds() {
		if counts[k] > 0 {
			b.Kinds = append(b.Kinds, kindCount{v.Text("kind." + k.String()), "/bien-dong?ky=" + b.Ky + "&loai=" + k.String(), counts[k], k == only})
		}
	}
	if only != 0 {
		b.Kind = only.String()
	}
	return s.Show(w, v, http.StatusOK, "events", v.Text("events.title", "period", b.Period), b)
}

// oneAnAct leaves one of the entries that were written together; only what stands
// beside another in the journal can be.
func oneAnAct(book *register.View, list []population.Located) []population.Located {
	out, last := list[:0], []uint64(nil)
	for i, l := range list {
		if slices.Contains(last, l.Seq) {
			continue
		}
		if last = nil; i+1 < len(list) && list[i+1].Seq+1 == l.Seq {
			last = book.ActOf(l.Seq)
		}
		out = append(out, l)
	}
	return out
}

// areasBody are the areas; opened, one shows its households.
type areasBody struct {
	Areas    []areaLine
	Open     *areaLine
	Homes    *listView
	CanWrite bool
}

type areaLine struct {
	ID, Name, Collaborator, Unit string
	Homes                        int
	Closed                       bool
}

func (s *station) areas(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	b := areasBody{CanWrite: mayWrite(v.User)}
	opened := r.URL.Query().Get("mo")
	err := s.view(r.Context(), func(book *register.View) error {
		for _, a := range book.Areas() {
			if !mayLookAt(v, a.ID) {
				continue
			}
			homes := book.HouseholdsOf(a.ID)
			l := areaLine{ID: a.ID.String(), Name: v.AreaName(a), Homes: len(homes), Closed: a.Closed, Unit: strconv.FormatUint(uint64(a.Unit), 10)}
			l.Collaborator = collaboratorName(book, a.ID, territory.Now)
			b.Areas = append(b.Areas, l)
			if l.ID != opened {
				continue
			}
			b.Open = &l
			if len(homes) > 0 {
				b.Homes = homesList(v.Words, book, homes).view(v.Words, "/dia-ban", url.Values{"mo": {opened}}, r.URL.Query(), "#ho")
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	if opened != "" && b.Open == nil {
		return localui.ErrNotFound
	}
	return s.Show(w, v, http.StatusOK, "areas", v.Text("areas.title"), b)
}

// homesList are the households of an area.
func homesList(w localui.Words, book *register.View, homes []*population.Household) *list {
	return &list{Count: len(homes), Columns: []listColumn{
		{Label: "f.household_number", Class: "lead mono", Name: "ho", Order: func(i int) string { return orderOfText(homes[i].Number.String()) }},
		{Label: "areas.head", Name: "chu-ho", Order: func(i int) string { return orderOfName(w.HouseholdLine(book, homes[i]).Head) }},
		{Label: "f.address", Name: "dia-chi", Order: func(i int) string { return orderOfText(homes[i].Address) }},
		{Label: "col.persons", Class: "num", Name: "so-nguoi", Order: func(i int) string { return orderOfText(strconv.Itoa(len(book.Members(homes[i].ID)))) }},
	}, Row: func(i int) []listCell {
		h := w.HouseholdLine(book, homes[i])
		return []listCell{{Text: h.Number, Href: h.Href}, {Text: localui.First(h.Head, "–"), Href: h.Href}, {Text: h.Address}, {Text: strconv.Itoa(len(book.Members(homes[i].ID)))}}
	}}
}
