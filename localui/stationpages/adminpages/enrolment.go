package adminpages

import (
	"context"
	"net/http"
	"slices"

	"tramxa/appliance/population"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

// Province is how the station stands with its province, beside the line.
type Province interface {
	Keys() string   // one of the Keys… constants
	Refused() error // why the invitation of the setup is worthless; nil: it is not
	// Join makes the station known by an invitation. restart: it had no hub, and sends from
	// its next start on.
	Join(ctx context.Context, text, addresses string) (restart bool, err error)
}

// Where the station's keys lie under the recovery code.
const (
	KeysNoCode = "no_code" // there is no recovery code
	KeysHere   = "here"
	KeysAtHub  = "at_hub"
)

// joinView is the form for an invitation on the page of the line.
type joinView struct {
	Code, Hub, Failed string
	Restart           bool
}

// rolesJoin may give the station an invitation. One without a hub sends its whole book to
// whoever invited it, so there the head alone decides.
func rolesJoin(st pagekit.Status) []population.Role {
	if st.Line == pagekit.LineNone {
		return pagekit.RolesHead
	}
	return rolesLine
}

// showProvince adds the keys to the checks, and the form where an invitation would help.
func (s *Pages) showProvince(r *http.Request, v *localui.Visit, b *syncBody) {
	p := s.Province
	if p == nil {
		return
	}
	b.Joined = r.Form.Has("nhan")
	if b.Line != pagekit.LineNone {
		c := localui.Check{Label: v.Text("gate.keys"), Class: "warn", Sign: "⚠", Text: v.Text("gate.keys_here")}
		switch p.Keys() {
		case KeysNoCode:
			c.Text = v.Text("gate.keys_no_code")
		case KeysAtHub:
			c.Class, c.Sign, c.Text = "good", "✓", v.Text("gate.keys_at_hub")
		}
		b.Checks = append(b.Checks, c)
	}
	if b.Line != pagekit.LineNone && b.Stopped != pagekit.StoppedUnknown && b.Stopped != pagekit.StoppedForgotten || !slices.Contains(rolesJoin(b.Status), v.User.Role) {
		return
	}
	b.Join = &joinView{Code: r.PostForm.Get("code"), Hub: r.PostForm.Get("hub"), Restart: r.Form.Has("mo-lai")}
	if r.PostForm.Has("code") {
		b.Join.Failed, b.Refused = b.Refused, ""
	} else if err := p.Refused(); err != nil {
		b.Join.Failed = v.Failure(err)
	}
}

func (s *Pages) joinPost(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	if s.Province == nil || !slices.Contains(rolesJoin(s.Status()), v.User.Role) {
		return localui.ErrForbidden
	}
	restart, err := s.Province.Join(r.Context(), r.PostForm.Get("code"), r.PostForm.Get("hub"))
	switch {
	case err != nil:
		s.Log.Warn("localui: joining the province", "error", err)
		return s.syncShow(w, r, v, http.StatusUnprocessableEntity, v.Failure(err))
	case restart:
		http.Redirect(w, r, "/trang-thai?mo-lai=1#giay-moi", http.StatusSeeOther)
	default:
		http.Redirect(w, r, "/trang-thai?gui=1&nhan=1", http.StatusSeeOther)
	}
	return nil
}
