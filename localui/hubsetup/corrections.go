package hubsetup

import (
	"errors"
	"net/http"

	"tramxa/localui"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/communelist"
)

// CorrectionsPath is the path of the page that offers the corrections of the built-in list of communes.
const CorrectionsPath = "/dia-gioi/danh-muc"

type correctionsBody struct {
	List        []communelist.Correction
	AsOf, Error string
	Done        bool
}

func (p Pages) correctionsPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	return p.showCorrections(w, v, correctionsBody{Done: r.Form.Has("xong")})
}

func (p Pages) showCorrections(w http.ResponseWriter, v *localui.Visit, b correctionsBody) (err error) {
	if b.List, err = communelist.Corrections(p.Setup.Hub); err != nil {
		return err
	}
	b.AsOf = communelist.AsOf
	return p.Site.Show(w, v, localui.FormStatus(b.Error), "hubsetup-corrections", v.Text("hubsetup.corrections.title"), b)
}

func (p Pages) correctCommunes(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	_, err := communelist.Correct(r.Context(), p.Setup.Hub, p.Actor(r, v))
	if e, ok := errors.AsType[*borders.Error](err); ok {
		return p.showCorrections(w, v, correctionsBody{Error: v.Text("hubsetup.corrections.conflict", "what", e.What)})
	}
	if err != nil {
		return err
	}
	return localui.Redirect(w, r, CorrectionsPath+"?xong")
}
