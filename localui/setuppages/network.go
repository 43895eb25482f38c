package setuppages

import (
	"errors"
	"net/http"

	"tramxa/localui/netview"
	"tramxa/replication/netcheck"
	"tramxa/replication/tunnel"
)

// saveProxy stores the form's proxy setting, and reports whether the request can go on.
func (s *setup) saveProxy(v *setupVisit) bool {
	if s.o.SetProxy == nil || !v.r.PostForm.Has("proxy") || netview.ProxyOf(v.r.PostForm) == s.o.Proxy() {
		return true
	}
	err := s.o.SetProxy(netview.ProxyOf(v.r.PostForm))
	if err != nil {
		v.fieldErrorText("proxy", v.DetailedErrorMessage(err))
	}
	return err == nil
}

// failed shows err at a field, or as the result of a connection test if the network is its cause.
func (v *setupVisit) failed(field string, err error) {
	if !errors.As(err, new(*tunnel.Error)) {
		v.fieldErrorText(field, v.DetailedErrorMessage(err))
		return
	}
	v.network, v.status = netview.NewResult(v.Localizer, netcheck.Explain(err)), http.StatusUnprocessableEntity
}
