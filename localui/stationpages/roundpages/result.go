package roundpages

import (
	"cmp"
	"net/http"
	"slices"

	"tramxa/appliance/fieldwork/round"
	"tramxa/localui"
	"tramxa/localui/roundview"
)

type resultBody struct {
	Back            localui.Link
	Verdict, Method string
	By              string
	Groupings       []string
	Tables          []roundview.Table
}

// resultPage shows the counts of a round's states and answers.
func (s *Pages) resultPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	def, res, err := s.actions(v).Result(r.Context(), v.Caller(), r.PathValue("round"))
	if err == round.ErrNotFound {
		return localui.ErrNotFound
	} else if err != nil {
		return err
	}
	b := resultBody{Back: localui.Link{Href: roundURL(def.ID), Label: def.Title}, By: cmp.Or(r.URL.Query().Get("theo"), roundview.HamletParam), Groupings: roundview.Groupings(def)}
	if !slices.Contains(b.Groupings, b.By) {
		return localui.ErrNotFound
	}
	b.Verdict, b.Method = roundview.Summary(v.Localizer, def, res)
	b.Tables = roundview.Tables(v.Localizer, def, roundview.Groups(v.Localizer, res, b.By), b.Back.Href+"/ds")
	return s.Show(w, v, http.StatusOK, "round-result", v.Text("rounds.result"), b)
}
