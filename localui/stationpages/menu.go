package stationpages

import (
	"net/http"
	"slices"

	"tramxa/appliance/population"
	"tramxa/localui"
	"tramxa/localui/stationpages/adminpages"
)

// frameOf returns the menu and the sync status for a user.
func (s *station) frameOf(v *localui.Visit) localui.Frame {
	status := s.o.Status()
	f := localui.Frame{Pill: adminpages.SyncBadge(v.Localizer, status, s.admin.Checks()), Live: s.o.Changed != nil, Alert: s.admin.Alert(v, status)}
	pages := s.technicianPages
	if v.User.Role != population.RoleTechnician {
		pages, f.Search = s.siteMap, true
	}
	for _, p := range pages(v) {
		item := localui.MenuItem{Href: p.href, Label: v.Text(p.label), Tab: p.tab, Also: p.also}
		for _, c := range p.children {
			item.Children = append(item.Children, localui.MenuItem{Href: c.href, Label: v.Text(c.label)})
		}
		f.Menu = append(f.Menu, item)
	}
	return f
}

type indexSection struct {
	Heading string
	Pages   []indexLine
}

type indexLine struct{ Href, Label, About string }

// indexPage lists the children of the requested page of the site map.
func (s *station) indexPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	pages := s.siteMap(v)
	at := slices.IndexFunc(pages, func(p page) bool { return p.href == r.URL.Path })
	if at < 0 {
		return localui.ErrNotFound
	}
	var sections []indexSection
	for _, c := range pages[at].children {
		if n := len(sections); n == 0 || sections[n-1].Heading != c.heading {
			sections = append(sections, indexSection{Heading: c.heading})
		}
		last := &sections[len(sections)-1]
		last.Pages = append(last.Pages, indexLine{c.href, v.Text(c.label), v.Locale["index.about."+c.label]})
	}
	return s.Show(w, v, http.StatusOK, "index", v.Text(pages[at].label), sections)
}
