package stationpages

import (
	"cmp"
	"slices"

	"tramxa/appliance/population"
	"tramxa/localui"
	"tramxa/localui/stationpages/adminpages"
)

// frameOf returns the menu and the sync status for a user.
func (s *station) frameOf(v *localui.Visit) localui.Frame {
	status := s.o.Status()
	f := localui.Frame{Pill: adminpages.SyncBadge(v.Localizer, status, s.admin.Checks()), Live: s.o.Changed != nil, Alert: s.admin.Alert(v, status)}
	f.Search = v.User.Role != population.RoleTechnician
	counts, groups := s.counter.current(status), s.siteMap(v)
	for _, g := range groups {
		items := menuItems(v, g.pages)
		for i, p := range g.pages {
			items[i].Count = counts.total(p)
		}
		f.AddGroup(v.Text(g.label), g.tab, items...)
	}
	if !slices.ContainsFunc(groups, func(g group) bool { return g.tab }) {
		f.Tabs = menuItems(v, s.openable(v, slices.Clone(officeTabs)))
	}
	return f
}

func menuItems(v *localui.Visit, pages []page) (items []localui.MenuItem) {
	for _, p := range pages {
		label := v.Text(cmp.Or(p.short, p.label))
		items = append(items, localui.MenuItem{Href: p.href, Label: label, Also: p.also, Periods: p.periods, Children: menuItems(v, p.children)})
	}
	return items
}
