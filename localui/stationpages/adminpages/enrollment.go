package adminpages

import (
	"errors"
	"net/http"
	"slices"

	"tramxa/appliance/access"
	"tramxa/localui"
	"tramxa/replication/stationstatus"
)

// joinView is the data of the invitation form on the sync status page.
type joinView struct {
	Code, Hub, Failed string
	Restart           bool
}

// showProvince adds the invitation form to b if the station needs to enroll.
func (s *Pages) showProvince(r *http.Request, v *localui.Visit, b *syncBody) {
	if !s.ManagesUplink() {
		return
	}
	b.MayRekey = slices.Contains(access.Head, v.User.Role)
	b.Joined = r.Form.Has("nhan")
	if b.Line != stationstatus.LineNone && b.Stopped != stationstatus.StoppedUnknown && b.Stopped != stationstatus.StoppedForgotten || !slices.Contains(s.Uplink.JoinRoles(), v.User.Role) {
		return
	}
	b.Join = &joinView{Code: r.PostForm.Get("code"), Hub: r.PostForm.Get("hub"), Restart: r.Form.Has("mo-lai")}
	if r.PostForm.Has("code") {
		b.Join.Failed, b.Refused = b.Refused, ""
	} else if err := s.Uplink.InvitationError(); err != nil {
		b.Join.Failed = v.ErrorMessage(err)
	}
}

func (s *Pages) joinPost(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	if !s.ManagesUplink() {
		return localui.ErrForbidden
	}
	restart, err := s.Uplink.Join(r.Context(), v.Caller(), r.PostForm.Get("code"), r.PostForm.Get("hub"))
	switch {
	case errors.Is(err, access.ErrForbidden):
		return err
	case err != nil:
		s.Log.Warn("localui: cannot enroll at the hub", "error", err)
		return s.syncShow(w, r, v, http.StatusUnprocessableEntity, v.ErrorMessage(err))
	case restart:
		http.Redirect(w, r, "/trang-thai?mo-lai=1#giay-moi", http.StatusSeeOther)
	default:
		http.Redirect(w, r, "/trang-thai?gui=1&nhan=1", http.StatusSeeOther)
	}
	return nil
}
