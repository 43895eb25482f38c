package hubpages

import (
	"tramxa/localui"
	"tramxa/replication/province/staff"
)

// PageAt returns the menu and breadcrumbs that a role gets at path. ok reports whether it may open the pattern.
func (h Handler) PageAt(role staff.Role, scope, pattern, path string) (p localui.Page, ok bool) {
	v := &localui.Visit{Localizer: localui.Localizer{Locale: h.pages.Locales["vi"], Lang: "vi"}, Scope: localui.Scope{Code: scope}}
	p.Menu = h.pages.menuOf(v, role).Menu
	p.MarkMenu(path)
	return p, h.pages.mayOpen(role, pattern)
}

// Home returns the first page of a role that may not see the board.
func (h Handler) Home(role staff.Role) string { return h.pages.home(role) }
