package stationpages

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"sync"

	"tramxa/appliance/fieldwork/forms"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/appliance/rules"
	"tramxa/localui"
)

// station is the pages of a station.
type station struct {
	*localui.Site
	o     Options
	forms map[string]*forms.Form
	month counted

	monthBefore counted

	imports  *intake // a book to be imported; nil: see Options.Lists
	compares *intake // a list held against the book
	doubles  beside[doublesFound]
	prints   printing
	reviews  reviewing
	slips    slipping
	missing  beside[int] // values that imports left out
	visitors beside[int] // temporary residents with an unknown length of stay
	overdue  beside[int] // pregnancies without an end
	latest   beside[[]datedEntry]
	kinOpen  beside[int] // doubtful mothers and spouses

	territoryMu sync.Mutex // held from reading the territory until the entries built on it are recorded
}

// Who may do what. The registrar decides about writing again.
var (
	rolesRead  = []population.Role{population.RoleHead, population.RoleOfficer, population.RoleAuditor, population.RoleCollaborator}
	rolesAll   = []population.Role{population.RoleHead, population.RoleOfficer, population.RoleAuditor}
	rolesWrite = []population.Role{population.RoleHead, population.RoleOfficer}
	rolesHead  = []population.Role{population.RoleHead}
)

// New returns the pages of a station; see Options.
func New(o Options) (http.Handler, error) {
	if o.Book == nil || o.Registrar == nil || o.Status == nil {
		return nil, errors.New("localui: Book, Registrar and Status are required")
	}
	base, err := localui.NewSite(o.Auth, o.Hosts, o.Place, o.SetupCode, o.Practice, o.Log)
	if err != nil {
		return nil, err
	}
	s := &station{Site: base, o: o, forms: forms.BySlug()}
	base.User, base.Found, base.Frame = s.userNow, s.foundHead, s.frameOf
	base.Entered = o.Practice && o.PracticeOf != nil
	s.routes()
	s.practiceRoutes()
	s.careRoutes()
	s.exportRoutes()
	s.paperRoutes()
	s.sectorRoutes()
	s.importRoutes()
	s.compareRoutes()
	s.doublesRoutes()
	s.printRoutes()
	s.reviewRoutes()
	s.healthRoutes()
	s.slipRoutes()
	s.phoneRoutes()
	s.leftRoutes()
	s.circularRoutes()
	s.noticeRoutes()
	s.figuresRoutes()
	s.openingRoutes()
	s.caseRoutes()
	s.targetRoutes()
	s.territoryRoutes()
	s.atlasRoutes()
	s.overdueRoutes()
	s.kinRoutes()
	s.handoverRoutes()
	s.suspenseRoutes()
	s.courierRoutes()
	s.vitalRoutes()
	s.clockRoutes()
	return base.Handler(), nil
}

func (s *station) routes() {
	s.Mux.HandleFunc("GET /live", s.live)
	s.Mux.Handle("GET /cai-dat/", http.RedirectHandler("/", http.StatusSeeOther)) // a tab left from the setup
	s.Handle("GET /{$}", nil, s.home)
	s.Handle("POST "+stepsAt, rolesWrite, s.stepPost)
	s.Handle("GET "+signerAt, rolesWrite, s.signerPage)
	s.Handle("POST "+signerAt, rolesWrite, s.signerPost)
	s.Handle("GET /tim", rolesRead, s.search)
	s.Handle("POST /goi-y", rolesRead, s.suggest)
	s.Handle("GET /ho/{id}", rolesRead, s.household)
	s.Handle("GET /ho/{id}/in", rolesRead, s.householdPaper)
	s.Handle("GET /nguoi/{id}", rolesRead, s.person)
	s.Handle("GET /dia-ban", rolesRead, s.areas)
	s.Handle("GET /bien-dong", rolesAll, s.events)
	s.Handle("GET /thang", rolesAll, s.monthPage)
	s.Handle("GET /thang.csv", rolesAll, s.monthCSV)
	s.Handle("GET /thang.xlsx", rolesAll, s.reportXLSX)
	s.Handle("GET /thang.pdf", rolesAll, s.reportPDF)
	s.Handle("GET "+letterAt, rolesWrite, s.letterPage)
	s.Handle("POST "+letterAt, rolesWrite, s.letterPDF)
	s.Handle("GET /thang/khoa", rolesWrite, s.closePage)
	s.Handle("POST /thang/khoa", rolesWrite, s.closePost)
	s.Handle("GET /ghi", rolesWrite, s.formList)
	s.Handle("GET /ghi/{phieu}", rolesWrite, s.formPage)
	s.Handle("POST /ghi/{phieu}", rolesWrite, s.formPost)
	s.Handle("POST /kiem-tra", rolesWrite, s.checkPost)
	s.Handle("GET /da-luu/{so}", rolesAll, s.savedPage)
	s.Handle("GET /dinh-chinh/{so}", rolesWrite, s.amendPage)
	s.Handle("POST /dinh-chinh/{so}", rolesWrite, s.amendPost)
	s.Handle("GET /huy/{so}", rolesWrite, s.annulPage)
	s.Handle("POST /huy/{so}", rolesWrite, s.annulPost)
	s.Handle("GET /nguoi-dung", rolesHead, s.users)
	s.Handle("POST /nguoi-dung", rolesHead, s.userAdd)
	s.Handle("POST /nguoi-dung/{so}", rolesHead, s.userChange)
	s.Handle("POST /nguoi-dung/{so}/mat-khau", rolesHead, s.userPassword)
	s.Handle("GET "+passwordAt, nil, s.passwordPage)
	s.Handle("POST "+passwordAt, nil, s.passwordPost)
	s.Handle("GET /trang-thai", nil, s.syncPage)
	s.Handle("POST /trang-thai/giay-moi", rolesLine, s.joinPost)
	s.Handle("POST "+filesAt, rolesLine, s.filesPost)
	s.Handle("POST /trang-thai/gui", nil, s.syncNow)
	s.Handle("POST /trang-thai/duong-truyen", rolesLine, s.meteredPost)
}

// view reads the book and returns the first error it met.
func (s *station) view(ctx context.Context, fn func(v *register.View) error) error {
	return s.o.Book.View(ctx, func(v *register.View) error {
		if err := fn(v); err != nil {
			return err
		}
		return v.Err()
	})
}

// userNow is who a login is now: the book says, not the session. The number and
// the login must be of the same user: accounts outlive a book that is put back to
// an older state, and there the number may be given to somebody else.
func (s *station) userNow(ctx context.Context, number uint32, login string) (u population.User, err error) {
	err = s.view(ctx, func(v *register.View) error {
		p := v.User(number)
		if p == nil || p.Disabled || !strings.EqualFold(p.Login, login) {
			return localui.ErrForbidden
		}
		u = *p
		if u.Role == population.RoleCollaborator {
			u.Areas = v.Territory().AreasOf(number)
		}
		return nil
	})
	return u, err
}

// foundHead makes the first account: the head of the station. A book that has
// users already (restored, or its accounts were lost) gives a password to one of
// its heads instead.
func (s *station) foundHead(ctx context.Context, f localui.FirstAccount) error {
	var number uint32
	var known bool
	err := s.view(ctx, func(v *register.View) error {
		known = v.User(1) != nil
		if n := v.UserByLogin(f.Login); n != 0 {
			if u := v.User(n); u != nil && u.Role == population.RoleHead && !u.Disabled {
				number = n
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	if known && number == 0 {
		return &localui.SayError{In: func(w localui.Words) string { return w.Text("first.known") }}
	}
	if number == 0 {
		a, err := s.o.Registrar.Record(ctx, 0, registrar.Command{Entries: []population.Entry{
			population.Tidy(population.UserCreated{Number: 1, Login: f.Login, Name: f.Name, Role: population.RoleHead})}})
		if err != nil {
			return err
		}
		if a.Status != registrar.StatusRecorded {
			return &localui.SayError{In: func(w localui.Words) string { return findingsText(a.Findings, w.Lang) }}
		}
		number = 1
	}
	return s.Auth.Add(ctx, number, f.Login, f.Password)
}

// findingsText puts what rules say in one line.
func findingsText(list []rules.Finding, lang string) string {
	text := ""
	for _, f := range list {
		if text != "" {
			text += "; "
		}
		text += findingText(f, lang)
	}
	return text
}

func findingText(f rules.Finding, lang string) string { return rules.Text(rules.ViDates(f), lang) }
