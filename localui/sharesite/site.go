package sharesite

import (
	"encoding/json"
	"log/slog"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"tramxa/appliance/lib/evidence"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/geo"
	"tramxa/localui"
	"tramxa/localui/sharesite/portal"
	"tramxa/replication/docstore"
	"tramxa/replication/province/agency"
	"tramxa/replication/province/figures"
	"tramxa/replication/province/submissions"
)

// Path is the URL path prefix of the site.
const Path = "/chia-se/"

type site struct {
	office     agency.Service
	store      docstore.Store
	log        *slog.Logger
	pages      *localui.Renderer
	portal     *portal.Portal
	mux        *evidence.Mux
	api        huma.API
	operations []operation

	mu     sync.Mutex
	limits map[string]*tokenLimits // by token
}

// New returns the site's handler. A node should use one handler on all its addresses, so that
// they share the rate limits. Tokens and personal data are never written to log.
func New(o agency.Service, log *slog.Logger) (http.Handler, error) {
	pages, err := localui.SharedRenderer()
	if err != nil {
		return nil, err
	}
	s := &site{office: o, store: o.Hub, log: log, pages: pages, mux: new(evidence.Mux), limits: make(map[string]*tokenLimits)}
	s.addAPI()
	s.addFHIR()
	s.addPages()
	s.addOpenData(portal.Options{
		Now:      o.Now,
		Outlines: func(day population.Date) ([]geo.Shape, error) { return figures.Outlines(o.Hub, day) },
		Name: func() (string, error) {
			land, err := o.Map(o.Today())
			if err != nil {
				return "", err
			}
			return land.Province.Name, nil
		},
	})
	description, err := json.MarshalIndent(s.api.OpenAPI(), "", " ")
	s.mux.HandleFunc("GET "+apiPath+"/openapi.json", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		_, _ = w.Write(description)
	})
	s.addAssets()
	return s, err
}

// NewOpenData returns a site that has only the portal and the open data in store, for the nation's server.
func NewOpenData(store docstore.Store, pages *localui.Renderer, log *slog.Logger) http.Handler {
	s := &site{store: store, log: log, pages: pages, mux: new(evidence.Mux)}
	s.addOpenData(portal.Options{
		Now:  time.Now,
		Name: func() (string, error) { return "Việt Nam", nil },
		Outlines: func(population.Date) ([]geo.Shape, error) {
			return figures.ScopeOutlines(store, nil, submissions.Scope{Level: coverage.Nation})
		},
	})
	s.mux.Handle("GET "+Path+"{$}", http.RedirectHandler(OpenDataPath, http.StatusSeeOther))
	s.addAssets()
	return s
}

func (s *site) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	h := w.Header()
	h.Set("Content-Security-Policy", "default-src 'self'; object-src 'none'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'")
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("Referrer-Policy", "no-referrer")
	h.Set("Cross-Origin-Opener-Policy", "same-origin")
	h.Set("Cache-Control", "no-store")
	s.mux.ServeHTTP(w, r)
}

// Mount returns a handler that routes requests below Path to site and all other requests to others.
func Mount(site, others http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(r.URL.Path+"/", Path) {
			site.ServeHTTP(w, r)
		} else {
			others.ServeHTTP(w, r)
		}
	})
}
