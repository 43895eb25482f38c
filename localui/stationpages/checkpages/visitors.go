package checkpages

import (
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/access"
	"tramxa/appliance/fieldwork/worklist"
	"tramxa/appliance/lib/runner"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

// personPager returns the pager of the list of total persons at path. The parameter "tu" holds the page's first row.
func personPager(r *http.Request, v *localui.Visit, path string, total int) localui.Pager {
	const perPage = 200
	first, _ := strconv.Atoi(r.URL.Query().Get("tu"))
	return v.Pager(total, perPage, first/perPage, func(page int) string { return path + "?tu=" + strconv.Itoa(page*perPage) })
}

// undecidedVisitors returns the temporary residents whose length of stay is unknown, sorted by
// household. It includes those who died or left this year or last year, because the reports of
// those years depend on the answer.
func (s *Pages) undecidedVisitors(l *worklist.Lists) []population.ID {
	return l.Visitors(report.YearOf(s.ThisMonth()).Step(-1).From)
}

// personsOf returns those of the persons that book has. The work lists may be newer than it.
func personsOf(book *register.View, ids []population.ID) (list []*population.Person) {
	for _, id := range ids {
		if p := book.Person(id); p != nil {
			list = append(list, p)
		}
	}
	return list
}

// VisitorTodos returns the to-do line for temporary residents with an unknown length of stay.
func (s *Pages) VisitorTodos(v *localui.Visit, book *register.View) ([]pagekit.Todo, error) {
	n, err := s.CountWork(book, func(l *worklist.Lists) int { return len(s.undecidedVisitors(l)) })
	if n == 0 {
		return nil, err
	}
	return []pagekit.Todo{{Text: v.Text("visitors.todo", "n", v.Num(n)), Href: pagekit.VisitorsPath, Warn: true}}, nil
}

type visitorsBody struct {
	Total   int
	Saved   string
	Errors  []string
	Pager   localui.Pager
	Persons []visitorLine
}

type visitorLine struct {
	localui.PersonLine
	Value, Area, Since string
}

func (s *Pages) visitorsPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	var b visitorsBody
	if n, err := strconv.Atoi(r.URL.Query().Get("da-luu")); err == nil {
		b.Saved = v.Text("visitors.saved", "n", v.Num(n))
	}
	return s.visitorsShow(w, r, v, http.StatusOK, b)
}

func (s *Pages) visitorsShow(w http.ResponseWriter, r *http.Request, v *localui.Visit, status int, b visitorsBody) error {
	err := s.View(r.Context(), func(book *register.View) error {
		lists, err := s.Worklists.Lists(book)
		if err != nil {
			return err
		}
		list := s.undecidedVisitors(lists)
		b.Total, b.Pager = len(list), personPager(r, v, pagekit.VisitorsPath, len(list))
		for _, p := range personsOf(book, list[b.Pager.From:b.Pager.To]) {
			b.Persons = append(b.Persons, visitorLine{v.PersonLineWithHousehold(book, p, s.Today()), p.ID.String(), pagekit.AreaName(book, v.Localizer, p), v.Date(p.Stays[0].From)})
		}
		return nil
	})
	if err == nil {
		err = s.LogAccess(r.Context(), v, access.List("visitors"), 0)
	}
	if err != nil {
		return err
	}
	return s.Show(w, v, status, "visitors", v.Text("visitors.title"), b)
}

var visitorAnswers = map[string]population.Code{"lau-dai": population.ResLongTerm, "khach": population.ResVisitor}

// visitorsPost records the same answer for the selected persons, or for the whole list. The field "con-lai" lists the
// persons on the page, if those who are not selected get the other answer.
func (s *Pages) visitorsPost(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	code, ok := visitorAnswers[r.PostForm.Get("la")]
	if !ok {
		return localui.ErrBadInput
	}
	selected := func(id population.ID) bool {
		return r.PostForm.Get("tat-ca") != "" || slices.Contains(r.PostForm["nguoi"], id.String())
	}
	var rest []string
	if r.PostForm.Has("nguoi") { // otherwise everybody would get the opposite of the button
		rest = strings.Fields(r.PostForm.Get("con-lai"))
	}
	answer := func(p *population.Person) population.Entry {
		if selected(p.ID) == (code == population.ResLongTerm) {
			return s.residenceAnswer(p, population.ResLongTerm)
		}
		return s.residenceAnswer(p, population.ResVisitor)
	}
	var list []*population.Person
	err := s.View(r.Context(), func(book *register.View) error {
		lists, err := s.Worklists.Lists(book)
		if err == nil {
			list = personsOf(book, slices.DeleteFunc(s.undecidedVisitors(lists), func(id population.ID) bool {
				return !selected(id) && !slices.Contains(rest, id.String())
			}))
		}
		return err
	})
	if err != nil {
		return err
	}
	var commands [][]population.Entry
	for _, p := range list {
		commands = append(commands, []population.Entry{answer(p)})
	}
	if asked, err := s.AskAboutChanges(w, r, v, v.Text("form.save"), pagekit.TryCommands(commands...)); asked || err != nil {
		return err
	}
	var b visitorsBody
	saved := 0
	for batch := range slices.Chunk(list, 32) { // concurrent commands share one fsync
		answers, errs := make([]registrar.Result, len(batch)), make([]error, len(batch))
		var wg runner.Group
		for i, p := range batch {
			wg.Go(func() {
				answers[i], errs[i] = s.RecordConfirmed(r.Context(), v, "xác định thời gian tạm trú", answer(p))
			})
		}
		wg.Wait()
		if err := errors.Join(errs...); err != nil {
			return err
		}
		for i, a := range answers {
			if a.Status == registrar.StatusRecorded {
				saved++
			} else {
				b.Errors = append(b.Errors, batch[i].Name+": "+pagekit.FindingsText(a.Findings, v.Lang))
			}
		}
	}
	if len(list) == 0 {
		b.Errors = []string{v.Text("visitors.none_ticked")}
	}
	if len(b.Errors) == 0 {
		return localui.Redirect(w, r, pagekit.VisitorsPath+"?"+url.Values{"da-luu": {strconv.Itoa(saved)}}.Encode())
	}
	if saved > 0 {
		b.Saved = v.Text("visitors.saved", "n", v.Num(saved))
	}
	return s.visitorsShow(w, r, v, http.StatusUnprocessableEntity, b)
}

// residenceAnswer returns the entry that sets a person's residence code. For a person who has
// left, the entry is dated within the last stay.
func (s *Pages) residenceAnswer(p *population.Person, code population.Code) population.Entry {
	e := population.InformationChanged{Person: p.ID, Changed: []population.Field{population.FieldResidence}, Date: s.Today()}
	e.To.Residence = code
	last := p.Stays[len(p.Stays)-1]
	if !p.Active() {
		e.Date = population.DateOfDays(max(last.From.Last().Days(), last.To.First().Days()-1))
	}
	return e
}
