package adminpages

import (
	"context"
	"net/http"

	"tramxa/appliance/access"
	"tramxa/localui"
	"tramxa/localui/netview"
	"tramxa/replication/netcheck"
)

// Connection is the station's connection test and proxy setting.
type Connection interface {
	CheckConnection(context.Context) netcheck.Result
	Proxy() netcheck.ProxySetting
	SetProxy(context.Context, access.Caller, netcheck.ProxySetting) error
}

func (s *Pages) connectionPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	c, by := s.Connection, access.As(v.User)
	if c == nil {
		return localui.ErrNotFound
	}
	return netview.Page{Parent: "/trang-thai", Check: c.CheckConnection, Proxy: c.Proxy, MaySet: by.May(access.Operate), Show: s.Show,
		SetProxy: func(p netcheck.ProxySetting) error { return c.SetProxy(r.Context(), by, p) }}.Serve(w, r, v)
}
