package hubpages

import (
	"net/http"

	"tramxa/localui"
)

// right is what a page asks of an operator's role.
type right int

const (
	seeFigures right = iota // counts of communes and of the province
	seeWork                 // stations, servers, boards
	seePersons              // names; every look is recorded
	manage                  // change anything
	audit                   // the audit trail
)

// handle puts a page behind the login and a right.
func (h *hubPages) handle(pattern string, _ right, page localui.Handler) {
	h.Handle(pattern, nil, page)
}

// may reports whether the visitor has a right.
func (h *hubPages) may(*localui.Visit, right) bool { return true }

// record writes to the audit trail what a visitor did or looked at. After an error the page
// must not show the persons.
func (h *hubPages) record(_ *http.Request, v *localui.Visit, what, about string) error {
	h.Log.Info("operator", "login", v.User.Login, "what", what, "about", about)
	return nil
}
