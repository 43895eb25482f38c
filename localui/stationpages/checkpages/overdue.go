package checkpages

import (
	"context"
	"net/http"

	"tramxa/appliance/access"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/register/timeline"
	"tramxa/appliance/rules"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

type overduePregnancy struct {
	who *population.Person
	timeline.Pregnancy
}

func (s *Pages) findOverdue(book *register.View) (list []overduePregnancy, err error) {
	today := s.Today()
	seen := make(map[population.ID]bool)
	err = book.EachHealth(func(h *population.HealthState) bool {
		if h.Pregnancy() == nil {
			return true
		}
		if p := book.Person(timeline.CanonicalID(book, h.ID)); p != nil && p.Active() && !seen[p.ID] {
			seen[p.ID] = true
			if g := rules.OverduePregnancy(timeline.ForPerson(book, p.ID), today); g != nil {
				list = append(list, overduePregnancy{p, *g})
			}
		}
		return true
	})
	return list, err
}

func (s *Pages) countOverdue(ctx context.Context) (n int, at uint64, err error) {
	err = s.View(ctx, func(book *register.View) error {
		at = uint64(book.Applied())
		list, err := s.findOverdue(book)
		n = len(list)
		return err
	})
	return n, at, err
}

// OverdueTodos returns the home page's to-do line for overdue pregnancies, from the cached count.
func (s *Pages) OverdueTodos(v *localui.Visit, _ *register.View) ([]pagekit.Todo, error) {
	return pagekit.CountTodo(v.Localizer, "todo.overdue", s.overdue.Peek(s.Status().Head), pagekit.OverduePath), nil
}

func (s *Pages) overduePage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	b := pagekit.ListBody{Title: v.Text("overdue.title"), About: v.Text("overdue.about"), Empty: v.Text("overdue.none")}
	err := s.View(r.Context(), func(book *register.View) error {
		found, err := s.findOverdue(book)
		s.overdue.Update(func(n *int) { *n = len(found) })
		if len(found) > 0 {
			l := overdueList(v.Localizer, book, found)
			l.MaskNames()
			b.List = l.View(v.Localizer, pagekit.OverduePath, nil, r.URL.Query(), "")
		}
		return err
	})
	if err != nil {
		return err
	}
	if err := s.LogAccess(r.Context(), v, access.KindHealth, 0); err != nil {
		return err
	}
	return s.Show(w, v, http.StatusOK, "list", b.Title, b)
}

func overdueList(w localui.Localizer, book *register.View, found []overduePregnancy) *pagekit.List {
	return &pagekit.List{Count: len(found), Columns: []pagekit.Column{
		{Label: "f.name", Class: "lead", Name: "ten", Order: func(i int) string { return pagekit.NameSortKey(found[i].who.Name) }},
		{Label: "f.born", Class: "mono"},
		{Label: "f.household_number", Class: "mono", Name: "ho", Order: func(i int) string { return pagekit.TextSortKey(pagekit.HouseholdName(book, found[i].who)) }},
		{Label: "f.pregnancy_date", Class: "mono"},
		{Label: "f.due", Class: "mono", Name: "du-sinh", Order: func(i int) string { return found[i].Due.String() }}, {}, {},
	}, Row: func(i int) []pagekit.Cell {
		f, of := found[i], "?nguoi="+found[i].who.ID.String()
		return []pagekit.Cell{{Text: f.who.Name, Href: "/nguoi/" + f.who.ID.String() + "/suc-khoe"}, {Text: w.Date(f.who.Born)}, {Text: pagekit.HouseholdName(book, f.who)},
			{Text: w.Date(f.From)}, {Text: w.Date(f.Due)}, {Text: w.Text("kind.birth"), Href: "/ghi/sinh" + of, Button: true},
			{Text: w.Text("overdue.ended"), Href: "/ghi/het-thai" + of, Button: true}}
	}, Filters: []pagekit.Filter{{Name: "diaban", Label: "f.area", Of: func(i int) string { return pagekit.AreaName(book, w, found[i].who) }}}}
}
