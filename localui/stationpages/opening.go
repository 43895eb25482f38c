package stationpages

import (
	"context"
	"errors"
	"net/http"
	"strconv"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/register/timeline"
	"tramxa/appliance/registrar"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
)

// openingAt is the page that shows and corrects the book's opening date.
const openingAt = "/mo-so"

func (s *station) openingRoutes() {
	s.Handle("GET "+openingAt, rolesWrite, s.openingPage)
	s.Handle("POST "+openingAt, rolesWrite, s.openingPost)
	s.Handle("GET "+totalsAt, rolesWrite, s.totalsPage)
	s.Handle("POST "+totalsAt, rolesWrite, s.totalsPost)
	s.Handle("POST "+totalsAt+"/tep", rolesWrite, s.totalsFilePost)
	s.visitors.find = s.countVisitors
	s.Handle("GET "+visitorsAt, rolesWrite, s.visitorsPage)
	s.Handle("POST "+visitorsAt, rolesWrite, s.visitorsPost)
}

type openingBody struct {
	Date, Period string // "" while the book is empty
	Typed, Error string
	Locked       string // the last closed month; "" if the date can change
	Wait         string // what a correction waits for
	Moving       bool
	Moved        string // the result of the correction just made
	Totals       bool   // the year has months before the opening
}

func (s *station) openingPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	var b openingBody
	if n, err := strconv.Atoi(r.URL.Query().Get("da-sua")); err == nil {
		b.Moved = v.Text("opening.moved", "n", v.Num(n))
	}
	return s.openingShow(w, r, v, http.StatusOK, b)
}

func (s *station) openingShow(w http.ResponseWriter, r *http.Request, v *localui.Visit, status int, b openingBody) error {
	err := s.view(r.Context(), func(book *register.View) error {
		o := book.Opening()
		if o.Period == 0 {
			return nil
		}
		b.Date, b.Period, b.Moving = o.Date.Vi(), v.Period(o.Period), o.Moving
		if b.Error == "" {
			b.Typed = b.Date
		}
		if last := book.LastClosed(); last != 0 {
			b.Locked = v.Period(last)
		}
		_, b.Totals = report.Unrecorded(o, report.YearOf(o.Period))
		return nil
	})
	if err != nil {
		return err
	}
	if !s.writes(population.KindBookOpened) {
		b.Wait = s.levelWait(v.Words)
	}
	return s.Show(w, v, status, "opening", v.Text("opening.title"), b)
}

// openingYears bounds how far back an opening date may be: the A0 book is renewed every five years.
const openingYears = 5

func (s *station) openingPost(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	if err := s.requireLevel(population.KindBookOpened); err != nil {
		return err
	}
	b := openingBody{Typed: localui.CleanLine(r.PostForm.Get("ngay"))}
	var moved int
	date, err := population.ParseViDateNear(b.Typed, s.today())
	if err != nil || int(date.Year)+openingYears < int(s.today().Year) {
		err = registrar.ErrOpeningDate
	} else { // closing the tab must not leave the book half moved
		moved, err = s.o.Registrar.CorrectOpening(context.WithoutCancel(r.Context()), v.User.Number, date)
	}
	switch {
	case err == nil:
		http.Redirect(w, r, openingAt+"?da-sua="+strconv.Itoa(moved), http.StatusSeeOther)
		return nil
	case errors.Is(err, registrar.ErrOpeningDate):
		b.Error = v.Text("opening.bad_date")
	case errors.Is(err, registrar.ErrOpeningClosed), errors.Is(err, registrar.ErrOpeningEmpty):
		b.Error = v.Text("opening.unchanged")
	default:
		return err
	}
	return s.openingShow(w, r, v, http.StatusUnprocessableEntity, b)
}

// openingTasks are the home page's reminders: an interrupted correction, and, until the year's
// report is signed, totals of the months before the opening.
func openingTasks(s *station, v *localui.Visit, book *register.View) ([]todoLine, error) {
	o := book.Opening()
	if o.Moving {
		return []todoLine{{Text: v.Text("opening.moving"), Href: openingAt, Warn: true}}, nil
	}
	year := report.YearOf(o.Period)
	if o.Period == 0 || s.current() > year.To+3 || report.SignedReport(book, year.Form(), year) != nil {
		return nil, nil
	}
	return s.totalsLacking(v, book, year)
}

// totalsLacking says that a report of the months would lack events from before the opening.
func (s *station) totalsLacking(v *localui.Visit, book *register.View, m report.Months) ([]todoLine, error) {
	o := book.Opening()
	if _, lacks := report.Unrecorded(o, m); !lacks || m.From.Year() != o.Period.Year() {
		return nil, nil
	}
	l, err := report.LayoutOf(book, m)
	if errors.Is(err, report.ErrLayout) || err == nil && report.CarriesAll(book, l, m) {
		return nil, nil
	}
	return []todoLine{{Text: v.Text("totals.todo", "date", o.Date.Vi(), "period", monthsName(v.Words, m)), Href: totalsAt}}, err
}

// openingBar is why the months cannot be signed for lack of a book, if they cannot.
func openingBar(w localui.Words, o register.Opening, m report.Months) []todoLine {
	switch {
	case o.Period == 0:
		return []todoLine{{Text: w.Text("opening.empty"), Href: localui.ImportAt}}
	case o.Moving:
		return []todoLine{{Text: w.Text("opening.moving"), Href: openingAt}}
	case m.To < o.Period:
		return []todoLine{{Text: w.Text("opening.no_data", "period", monthsName(w, m), "date", o.Date.Vi()), Href: openingAt}}
	}
	return nil
}

// countingNote tells the user that an entry does not count in the month of its date.
type countingNote struct {
	Text    string
	Opening string // label of a link to the opening date; "" none
}

// countingNoteOf returns nil for an entry that counts in the month of its date.
func countingNoteOf(w localui.Words, book *register.View, seq uint64) *countingNote {
	e, live := book.Entry(seq)
	if !live || e.Counted() == 0 || e.When().IsZero() {
		return nil
	}
	var n countingNote
	counted, when := population.PeriodIn(e), e.When()
	if counted > population.PeriodOf(when.Last()) {
		n.Text = w.Text("counts.other_month", "period", w.Period(counted))
	}
	if o := book.Opening(); o.Precedes(when) && population.GroupOf(e) != population.Book {
		if n.Text != "" || notNew(book, e) {
			n.Opening = w.Text("counts.before_opening", "date", o.Date.Vi())
		}
	}
	if notNew(book, e) && n != (countingNote{}) {
		n.Text = w.Text("counts.not_new")
	}
	if n.Text == "" {
		return nil
	}
	return &n
}

// notNew reports whether e describes an earlier state that no report counts as an event: a method
// already in use, or a health entry, marriage or divorce dated before the book opened.
func notNew(book *register.View, e population.Entry) bool {
	if m, ok := e.(population.ContraceptionStarted); ok && m.How == timeline.HowInUse {
		return true
	}
	k := e.Kind()
	return (k.Group() == population.Health || k == population.KindMarriage || k == population.KindDivorce) && book.Opening().Precedes(e.When())
}
