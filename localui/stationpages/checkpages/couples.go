package checkpages

import (
	"net/http"
	"strconv"

	"tramxa/appliance/access"
	"tramxa/appliance/exchange/importer"
	"tramxa/appliance/fieldwork/worklist"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

// CoupleTodos returns the to-do line for husbands and wives whose marital status is unknown.
func (s *Pages) CoupleTodos(v *localui.Visit, book *register.View) ([]pagekit.Todo, error) {
	n, err := s.CountWork(book, func(l *worklist.Lists) int { return len(l.UnstatedMarried()) })
	return pagekit.CountTodo(v.Localizer, "couples.todo", n, pagekit.CouplesPath), err
}

type couplesBody struct {
	Total, Saved int
	Undo         string
	Pager        localui.Pager
	Persons      []localui.PersonLine
}

func (s *Pages) couplesPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	b := couplesBody{Undo: localui.ImportPath}
	b.Saved, _ = strconv.Atoi(r.URL.Query().Get("da-luu"))
	err := s.View(r.Context(), func(book *register.View) error {
		lists, err := s.Worklists.Lists(book)
		if err != nil {
			return err
		}
		ids := lists.UnstatedMarried()
		b.Total, b.Pager = len(ids), personPager(r, v, pagekit.CouplesPath, len(ids))
		for _, p := range personsOf(book, ids[b.Pager.From:b.Pager.To]) {
			b.Persons = append(b.Persons, v.PersonLineWithHousehold(book, p, s.Today()))
		}
		return nil
	})
	if err == nil && b.Total > 0 {
		err = s.LogAccess(r.Context(), v, access.List("kin"), 0)
	}
	if err != nil {
		return err
	}
	return s.Show(w, v, http.StatusOK, "couples", v.Text("couples.title"), b)
}

func (s *Pages) couplesPost(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	var ids []population.ID
	err := s.View(r.Context(), func(book *register.View) error {
		lists, err := s.Worklists.Lists(book)
		if err == nil {
			ids = lists.UnstatedMarried()
		}
		return err
	})
	if err != nil {
		return err
	}
	clerk := importer.Clerk{Station: s.Actions(v), By: v.Caller(), Options: importer.Options{Registrar: s.Registrar}}
	n, err := clerk.RecordCouples(r.Context(), ids)
	if err != nil {
		return err
	}
	return localui.Redirect(w, r, pagekit.CouplesPath+"?da-luu="+strconv.Itoa(n))
}
