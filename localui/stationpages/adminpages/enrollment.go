package adminpages

import (
	"context"
	"errors"
	"net/http"
	"slices"

	"tramxa/appliance/access"
	"tramxa/appliance/population"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

// Enrollment reports the station's enrollment and key backup state at the hub, and enrolls the station.
type Enrollment interface {
	Keys() string   // returns one of the Keys… constants
	Refused() error // why the hub rejected the invitation given at setup, or nil
	// JoinRoles returns the roles that may call Join.
	JoinRoles() []population.Role
	// Join enrolls the station with an invitation. restart is true if the station had no hub
	// before and must restart to begin sending.
	Join(ctx context.Context, by access.Caller, text, addresses string) (restart bool, err error)
}

// Results of Enrollment.Keys: where the station's keys, encrypted with the recovery code, are stored.
const (
	KeysNoCode = "no_code" // there is no recovery code
	KeysHere   = "here"
	KeysAtHub  = "at_hub"
)

// joinView is the data of the invitation form on the sync status page.
type joinView struct {
	Code, Hub, Failed string
	Restart           bool
}

// showProvince adds the invitation form to b if the station needs to enroll.
func (s *Pages) showProvince(r *http.Request, v *localui.Visit, b *syncBody) {
	p := s.Enrollment
	if p == nil {
		return
	}
	b.Joined = r.Form.Has("nhan")
	if b.Line != pagekit.LineNone && b.Stopped != pagekit.StoppedUnknown && b.Stopped != pagekit.StoppedForgotten || !slices.Contains(p.JoinRoles(), v.User.Role) {
		return
	}
	b.Join = &joinView{Code: r.PostForm.Get("code"), Hub: r.PostForm.Get("hub"), Restart: r.Form.Has("mo-lai")}
	if r.PostForm.Has("code") {
		b.Join.Failed, b.Refused = b.Refused, ""
	} else if err := p.Refused(); err != nil {
		b.Join.Failed = v.ErrorMessage(err)
	}
}

func (s *Pages) joinPost(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	if s.Enrollment == nil {
		return localui.ErrForbidden
	}
	restart, err := s.Enrollment.Join(r.Context(), v.Caller(), r.PostForm.Get("code"), r.PostForm.Get("hub"))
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
