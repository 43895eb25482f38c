package adminpages

import (
	"cmp"
	"errors"
	"net/http"
	"slices"
	"strings"
	"time"

	"tramxa/appliance/access"
	"tramxa/appliance/lib/i18n"
	"tramxa/localui"
	"tramxa/replication/stationstatus"
)

const districtPath = "/trang-thai/khu-vuc"

// districtBadge returns the badge of a station whose unsent records are all at its district. It says
// for how many days they have not moved.
func districtBadge(w localui.Localizer, s stationstatus.Status) localui.Pill {
	since, n := cmp.Or(s.District.CutOff, s.District.Contact, s.Now), w.Num(s.AtDistrict())
	if days := int(s.Now.Sub(since) / (24 * time.Hour)); days > 1 {
		return localui.Pill{Class: "off", Sign: "◐", Text: w.Text("pill.district_days", "n", n, "days", w.Num(days))}
	}
	return localui.Pill{Class: "wait", Sign: "◐", Text: w.Text("pill.district", "n", n)}
}

// districtText describes the state of the station's district server.
func districtText(w localui.Localizer, st stationstatus.Status) string {
	d := st.District
	switch d.Problem {
	case stationstatus.DistrictUnreachable:
		if d.Contact.IsZero() {
			return w.Text("district.never_answered", "address", d.Address)
		}
		return w.Text("district.unreachable", "address", d.Address)
	case stationstatus.DistrictWrongServer:
		return w.Text("district.wrong_server", "address", d.Address)
	case stationstatus.DistrictFull:
		return w.Text("district.full")
	case stationstatus.DistrictNotMember:
		return w.Text("district.not_member", "n", st.Station)
	case stationstatus.DistrictRefused:
		return w.Text("district.refused")
	case stationstatus.DistrictBehind:
		if !d.CutOff.IsZero() {
			return w.Text("district.behind_cut_off")
		}
		return w.Text("sync.behind")
	case stationstatus.DistrictOld:
		return w.Text("district.behind")
	case stationstatus.DistrictFailed:
		return w.Text("district.failed")
	}
	switch {
	case !d.CutOff.IsZero():
		return w.Text("district.cut_off", "at", w.Clock(d.CutOff, st.Now))
	case st.AtDistrict() > 0:
		return w.Text("district.forwarding")
	case d.Contact.IsZero():
		return w.Text("district.never")
	}
	return w.Text("district.idle", "at", w.Clock(d.Contact, st.Now))
}

// showDistrict fills in the form for the district's address.
func (s *Pages) showDistrict(r *http.Request, v *localui.Visit, b *syncBody) {
	b.CanDistrict = s.ManagesUplink() && slices.Contains(access.Operate, v.User.Role)
	switch setting := b.District.Setting; {
	case r.URL.Path == districtPath:
		b.DistrictTyped, b.DistrictRefused, b.Refused = r.PostForm.Get("address"), b.Refused, ""
	case setting != stationstatus.DistrictAuto && setting != stationstatus.DistrictNone:
		b.DistrictTyped = setting
	}
}

func (s *Pages) districtPost(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	if !s.ManagesUplink() {
		return localui.ErrNotFound
	}
	setting := cmp.Or(strings.TrimSpace(r.PostForm.Get("address")), stationstatus.DistrictAuto)
	if r.PostForm.Get("none") != "" {
		setting = stationstatus.DistrictNone
	}
	err := s.Uplink.SetDistrict(v.Caller(), setting)
	if no, ok := errors.AsType[*i18n.Error](err); ok {
		return s.syncShow(w, r, v, http.StatusUnprocessableEntity, no.In(v.Lang))
	}
	if err != nil {
		return err
	}
	return localui.Redirect(w, r, "/trang-thai")
}
