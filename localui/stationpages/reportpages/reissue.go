package reportpages

import (
	"net/http"
	"strconv"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

// editionView lists the figures that a new edition changes.
type editionView struct {
	Name, Href string
	Issue      int
	Rows       []changedRow
	KeepsPrint bool // only the balance changes
}

type changedRow struct{ Name, Was, Is string }

// cellText formats a report's cell, which may be blank.
func cellText(w localui.Localizer, cell string) string {
	if n, err := strconv.Atoi(cell); err == nil {
		return w.Num(n)
	}
	return "–"
}

func editionViews(w localui.Localizer, due []report.DueEdition) (list []editionView) {
	for _, d := range due {
		e := editionView{Name: w.PeriodName(d.Months), Href: pagekit.ReportURL(d.Months, ""), Issue: d.Signed.Signed.Issue + 1}
		e.KeepsPrint = report.SameForm(d.Signed, d.Now)
		for _, c := range d.Changes() {
			name := i18n.Text{Vi: c.Vi, En: c.En}.In(w.Lang)
			if c.Code != "" {
				name = c.Code + " · " + name
			}
			e.Rows = append(e.Rows, changedRow{name, cellText(w, c.Was), cellText(w, c.Is)})
		}
		list = append(list, e)
	}
	return list
}

// reissueBody is the data of the page that signs all due editions.
type reissueBody struct {
	signingForm
	Due     bool // there are editions to sign, or corrections that make them needless
	CanSign bool
	Trusted bool           // the clock
	Issued  []localui.Link // the new editions since the last month was closed
	Doubts  []pagekit.Todo
}

func (s *Pages) reissuePage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	return s.reissueShow(w, r, v, http.StatusOK, signingForm{})
}

func (s *Pages) reissueShow(w http.ResponseWriter, r *http.Request, v *localui.Visit, status int, typed signingForm) error {
	b := reissueBody{signingForm: typed, CanSign: pagekit.MayWrite(v.User), Trusted: s.Status().Trusted}
	p, err := s.propose(r.Context(), v, s.editionsPlanner(), typed.declined)
	if err != nil {
		return err
	}
	b.Due = len(p.with)+p.steps() > 0
	err = s.View(r.Context(), func(book *register.View) error {
		err := s.fillProposal(r.Context(), &b.signingForm, v, book, p)
		if err != nil {
			return err
		}
		latest := report.LatestEditions(book)
		for _, m := range signedAfter(latest, lastClosing(book)) {
			if k := latest[m]; k.Issue > 1 {
				label := v.PeriodName(m) + ": " + v.Text("signed.tag", "n", int(k.Issue))
				if report.KeepsPrint(book, k) {
					label += " · " + v.Text("reissue.keeps_print")
				}
				b.Issued = append(b.Issued, localui.Link{Href: pagekit.ReportURL(m, ""), Label: label})
			}
		}
		if !b.Due || !b.CanSign {
			return nil
		}
		// In a book that lacks records, the signed figures may be the right ones.
		if b.Doubts, err = pagekit.CollectTodos(v, book, s.IncompleteTodos, s.AdminPages.LossTodos, s.DoubleCountTodos, s.ImportPages.ImportTodos, p.finalizeTodos); err != nil {
			return err
		}
		from := book.LastClosed()
		if len(p.with) > 0 {
			from = p.with[0].From
		}
		undone, err := s.SlipPages.PendingRowTodos(v, book, report.Months{From: from, To: book.LastClosed()})
		b.Doubts = append(b.Doubts, undone...)
		if err != nil {
			return err
		}
		return s.fillSigners(&b.signingForm, v, book, report.Months{})
	})
	if err != nil {
		return err
	}
	return s.Show(w, v, status, "reissue", v.Text("close.again"), b)
}

func (s *Pages) reissuePost(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	typed, err := s.sign(r, v, s.editionsPlanner(), nil)
	if err != nil {
		return err
	}
	if typed.Error != "" {
		return s.reissueShow(w, r, v, http.StatusUnprocessableEntity, typed)
	}
	return localui.Redirect(w, r, pagekit.ReissuePath)
}

// editionsPlanner returns the planner of the form that signs all due editions.
func (s *Pages) editionsPlanner() planner {
	level := s.Registrar.Level()
	return func(book *register.View) (signing, error) {
		due, err := report.DueEditionsAt(book, level)
		return signing{with: due}, err
	}
}
