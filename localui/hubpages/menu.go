package hubpages

import (
	"cmp"
	"slices"

	"tramxa/appliance/lib/smallsort"
	"tramxa/localui"
)

type menuEntry struct {
	href, key string
	right     right
}

// menuOrder is the order of the menu; other pages follow. Phones show the first menuTabs items as tabs.
var menuOrder = []string{"/", "/thong-ke", "/tong-hop", "/tram", "/hoi", "/di-den", "/co-quan", "/trang-thai"}

const menuTabs = 4

// scopedPages lists the menu items that keep the selected scope.
var scopedPages = menuOrder[:3]

// addToMenu adds a page to the menu. key is the message key of its label.
func (h *hubPages) addToMenu(href, key string, r right) {
	place := func(e menuEntry) uint { return uint(slices.Index(menuOrder, e.href)) } // −1 comes last
	h.menu = append(h.menu, menuEntry{href, key, r})
	smallsort.StableFunc(h.menu, func(a, b menuEntry) int { return cmp.Compare(place(a), place(b)) })
}

func (h *hubPages) frameOf(v *localui.Visit) localui.Frame {
	var f localui.Frame
	if h.tier == nil {
		f.Pill = hubPill(v.Localizer, h.o.Board.Status())
	} else if h.tier.Pill != nil {
		f.Pill = h.tier.Pill(v)
	}
	if h.o.Monitor != nil && !h.Practice {
		f.Pill = alertsPill(v.Localizer, h.o.Monitor, f.Pill)
	}
	for _, e := range h.menu {
		if e.href == publishedPath && h.may(v, seeWork) {
			continue // the office's own staff reach it from their questions
		}
		if h.may(v, e.right) {
			item := localui.MenuItem{Href: e.href, Label: v.Text(e.key), Tab: len(f.Menu) < menuTabs}
			if v.Scope.Code != "" && slices.Contains(scopedPages, e.href) {
				item.Href, item.Also = v.Scope.Href(e.href), []string{e.href}
			}
			f.Menu = append(f.Menu, item)
		}
	}
	return f
}
