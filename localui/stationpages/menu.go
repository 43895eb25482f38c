package stationpages

import (
	"slices"

	"tramxa/appliance/population"
	"tramxa/localui"
	"tramxa/localui/dashboard"
)

// frameOf returns the menu and the sync status for a user. A group links to its first page;
// the layout lists the pages of the current group, and /them lists all.
func (s *station) frameOf(v *localui.Visit) localui.Frame {
	f := localui.Frame{Pill: pill(v.Words, s.o.Status()), Live: s.o.Changed != nil, Alert: s.clockAlert(v)}
	group := func(key string, tab bool, pages ...localui.MenuItem) {
		pages = slices.DeleteFunc(pages, func(p localui.MenuItem) bool { return p.Href == "" })
		if len(pages) == 0 {
			return
		}
		g := pages[0]
		if g.Tab = tab; len(pages) > 1 {
			g.Label, g.Pages = v.Text(key), pages
		}
		f.Menu = append(f.Menu, g)
	}
	page := func(offered bool, href, key string, also ...string) localui.MenuItem {
		if !offered {
			return localui.MenuItem{}
		}
		return localui.MenuItem{Href: href, Label: v.Text(key), Also: also}
	}
	if v.User.Role == population.RoleTechnician {
		group("", true, page(true, "/trang-thai", "menu.sync"))
		group("", true, page(true, "/ky-thuat", "menu.care", finalizeAt))
		group("", true, page(!s.Entered, passwordAt, "account.password"))
		return f
	}
	f.Search = true
	writes, reads, head := mayWrite(v.User), slices.Contains(rolesAll, v.User.Role), v.User.Role == population.RoleHead
	lists := writes && s.o.Lists != nil
	group("", true, page(true, "/", "menu.today"))
	group("menu.write", true,
		page(writes, "/ghi", "menu.forms", takeAt, vitalAt),
		page(writes && s.o.Slips != nil, slipAt, "menu.slips"),
		page(writes && s.o.Phones != nil, phonesAt, "menu.phones"),
		page(writes && s.o.Suspense != nil, suspenseAt, "menu.suspense"),
		page(reads, "/bien-dong", "menu.events", "/da-luu", "/dinh-chinh", "/huy"))
	group("menu.areas", true,
		page(true, "/dia-ban", "menu.households", "/ho", "/nguoi"),
		page(reads, hamletsAt, "hamlets.title"),
		page(reads, collaboratorsAt, "collaborators.title"),
		page(writes, printAt, "print.title"),
		page(lists, localui.ImportAt, "menu.import"))
	group("menu.checks", false,
		page(reads, "/nguoi-trung", "menu.doubles"),
		page(writes, kinAt, "menu.kin"),
		page(writes, visitorsAt, "menu.visitors"),
		page(writes, overdueAt, "overdue.title"),
		page(lists, compareAt, "menu.compare"),
		page(writes, reviewAt, "review.title"))
	group("menu.month", true,
		page(reads, "/thang", "menu.reports", figuresAt, targetsAt),
		page(reads, dashboard.DashboardAt, "menu.atlas", dashboard.MapAt),
		page(writes, openingAt, "opening.title", totalsAt),
		page(writes, signerAt, "signer.title"),
		page(writes && s.o.Circulars != nil, circularAt, "menu.circular"))
	group("menu.station", false,
		page(true, "/trang-thai", "menu.sync", courierAt, leftAt),
		page(head, "/nguoi-dung", "menu.users"),
		page(head, casesAt, "menu.cases"),
		page(head, "/ky-thuat", "menu.care"),
		page(writes, finalizeAt, "finalize.title"),
		page(!s.Entered, passwordAt, "account.password"))
	return f
}
