package hubpages

import (
	"cmp"
	"context"
	"time"

	"tramxa/localui"
	"tramxa/localui/dashboard"
	"tramxa/localui/editionpages"
	"tramxa/localui/hubsetup"
	"tramxa/localui/paperpages"
	"tramxa/localui/qualitypages"
	"tramxa/localui/querypages"
	"tramxa/replication/province/setup"
	"tramxa/replication/province/staff"
	"tramxa/replication/province/submissions"
)

// A mapEntry places a page, and the paths below it, in the site map.
type mapEntry struct {
	path, key string // key is the locale key of the label
	periods   localui.Periods
	scoped    bool       // the link keeps the nation's scope
	signed    bool       // the link selects editions, if the server has any
	also      []string   // other paths that belong to the page
	children  []mapEntry // pages that the entry's page links to

	when  func(*hubPages) bool                 // if set, the condition for this place
	warns func(*hubPages, *localui.Visit) bool // if set, the condition for a warning sign after the label, and the group's
	count func(*hubPages) int                  // if set, returns MenuItem.Count
}

// siteMap holds the pages of hubs, districts and the nation. A user gets those that the server has and
// the role may open. A page that is listed twice takes the first place that the user gets.
var siteMap = []struct {
	key   string
	tab   bool // at the bottom of a phone
	pages []mapEntry
}{
	{"menu.reporting", true, []mapEntry{
		{path: "/", key: "due.menu", periods: formPeriods, scoped: true, also: []string{"/da-ky"}, children: []mapEntry{coverageEntry}},
		{path: "/tong-hop", key: "menu.rollup", periods: totalsPeriods, scoped: true, signed: true, when: func(h *hubPages) bool { return h.tier != nil }},
		{path: "/tong-hop", key: "menu.rollup", periods: localui.AllPeriods, signed: true},
		{path: editionpages.ListPath, key: "edition.list", periods: localui.Years},
		{path: paperpages.Path, key: "onpaper.title", periods: totalsPeriods},
		{path: roundsPath, key: "rounds.title", scoped: true},
		{path: "/ke-hoach", key: "yearplan.title", periods: localui.Years},
		{path: qualitypages.ProgrammePath, key: "programme.menu", periods: localui.Years},
	}},
	{"menu.hub_figures", true, []mapEntry{
		{path: dashboard.Path, key: "menu.atlas", periods: localui.AllPeriods, scoped: true, signed: true, children: []mapEntry{
			{path: dashboard.MapPath, key: "atlas.map", scoped: true, signed: true},
			{path: dashboard.ForecastPath, key: "atlas.forecast", scoped: true},
			{path: dashboard.YearbookPath, key: "atlas.yearbook", scoped: true, signed: true},
			coverageEntry,
		}},
		{path: querypages.Path, key: "ask.title", children: []mapEntry{
			{path: querypages.SavedPath, key: "ask.library", also: []string{publishPath}},
			{path: publishedPath, key: "ask.published"},
		}},
		{path: publishedPath, key: "ask.published"},
		{path: tokensPath, key: "menu.sharing", children: []mapEntry{
			{path: openDataPath, key: "open.title"},
			{path: dhis2Path, key: "dhis2.title"},
		}},
		{path: openDataPath, key: "open.title"},
	}},
	{"menu.checking", true, []mapEntry{
		{path: moversPath, key: "menu.movers", count: (*hubPages).openCases},
		{path: migrationPath, key: "menu.migration"},
		{path: "/chuyen-ho", key: "menu.moves"},
		{path: qualitypages.Path, key: "quality.title"},
	}},
	{"tram.menu", true, []mapEntry{
		{path: "/tram", key: "menu.board", also: []string{"/bang-tram"}, children: []mapEntry{
			{path: "/tram/thiet-lap", key: "setting.defaults"},
			{path: districtsPath, key: "districts.title"},
		}},
		{path: rolloutPath, key: "rollout.menu"},
		{path: contactsPath, key: "contacts.link"},
		{path: localui.CourierUploadPath, key: "menu.carried"},
		{path: "/phat-hanh", key: "menu.releases"},
	}},
	{"menu.system", false, []mapEntry{
		{path: serversPath, key: "nation.status", when: func(h *hubPages) bool { return h.tier != nil }},
		{path: serversPath, key: "menu.cluster", children: []mapEntry{
			{path: setup.Path, key: "hubsetup.menu", also: []string{localui.CommunesPath}},
			{path: addressesPath, key: "addresses.title"},
			{path: finalizePath, key: "finalize.title"},
		}},
		{path: "/vung", key: "nation.regions"},
		{path: "/khu-vuc", key: "relay.menu", also: []string{localui.CourierUploadPath}},
		{path: "/sao-luu", key: "copies.menu"},
		{path: "/ky-thuat", key: "menu.care"},
		{path: "/dia-gioi", key: "border.title", children: []mapEntry{
			{path: localui.OutlinesPath, key: "atlas.outlines"},
			{path: hubsetup.CorrectionsPath, key: "hubsetup.corrections.title"},
		}},
		{path: "/han-nop", key: "deadline.menu"},
		{path: localui.SignersPath, key: "signers.link"},
		{path: restoredPath, key: "restored.title", when: (*hubPages).accessPending, warns: func(*hubPages, *localui.Visit) bool { return true }},
		{path: operatorsPath, key: "menu.operators", children: []mapEntry{{path: restoredPath, key: "restored.title"}}},
		{path: auditPath, key: "trail.title"},
		{path: accountPath, key: "account.title", warns: (*hubPages).lacksFactor},
	}},
}

var coverageEntry = mapEntry{path: dashboard.CoveragePath, key: "coverage.menu", periods: formPeriods, scoped: true}

// lacksFactor reports whether the user should set up a second factor.
func (h *hubPages) lacksFactor(v *localui.Visit) bool {
	a, err := h.o.Staff.Office.SessionAccount(v.Session)
	return err == nil && a.Factor == "" && !h.Practice && h.o.Staff.Office.HasDocumentStore()
}

// openCases counts the unmatched moves and the duplicates that the last matching found. It is 0 before the first.
func (h *hubPages) openCases() int {
	r := h.o.Movers.Ledger.Result()
	if r == nil {
		return 0
	}
	return len(r.Waiting) + len(r.Doubts)
}

// mayOpen reports whether the server has a page at path that admits the role.
func (h *hubPages) mayOpen(role staff.Role, path string) bool {
	need, ok := h.needs[path]
	return ok && role.May(need)
}

// home returns the first page of a role that may not see the board.
func (h *hubPages) home(role staff.Role) string {
	for _, path := range []string{publishedPath, dashboard.Path} {
		if h.mayOpen(role, path) {
			return path
		}
	}
	return accountPath
}

// menuOf returns a frame with the part of the site map that a role gets.
func (h *hubPages) menuOf(v *localui.Visit, role staff.Role) (f localui.Frame) {
	placed := make(map[string]bool)
	var itemsOf func([]mapEntry) ([]localui.MenuItem, string)
	itemsOf = func(entries []mapEntry) (items []localui.MenuItem, groupMark string) {
		for _, e := range entries {
			if placed[e.path] || !h.mayOpen(role, e.path) || e.when != nil && !e.when(h) {
				continue
			}
			placed[e.path] = true
			item := localui.MenuItem{Href: e.path, Label: v.Text(e.key), Also: e.also, Periods: e.periods}
			if e.scoped {
				item.Href = v.Scope.Href(e.path)
			}
			if e.signed && h.mayOpen(role, editionpages.ListPath) {
				item.Href = withEditions(item.Href)
			}
			if e.count != nil {
				item.Count = e.count(h)
			}
			if e.warns != nil && e.warns(h, v) {
				groupMark = " ⚠"
				item.Label += groupMark
			}
			item.Children, _ = itemsOf(e.children)
			items = append(items, item)
		}
		return items, groupMark
	}
	for _, g := range siteMap {
		pages, mark := itemsOf(g.pages)
		f.AddGroup(v.Text(g.key)+mark, g.tab, pages...)
	}
	return f
}

// frameOf returns the layout's frame. Only a user who may see the operations gets the badge.
func (h *hubPages) frameOf(v *localui.Visit) localui.Frame {
	role := h.roleOf(v)
	f := h.menuOf(v, role)
	f.Office = cmp.Or(h.provinceName(), h.o.Place)
	if !role.May(seeWork) {
		return f
	}
	if h.tier == nil {
		f.Pill = h.hubPill(v.Localizer)
	} else if h.tier.Pill != nil {
		f.Pill = h.tier.Pill(v)
	}
	if h.o.Monitor != nil && !h.Practice {
		f.Pill = alertsPill(v.Localizer, h.o.Monitor, f.Pill)
	}
	return f
}

// A cachedName is the name of a hub's province, and the time at which it was read.
type cachedName struct {
	name string
	read time.Time
}

// provinceName returns the name of a hub's province, or "" if it is unknown, as before the list of
// communes is imported.
func (h *hubPages) provinceName() string {
	if c := h.province.Load(); c != nil && time.Since(c.read) < time.Minute {
		return c.name
	}
	if h.o.Hub == nil {
		return ""
	}
	land, _, err := submissions.ReadParts(context.Background(), submissions.FromHub(h.o.Hub), submissions.VietnamDate(h.o.Now()))
	if err != nil || land.Province.Name == "" {
		return ""
	}
	h.province.Store(&cachedName{land.Province.Name, time.Now()})
	return land.Province.Name
}
