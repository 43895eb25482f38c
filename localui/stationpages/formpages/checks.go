package formpages

import (
	"cmp"
	"net/http"
	"strconv"

	"tramxa/appliance/exchange/vitalcert"
	"tramxa/appliance/fieldwork/questionnaire"
	"tramxa/appliance/fieldwork/round"
	"tramxa/appliance/fieldwork/roundfile"
	"tramxa/appliance/population"
	"tramxa/localui"
	"tramxa/localui/vitalforms"
)

// checksBody describes the uploaded health checks, which are too many to list those that match.
type checksBody struct {
	Ready, Known, Saved int
	Facilities          map[string]string // of the ready checks: a description of the signature, by code
	Places              []questionnaire.Choice
	Rounds              map[string]string // titles by id
	Refused             []localui.Refusal
}

func (b *checksBody) preview(w localui.Localizer) localui.Preview {
	p := localui.Preview{Rows: vitalBody{Checks: b}, Refused: b.Refused}
	p.Accepted = w.Text("vital.checks_count", "n", w.Num(b.Ready), "same", w.Num(b.Known), "wrong", w.Num(len(b.Refused)))
	if b.Ready > 0 {
		p.Verb, p.Name, p.Value = w.Text("vital.checks_confirm"), "kham", "1"
	}
	return p
}

// reviewChecks compares the uploaded health checks with the rolls. It records a facility's checks if r says
// what kind of place the facility is. It returns nil if there are no checks.
func (s *Pages) reviewChecks(r *http.Request, v *localui.Visit) (*checksBody, error) {
	papers := s.storedCertificates(checksFile)
	confirm := make(map[string]population.Code)
	for _, p := range papers {
		if place, err := strconv.ParseUint(r.PostForm.Get("noi-"+p.Facility), 10, 8); err == nil {
			confirm[p.ID()] = population.Code(place)
		}
	}
	actions := round.Actions{Station: s.Actions(v), Registrar: s.Registrar, Rolls: s.Rolls}
	list, err := roundfile.ImportChecks(r.Context(), actions, v.Caller(), papers, confirm, false)
	if len(list) == 0 {
		return nil, err
	}
	b := &checksBody{Facilities: make(map[string]string), Rounds: make(map[string]string)}
	for _, c := range list {
		if c.Round != nil {
			b.Rounds[c.Round.ID] = c.Round.Title
			b.Places = c.Round.Form.Lists[round.ExaminedAt]
		}
		switch p := c.Paper; {
		case c.Recorded:
			b.Saved++
		case c.Known:
			b.Known++
		case !c.IsReady():
			who := cmp.Or(p.Person.Name, p.Number, "?")
			if born := p.Person.Born.Vi(); born != "" {
				who += " (" + born + ")"
			}
			b.Refused = append(b.Refused, localui.Refusal{Where: p.Facility, What: p.Date.Vi() + " " + who, Why: c.Why.In(v.Lang)})
		default:
			b.Ready++
			// A signature that is not intact replaces the facility's text, so that a good one cannot hide it.
			if b.Facilities[p.Facility] == "" || p.Signature.State != vitalcert.Intact {
				b.Facilities[p.Facility] = vitalforms.SignatureText(v.Localizer, p.Signature)
			}
		}
	}
	return b, nil
}
