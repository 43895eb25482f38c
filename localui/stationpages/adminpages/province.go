package adminpages

import (
	"errors"
	"net/http"

	"tramxa/appliance/access"
	"tramxa/appliance/lib/i18n"
	"tramxa/localui"
	"tramxa/replication/orders"
)

const provincePath = "/trang-thai/tinh"

// provincePage shows the requests and the settings. A POST changes a setting.
func (s *Pages) provincePage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	if s.Uplink == nil {
		return localui.ErrNotFound
	}
	var refused string
	if r.Method == http.MethodPost {
		value := r.PostForm.Get("value")
		if r.PostForm.Has("reset") {
			value = ""
		}
		err := s.Uplink.Choose(v.Caller(), r.PostForm.Get("name"), value)
		if err == nil {
			return localui.Redirect(w, r, provincePath)
		}
		no, ok := errors.AsType[*i18n.Error](err)
		if !ok {
			return err
		}
		refused = no.In(v.Lang)
	}
	return s.Show(w, v, localui.FormStatus(refused), "province", v.Text("request.station_title"), map[string]any{"Names": orders.Names, "Settings": s.Province.Settings(),
		"Lines": localui.RequestLines(v.Localizer, s.Uplink.ProvinceRequests(), s.Status().Now), "Refused": refused, "May": v.Caller().May(access.Operate)})
}
