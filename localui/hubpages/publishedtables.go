package hubpages

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/query"
	"tramxa/localui"
	"tramxa/localui/querypages"
	"tramxa/localui/sharesite"
	"tramxa/replication/province/agency"
	"tramxa/replication/province/questions"
)

const (
	publishPath   = querypages.Path + "/xem-truoc"
	publishedPath = querypages.Path + "/cong-bo"
)

func (q *questionPages) addPublishing() {
	q.handle("GET "+publishPath, manage, q.publish)
	q.handle("POST "+publishPath, manage, q.publish)
	q.handle("GET "+publishedPath, seeFigures, q.publishedList)
	q.handle("GET "+publishedPath+"/{id}", seeFigures, q.publishedTable)
	q.handle("POST "+publishedPath+"/{id}", manage, q.changePublished)
}

// tableBody is the data of the template "published-table": a published table or its preview.
type tableBody struct {
	*questions.Published
	Grid            *querypages.Grid
	Name, When      string // the preview's question and period
	Fixed           string // the months of When
	Seen            string // a digest of the preview
	Coverage, Wrong string
	Done, Manages   bool
}

// grantOf returns the grant by which a user sees published tables. The office sees what an unrounded token gets. The
// reads of other agencies' users are not audited, so they get what the public gets.
func (q *questionPages) grantOf(v *localui.Visit) agency.Grant {
	return agency.Grant{Rounded: !q.may(v, seeWork)}
}

// show sets the table as the grant g gets it.
func (b *tableBody) show(w localui.Localizer, p *questions.Published, g agency.Grant) {
	b.Published, b.Coverage = p, p.Info(g.Rule()).Coverage.In(w.Lang)
	b.Grid = querypages.NewGrid(w, p.Table, "", func(row, column int, c *querypages.GridCell) {
		if n := p.Count(g.Rule(), row, column); n.Hidden {
			*c = querypages.GridCell{Text: sharesite.HiddenMark, Pale: true}
		} else if n.Rounded {
			*c = querypages.GridCell{Text: w.Num(*n.Count)}
		}
	})
}

// publish shows the preview of a saved question's table, and publishes it on a POST.
func (q *questionPages) publish(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	s, question, err := q.find(r)
	if err != nil {
		return q.pages.Finish(w, r, v, err)
	}
	b := tableBody{Name: s.Name, When: strings.TrimSpace(r.FormValue("ky"))}
	if b.When != "" {
		question.When = query.When(b.When)
	} else if from, to, err := question.Months(q.today()); err == nil && to == population.PeriodOf(q.today()) {
		question.When = query.When(min(from, to.Prev()).String() + ".." + to.Prev().String())
	}
	var p *questions.Published
	if question, err = question.Normalize(); err == nil {
		p, err = questions.Prepare(r.Context(), agency.Service{Hub: q.o.Hub, Now: q.o.Now}, s.Name, question)
	}
	if err == nil {
		b.show(v.Localizer, p, q.grantOf(v))
		b.Fixed, b.When = string(p.Table.Question.When), p.Table.To.Vi()
		if p.Table.From != p.Table.To {
			b.When = p.Table.From.Vi() + ".." + b.When
		}
		b.Seen = fmt.Sprintf("%.8x", sha256.Sum256(fmt.Append(nil, p.Table.Total, p.Table.Rows, p.Table.Columns)))
		seen := r.PostFormValue("da-xem")
		if r.Method != http.MethodPost {
			err = q.logAnswer(r, v, p.Table.Question, false)
		} else if seen != "" && seen != b.Seen {
			if err = q.logAnswer(r, v, p.Table.Question, false); err == nil {
				err = questions.ErrChanged
			}
		} else {
			err = questions.Publish(r.Context(), q.o.Hub, q.actor(r, v), *p)
		}
	}
	if err == nil && r.Method == http.MethodPost {
		return localui.Redirect(w, r, publishedPath+"/"+p.ID+"?xong=1")
	}
	if b.Wrong, err = querypages.Explain(v.Localizer, err); err != nil {
		return err
	}
	return q.Show(w, v, localui.FormStatus(b.Wrong), "published-table", s.Name, b)
}

type publishedBody struct {
	Tables      []*questions.Published
	Staff, Done bool
}

func (q *questionPages) publishedList(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	list, err := questions.Tables(q.o.Hub)
	if err != nil {
		return err
	}
	b := publishedBody{Staff: q.may(v, seeWork), Done: r.URL.Query().Has("xong")}
	b.Tables = slices.DeleteFunc(list, func(p *questions.Published) bool { return !b.Staff && !p.VisibleTo(q.grantOf(v)) })
	return q.Show(w, v, http.StatusOK, "published-tables", v.Text("ask.published"), b)
}

// publishedTable shows a published table, or sends it as a file.
func (q *questionPages) publishedTable(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	p, err := questions.Table(q.o.Hub, r.PathValue("id"))
	if errors.Is(err, questions.ErrUnpublished) {
		return localui.ErrNotFound
	}
	if err != nil {
		return err
	}
	if !q.may(v, seeWork) && !p.VisibleTo(q.grantOf(v)) {
		return localui.ErrNotFound
	}
	if format := r.URL.Query().Get("tep"); format != "" && !p.Suspended {
		shared, err := p.For(q.grantOf(v))
		if err != nil {
			return err
		}
		return sharesite.TableFile(v.Localizer, shared).Send(w, format)
	}
	b := tableBody{Done: r.URL.Query().Has("xong"), Manages: q.may(v, manage)}
	b.show(v.Localizer, p, q.grantOf(v))
	return q.Show(w, v, http.StatusOK, "published-table", p.Title, b)
}

func (q *questionPages) changePublished(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	change := questions.Withdraw
	switch r.PostForm.Get("viec") {
	case "go":
	case "xac-nhan":
		change = questions.Confirm
	default:
		return localui.ErrBadInput
	}
	err := change(r.Context(), q.o.Hub, q.actor(r, v), r.PathValue("id"))
	if errors.Is(err, questions.ErrUnpublished) {
		return localui.ErrNotFound
	}
	if err != nil {
		return err
	}
	return localui.Redirect(w, r, publishedPath+"?xong=1")
}
