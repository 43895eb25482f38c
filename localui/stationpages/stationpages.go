// Package stationpages assembles a station's web site: the login, the site map, and the pages of the
// packages below it. It does not import the hub.
//
//	homepages       home page, tasks, notices, lessons
//	bookpages       search, households, persons, events, exports, A0 sheets
//	formpages       recording, amending and annulling entries; certificates
//	slippages       collaborators' monthly slips and phones
//	movepages       moving slips and unmatched moves
//	importpages     importing and comparing lists
//	checkpages      duplicates, kin, temporary residents, reviews
//	roundpages      rounds: rolls, answers, results
//	territorypages  hamlets, areas, collaborators
//	paypages        the collaborators' pay
//	reportpages     reports, signing, figures, dashboard, circulars
//	askpages        free questions and their lists
//	adminpages      users, sync, backups, updates, clock, data requests
//
// Package pagekit holds what they share, and pagetest starts a station for their tests. Each package
// embeds its own templates and texts. The tests of homepages and pagekit are in this directory.
package stationpages

import (
	"cmp"
	"crypto/rand"
	"embed"
	"errors"
	"net/http"

	"tramxa/appliance/access"
	"tramxa/appliance/fieldwork/forms"
	"tramxa/appliance/fieldwork/round"
	"tramxa/appliance/fieldwork/worklist"
	"tramxa/appliance/reporting/query"
	"tramxa/localui"
	"tramxa/localui/guide"
	"tramxa/localui/printout"
	"tramxa/localui/stationpages/adminpages"
	"tramxa/localui/stationpages/askpages"
	"tramxa/localui/stationpages/bookpages"
	"tramxa/localui/stationpages/checkpages"
	"tramxa/localui/stationpages/formpages"
	"tramxa/localui/stationpages/homepages"
	"tramxa/localui/stationpages/importpages"
	"tramxa/localui/stationpages/movepages"
	"tramxa/localui/stationpages/pagekit"
	"tramxa/localui/stationpages/paypages"
	"tramxa/localui/stationpages/reportpages"
	"tramxa/localui/stationpages/roundpages"
	"tramxa/localui/stationpages/slippages"
	"tramxa/localui/stationpages/territorypages"
)

//go:embed templates/*.html locale
var files embed.FS

func init() { localui.RegisterTemplates(files) }

// station serves the parts of the station's site that belong to no page package, such as login and menu.
type station struct {
	*pagekit.Station
	o     Options
	admin *adminpages.Pages
	ask   *askpages.Pages
	moves *movepages.Pages

	counter *counter
}

// New returns the pages of a station; see Options.
func New(o Options) (http.Handler, error) {
	if o.Book == nil || o.Registrar == nil || o.Status == nil {
		return nil, errors.New("stationpages: Options.Book, Registrar and Status are required")
	}
	site, err := localui.NewSite(o.Auth, o.Hosts, o.Place, o.SetupCode, o.Practice || o.Demo, o.Log)
	if err != nil {
		return nil, err
	}
	site.InPractice = o.Practice && o.PracticeOf != nil
	site.ServeGuide(guide.Station)
	if o.Worklists == nil {
		o.Worklists = worklist.NewKeeper(o.Book, nil, o.Log)
	}
	kit := &pagekit.Station{
		Site:          site,
		Book:          o.Book,
		Registrar:     o.Registrar,
		Worklists:     o.Worklists,
		Forms:         forms.BySlug(),
		Place:         o.Place,
		Rolls:         cmp.Or(o.Rolls, &round.Rolls{Ask: query.SubjectIDs}),
		Status:        o.Status,
		Access:        o.Access,
		HeadCode:      o.HeadCode,
		Communes:      o.Communes,
		Province:      cmp.Or[pagekit.Province](o.Province, pagekit.NoProvince{}),
		FinalizeState: func() pagekit.FinalizeState { return pagekit.FinalizeDone },
	}
	if i := o.Maintenance.Installation; i != nil {
		kit.FinalizeState = i.FinalizeState
	}

	book := &bookpages.Pages{Station: kit}
	imports := &importpages.Pages{Station: kit, Lists: o.Lists, Slips: o.Slips}
	territory := &territorypages.Pages{Station: kit}
	pay := &paypages.Pages{Station: kit}
	moves := &movepages.Pages{Station: kit, SignSlip: o.SignSlip, Unmatched: o.Unmatched}
	checks := &checkpages.Pages{Station: kit, BookPages: book}
	slips := &slippages.Pages{Station: kit, TerritoryPages: territory, Slips: o.Slips, Phones: o.Phones}
	entry := &formpages.Pages{Station: kit, CheckPages: checks, ImportPages: imports, MovePages: moves, SlipPages: slips}
	admin := &adminpages.Pages{Station: kit, TerritoryPages: territory, Maintenance: o.Maintenance, Clock: o.Clock, Courier: o.Courier,
		Uplink: o.Uplink, Leftovers: o.Leftovers, Newer: o.Newer, Losses: o.Losses, Lock: o.Lock, Checker: o.Checker, Changed: o.Changed}
	reports := &reportpages.Pages{Station: kit, AdminPages: admin, CheckPages: checks, ImportPages: imports, SlipPages: slips,
		Documents: o.Documents, Circulars: o.Circulars}
	ask := &askpages.Pages{Station: kit, Questions: o.Questions, QueryLog: o.QueryLog, HamletPoints: reports.HamletPoints}
	rounds := &roundpages.Pages{Station: kit, ImportPages: imports}
	home := &homepages.Pages{Station: kit, RoundPages: rounds, AdminPages: admin, CheckPages: checks, ImportPages: imports, MovePages: moves,
		ReportPages: reports, SlipPages: slips, Notices: o.Notices, HeadReset: o.HeadReset, HasPractice: o.PracticeOf != nil}
	if o.QueryLog != nil {
		book.Accesses = o.QueryLog.AccessHistory
	}
	if o.Lists != nil {
		entry.Uploads = o.Lists.Uploads
		territory.Uploads = o.Lists.Uploads
		territory.Layouts = o.Lists.Memory
	}
	if o.Phones != nil {
		admin.PhonePost, rounds.Phones = o.Phones.Post, o.Phones.Post
	}
	// These callbacks avoid import cycles.
	kit.LevelErrorPage = admin.ShowFinalizeRequired
	kit.DamagedSlipPage = admin.ShowDamagedSlip
	moves.ShowArrivalForm = entry.ShowArrivalForm
	book.SlipNote = moves.HouseholdSlipNote
	book.MoveTodos = moves.PersonTodos
	for _, pages := range []interface{ Routes() }{book, imports, territory, pay, moves, checks, entry, admin, slips, reports, ask, rounds, home} {
		pages.Routes()
	}

	s := &station{Station: kit, o: o, admin: admin, ask: ask, moves: moves}
	book.FindPages = s.findPages
	s.Handle("GET "+checksPath, access.WholeBook, s.checksPage)
	s.Handle("GET "+settingsPath, access.Read, s.settingsPage)
	site.User = s.currentUser
	site.HasUsers = s.hasUsers
	site.CreateFirstAccount = s.createFirstAccount
	site.Frame = s.frameOf
	s.counter = &counter{Station: kit, checks: checks, moves: moves, reports: reports, slips: slips}
	site.BeforePage = s.counter.beforePage
	site.Mux.Handle("GET /cai-dat/", http.RedirectHandler("/", http.StatusSeeOther)) // a tab left open from the setup
	site.LacksPasswords = admin.LacksPasswords
	site.RepairedAt, site.DraftSecret = o.RepairedAt, o.DraftSecret
	if site.DraftSecret == nil {
		site.DraftSecret = []byte(rand.Text())
	}
	s.practiceRoutes()
	if o.HeadReset != nil {
		site.QRCode = printout.QRSVG
		site.ServeHeadReset(o.HeadReset)
	}
	return site.Handler(), nil
}
