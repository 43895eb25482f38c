package hubpages

import (
	"context"
	"errors"
	"net/http"
	"net/url"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/query"
	"tramxa/appliance/reporting/savedquery"
	"tramxa/localui"
	"tramxa/localui/chart"
	"tramxa/localui/querypages"
	"tramxa/replication/province/figures"
	"tramxa/replication/province/querysource"
	"tramxa/replication/province/questions"
	"tramxa/replication/province/staff"
	"tramxa/replication/province/submissions"
)

const (
	sendPath   = querypages.Path + "/gui"
	recallPath = querypages.Path + "/thoi-gui"
)

// questionPages serves free questions at the hub. It implements querypages.Library.
type questionPages struct {
	*hubPages
	pages querypages.Options
}

func (h *hubPages) addQuestions() {
	if h.o.Hub == nil {
		return
	}
	q := &questionPages{hubPages: h}
	q.pages = querypages.Options{Site: h.Site, AtHub: true, Today: q.today, Rights: q.rights, Log: q.logAnswer, Areas: q.areas, Library: q,
		Read: func(_ context.Context, _ *localui.Visit, fn func(query.Source) error) error { return fn(q.source()) }}
	for pattern, page := range querypages.Pages(q.pages) {
		h.handle(pattern, seeWork, page)
	}
	h.handle("POST "+sendPath, manage, q.send)
	h.handle("POST "+recallPath, manage, q.recall)
	q.addPublishing()
}

func (q *questionPages) today() population.Date { return submissions.VietnamDate(q.o.Now()) }

func (q *questionPages) source() query.Source { return querysource.New(q.o.Hub, q.today()) }

func (q *questionPages) rights(v *localui.Visit) querypages.Rights {
	analyzes := q.may(v, staff.Analyze)
	return querypages.Rights{Health: analyzes, Sensitive: analyzes, Save: analyzes}
}

// logAnswer writes a question to the audit log. A question about sensitive data is answered only once its
// entry is committed; others are also answered while the hub has no leader.
func (q *questionPages) logAnswer(r *http.Request, v *localui.Visit, question query.Question, download bool) error {
	about, _ := url.QueryUnescape(question.Encode())
	e := q.auditEntry(r, v, "question.ask", about)
	if download {
		e.What = "question.download"
	}
	if question.Sensitive() {
		return staff.Record(r.Context(), q.o.Hub, e)
	}
	if question.Fields() != nil || download {
		q.o.Staff.Office.Log(r.Context(), e)
	}
	return nil
}

func (q *questionPages) areas(_ context.Context, day population.Date) (map[string]chart.Area, error) {
	shapes, err := figures.Outlines(q.o.Hub, day)
	areas := make(map[string]chart.Area)
	for _, s := range shapes {
		areas[s.Code] = chart.Area{Rings: s.Polygons(), Merged: s.Merged, Stale: s.Stale}
	}
	return areas, err
}

// actor returns the audit log entry of a change that package questions logs itself.
func (q *questionPages) actor(r *http.Request, v *localui.Visit) staff.Entry {
	callOf(r).recorded = true
	return q.auditEntry(r, v, "", "")
}

// Entries returns the saved questions. Operators may manage all of them, and analysts their own unless it was sent.
func (q *questionPages) Entries(v *localui.Visit) (entries []querypages.Entry, err error) {
	list, err1 := questions.List(q.o.Hub)
	sent, err2 := questions.Sent(q.o.Hub)
	manages, saves := q.may(v, manage), q.rights(v).Save
	for _, s := range list {
		isSent := sent.Has(s.Name)
		ownUnsent := saves && s.By == v.User.Login && !isSent
		e := querypages.Entry{Saved: s, Editable: manages || ownUnsent}
		button := localui.Link{Href: sendPath, Label: v.Text("ask.send")}
		if isSent {
			e.Tags = []string{v.Text("ask.sent")}
			button = localui.Link{Href: recallPath, Label: v.Text("ask.recall")}
		}
		if manages {
			e.Buttons = []localui.Link{button}
			e.Links = []localui.Link{{Href: publishPath + "?" + url.Values{querypages.NameParam: {s.Name}}.Encode(), Label: v.Text("ask.publish")}}
		}
		entries = append(entries, e)
	}
	return entries, errors.Join(err1, err2)
}

func (q *questionPages) Save(r *http.Request, v *localui.Visit, s savedquery.Saved) error {
	return questions.Save(r.Context(), q.o.Hub, q.actor(r, v), s)
}

func (q *questionPages) Rename(r *http.Request, v *localui.Visit, name, newName string) error {
	return questions.Rename(r.Context(), q.o.Hub, q.actor(r, v), name, newName)
}

func (q *questionPages) Delete(r *http.Request, v *localui.Visit, name string) error {
	return questions.Delete(r.Context(), q.o.Hub, q.actor(r, v), name)
}

// find returns the saved question that the request names.
func (q *questionPages) find(r *http.Request) (savedquery.Saved, query.Question, error) {
	s, err := questions.Find(q.o.Hub, r.FormValue(querypages.NameParam))
	if err != nil {
		return s, query.Question{}, err
	}
	question, err := query.ParseQuery(s.Query)
	return s, question, err
}

func (q *questionPages) send(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	s, question, err := q.find(r)
	if err == nil {
		question, err = questions.ForStations(question)
	}
	if err == nil {
		s.Query = question.Encode()
		err = questions.Send(r.Context(), q.o.Hub, q.actor(r, v), s)
	}
	return q.pages.Finish(w, r, v, err)
}

func (q *questionPages) recall(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	return q.pages.Finish(w, r, v, questions.Recall(r.Context(), q.o.Hub, q.actor(r, v), r.FormValue(querypages.NameParam)))
}
