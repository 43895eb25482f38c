package localui

import (
	"slices"
	"strings"
)

// morePath is the page that lists the whole map.
const morePath = "/them"

// MenuItem is a node of a site's map: a page or a group of pages.
type MenuItem struct {
	Href, Label string
	Here        bool
	Tab         bool       // among the tabs at the bottom of a phone
	Pages       []MenuItem // of a group, whose Href is that of the first
	Children    []MenuItem // pages below the item, which the menu does not show
	Also        []string   // other paths that belong to the item
	Count       int        // of the things that wait on the page; 0 if there are none or the number is unknown
	Periods     Periods    // what the page can show; its link keeps the period that the user chose on another page
}

// AddGroup adds a group of pages to the menu. It links to its first page and has the sum of the pages' counts.
// A group of one page takes that page's label, and an empty group is left out.
func (f *Frame) AddGroup(label string, tab bool, pages ...MenuItem) {
	if len(pages) == 0 {
		return
	}
	g := pages[0]
	if len(pages) > 1 {
		g = MenuItem{Href: g.Href, Label: label, Pages: pages, Periods: g.Periods}
		for _, p := range pages {
			g.Count += p.Count
		}
	}
	g.Tab = tab
	f.Menu = append(f.Menu, g)
}

// MarkMenu finds the item whose path is the longest prefix of path. It highlights that item and those above
// it, and sets p.Crumbs.
func (p *Page) MarkMenu(path string) {
	var trail []*MenuItem
	longest := 0
	var visit func(items []MenuItem, above []*MenuItem)
	visit = func(items []MenuItem, above []*MenuItem) {
		for i := range items {
			item := &items[i]
			item.Here = false
			here := append(slices.Clip(above), item)
			for _, href := range append([]string{pathOf(item.Href)}, item.Also...) {
				if len(href) >= longest && (path == href || href != "/" && strings.HasPrefix(path, href+"/")) {
					trail, longest = here, len(href)
				}
			}
			visit(item.Pages, here)
			visit(item.Children, here)
		}
	}
	visit(p.Menu, nil)

	p.Crumbs, p.AtMore = nil, path == morePath
	for i, tab := range p.Tabs {
		p.Tabs[i].Here = slices.ContainsFunc(trail, func(item *MenuItem) bool { return item.Pages == nil && pathOf(item.Href) == pathOf(tab.Href) })
	}
	for _, item := range trail {
		item.Here = true
		if pathOf(item.Href) == path {
			continue
		}
		link := Link{Href: p.Picker.keptBy(*item), Label: item.Label}
		if n := len(p.Crumbs); n > 0 && p.Crumbs[n-1].Href == link.Href { // a group and its first page
			p.Crumbs = p.Crumbs[:n-1]
		}
		p.Crumbs = append(p.Crumbs, link)
	}
}

// keepPeriod adds the period that the user chose to the links of the items that can show it.
func keepPeriod(items []MenuItem, chosen *PeriodPicker) {
	for i := range items {
		items[i].Href = chosen.keptBy(items[i])
		keepPeriod(items[i].Pages, chosen)
	}
}

func pathOf(href string) string {
	path, _, _ := strings.Cut(href, "?")
	return path
}
