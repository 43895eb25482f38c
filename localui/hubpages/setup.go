package hubpages

import (
	"net/http"

	"tramxa/localui"
	"tramxa/localui/hubsetup"
)

// withSetup adds the pages of package hubsetup, and returns the site's handler.
func (h *hubPages) withSetup() http.Handler {
	s := h.o.Staff.Setup
	if s == nil {
		return h.Handler()
	}
	p := hubsetup.Pages{Site: h.Site, Setup: s, Place: h.o.Place, Actor: actorOf, AccountFault: accountFault}
	p.Register(func(pattern string, page localui.Handler) { h.handle(pattern, manage, page) })
	return p.WithLink(h.o.Hosts, h.Handler())
}
