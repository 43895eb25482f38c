package formpages

import (
	"net/http"

	"tramxa/appliance/fieldwork/forms"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

type formGroup struct {
	Title string
	Forms []localui.Link
}

func (s *Pages) formList(w http.ResponseWriter, _ *http.Request, v *localui.Visit) error {
	var groups []formGroup
	for _, f := range forms.All() {
		if f.Group == "" || !s.OffersForm(f) {
			continue
		}
		title := v.Text(f.Group)
		if n := len(groups); n == 0 || groups[n-1].Title != title {
			groups = append(groups, formGroup{Title: title})
		}
		g := &groups[len(groups)-1]
		g.Forms = append(g.Forms, localui.Link{Href: "/ghi/" + f.Slug, Label: v.Text(f.Label)})
		if f.Slug == "ly-hon" && s.acceptsCertificates() {
			g.Forms = append(g.Forms, localui.Link{Href: pagekit.VitalPath, Label: v.Text("vital.title")})
		}
		if f.Slug == "ho-den" && s.MovePages.SupportsMovingSlips() {
			g.Forms = append(g.Forms, localui.Link{Href: pagekit.TakeSlipPath, Label: v.Text("take.title")})
		}
	}
	if s.Communes != nil {
		g := &groups[len(groups)-1]
		g.Forms = append(g.Forms, localui.Link{Href: localui.CommunesPath, Label: v.Text("communes.title")})
	}
	return s.Show(w, v, http.StatusOK, "forms", v.Text("forms.title"), groups)
}
