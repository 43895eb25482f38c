package localui

import (
	"cmp"
	"errors"
	"log/slog"
	"net/http"
	"strings"
)

// HelpOptions configures NewHelpHandler.
type HelpOptions struct {
	Place       string
	Addresses   []string // URLs of the pages on the LAN, e.g. "https://192.168.1.10:8443"
	Fingerprint string   // of the certificate, as LANCert.Fingerprint returns it
	Hosts       []string // allowed Host names besides loopback; empty allows all
	// Now, if not nil, replaces Addresses and Fingerprint on each request, for machines whose
	// address may change.
	Now func() (addresses []string, fingerprint string)
	Log *slog.Logger
}

// NewHelpHandler returns the handler for the LAN's plain HTTP port. Its page shows the station's HTTPS
// addresses and certificate fingerprint.
func NewHelpHandler(o HelpOptions) (http.Handler, error) {
	if o.Now == nil && (len(o.Addresses) == 0 || o.Fingerprint == "") {
		return nil, errors.New("localui: HelpOptions needs either Now, or both Addresses and Fingerprint")
	}
	body := func() any {
		b := o
		if o.Now != nil {
			b.Addresses, b.Fingerprint = o.Now()
		}
		return b
	}
	h, err := PublicPage{Page: "help", Place: o.Place, Body: body, Log: o.Log}.Handler()
	if err != nil {
		return nil, err
	}
	return http.HandlerFunc(func(w http.ResponseWriter, q *http.Request) {
		if len(o.Hosts) > 0 && !allowedHost(LowerAll(o.Hosts), q.Host) {
			setHeaders(w.Header())
			http.Error(w, "địa chỉ này không phải của trạm / this address is not the station's", http.StatusMisdirectedRequest)
			return
		}
		h.ServeHTTP(w, q)
	}), nil
}

// PublicPage is a single page with downloadable files that needs neither login nor TLS. It sets
// no cookies and accepts no forms.
type PublicPage struct {
	Page  string // template name; the title is the locale key PAGE.title
	Place string
	Body  func() any
	Files map[string][]byte // certificates, by name
	Log   *slog.Logger
}

// Handler returns a handler that serves the page at / and each file at /NAME.
func (l PublicPage) Handler() (http.Handler, error) {
	r, err := SharedRenderer()
	if err != nil {
		return nil, err
	}
	if l.Log == nil {
		l.Log = slog.New(slog.DiscardHandler)
	}
	mux := http.NewServeMux()
	mux.Handle("GET /static/", r.Assets)
	for name, b := range l.Files {
		mux.HandleFunc("GET /"+name, func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", "application/x-x509-ca-cert")
			_, _ = w.Write(b)
		})
	}
	mux.HandleFunc("GET /{$}", func(w http.ResponseWriter, q *http.Request) {
		lang := cmp.Or(SupportedLanguage(q.URL.Query().Get("lang")), Languages[0])
		other := Languages[0]
		if lang == other {
			other = Languages[1]
		}
		p := Page{Lang: lang, OtherLang: other, LangHref: "?lang=" + other, Place: l.Place, Title: r.Locales[lang].Text(l.Page + ".title"), Body: l.Body()}
		if err := r.Write(w, http.StatusOK, l.Page, p); err != nil {
			l.Log.Error("localui: page failed", "page", l.Page, "error", err)
			http.Error(w, "error", http.StatusInternalServerError)
		}
	})
	return http.HandlerFunc(func(w http.ResponseWriter, q *http.Request) {
		setHeaders(w.Header())
		q.Body = http.MaxBytesReader(w, q.Body, 0)
		mux.ServeHTTP(w, q)
	}), nil
}

// LowerAll returns a copy of list in lower case.
func LowerAll(list []string) []string {
	out := make([]string, len(list))
	for i, s := range list {
		out[i] = strings.ToLower(s)
	}
	return out
}
