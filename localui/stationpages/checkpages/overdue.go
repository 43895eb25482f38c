package checkpages

import (
	"net/http"

	"tramxa/appliance/access"
	"tramxa/appliance/fieldwork/worklist"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

type overduePregnancy struct {
	who *population.Person
	worklist.Pregnancy
}

// OverdueTodos returns the home page's to-do line for overdue pregnancies.
func (s *Pages) OverdueTodos(v *localui.Visit, book *register.View) ([]pagekit.Todo, error) {
	n, err := s.CountWork(book, func(l *worklist.Lists) int { return len(l.Overdue(s.Today())) })
	return pagekit.CountTodo(v.Localizer, "todo.overdue", n, pagekit.OverduePath), err
}

func (s *Pages) overduePage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	b := pagekit.ListBody{Title: v.Text("overdue.title"), About: v.Text("overdue.about"), Empty: v.Text("overdue.none")}
	err := s.View(r.Context(), func(book *register.View) error {
		lists, err := s.Worklists.Lists(book)
		if err != nil {
			return err
		}
		var found []overduePregnancy
		for _, g := range lists.Overdue(s.Today()) {
			if p := book.Person(g.Person); p != nil {
				found = append(found, overduePregnancy{p, g})
			}
		}
		if len(found) > 0 {
			l := overdueList(v.Localizer, book, found)
			pagekit.MaskNames(l)
			b.List = l.View(v.Localizer, pagekit.OverduePath, nil, r.URL.Query(), "")
		}
		return nil
	})
	if err != nil {
		return err
	}
	if err := s.LogAccess(r.Context(), v, access.KindHealth, 0); err != nil {
		return err
	}
	return s.Show(w, v, http.StatusOK, "list", b.Title, b)
}

func overdueList(w localui.Localizer, book *register.View, found []overduePregnancy) *localui.List {
	return &localui.List{Count: len(found), Columns: []localui.Column{
		{Label: "f.name", Class: "lead", Name: "ten", Order: func(i int) string { return localui.NameSortKey(found[i].who.Name) }},
		{Label: "f.born", Class: "mono"},
		{Label: "f.household_number", Class: "mono", Name: "ho", Order: func(i int) string { return localui.SortKey(pagekit.HouseholdName(book, found[i].who)) }},
		{Label: "f.pregnancy_date", Class: "mono"},
		{Label: "f.due", Class: "mono", Name: "du-sinh", Order: func(i int) string { return found[i].Due.String() }}, {}, {},
	}, Row: func(i int) []localui.Cell {
		f, of := found[i], "?nguoi="+found[i].who.ID.String()
		return []localui.Cell{{Text: f.who.Name, Href: "/nguoi/" + f.who.ID.String() + "/suc-khoe"}, {Text: w.Date(f.who.Born)}, {Text: pagekit.HouseholdName(book, f.who)},
			{Text: w.Date(f.From)}, {Text: w.Date(f.Due)}, {Text: w.Text("kind.birth"), Href: "/ghi/sinh" + of, Button: true},
			{Text: w.Text("overdue.ended"), Href: "/ghi/het-thai" + of, Button: true}}
	}, Filters: []localui.Filter{{Name: "diaban", Label: "f.area", Of: func(i int) string { return pagekit.AreaName(book, w, found[i].who) }}}}
}
