package formpages

import (
	"encoding/json"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"tramxa/appliance/fieldwork/forms"
	"tramxa/appliance/register"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

const maxSuggestions = 12 // a commune can have that many of one name

// suggestion is an option of a form's picker. Value is submitted, Name is displayed, and About
// distinguishes persons with the same name.
type suggestion struct {
	Value string `json:"v"`
	Name  string `json:"t"`
	About string `json:"s"`
	Sure  bool   `json:"sure,omitempty"` // the text identifies this option, so Enter or Tab may take it
}

// suggest responds with the persons, households or communes that match a field, the likeliest first, as
// JSON for the script. The request includes the form's current values.
func (s *Pages) suggest(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	values := r.PostForm
	text := strings.TrimSpace(values.Get("_q"))
	out := []suggestion{}
	var err error
	if values.Get("_loai") == string(forms.AboutHousehold) {
		out, err = s.suggestHomes(r, v, text)
	} else if values.Get("_loai") == "xa" {
		out = s.suggestPlaces(v.Localizer, text)
	} else if f := s.Forms[values.Get("_form")]; f != nil && pagekit.MayWrite(v.User) {
		out, err = s.suggestPersons(r, v, f, values, text)
	}
	if err != nil {
		return err
	}
	w.Header().Set("Content-Type", "application/json; charset=utf-8")
	return json.NewEncoder(w).Encode(out)
}

func (s *Pages) suggestPersons(r *http.Request, v *localui.Visit, f *forms.Form, values url.Values, text string) (out []suggestion, err error) {
	out = []suggestion{}
	err = s.View(r.Context(), func(book *register.View) error {
		sub, err := s.subject(book, f, values)
		if err != nil {
			return err
		}
		c := forms.PersonPicker{Sub: sub, Form: f, Field: values.Get("_o"), Values: values}
		list, err := c.Find(text)
		if err != nil {
			return err
		}

		for _, p := range list[:min(len(list), maxSuggestions)] {
			about := v.TellApart(book, p, sub.Today)
			if sub.Household != nil && p.Household() == sub.Household.ID {
				l := v.PersonLine(p, sub.Today)
				about = l.Born + " · " + l.Relation
			}
			out = append(out, suggestion{Value: p.ID.String(), Name: p.Name, About: about})
		}
		if len(list) > 0 {
			out[0].Sure = c.NameSuffices(list[0]) && !slices.ContainsFunc(list[1:], c.NameSuffices)
		}
		return nil
	})
	return out, err
}

// suggestHomes returns the households that match text by number or by a member's name.
func (s *Pages) suggestHomes(r *http.Request, v *localui.Visit, text string) ([]suggestion, error) {
	out := []suggestion{}
	seen := make(map[string]bool)
	hits, _, err := s.SearchPersons(r, v, text, 0, 40, true)
	for _, h := range hits {
		if h.Home != "" && !seen[h.Home] && len(out) < maxSuggestions {
			seen[h.Home] = true
			out = append(out, suggestion{Value: h.Home, Name: h.Name, About: v.Text("household.title", "n", h.Home)})
		}
	}
	if len(out) == 1 {
		out[0].Sure = true
	}
	return out, err
}
