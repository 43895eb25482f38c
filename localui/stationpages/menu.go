package stationpages

import (
	"slices"

	"tramxa/appliance/access"
	"tramxa/appliance/population"
	"tramxa/localui"
	"tramxa/localui/dashboard"
	"tramxa/localui/pcpages"
	"tramxa/localui/querypages"
	"tramxa/localui/stationpages/adminpages"
	"tramxa/localui/stationpages/askpages"
	"tramxa/localui/stationpages/homepages"
	"tramxa/localui/stationpages/pagekit"
)

// frameOf returns the menu and the sync status for a user. A group links to its first page;
// the layout lists the pages of the current group, and /them lists all.
func (s *station) frameOf(v *localui.Visit) localui.Frame {
	f := localui.Frame{Pill: adminpages.SyncBadge(v.Localizer, s.o.Status()), Live: s.o.Changed != nil, Alert: s.admin.ClockAlert(v)}
	group := func(key string, tab bool, pages ...localui.MenuItem) {
		f.AddGroup(v.Text(key), tab, slices.DeleteFunc(pages, func(p localui.MenuItem) bool { return p.Href == "" })...)
	}
	page := func(offered bool, href, key string, also ...string) localui.MenuItem {
		if !offered {
			return localui.MenuItem{}
		}
		return localui.MenuItem{Href: href, Label: v.Text(key), Also: also}
	}
	if v.User.Role == population.RoleTechnician {
		group("", true, page(true, "/trang-thai", "menu.sync"))
		group("", true, page(true, "/ky-thuat", "menu.care", pagekit.FinalizePath))
		group("", true, page(s.o.Maintenance.PC != nil, pcpages.Path, "pc.title"))
		group("", true, page(!s.InPractice, pagekit.PasswordPath, "account.password"))
		return f
	}
	f.Search = true
	writes, reads, head := pagekit.MayWrite(v.User), slices.Contains(access.WholeBook, v.User.Role), v.User.Role == population.RoleHead
	lists := writes && s.o.Lists != nil
	group("", true, page(true, "/", "menu.today"))
	group("menu.write", true,
		page(writes, "/ghi", "menu.forms", pagekit.TakeSlipPath, pagekit.VitalPath),
		page(writes && s.o.Slips != nil, pagekit.SlipPath, "menu.slips"),
		page(writes && s.o.Phones != nil, pagekit.PhonesPath, "menu.phones"),
		page(writes && s.o.Unmatched != nil, pagekit.UnmatchedPath, "menu.suspense"),
		page(reads, "/bien-dong", "menu.events", "/da-luu", "/dinh-chinh", "/huy"),
		page(reads, homepages.RecentPath, "home.recent"))
	group("menu.areas", true,
		page(true, "/dia-ban", "menu.households", "/ho", "/nguoi"),
		page(reads, pagekit.HamletsPath, "hamlets.title"),
		page(reads, pagekit.CollaboratorsPath, "collaborators.title"),
		page(writes, pagekit.PrintPath, "print.title"),
		page(lists, localui.ImportPath, "menu.import"))
	group("menu.checks", false,
		page(reads, "/nguoi-trung", "menu.doubles"),
		page(writes, pagekit.KinPath, "menu.kin"),
		page(writes, pagekit.VisitorsPath, "menu.visitors"),
		page(writes, pagekit.OverduePath, "overdue.title"),
		page(lists, pagekit.ComparePath, "menu.compare"),
		page(writes, pagekit.ReviewPath, "review.title"),
		page(reads, pagekit.QualityPath, "quality.title"))
	group("menu.month", true,
		page(reads, "/thang", "menu.reports", pagekit.FiguresPath, pagekit.TargetsPath),
		page(reads, pagekit.SheetPath, "hamletsheet.title"),
		page(true, querypages.Path, "ask.title"),
		page(reads, dashboard.Path, "menu.atlas", dashboard.MapPath),
		page(writes, pagekit.OpeningPath, "opening.title", pagekit.TotalsPath),
		page(writes, pagekit.SignerPath, "signer.title"),
		page(writes && s.o.Circulars != nil, pagekit.CircularPath, "menu.circular"))
	group("menu.station", false,
		page(true, "/trang-thai", "menu.sync", pagekit.CourierPath, pagekit.LeftoverPath),
		page(head, "/nguoi-dung", "menu.users"),
		page(head, pagekit.CasesPath, "menu.cases"),
		page(head && s.o.QueryLog != nil, askpages.LogPath, "asklog.title"),
		page(head, "/ky-thuat", "menu.care"),
		page(writes, pagekit.FinalizePath, "finalize.title"),
		page(!s.InPractice, pagekit.PasswordPath, "account.password"))
	group("", false, page(writes && s.o.Maintenance.PC != nil, pcpages.Path, "pc.title"))
	return f
}
