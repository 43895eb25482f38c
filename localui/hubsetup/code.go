package hubsetup

import (
	"cmp"
	"net/http"
	"strings"

	"tramxa/localui"
	"tramxa/replication/province/setup"
)

type codeBody struct {
	setup.Invitation
	HasKey, Guided bool
	KeyFile        string
	Expires, Error string
}

func (p Pages) codeForm(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	return p.showCode(w, r, v, codeBody{})
}

func (p Pages) showCode(w http.ResponseWriter, r *http.Request, v *localui.Visit, b codeBody) error {
	b.Replaces, b.HasKey, b.Guided = strings.TrimSpace(r.Form.Get("thay")), p.Setup.HasAuthority(), p.Setup.Guided()
	b.KeyFile = cmp.Or(field(r, "key"), p.Setup.KeyFile())
	title := v.Text("member.add")
	if b.Replaces != "" {
		title = v.Text("member.replace", "id", b.Replaces)
	}
	return p.Site.Show(w, v, localui.FormStatus(b.Error), "hubsetup-code", title, b)
}

func (p Pages) codePost(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	var b codeBody
	key, err := p.Setup.LoadAuthority(field(r, "key"))
	if err == nil {
		b.Invitation, err = p.Setup.NewCode(r.Context(), p.Actor(r, v), key, field(r, "thay"))
		b.Expires = v.Clock(b.Until, p.Setup.Hub.Now())
	}
	if b.Error, err = refusal(v.Localizer, err); err != nil {
		return err
	}
	return p.showCode(w, r, v, b)
}
