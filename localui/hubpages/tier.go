package hubpages

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"time"

	"tramxa/appliance/auth"
	"tramxa/appliance/reporting/coverage"
	"tramxa/localui"
	"tramxa/localui/guide"
	"tramxa/replication/docstore"
	"tramxa/replication/province/access"
	"tramxa/replication/province/staff"
	"tramxa/replication/province/submissions"
)

// TierOptions configures the pages of a district's or the nation's server.
type TierOptions struct {
	Level coverage.Level // District or Nation
	// Scopes returns the territories that the pages can show, starting with the whole. It is called once
	// for each request. A district has only one; for the nation see submissions.Archive.Scopes.
	Scopes func(context.Context) ([]submissions.Scope, error)
	Store  docstore.Store // holds the accounts, the audit log, the outlines and the open data
	Auth   *auth.Auth
	Staff  *staff.Service  // on Store and Auth; its Maintain must be called regularly
	Access *access.Service // confirms access after a restore; may be nil

	Place     string // the server's name, in the header of every page and as the sender of its reports
	Hosts     []string
	SetupCode string
	Practice  bool
	Now       func() time.Time // defaults to time.Now
	Log       *slog.Logger

	LostAccounts bool // the accounts were lost, which the page of the first account says

	Pill  func(*localui.Visit) localui.Pill // the status badge; may be nil
	Pages []Page                            // the server's own pages; see also Tier.Add
}

// A Page is a page that a server adds to its Tier. Its place in the menu is in siteMap.
type Page struct {
	Pattern string // of http.ServeMux, such as "GET /tram"
	Need    staff.Permission
	Handler localui.Handler
}

// A Tier is the site of a district or of the nation. It has the hub's pages for accounts, the audit log and
// figures, and reads the figures from summaries.
type Tier struct {
	*localui.Site
	h *hubPages
}

// NewTier returns the site of a district or of the nation.
func NewTier(o TierOptions) (*Tier, error) {
	if o.Scopes == nil || o.Store == nil || o.Staff == nil || o.Level != coverage.District && o.Level != coverage.Nation {
		return nil, errors.New("hubpages: Level, Scopes, Store and Staff are required")
	}
	if o.Now == nil {
		o.Now = time.Now
	}
	site, err := localui.NewSite(o.Auth, o.Hosts, o.Place, o.SetupCode, o.Practice, o.Log)
	if err != nil {
		return nil, err
	}
	site.Renderer = site.Reworded("tier", string(o.Level))
	site.HasUsers = func(context.Context) bool { return o.LostAccounts }
	h := &hubPages{Site: site, o: Options{Place: o.Place, Now: o.Now, Staff: StaffOptions{Office: o.Staff, Access: o.Access}}, store: o.Store, scopes: o.Scopes, tier: &o,
		needs: make(map[string]right)}
	h.addAccounts()
	h.addRestored()
	h.addReports()
	h.addFigures()
	h.addRounds()
	if o.Level == coverage.Nation {
		h.addNationalOpenData()
		site.ServeGuide(guide.Nation)
	} else {
		site.ServeGuide(guide.District)
	}
	t := &Tier{site, h}
	t.Add(o.Pages...)
	return t, nil
}

// Add adds pages to the site. It must not be called once the site is being served.
func (t *Tier) Add(pages ...Page) {
	for _, p := range pages {
		t.h.handle(p.Pattern, p.Need, p.Handler)
	}
}

// Handler returns the site's handler.
func (t *Tier) Handler() Handler { return Handler{t.Site.Handler(), t.h.patterns, t.h} }

// May reports whether the user has a permission.
func (t *Tier) May(v *localui.Visit, need staff.Permission) bool { return t.h.may(v, need) }

// Actor returns the user for an action, which writes the request's audit log entry.
func (t *Tier) Actor(r *http.Request, v *localui.Visit) staff.Actor { return actorOf(r, v) }
