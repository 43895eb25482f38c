// Package districtpages is the site of a district server. It adds the state of the uplink and of the PC
// to the accounts, board, forms and dashboard of package hubpages. No page shows a person.
package districtpages

import (
	"context"
	"embed"
	"net/http"

	"tramxa/appliance/lib/check"
	"tramxa/localui"
	"tramxa/localui/hubpages"
	"tramxa/localui/netview"
	"tramxa/localui/stationpages/adminpages"
	"tramxa/replication/netcheck"
	"tramxa/replication/province/districts"
	"tramxa/replication/province/fleet"
	"tramxa/replication/province/staff"
)

//go:embed templates/*.html locale
var pageFiles embed.FS

func init() { localui.RegisterTemplates(pageFiles) }

// Options configure New. All fields are required.
type Options struct {
	Tier        hubpages.TierOptions // with Now and Log; New sets Pill
	Relay       districts.Relay
	Status      func() Status
	Rejoin      func(ctx context.Context, by staff.Actor, code, hub string) error // replaces the server's key and restarts the site
	Maintenance adminpages.Maintenance

	Dir             string // holds the proxy setting
	CheckConnection func(context.Context) netcheck.Result
}

type pages struct {
	*hubpages.Tier
	o Options
}

const statusPath = "/khu-vuc"

// New returns the site's handler.
func New(o Options) (_ http.Handler, err error) {
	p := &pages{o: o}
	o.Tier.Pill = func(v *localui.Visit) localui.Pill {
		badge := pill(v.Localizer, o.Status())
		badge.Href = "/"
		if p.May(v, staff.SeeOperations) {
			badge.Href = statusPath
		}
		return badge
	}
	if p.Tier, err = hubpages.NewTier(o.Tier); err != nil {
		return nil, err
	}
	machine := adminpages.MachinePages{Maintenance: o.Maintenance, Checks: func() check.List { return o.Status().Checks },
		Show: p.Show, Now: o.Tier.Now, Log: o.Tier.Log}
	p.Add(
		hubpages.Page{Pattern: "GET " + statusPath, Need: staff.SeeOperations, Handler: p.statusPage},
		hubpages.Page{Pattern: "POST " + statusPath + "/gui", Need: staff.Manage, Handler: p.send},
		hubpages.Page{Pattern: "GET " + statusPath + netview.Path, Need: staff.Manage, Handler: p.connection},
		hubpages.Page{Pattern: "POST " + statusPath + netview.Path, Need: staff.Manage, Handler: p.connection},
		hubpages.Page{Pattern: "POST " + statusPath + netview.ProxyPath, Need: staff.Manage, Handler: p.connection},
		hubpages.Page{Pattern: "POST " + statusPath + "/goi", Need: staff.Manage, Handler: p.exportBundle},
		hubpages.Page{Pattern: "POST " + localui.CourierUploadPath, Need: staff.Manage, Handler: p.importBundle},
		hubpages.Page{Pattern: "POST " + statusPath + "/bi-tu-choi", Need: staff.Manage, Handler: p.exportRefused},
		hubpages.Page{Pattern: "POST " + statusPath + "/bo", Need: staff.Manage, Handler: p.discardRefused},
		hubpages.Page{Pattern: "POST " + statusPath + "/khoa", Need: staff.Manage, Handler: p.exportKey},
		hubpages.Page{Pattern: "POST " + statusPath + "/giay-moi", Need: staff.Manage, Handler: p.rejoin},
		hubpages.Page{Pattern: "GET " + backupsPath, Need: staff.SeeOperations, Handler: p.backupsPage},
		hubpages.Page{Pattern: "POST " + backupsPath, Need: staff.Manage, Handler: p.changeBackups},
		hubpages.Page{Pattern: "GET /ky-thuat", Need: staff.Manage, Handler: machine.Overview},
		hubpages.Page{Pattern: "POST /ky-thuat/cap-nhat", Need: staff.Manage, Handler: machine.Update},
	)
	p.Add(hubpages.FleetExports(func(*http.Request) ([]fleet.Station, error) { return o.Status().Fleet, nil }, o.Tier.Now)...)
	if o.Maintenance.Machine != nil {
		p.Add(hubpages.Page{Pattern: "GET /ky-thuat/may", Need: staff.Manage, Handler: machine.Hardware})
	}
	return p.Handler(), nil
}
