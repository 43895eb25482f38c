package hubpages

import (
	"context"
	"embed"
	"errors"
	"net/http"
	"strings"
	"sync/atomic"
	"time"

	"tramxa/localui"
	"tramxa/localui/guide"
	"tramxa/localui/qualitypages"
	"tramxa/replication/docstore"
	"tramxa/replication/nation/matching"
	"tramxa/replication/province/opendata"
	"tramxa/replication/province/paperentry"
	"tramxa/replication/province/submissions"
)

//go:embed templates/*.html locale
var pageFiles embed.FS

func init() { localui.RegisterTemplates(pageFiles) }

type hubPages struct {
	*localui.Site
	o        Options
	patterns []string
	needs    map[string]right // of the GET patterns, by path
	province atomic.Pointer[cachedName]

	// store and scopes are nil on a hub node without the replicated state.
	store  docstore.Store
	scopes func(context.Context) ([]submissions.Scope, error)

	tier   *TierOptions       // nil on a hub
	nation *opendata.Nation   // nil below the nation
	paper  *paperentry.Office // nil if the server takes no paper reports

	matcher         *matching.Matcher // nil below the nation
	pendingOutlines localui.PendingUploads
}

// A Handler serves the pages of a hub node, district or nation.
type Handler struct {
	http.Handler
	Patterns []string // of the pages that need a login

	pages *hubPages
}

// New returns the Handler for a hub node's pages.
func New(o Options) (http.Handler, error) {
	if o.Board == nil {
		return nil, errors.New("hubpages: Board is required")
	}
	if o.Now == nil {
		o.Now = time.Now
	}
	base, err := localui.NewSite(o.Auth, o.Hosts, o.Place, o.SetupCode, o.Practice, o.Log)
	if err != nil {
		return nil, err
	}
	base.ServeGuide(guide.Hub)
	h := &hubPages{Site: base, o: o, needs: make(map[string]right)}
	if o.Hub != nil {
		whole := []submissions.Scope{{Source: submissions.FromHub(o.Hub)}}
		h.store, h.scopes = o.Hub, func(context.Context) ([]submissions.Scope, error) { return whole, nil }
	}
	for _, add := range []func(){h.addStaff, h.addMonths, h.addFigures, h.addQuestions, h.addMovers, h.addStations, h.addSharing, h.addSigners, h.addRounds} {
		add()
	}
	if o.Hub != nil {
		h.addPaper(paperentry.AtHub(o.Hub))
	}
	if o.Hub != nil {
		quality := &qualitypages.Pages{Site: base, Hub: o.Hub, Actor: actorOf, May: h.may, FirstMonth: firstMonth, DefaultMonth: h.defaultMonth}
		quality.Register(h.handle)
	}
	if o.Courier != nil {
		h.handle("GET "+localui.CourierUploadPath, manage, h.courierPage)
		h.handle("POST "+localui.CourierUploadPath, manage, h.courierPost)
	}
	if o.Releases != nil {
		h.handle("GET /phat-hanh", seeWork, h.releases)
		h.handle("POST /phat-hanh", manage, h.releaseSet)
	}
	if o.Trust != nil {
		trust, err := o.Trust.Handler()
		if err != nil {
			return nil, err
		}
		h.Mux.Handle("GET "+TrustPath, http.StripPrefix(strings.TrimSuffix(TrustPath, "/"), trust))
	}
	site := h.withSetup()
	return Handler{site, h.patterns, h}, nil
}
