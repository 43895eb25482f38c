package nationnode

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/report"
	"tramxa/localui/hubpages"
	"tramxa/localui/nationpages"
	"tramxa/localui/reports"
	"tramxa/replication/province/submissions"
	"tramxa/service/node/office/tlssite"
	"tramxa/service/node/process/config"
	"tramxa/service/node/process/httpserver"
)

const place = "Trung ương"

// newTier returns the pages that all levels share.
func (n *Node) newTier() (*hubpages.Tier, error) {
	o := hubpages.TierOptions{Level: coverage.Nation, Scopes: n.scopes, Store: n.Store, Auth: n.Staff.Auth(), Staff: n.Staff,
		Place: place, SetupCode: n.setupCode, Practice: n.practice, Now: n.now, Log: n.log.For("pages", "nation")}
	o.Access, _ = n.Access()
	if c := n.config.Office; c != nil {
		o.Hosts = c.Hosts()
	}
	tier, err := hubpages.NewTier(o)
	if err == nil {
		tier.AddMigration(n.Matcher)
		tier.AddPaper(n.Figures.PaperOffice())
	}
	return tier, err
}

// servePages serves the site on this machine and, if configured, over HTTPS.
func (n *Node) servePages() error {
	tier, err := n.tier()
	if err != nil {
		return err
	}
	site := nationpages.Add(tier, nationpages.Options{Checks: n.Checks, Store: n.Store, Figures: n.Figures, Now: n.now})
	h := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/readyz" {
			n.serveReady(w, r)
		} else {
			m, _ := reports.MonthsFromQuery(r.URL.Query(), submissions.DueMonth(n.now())) // the page reports an error
			site.ServeHTTP(w, withPeriod(r, m))
		}
	})
	if n.Addr, err = n.local.Serve(n.config.Page, nil, httpserver.WithForwarded(n.officeSite(), h)); err != nil || n.config.Office == nil {
		return err
	}
	n.office = tlssite.New(n.dir, tlssite.Office, n.officeSite(), nil, n.log)
	return n.office.OpenOffice(h, n.office.Trust(place, tier.Log), n.log)
}

// officeSite returns the settings of the HTTPS site. Without such a site, it has only the proxies.
func (n *Node) officeSite() config.Site {
	return cmp.Or(n.config.Office, new(config.Site)).Behind(n.config.TrustedProxy)
}

type dayKey struct{}

// withPeriod notes the last day of a request's period, so that a report uses the regions of that day.
func withPeriod(r *http.Request, m report.Months) *http.Request {
	return r.WithContext(context.WithValue(r.Context(), dayKey{}, m.To.Last()))
}

func (n *Node) scopes(ctx context.Context) ([]submissions.Scope, error) {
	day, _ := ctx.Value(dayKey{}).(population.Date)
	return n.Figures.Scopes(day)
}

// serveReady answers 503 while the main server is down. A worker does not count, because the pages work without it.
func (n *Node) serveReady(w http.ResponseWriter, _ *http.Request) {
	w.Header().Set("Cache-Control", "no-store")
	if _, err := n.Figures.Status(); err != nil {
		http.Error(w, "no_database: không kết nối được PostgreSQL / PostgreSQL is not available", http.StatusServiceUnavailable)
		return
	}
	fmt.Fprintln(w, "ok")
}

// sites returns the status of the HTTPS site, whether or not it is being served.
func (n *Node) sites() []tlssite.Status {
	switch {
	case n.office != nil:
		return []tlssite.Status{n.office.Status()}
	case n.config.Office != nil:
		return []tlssite.Status{tlssite.New(n.dir, tlssite.Office, n.officeSite(), nil, n.log).Status()}
	}
	return []tlssite.Status{}
}

// ShowSites prints how other machines reach the pages.
func ShowSites(w io.Writer, sites []tlssite.Status) error {
	if len(sites) > 0 {
		return tlssite.Show(w, sites)
	}
	_, err := fmt.Fprintln(w, "the pages are served on this machine only; 'tramxa nation pages --office' serves them to others")
	return err
}
