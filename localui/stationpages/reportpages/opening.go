package reportpages

import (
	"context"
	"errors"
	"net/http"
	"strconv"

	"tramxa/appliance/fieldwork/forms"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/appliance/reporting/formtotals"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

type openingBody struct {
	Date, Period string // "" while the book is empty
	Typed, Error string
	Locked       string // the last closed month; "" if the date can change
	Wait         string // why the data level does not allow a correction
	Moving       bool
	Moved        string // the result of the correction just made
	Totals       bool   // the year has months before the opening
	Displaced    []displacedNote
}

// A displacedNote tells the user about carried totals that no longer fit the opening date.
type displacedNote struct {
	Text   string
	Totals []string
}

func displacedNotes(w localui.Localizer, book *register.View) (notes []displacedNote) {
	for _, d := range report.DisplacedTotals(book) {
		key := "totals.dropped"
		if d.Added {
			key = "totals.other_days"
		} else if d.Split {
			key = "totals.split"
		}
		note := displacedNote{Text: w.Text(key, "period", w.PeriodName(d.Months), "date", book.Opening().Date.Vi())}
		// Without a layout, the note has no figures.
		monthly, _ := report.LayoutOf(book, report.Months{From: d.To, To: d.To})
		quarterly, _ := report.LayoutOf(book, report.QuarterOf(d.To))
		for _, row := range formtotals.Rows(monthly, quarterly) {
			if n, ok := d.Totals[row.Formula]; ok {
				note.Totals = append(note.Totals, totalLabel(w, row)+": "+w.Num(n))
			}
		}
		notes = append(notes, note)
	}
	return notes
}

func (s *Pages) openingPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	var b openingBody
	if n, err := strconv.Atoi(r.URL.Query().Get("da-sua")); err == nil {
		b.Moved = v.Text("opening.moved", "n", v.Num(n))
	}
	return s.openingShow(w, r, v, http.StatusOK, b)
}

func (s *Pages) openingShow(w http.ResponseWriter, r *http.Request, v *localui.Visit, status int, b openingBody) error {
	err := s.View(r.Context(), func(book *register.View) error {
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
		b.Displaced = displacedNotes(v.Localizer, book)
		_, b.Totals = report.UnrecordedMonths(o, report.YearOf(o.Period))
		return nil
	})
	if err != nil {
		return err
	}
	if !s.CanRecord(population.KindBookOpened) {
		b.Wait = s.DataLevelMessage(v.Localizer)
	}
	return s.Show(w, v, status, "opening", v.Text("opening.title"), b)
}

// openingYears limits how far back the register's start date may be: the A0 book is renewed every five years.
const openingYears = 5

func (s *Pages) openingPost(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	if err := s.RequireDataLevel(population.KindBookOpened); err != nil {
		return err
	}
	b := openingBody{Typed: localui.CleanLine(r.PostForm.Get("ngay"))}
	var moved int
	date, err := population.ParseViDateNear(forms.WithYear(b.Typed, s.Today()), s.Today())
	if err != nil || int(date.Year)+openingYears < int(s.Today().Year) {
		err = registrar.ErrOpeningDate
	} else { // closing the tab must not leave the book half moved
		moved, err = s.Registrar.CorrectOpeningDate(context.WithoutCancel(r.Context()), v.User.Number, date)
	}
	switch {
	case err == nil:
		return localui.Redirect(w, r, pagekit.OpeningPath+"?da-sua="+strconv.Itoa(moved))
	case errors.Is(err, registrar.ErrOpeningDate):
		b.Error = v.Text("opening.bad_date")
	case errors.Is(err, registrar.ErrOpeningClosed), errors.Is(err, registrar.ErrOpeningEmpty):
		b.Error = v.Text("opening.unchanged")
	default:
		return err
	}
	return s.openingShow(w, r, v, http.StatusUnprocessableEntity, b)
}

// OpeningTodos returns the home page's to-do lines for an interrupted correction of the register's
// start date and, until the year's report is signed, for missing totals of the months before that date.
func (s *Pages) OpeningTodos(v *localui.Visit, book *register.View) ([]pagekit.Todo, error) {
	o := book.Opening()
	if o.Moving {
		return []pagekit.Todo{{Text: v.Text("opening.moving"), Href: pagekit.OpeningPath, Warn: true}}, nil
	}
	year := report.YearOf(o.Period)
	if o.Period == 0 || s.ThisMonth() > year.To+3 || report.SignedReport(book, year.Form(), year) != nil {
		return nil, nil
	}
	return s.missingTotalTodos(v, book, year)
}

// missingTotalTodos returns a to-do line if the report for m would lack events from before the register began.
func (s *Pages) missingTotalTodos(v *localui.Visit, book *register.View, m report.Months) ([]pagekit.Todo, error) {
	o := book.Opening()
	if _, lacks := report.UnrecordedMonths(o, m); !lacks || m.From.Year() != o.Period.Year() {
		return nil, nil
	}
	l, err := report.LayoutOf(book, m)
	if errors.Is(err, report.ErrLayout) || err == nil && report.CarriedTotalsComplete(book, l, m) {
		return nil, nil
	}
	return []pagekit.Todo{{Text: v.Text("totals.todo", "date", o.Date.Vi(), "period", v.PeriodName(m)), Href: pagekit.TotalsPath}}, err
}

// openingBlocker returns the reason why the register's start date prevents signing the report for m, or nil.
func openingBlocker(w localui.Localizer, o register.Opening, m report.Months) []pagekit.Todo {
	switch {
	case o.Period == 0:
		return []pagekit.Todo{{Text: w.Text("opening.empty"), Href: localui.ImportPath}}
	case o.Moving:
		return []pagekit.Todo{{Text: w.Text("opening.moving"), Href: pagekit.OpeningPath}}
	case m.To < o.Period:
		return []pagekit.Todo{{Text: w.Text("opening.no_data", "period", w.PeriodName(m), "date", o.Date.Vi()), Href: pagekit.OpeningPath}}
	}
	return nil
}
