package stationpages

import (
	"slices"
	"strings"

	"tramxa/appliance/population"
	"tramxa/localui"
	"tramxa/localui/dashboard"
	"tramxa/localui/netview"
	"tramxa/localui/pcpages"
	"tramxa/localui/querypages"
	"tramxa/localui/stationpages/adminpages"
	"tramxa/localui/stationpages/askpages"
	"tramxa/localui/stationpages/homepages"
	"tramxa/localui/stationpages/pagekit"
)

// Paths of the pages that only list other pages. The setup wizard has /cai-dat.
const (
	checksPath   = "/kiem-tra-so"
	settingsPath = "/thiet-lap"
)

// Paths of pages that their packages do not export.
const (
	damagedPath     = "/tep-hong"
	overwrittenPath = "/ghi-de"
	duplicatesPath  = "/nguoi-trung"
	missingPath     = localui.ImportPath + "/bo-sung"
	syncPath        = "/trang-thai"
	carePath        = "/ky-thuat"
)

// A group is a top entry of the menu. With one page, it is that page.
type group struct {
	label string // locale key
	tab   bool   // among the tabs at the bottom of a phone
	pages []page
}

// A page is a node of the site map.
type page struct {
	href, label string // label is a locale key, and the key of the page's words in searchwords.json
	short       string // locale key of its name within its group, if that differs
	heading     string // locale key of the heading under which the parent lists the page, if it does
	periods     localui.Periods
	off         bool     // the route exists, but is of no use at this station or to this user
	also        []string // paths that mark the page in the menu, apart from those of its children
	children    []page   // not in the menu, but in the breadcrumbs, the list of all pages and the search
}

func alone(tab bool, p page) group { return group{label: p.label, tab: tab, pages: []page{p}} }

// siteMap returns the pages that the user may open. It feeds the menu, the breadcrumbs, the pages of checks
// and settings, the list of all pages and the search.
func (s *station) siteMap(v *localui.Visit) []group {
	var groups []group
	switch v.User.Role {
	case population.RoleTechnician:
		groups = s.technicianMap()
	case population.RoleCollaborator:
		groups = s.collaboratorMap(v)
	default:
		groups = s.officeMap(v)
	}
	for i := range groups {
		groups[i].pages = s.openable(v, groups[i].pages)
	}
	return groups
}

// officeTabs are a phone's tabs for officeMap, whose groups do not open on a phone.
var officeTabs = []page{
	{href: "/", label: "menu.today"},
	{href: "/ghi", label: "menu.write"},
	{href: "/dia-ban", label: "menu.areas"},
	{href: reportsPath, label: "menu.month", periods: localui.AllPeriods},
}

// officeMap is the map of the head, the officers and the auditors.
func (s *station) officeMap(v *localui.Visit) []group {
	return []group{
		alone(false, homePage()),
		{label: "menu.slips", pages: []page{
			{href: pagekit.SlipPath, label: "menu.slips", short: "menu.month_slips", periods: localui.Months},
			{href: pagekit.RoundsPath, label: "rounds.title"},
			{href: pagekit.CollaboratorsPath, label: "collaborators.title"},
			{href: pagekit.PayPath, label: "pay.title", periods: localui.AllPeriods},
			{href: pagekit.PhonesPath, label: "menu.phones"},
		}},
		{label: "menu.book", pages: []page{
			householdsPage(),
			{href: "/ghi", label: "menu.write", also: []string{strings.TrimSuffix(pagekit.GiveSlipPath, "/")}, children: []page{
				{href: pagekit.AddPersonPath, label: "add.title"},
				{href: pagekit.ReturnPath, label: "add.return"},
				{href: pagekit.TakeSlipPath, label: "take.title", off: !s.moves.SupportsMovingSlips()},
				{href: pagekit.VitalPath, label: "vital.title"},
			}},
			{href: "/bien-dong", label: "menu.events", short: "menu.recorded", periods: localui.Months,
				also: []string{"/da-luu", "/dinh-chinh", "/huy"}, children: []page{
					{href: homepages.RecentPath, label: "home.recent"},
				}},
			{href: pagekit.PrintPath, label: "print.title"},
			{href: localui.ImportPath, label: "menu.import"},
		}},
		{label: "menu.checks", pages: []page{
			{href: checksPath, label: "menu.checks", short: "index.questions", children: queuePages()},
			{href: pagekit.ComparePath, label: "menu.compare"},
			{href: pagekit.ReviewPath, label: "review.title"},
			{href: pagekit.QualityPath, label: "quality.title"},
		}},
		{label: "menu.month", pages: []page{
			{href: reportsPath, label: "menu.month", short: "menu.periodic", periods: localui.AllPeriods, children: []page{
				{href: pagekit.ReissuePath, label: "close.again"},
			}},
			{href: pagekit.SheetPath, label: "hamletsheet.title", periods: localui.Months},
			{href: pagekit.FiguresPath, label: "figures.title", periods: localui.Quarters},
			{href: pagekit.TargetsPath, label: "targets.title", periods: localui.Years},
			{href: pagekit.CourierPath, label: "courier.title", short: "menu.courier"},
		}},
		{label: "menu.data", pages: []page{
			questionsPage(),
			{href: dashboard.Path, label: "menu.atlas", periods: localui.AllPeriods, children: []page{
				{href: dashboard.MapPath, label: "atlas.map"},
				{href: dashboard.ForecastPath, label: "atlas.forecast_title"},
				{href: dashboard.YearbookPath, label: "atlas.yearbook_title"},
			}},
			{href: agencyListsPath, label: "sector.title"},
		}},
		alone(false, s.settings(v)),
	}
}

func (s *station) collaboratorMap(v *localui.Visit) []group {
	return []group{
		alone(true, homePage()),
		alone(true, householdsPage()),
		alone(false, questionsPage()),
		alone(false, page{href: pagekit.RoundsPath, label: "rounds.title"}),
		alone(false, s.settings(v)),
	}
}

// technicianMap is the map of a technician, who cannot read the book.
func (s *station) technicianMap() []group {
	return []group{
		alone(true, page{href: syncPath, label: "menu.sync", also: []string{pagekit.CourierPath}}),
		alone(true, page{href: carePath, label: "menu.care", also: []string{pagekit.FinalizePath, pagekit.ClockPath, damagedPath}}),
		alone(true, page{href: pcpages.Path, label: "pc.title", off: s.o.Maintenance.PC == nil}),
		alone(true, page{href: pagekit.PasswordPath, label: "account.password", off: s.InPractice}),
	}
}

func homePage() page { return page{href: "/", label: "menu.today"} }

func householdsPage() page {
	return page{href: "/dia-ban", label: "menu.areas", also: []string{"/ho", "/nguoi", "/tim"}}
}

func questionsPage() page {
	return page{href: querypages.Path, label: "ask.title", children: []page{
		{href: querypages.SavedPath, label: "ask.library"},
	}}
}

// queuePages returns the pages that list questions about the book. The counter counts each of them.
func queuePages() []page {
	return slices.Concat(
		under("index.persons",
			page{href: duplicatesPath, label: "menu.doubles"},
			page{href: pagekit.KinPath, label: "menu.kin"},
			page{href: pagekit.CouplesPath, label: "couples.title"},
			page{href: pagekit.VisitorsPath, label: "menu.visitors"},
			page{href: missingPath, label: "import.missing"}),
		under("index.events",
			page{href: pagekit.UnmatchedPath, label: "menu.suspense"},
			page{href: pagekit.OverduePath, label: "overdue.title"},
			page{href: pagekit.DoubleCountsPath, label: "menu.twice"},
			page{href: overwrittenPath, label: "overwritten.title"}))
}

func (s *station) settings(v *localui.Visit) page {
	also := []string{pagekit.LeftoverPath, damagedPath, pagekit.FinalizePath, pagekit.PasswordPath} // for those to whom they are not listed
	return page{href: settingsPath, label: "menu.settings", also: also, children: slices.Concat(
		under("index.commune",
			page{href: pagekit.HamletsPath, label: "hamlets.title"},
			page{href: pagekit.PostsPath, label: "posts.title"},
			page{href: "/xa-cu", label: "origins.title"},
			page{href: localui.CommunesPath, label: "communes.title"}),
		under("menu.month",
			page{href: pagekit.SignerPath, label: "signer.title"},
			page{href: pagekit.OpeningPath, label: "opening.title"},
			page{href: pagekit.TotalsPath, label: "totals.title"},
			page{href: pagekit.MethodListsPath, label: "methodlists.title"},
			page{href: pagekit.CircularPath, label: "menu.circular"}),
		under("index.accounts",
			page{href: pagekit.PasswordPath, label: "account.password", off: s.InPractice},
			page{href: "/nguoi-dung", label: "menu.users"},
			page{href: pagekit.SuccessionPath, label: "succession.title"},
			page{href: adminpages.LockPath, label: "lock.title", off: s.o.Lock == nil},
			page{href: adminpages.ConfirmSheetPath, label: "confirmsheet.title", off: s.o.Lock == nil},
			page{href: adminpages.NewSheetPath, label: "newsheet.title", off: s.o.Lock == nil},
			page{href: askpages.LogPath, label: "asklog.title"},
			page{href: pagekit.CasesPath, label: "menu.cases"}),
		under("index.station",
			page{href: syncPath, label: "menu.sync"},
			page{href: syncPath + netview.Path, label: "net.test", off: !s.admin.ManagesUplink()},
			page{href: adminpages.RekeyPath, label: "rekey.title", off: !s.admin.ManagesUplink()},
			page{href: syncPath + "/dia-chi", label: "address.title"},
			page{href: carePath, label: "menu.care"},
			page{href: pagekit.FinalizePath, label: "finalize.title", off: !pagekit.MayWrite(v.User)},
			page{href: pagekit.ClockPath, label: "clock.title"},
			page{href: pcpages.Path, label: "pc.title", off: s.o.Maintenance.PC == nil}))}
}

func under(heading string, pages ...page) []page {
	for i := range pages {
		pages[i].heading = heading
	}
	return pages
}

// openable removes the pages that the user cannot open. It asks the routes, so that no role is stated twice.
func (s *station) openable(v *localui.Visit, pages []page) []page {
	pages = slices.DeleteFunc(pages, func(p page) bool { return p.off || !s.MayOpen(v, p.href) })
	for i := range pages {
		pages[i].children = s.openable(v, pages[i].children)
	}
	return pages
}
