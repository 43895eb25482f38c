package stationpages

import (
	"context"
	"net/http"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/register/timeline"
	"tramxa/appliance/rules"
	"tramxa/localui"
)

// overdueAt lists the pregnancies that must be over by now and of which the book has no
// end: mostly a birth that nobody has told.
const overdueAt = "/thai-qua-han"

func (s *station) overdueRoutes() {
	s.overdue.find = s.countOverdue
	s.Handle("GET "+overdueAt, rolesWrite, s.overduePage)
}

// late is a woman with a pregnancy that is overdue.
type late struct {
	who *population.Person
	timeline.Pregnancy
}

func (s *station) findOverdue(book *register.View) (list []late, err error) {
	today := s.today()
	seen := make(map[population.ID]bool)
	err = book.Healths(func(h *population.HealthState) bool {
		if h.Pregnancy() == nil {
			return true
		}
		if p := book.Person(timeline.Canonical(book, h.ID)); p != nil && p.Active() && !seen[p.ID] {
			seen[p.ID] = true
			if g := rules.Overdue(timeline.Of(book, p.ID), today); g != nil {
				list = append(list, late{p, *g})
			}
		}
		return true
	})
	return list, err
}

func (s *station) countOverdue(ctx context.Context) (n int, at uint64, err error) {
	err = s.view(ctx, func(book *register.View) error {
		at = uint64(book.Applied())
		list, err := s.findOverdue(book)
		n = len(list)
		return err
	})
	return n, at, err
}

// pregnanciesOverdue is the line of the first page.
func pregnanciesOverdue(s *station, v *localui.Visit, _ *register.View) ([]todoLine, error) {
	n := s.overdue.glance(s.o.Status().Head)
	if n == 0 {
		return nil, nil
	}
	return []todoLine{{Text: v.Text("todo.overdue", "n", v.Num(n)), Href: overdueAt}}, nil
}

func (s *station) overduePage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	b := listBody{Title: v.Text("overdue.title"), About: v.Text("overdue.about"), Empty: v.Text("overdue.none")}
	err := s.view(r.Context(), func(book *register.View) error {
		found, err := s.findOverdue(book)
		s.overdue.put(func(n *int) { *n = len(found) })
		if len(found) > 0 {
			l := overdueList(v.Words, book, found)
			l.maskNames()
			b.List = l.view(v.Words, overdueAt, nil, r.URL.Query(), "")
		}
		return err
	})
	if err != nil {
		return err
	}
	if err := s.looked(r.Context(), v, LookHealth, 0); err != nil {
		return err
	}
	return s.Show(w, v, http.StatusOK, "list", b.Title, b)
}

func overdueList(w localui.Words, book *register.View, found []late) *list {
	return &list{Count: len(found), Columns: []listColumn{
		{Label: "f.name", Class: "lead", Name: "ten", Order: func(i int) string { return orderOfName(found[i].who.Name) }},
		{Label: "f.born", Class: "mono"},
		{Label: "f.household_number", Class: "mono", Name: "ho", Order: func(i int) string { return orderOfText(homeName(book, found[i].who)) }},
		{Label: "f.pregnancy_date", Class: "mono"},
		{Label: "f.due", Class: "mono", Name: "du-sinh", Order: func(i int) string { return found[i].Due.String() }}, {}, {},
	}, Row: func(i int) []listCell {
		f, of := found[i], "?nguoi="+found[i].who.ID.String()
		return []listCell{{Text: f.who.Name, Href: "/nguoi/" + f.who.ID.String() + "/suc-khoe"}, {Text: w.Date(f.who.Born)}, {Text: homeName(book, f.who)},
			{Text: w.Date(f.From)}, {Text: w.Date(f.Due)}, {Text: w.Text("kind.birth"), Href: "/ghi/sinh" + of, Button: true},
			{Text: w.Text("overdue.ended"), Href: "/ghi/het-thai" + of, Button: true}}
	}, Filters: []listFilter{{Name: "diaban", Label: "f.area", Of: func(i int) string { return areaName(book, w, found[i].who) }}}}
}
