// Package nationpages adds the nation's own pages to the site that it shares with hubs and districts: the
// status of provinces and database servers, the regions, and the page that is shown while PostgreSQL is down.
package nationpages

import (
	"embed"
	"errors"
	"net/http"
	"strings"
	"time"

	"tramxa/appliance/lib/check"
	"tramxa/appliance/lib/i18n"
	"tramxa/localui"
	"tramxa/localui/guide"
	"tramxa/localui/hubpages"
	"tramxa/replication/nation"
	"tramxa/replication/province/staff"
)

//go:embed templates/*.html locale
var pageFiles embed.FS

func init() { localui.RegisterTemplates(pageFiles) }

// Options holds what the pages show.
type Options struct {
	Store   *nation.Store
	Figures *nation.Figures
	Now     func() time.Time
	Checks  func() check.List
}

type pages struct {
	*hubpages.Tier
	o Options
}

const (
	statusPath  = "/trang-thai"
	regionsPath = "/vung"
)

// Add adds the pages to t and returns the handler of the whole site.
func Add(t *hubpages.Tier, o Options) http.Handler {
	p := &pages{t, o}
	t.Add(
		hubpages.Page{Pattern: "GET " + statusPath, Need: staff.SeeOperations, Handler: p.status},
		hubpages.Page{Pattern: "POST " + statusPath + "/khoa", Need: staff.Manage, Handler: p.acceptKey},
		hubpages.Page{Pattern: "GET " + regionsPath, Need: staff.SeeOperations, Handler: p.regions},
		hubpages.Page{Pattern: "POST " + regionsPath, Need: staff.Manage, Handler: p.changeRegion},
	)
	frame := t.Frame
	t.Frame = func(v *localui.Visit) localui.Frame {
		f := frame(v)
		p.addStatus(v, &f)
		return f
	}
	return p.unlessDown(t.Handler())
}

// unlessDown answers with an error page while the main server is down. Accounts are stored there too, so
// next would report a wrong password or end the session.
func (p *pages) unlessDown(next http.Handler) http.Handler {
	down := p.Unavailable("nation.down", "nation.down.hint")
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		needsNoServer := r.URL.Path == "/healthz" || strings.HasPrefix(r.URL.Path, "/static/") || strings.HasPrefix(r.URL.Path, guide.Prefix)
		if needsNoServer || p.o.Figures.Available(r.Context()) {
			next.ServeHTTP(w, r)
		} else {
			down.ServeHTTP(w, r)
		}
	})
}

// actor returns an audit log entry with the user and the time of a request.
func (p *pages) actor(r *http.Request, v *localui.Visit) staff.Entry {
	return p.Actor(r, v).Entry(p.o.Now(), "", "")
}

// refusal returns the text of an error about the user's input, or "".
func refusal(v *localui.Visit, err error) string {
	if e, ok := errors.AsType[*i18n.Error](err); ok {
		return e.In(v.Lang)
	}
	return ""
}
