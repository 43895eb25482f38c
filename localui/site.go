package localui

import (
	"context"
	"errors"
	"html/template"
	"log/slog"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/text/unicode/norm"

	"tramxa/appliance/access"
	"tramxa/appliance/auth"
	"tramxa/appliance/lib/diskspace"
	"tramxa/appliance/lib/evidence"
	"tramxa/appliance/population"
	"tramxa/appliance/recovery/headreset"
	"tramxa/appliance/registrar"
	"tramxa/localui/formguard"
	"tramxa/localui/guide"
)

// Errors that a Handler returns to select an error page.
var (
	ErrNotFound  = errors.New("no such page")
	ErrForbidden = access.ErrForbidden
	ErrTooLarge  = errors.New("the request body is too large")
	ErrBadInput  = errors.New("invalid input")
	ErrDemo      = errors.New("not available in the demo")
	ErrBusy      = errors.New("temporarily unavailable")
	// ErrNoStation is returned by a Board that does not know the station.
	ErrNoStation = errors.New("no such station")
)

// Site is the base of the station's and the hub's web interface: routing, layout, languages and login.
type Site struct {
	*Renderer
	Auth           *auth.Auth
	hosts          []string
	place          string
	code           string
	Practice       bool
	InPractice     bool // a station's practice commune, entered from the real register
	Log            *slog.Logger
	Mux            *evidence.Mux
	routes         []string                     // the patterns passed to Handle
	roles          map[string][]population.Role // by pattern
	guide          *guide.Book                  // may be nil
	sheet          *headreset.Resetter          // may be nil
	unlocker       Unlocker                     // nil unless the station is locked
	opened         http.Handler                 // see LockedHandler
	presses        formguard.Presses            // of logged-in users
	firstAccountMu sync.Mutex                   // serializes the creation of the first account

	User               func(ctx context.Context, number uint32, login string) (population.User, error) // looks up the current user; ErrForbidden if disabled
	CreateFirstAccount func(ctx context.Context, f FirstAccount) error                                 // creates the first user and account
	HasUsers           func(ctx context.Context) bool                                                  // reports whether the book has users; nil on a hub
	LacksPasswords     func(ctx context.Context) bool                                                  // reports whether a user has no password; nil on a hub
	Frame              func(v *Visit) Frame                                                            // returns the menu and status for a page
	BeforePage         func(r *http.Request, v *Visit)                                                 // runs before each Handler, to prepare what Frame must not compute; may be nil
	AfterLogin         func(next string) string                                                        // returns the page to open instead of next; may be nil

	QRCode func(text string) (template.HTML, error) // draws the request for the province's code; set at a station

	RepairedAt time.Time // when a repair of the journal ended all sessions; zero if none did

	DraftSecret []byte // the keys of the users' drafts derive from it; set at a station

	Accounts Accounts // set on a hub; if nil, Auth and User are used
}

// Accounts authenticates a hub's operators. Their sessions are still stored in Site.Auth.
type Accounts interface {
	Empty() bool
	Login(ctx context.Context, login, password, code, from string) (token string, s auth.Session, err error)
	User(auth.Session) (population.User, error) // auth.ErrSessionEnded if the account changed after login
}

func (s *Site) hasNoAccounts() bool {
	if s.Accounts != nil {
		return s.Accounts.Empty()
	}
	return s.Auth.HasNoAccounts()
}

// key returns "hub."+key if the site is a hub's and that locale key exists, and otherwise key.
func (s *Site) key(key string) string {
	if s.Accounts != nil && s.Locales[Languages[0]]["hub."+key] != "" {
		return "hub." + key
	}
	return key
}

// Frame holds the parts of the layout around a page: menu, search box, status and alert.
type Frame struct {
	Office string // if set, heads the page instead of the program's name and the site's place
	Menu   []MenuItem
	Tabs   []MenuItem // a phone's tabs, if they are not items of Menu's top level
	Search bool
	Pill   Pill
	Alert  Link
	Live   bool
}

// Visit holds the user, session and language of one authenticated HTTP request.
type Visit struct {
	Localizer
	r       *http.Request
	Token   string
	Session auth.Session
	User    population.User
	Scope   Scope         // set by the pages that can show one of several territories
	Picker  *PeriodPicker // set by the pages that can show one of several periods

	renderer *Renderer // set by Reword
}

// Handler serves an authenticated request. A returned error is rendered as an error page with a hint.
type Handler func(w http.ResponseWriter, r *http.Request, v *Visit) error

// NewSite returns a Site with the login, first-account, health and static routes. Add pages
// with Handle.
func NewSite(a *auth.Auth, hosts []string, place, code string, practice bool, log *slog.Logger) (*Site, error) {
	if a == nil {
		return nil, errors.New("localui: Auth is required")
	}
	r, err := SharedRenderer()
	if err != nil {
		return nil, err
	}
	if log == nil {
		log = slog.New(slog.DiscardHandler)
	}
	s := &Site{Renderer: r, Auth: a, place: norm.NFC.String(place), code: code, Practice: practice, Log: log, Mux: new(evidence.Mux),
		roles: make(map[string][]population.Role)}
	for _, h := range hosts {
		s.hosts = append(s.hosts, strings.ToLower(h))
	}
	s.Mux.Handle("GET /static/", s.Assets)
	s.Mux.HandleFunc("GET /healthz", func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write([]byte("ok\n")) })
	s.Mux.HandleFunc("GET /dang-nhap", s.loginPage)
	s.Mux.HandleFunc("POST /dang-nhap", s.loginPost)
	s.Mux.HandleFunc("GET "+sessionPath, s.serveSession)
	s.Mux.HandleFunc("POST "+sessionPath, s.serveSession)
	s.Mux.HandleFunc("POST /dang-xuat", s.logout)
	s.Mux.HandleFunc("GET /bat-dau", s.firstPage)
	s.Mux.HandleFunc("POST /bat-dau", s.firstPost)
	s.Handle("GET "+morePath, nil, s.more)
	s.Handle("/", nil, func(http.ResponseWriter, *http.Request, *Visit) error { return ErrNotFound })
	return s, nil
}

// ServeGuide adds a guide to the site, and a link to it to every page.
func (s *Site) ServeGuide(b *guide.Book) {
	s.guide = b
	s.Mux.Handle("GET "+guide.Prefix, b.Handler(s.Assets.url))
}

// Handler returns the site's handler, wrapped in WithRequestChecks. Until an account exists it
// redirects to the first-account page.
func (s *Site) Handler() http.Handler {
	return siteHandler{s, WithRequestChecks(s.hosts, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !openWithoutAccount(r.URL.Path) && s.hasNoAccounts() {
			if r.URL.Path != sheetPath || !s.needsSheet(r) {
				http.Redirect(w, r, "/bat-dau", http.StatusSeeOther)
				return
			}
		}
		s.Mux.ServeHTTP(w, r)
	}))}
}

type siteHandler struct {
	site *Site
	http.Handler
}

// Routes returns the patterns of the pages that need a login, for tests that visit them all. h must come
// from Site.Handler.
func Routes(h http.Handler) []string { return h.(siteHandler).site.routes }

func openWithoutAccount(path string) bool {
	return path == "/bat-dau" || path == "/healthz" || strings.HasPrefix(path, "/static/") || strings.HasPrefix(path, guide.Prefix)
}

// Handle registers a page that requires login and, if roles is not nil, one of the roles.
func (s *Site) Handle(pattern string, roles []population.Role, h Handler) {
	s.routes, s.roles[pattern] = append(s.routes, pattern), roles
	s.Mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
		lang := Language(w, r)
		if err := ParseForm(r); err != nil {
			s.writeError(w, r, nil, lang, err)
			return
		}
		composeForm(r.PostForm)
		if !s.ownForm(r) {
			s.writeError(w, r, nil, lang, errOtherBook)
			return
		}
		v, err := s.authenticate(w, r, lang)
		if v == nil {
			if err != nil {
				s.writeError(w, r, nil, lang, err)
			}
			return
		}
		if err == nil && roles != nil && !slices.Contains(roles, v.User.Role) {
			err = ErrForbidden
		}
		if err == nil && IsUpload(r) {
			_ = http.NewResponseController(w).SetReadDeadline(time.Now().Add(uploadTimeout)) // on failure, the server's deadline applies
			if r.ContentLength > bodyLimit(r) {
				err = ErrTooLarge // before the upload is read
			}
		}
		if err != nil {
			s.writeError(w, r, v, lang, err)
			return
		}
		page := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			v.r = r
			if s.BeforePage != nil {
				s.BeforePage(r, v)
			}
			if err := h(w, r, v); err != nil {
				s.writeError(w, r, v, lang, err)
			}
			if r.Method == http.MethodPost && !s.Auth.SessionValid(v.Token) {
				formguard.Of(r).EndsLogin()
			}
		})
		formguard.Of(r).Serve(w, r, &s.presses, page, s.Mux)
	})
}

// MayOpen reports whether Handle has registered a page at href that admits the user's role.
func (s *Site) MayOpen(v *Visit, href string) bool {
	path, _, _ := strings.Cut(href, "?")
	_, pattern := s.Mux.Handler(&http.Request{Method: http.MethodGet, URL: &url.URL{Path: path}})
	roles, ok := s.roles[pattern]
	return ok && pattern != "/" && (roles == nil || slices.Contains(roles, v.User.Role))
}

// ParseForm parses the request's form. It returns ErrTooLarge or ErrBadInput on failure.
func ParseForm(r *http.Request) error { return BodyError(r.ParseForm()) }

// composeForm converts a form's values to NFC. Some Vietnamese keyboards type a letter and its
// marks as separate characters.
func composeForm(form url.Values) {
	for _, values := range form {
		for i := range values {
			values[i] = norm.NFC.String(values[i])
		}
	}
}

// Show renders the template name in the site's layout and sends it.
func (s *Site) Show(w http.ResponseWriter, v *Visit, status int, name, title string, body any) error {
	return s.Write(w, status, name, s.Page(v, title, body))
}

// Page returns the template data for a logged-in user, including the site's Frame.
func (s *Site) Page(v *Visit, title string, body any) Page {
	p := s.anonymousPage(v.r, v.Lang, title, body)
	p.User = userView{Number: v.User.Number, Login: v.User.Login, Name: v.User.Name, Session: v.Session.Login}
	p.renderer, p.Scope, p.draftSecret = v.renderer, v.Scope, s.DraftSecret
	f := s.Frame(v)
	p.Office, p.Menu, p.Search, p.Pill, p.Live, p.Alert = f.Office, f.Menu, f.Search, f.Pill, f.Live, f.Alert
	p.Tabs, p.Picker = f.Tabs, v.Picker
	p.MarkMenu(v.r.URL.Path)
	keepPeriod(p.Menu, v.Picker)
	keepPeriod(p.Tabs, v.Picker)
	p.More = slices.ContainsFunc(p.Menu, func(item MenuItem) bool { return !item.Tab })
	return p
}

func (s *Site) anonymousPage(r *http.Request, lang, title string, body any) Page {
	other := Languages[0]
	if lang == other {
		other = Languages[1]
	}
	q := r.URL.Query()
	q.Set("lang", other)
	href := r.URL.Path + "?" + q.Encode()
	if r.Method != http.MethodGet {
		href = "/?lang=" + other
	}
	p := Page{Lang: lang, OtherLang: other, LangHref: href, Title: title, Place: s.place, Practice: s.Practice, Entered: s.InPractice, Body: body}
	if s.guide != nil {
		p.Guide = s.guide.URL(r.URL.Path)
	}
	return p
}

// writeError shows the error page for err. v is nil if the request has not been authenticated.
func (s *Site) writeError(w http.ResponseWriter, r *http.Request, v *Visit, lang string, err error) {
	status, key := http.StatusInternalServerError, "internal"
	switch {
	case errors.Is(err, ErrNotFound), errors.Is(err, ErrNoStation):
		status, key = http.StatusNotFound, "not_found"
	case errors.Is(err, ErrForbidden):
		status, key = http.StatusForbidden, "forbidden"
	case errors.Is(err, ErrDemo):
		status, key = http.StatusForbidden, "demo"
	case BodyError(err) == ErrTooLarge:
		status = http.StatusRequestEntityTooLarge
	case errors.Is(err, errOtherUser):
		status, key = http.StatusConflict, "other_user"
	case errors.Is(err, errOtherBook):
		status, key = http.StatusConflict, "other_book"
	case errors.Is(err, ErrBadInput), errors.Is(err, access.ErrPurpose):
		status, key = http.StatusBadRequest, "bad_input"
	case diskspace.IsFull(err):
		status, key = StatusDiskFull, "disk_full"
	case errors.Is(err, ErrBusy), errors.Is(err, context.Canceled), errors.Is(err, context.DeadlineExceeded):
		status, key = http.StatusServiceUnavailable, "busy"
	default:
		// Internal errors go to the log, not to the page. They must not contain personal data.
		s.Log.Error("localui: page failed", "method", r.Method, "page", r.Pattern, "error", err)
	}
	l := s.Locales[lang]
	body := ErrorPageData{Title: l.Text(s.key("problem." + key)), Hint: l.Text(s.key("problem." + key + ".hint"))}
	switch {
	case status == http.StatusRequestEntityTooLarge:
		body = Localizer{l, lang}.TooLarge(r)
	case key == "forbidden" && v != nil && v.User.Role == population.RoleCollaborator:
		body.Hint = l.Text("problem.forbidden.area")
	}
	body.AtHome = r.URL.Path == "/"
	p := s.anonymousPage(r, lang, body.Title, body)
	if v != nil {
		p = s.Page(v, body.Title, body)
	}
	if err := s.Write(w, status, "problem", p); err != nil {
		http.Error(w, body.Title, status)
	}
}

// ErrorPageData is the data of an error page.
type ErrorPageData struct {
	Title, Hint string
	AtHome      bool // the home page itself failed
}

// errOtherBook means that a form of the practice register was posted to the real one, or the reverse.
var errOtherBook = errors.New("the form was opened before a switch between the real and the practice register")

// IsForbidden reports whether err is registrar.ErrForbidden.
func IsForbidden(err error) bool { return errors.Is(err, registrar.ErrForbidden) }

// more serves the full menu as a page, because the layout shows only four tabs on a phone.
func (s *Site) more(w http.ResponseWriter, _ *http.Request, v *Visit) error {
	return s.Show(w, v, http.StatusOK, "more", v.Text("menu.all"), nil)
}

// Caller returns the visit's user as the caller of an action.
func (v *Visit) Caller() access.Caller { return access.As(v.User) }
