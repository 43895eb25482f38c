package setuppages

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"tramxa/appliance/clock"
	"tramxa/appliance/lib/evidence"
	"tramxa/appliance/population"
	"tramxa/localui"
	"tramxa/localui/netview"
	"tramxa/localui/pcpages"
)

// setup is the handler and state of the setup wizard.
type setup struct {
	*localui.Renderer
	o       Options
	mux     *evidence.Mux
	access  remoteAccess
	test    localui.Task // of the disk
	restore localui.Task // restore of a backup
	opened  sync.Once

	mu        sync.Mutex // guards the fields below; held while Finish runs
	state     setupState
	password  string // the head's, until Finish; never saved
	done      bool
	restored  bool            // the station was restored, not created
	sheet     RecoveryInput   // last input of a recovery; never saved
	typedAt   time.Time       // when sheet was last sent
	stolen    bool            // the restore registers new keys; never saved
	noSheet   bool            // it needs no old sheet; never saved
	outcome   Outcome         // of the last recovery or preview
	tried     map[string]bool // IDs of the copies that were listed with its failure
	district  string          // name of the district server that was created instead of a station
	recoverer string          // the cookie of the browser that has sent sheet
	left      bool            // the user has left the last page
}

// setupVisit is one request for a page of the setup.
type setupVisit struct {
	localui.Localizer
	w          http.ResponseWriter
	r          *http.Request
	faults     map[string]string // error message by field
	firstFault string            // the field that gets the focus
	network    *netview.Result   // why the hub is unreachable; may be nil
	status     int               // 0 means 200, or 422 with field errors
}

// fieldError records an error for a field. Only the first per field is shown.
func (v *setupVisit) fieldError(field, key string, args ...any) {
	v.fieldErrorText(field, v.Text(key, args...))
}

func (v *setupVisit) fieldErrorText(field, text string) {
	if v.faults == nil {
		v.faults, v.firstFault = make(map[string]string), field
	}
	if v.faults[field] == "" {
		v.faults[field] = text
	}
}

func (v *setupVisit) fieldValue(field, was string) string {
	if v.r.PostForm.Has(field) {
		return v.r.PostForm.Get(field)
	}
	return was
}

func (v *setupVisit) sent(field string) string { return strings.TrimSpace(v.r.PostForm.Get(field)) }

// New returns the setup's handler. Each step is at /cai-dat/STEP:
//
//	ngon-ngu     POST language
//	don-vi       GET tinh, q, ma · POST unit, unit_name (optional if in the list), place
//	dong-ho      POST date (dd/mm/yyyy), time (hh:mm), shown (as the page gave it)
//	may          POST; /cai-dat/may/thu POST starts the disk test
//	noi-tinh     POST station, mint, hub (comma-separated), pin, later; /cai-dat/noi-tinh/tep POST file (multipart), /cai-dat/noi-tinh/usb POST id
//	truong-tram  POST name, login, password, again
//	phieu        POST group1, group2, with a lock up to group5; the sheet is /cai-dat/phieu.pdf
//	du-lieu      POST data (empty, practice, import), drive (optional): calls Finish
//	xong         POST /cai-dat/mo opens the station's home page
//	khoi-phuc    POST id, code, station, hub, metered, viec (xem): recovers a station; /cai-dat/mo then takes login, password, again
//	giay-moi     POST code, hub or picture (multipart): an invitation fills don-vi and noi-tinh
//	tu-tinh      POST station, code, hub, metered: restores a station from the hub
//	khu-vuc      POST code, hub, metered or file (multipart): creates a district server
//
// The last three also take proxy, proxy_user and proxy_password.
//
// Valid input gets a 303 to the next step, invalid input a 422 with messages next to the
// fields. Remote clients must first POST code to /cai-dat/ma.
func New(o Options) (http.Handler, error) {
	if !o.OnlyRecovery && (o.Load == nil || o.Save == nil || o.Finish == nil || o.Recovery == nil) {
		return nil, errors.New("setuppages: Load, Save, Finish and Recovery are required")
	}
	if o.Log == nil {
		o.Log = slog.New(slog.DiscardHandler)
	}
	if o.Clock == nil {
		o.Clock = func() (time.Time, bool) { return time.Now(), false }
	}
	r, err := localui.SharedRenderer()
	if err != nil {
		return nil, err
	}
	s := &setup{Renderer: r, o: o, mux: new(evidence.Mux), access: remoteAccess{code: o.SetupCode}}
	if err := s.load(); err != nil {
		return nil, err
	}
	s.routes()
	return localui.WithRequestChecks(localui.LowerAll(o.Hosts), http.HandlerFunc(s.serve)), nil
}

// load reads the saved state. It discards an invalid one, so that the setup can always proceed.
func (s *setup) load() error {
	if s.o.OnlyRecovery {
		return nil
	}
	b, err := s.o.Load()
	if err != nil {
		return err
	}
	if s.state, err = parseSetup(b); err != nil {
		s.o.Log.Warn("setup: discarding invalid saved state", "error", err)
		s.state = setupState{Version: setupVersion}
	}
	if len(b) == 0 || err != nil {
		s.state.Known.merge(s.o.Prefill)
	}
	return nil
}

func (s *setup) save() error {
	b, err := json.Marshal(s.state)
	if err != nil {
		return err
	}
	return s.o.Save(b)
}

func (s *setup) routes() {
	evidence.Declare(codeRoute)
	s.mux.Handle("GET /static/", s.Assets)
	s.mux.HandleFunc("GET /healthz", func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write([]byte("setup\n")) })
	s.handle("GET /{$}", s.toOpenStep)
	s.handle("GET /cai-dat", s.toOpenStep)
	s.handle("GET "+localui.ImportPath, s.toOpenStep) // requested while the station opens
	s.handle("GET /cai-dat/{$}", s.toOpenStep)
	s.handle("GET /cai-dat/{buoc}", s.stepPage)
	s.handle("POST /cai-dat/{buoc}", s.stepPost)
	s.handle("POST /cai-dat/may/thu", s.testPost)
	s.handle("GET /cai-dat/may.pdf", s.machinePDF)
	s.handle("POST /cai-dat/noi-tinh/tep", s.filePost)
	s.handle("POST /cai-dat/noi-tinh/usb", s.usbPost)
	s.handle("GET /cai-dat/phieu.pdf", s.sheetPDF)
	s.handle("GET /cai-dat/ap-phich.pdf", s.posterPDF)
	s.handle("GET /cai-dat/khoi-phuc", s.restorePage)
	s.handle("POST /cai-dat/khoi-phuc", s.restorePost)
	s.enrollmentRoutes()
	if s.o.PC != nil {
		s.mux.HandleFunc("GET /cai-dat"+pcpages.Path, s.pcPage)
		s.mux.HandleFunc("POST /cai-dat"+pcpages.Path, s.pcPage)
	}
	s.handle("POST /cai-dat/mo", s.openPost)
	s.handle("/", func(*setupVisit) error { return localui.ErrNotFound })
}

// handle registers a page that runs under s.mu, so that the second post of a double click sees
// the effects of the first.
func (s *setup) handle(pattern string, h func(v *setupVisit) error) {
	s.mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
		err := parseSetupForm(r) // before locking, so that a slow client blocks no others
		s.mu.Lock()
		defer s.mu.Unlock()
		v := &setupVisit{w: w, r: r, Localizer: s.wordsFor(w, r)}
		if time.Since(s.typedAt) > secretLife {
			s.sheet.Code = ""
		}
		if err == nil {
			err = h(v)
		}
		if err != nil {
			s.writeError(v, err)
		}
	})
}

func parseSetupForm(r *http.Request) error {
	if !strings.HasPrefix(r.Header.Get("Content-Type"), "multipart/form-data") {
		return localui.ParseForm(r)
	}
	if err := r.ParseMultipartForm(localui.MaxBody); err != nil {
		return localui.BodyError(err)
	}
	for _, files := range r.MultipartForm.File {
		if files[0].Size > localui.UploadLimit(r.URL.Path) {
			return localui.ErrTooLarge
		}
	}
	return nil
}

// wordsFor returns the localizer for the language chosen in the browser, or else in the setup.
func (s *setup) wordsFor(w http.ResponseWriter, r *http.Request) localui.Localizer {
	lang := localui.Language(w, r)
	if _, err := r.Cookie(localui.LangCookie); err != nil && localui.SupportedLanguage(r.URL.Query().Get("lang")) == "" {
		lang = cmp.Or(s.state.Language, s.state.Known.Language, lang)
	}
	return localui.Localizer{Locale: s.Locales[lang], Lang: lang}
}

// serve admits loopback and authorized clients and asks all others for the setup code.
func (s *setup) serve(w http.ResponseWriter, r *http.Request) {
	if s.o.OnlyRecovery && !slices.Contains([]string{RecoveryPath, theftPath, "/cai-dat/xong", "/cai-dat/mo", "/cai-dat/ap-phich.pdf"}, r.URL.Path) {
		http.Redirect(w, r, RecoveryPath, http.StatusSeeOther)
		return
	}
	open := r.URL.Path == "/healthz" || strings.HasPrefix(r.URL.Path, "/static/")
	if open || localui.IsLoopback(r) || s.access.authorized(r) {
		s.mux.ServeHTTP(w, r)
		return
	}
	s.mu.Lock()
	v := &setupVisit{w: w, r: r, Localizer: s.wordsFor(w, r)}
	s.mu.Unlock()
	if err := s.codePage(v); err != nil {
		s.writeError(v, err)
	}
}

func (s *setup) toOpenStep(v *setupVisit) error {
	if s.left {
		return s.opening(v)
	}
	if s.o.Prefill.Invitation != "" && s.state.Language == "" {
		v.redirect("giay-moi")
		return nil
	}
	v.redirect(s.openStep(v.r.Context()))
	return nil
}

func (v *setupVisit) redirect(slug string) {
	http.Redirect(v.w, v.r, "/cai-dat/"+slug, http.StatusSeeOther)
}

// now returns the PC's time with the user's correction, in Vietnamese time.
func (s *setup) now() time.Time {
	now, _ := s.o.Clock()
	at, ok := s.state.Clock.corrected(now)
	if !ok {
		at = now
	}
	return at.In(clock.Country)
}

func (s *setup) today() population.Date { return population.DateOf(s.now()) }

func (s *setup) show(v *setupVisit, name, title string, b setupBody) error {
	b.Faults, b.FirstFault = v.faults, v.firstFault
	b.Stolen, b.NoSheet = s.stolen, s.noSheet
	b.Invites, b.Returns = s.o.LookupInvitation != nil, s.o.LookupRekey != nil
	b.Districts, b.BadSeed = s.o.CreateDistrict != nil, s.o.SeedProblem
	b.OnTool = s.o.OnTool
	b.PC, b.Tethered = s.o.PC != nil, s.tethered()
	b.Network, b.Proxy = v.network, s.o.Proxy
	b.fill(v)
	status := v.status
	if status == 0 {
		status = http.StatusOK
		if len(v.faults) > 0 {
			status = http.StatusUnprocessableEntity
		}
	}
	return s.Write(v.w, status, name, s.page(v, title, b))
}

// page returns the template data, which has no user and no menu.
func (s *setup) page(v *setupVisit, title string, body any) localui.Page {
	other := localui.Languages[0]
	if v.Lang == other {
		other = localui.Languages[1]
	}
	href := "/cai-dat/?lang=" + other
	if v.r.Method == http.MethodGet {
		q := v.r.URL.Query()
		q.Set("lang", other)
		href = v.r.URL.Path + "?" + q.Encode()
	}
	return localui.Page{Lang: v.Lang, OtherLang: other, LangHref: href, Title: title, Place: cmp.Or(s.state.Place, v.Text("setup.title")), Body: body}
}

// writeError sends the error page for an error that belongs to no field.
func (s *setup) writeError(v *setupVisit, err error) {
	status, title, hint := http.StatusInternalServerError, "setup.failed", "setup.failed.hint"
	switch {
	case errors.Is(err, localui.ErrNotFound):
		status, title, hint = http.StatusNotFound, "problem.not_found", "setup.not_found.hint"
	case errors.Is(err, localui.ErrTooLarge):
		status = http.StatusRequestEntityTooLarge
	case errors.Is(err, localui.ErrBadInput):
		status, title, hint = http.StatusBadRequest, "problem.bad_input", "problem.bad_input.hint"
	case errors.Is(err, context.Canceled), errors.Is(err, context.DeadlineExceeded):
		status, title, hint = http.StatusServiceUnavailable, "problem.busy", "problem.busy.hint"
	default:
		s.o.Log.Error("setup: page failed", "method", v.r.Method, "page", v.r.Pattern, "error", err)
	}
	body := localui.ErrorPageData{Title: v.Text(title), Hint: v.Text(hint)}
	if status == http.StatusRequestEntityTooLarge {
		body = v.TooLarge(v.r)
	}
	if err := s.Write(v.w, status, "problem", s.page(v, body.Title, body)); err != nil {
		http.Error(v.w, body.Title, status)
	}
}
