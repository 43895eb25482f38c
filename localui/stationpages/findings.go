package stationpages

import (
	"slices"
	"strings"

	"tramxa/appliance/fieldwork/forms"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/rules"
	"tramxa/localui"
)

// said words a finding for the page: whom it is about, what is wrong, and the way
// on. name is the input beside which it stands, "" the form as a whole; home is
// the household of the form, 0 none.
func said(w localui.Words, v *register.View, f rules.Finding, name string, home population.ID, today population.Date) findingView {
	fv := findingView{Hard: f.Hard, Rule: f.Rule, Text: findingText(f, w.Lang), Name: name, ID: elementID(name), Ways: waysOn(w, f, home)}
	if p := v.Person(f.Who); f.Who != 0 && p != nil {
		fv.Text = p.Name + ": " + fv.Text
	}
	back, _, _ := cutLast(name)
	for _, id := range f.About {
		p := v.Person(id)
		switch {
		case p == nil || id == f.Who:
		case (f.Rule == "X09" || f.Rule == "N05") && back != "" && !p.Active() && !p.Dead && p.Same == 0:
			fv.Returns = append(fv.Returns, answerButton{back + ".id", id.String(), w.Text("finding.returns", "name", p.Name, "born", p.Born.Vi())})
		default:
			fv.About = append(fv.About, w.PersonLine(p, today))
		}
	}
	for _, seq := range f.Entries {
		if l, err := wholeAct(w, v, seq); err == nil && !slices.ContainsFunc(fv.InTheWay, func(o entryLine) bool { return o.Seq == l.Seq }) {
			if _, yes := sensitive(v, seq); yes { // it is read where that is kept
				l.Kind = w.Text("two.entry")
			}
			fv.InTheWay = append(fv.InTheWay, l)
		}
	}
	return fv
}

// answerButton is a value that a button of a finding gives to the form.
type answerButton struct {
	Name  string `json:"name"`
	Value string `json:"value"`
	Label string `json:"label"`
}

func cutLast(path string) (before, after string, found bool) {
	i := strings.LastIndexByte(path, '.')
	if i < 0 {
		return "", path, false
	}
	return path[:i], path[i+1:], true
}

// waysOn are the forms that put right what a finding is about.
func waysOn(w localui.Words, f rules.Finding, home population.ID) []localui.Link {
	to := func(query string, id population.ID, slugs ...string) (out []localui.Link) {
		for _, slug := range slugs {
			if id != 0 {
				out = append(out, localui.Link{Href: "/ghi/" + slug + query + id.String(), Label: w.Text(forms.BySlug()[slug].Label)})
			}
		}
		return out
	}
	switch f.Rule {
	case "R05", "R08":
		return to("?nguoi=", f.Who, "ket-hon", "doi-thong-tin")
	case "B02":
		return to("?ho=", home, "chuyen-den")
	case "B14":
		return to("?ho=", home, "them-nguoi")
	case "L03", "L04":
		if f.Who != 0 {
			return []localui.Link{{Href: "/nguoi/" + f.Who.String(), Label: w.Text("finding.life")}}
		}
	}
	return nil
}
