package adminpages

import (
	"context"
	"net/http"

	"tramxa/appliance/access"
	"tramxa/appliance/lib/check"
	"tramxa/localui"
)

// ShrunkPath is the page on which the head confirms that the book has shrunk on purpose.
const ShrunkPath = "/trang-thai/so-giam"

// A Checker states the station's condition; see station.Node.
type Checker interface {
	Checks() check.List
	RunChecks(context.Context)
	ConfirmSize(ctx context.Context, by access.Caller) error
}

// Checks returns the station's checks. Pages without a Checker know only the state of the sync.
func (s *Pages) Checks() check.List {
	if s.Checker == nil {
		return s.Status().Checks()
	}
	return s.Checker.Checks()
}

// CheckLines translates list, with the links that the user may open.
func (s *Pages) CheckLines(v *localui.Visit, list check.List) []localui.CheckLine {
	return v.CheckLines(list, s.Status().Now, func(href string) bool { return s.MayOpen(v, href) })
}

// checksCard is the data of the template "checks-card".
type checksCard struct {
	Lines  []localui.CheckLine
	Action string // of the button that runs the checks; "" if there is none
}

// problemsFirst returns list with the problems before the good checks.
func problemsFirst(list check.List) check.List {
	sorted := list.Problems()
	for _, c := range list {
		if c.Result == check.Good {
			sorted = append(sorted, c)
		}
	}
	return sorted
}

func (s *Pages) checksCard(v *localui.Visit, page string) checksCard {
	card := checksCard{Lines: s.CheckLines(v, problemsFirst(s.Checks()))}
	if s.Checker != nil && v.Caller().May(access.Operate) {
		card.Action = page + "/kiem-tra"
	}
	return card
}

func (s *Pages) checkRoutes() {
	if s.Checker == nil {
		return
	}
	for _, page := range []string{"/trang-thai", "/ky-thuat"} {
		s.Handle("POST "+page+"/kiem-tra", access.Operate, func(w http.ResponseWriter, r *http.Request, _ *localui.Visit) error {
			s.Checker.RunChecks(r.Context())
			return localui.Redirect(w, r, page+"#kiem-tra")
		})
	}
	s.Handle("GET "+ShrunkPath, access.Head, func(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
		c, ok := s.Checks().Find("shrunk")
		if !ok {
			return localui.Redirect(w, r, "/")
		}
		return s.Show(w, v, http.StatusOK, "shrunk", c.Title.In(v.Lang), c.Detail.In(v.Lang))
	})
	s.Handle("POST "+ShrunkPath, access.Head, func(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
		if err := s.Checker.ConfirmSize(r.Context(), v.Caller()); err != nil {
			return err
		}
		return localui.Redirect(w, r, "/")
	})
}
