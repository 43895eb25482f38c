package adminpages

import (
	"net/http"

	"tramxa/appliance/access"
	"tramxa/localui"
	"tramxa/localui/netview"
	"tramxa/localui/pcpages"
	"tramxa/replication/netcheck"
)

func (s *Pages) connectionPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	c, by := s.Uplink, access.As(v.User)
	if !s.ManagesUplink() {
		return localui.ErrNotFound
	}
	return netview.Page{Parent: "/trang-thai", Check: c.CheckConnection, Proxy: c.Proxy, MaySet: by.May(access.Operate), Show: s.Show,
		SetProxy: func(p netcheck.ProxySetting) error { return c.SetProxy(r.Context(), by, p) }}.Serve(w, r, v)
}

func (s *Pages) pcPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	if s.Maintenance.PC == nil {
		return localui.ErrNotFound
	}
	return pcpages.Page{PC: s.Maintenance.PC, By: v.Caller(), Unmetered: s.canMeter() && !s.Status().Metered,
		Show: func(status int, name, title string, body any) error { return s.Show(w, v, status, name, title, body) }}.Serve(w, r, v.Localizer)
}
