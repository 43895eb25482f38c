package stationpages

import (
	"fmt"

	"tramxa/appliance/fieldwork/forms"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/rules"
	"tramxa/localui"
)

// findingView is what is wrong, or odd, beside a field.
type findingView struct {
	Hard   bool
	Rule   string
	Text   string
	Name   string // input, "" the form as a whole
	ID     string // of the input's element
	Label  string // of the field
	Reason string // given so far
	Asks   bool   // has the input for the reason: one for a rule
	Tick   bool   // which is only ticked: the entry has no place for words
	About  []localui.PersonLine

	Ways     []localui.Link // forms that put it right
	Returns  []answerButton // persons who left, one of whom it may be
	InTheWay []entryLine    // what must be amended or annulled first
}

func (f findingView) Level() string {
	if f.Hard {
		return "hard"
	}
	return "soft"
}

// at are the findings that stand beside an input.
func (sh *shower) at(name string) []findingView {
	var out []findingView
	for _, f := range sh.findings {
		if f.Name == name {
			out = append(out, f)
		}
	}
	return out
}

// findings places what rules and the reading found.
func (sh *shower) place(book *register.View, rd *forms.Reading, list []rules.Finding, n int) {
	labels := sh.labels()
	asked := make(map[string]bool)
	home := population.ID(0)
	if sh.sub.Household != nil {
		home = sh.sub.Household.ID
	}
	for _, f := range rd.Faults {
		sh.findings = append(sh.findings, findingView{Hard: true, Text: sh.Text(f.Key), Name: f.Name, ID: elementID(f.Name), Label: labels[f.Name]})
	}
	for _, f := range list {
		name := rd.InputOf(f.Field, n)
		fv := said(sh.Words, book, f, name, home, sh.sub.Today)
		fv.Label = labels[name]
		if sh.form.Kind == population.KindPersonRegistered { // who comes back arrives
			for _, r := range fv.Returns {
				fv.Ways = append(fv.Ways, localui.Link{Href: "/ghi/chuyen-den?nguoi=" + r.Value, Label: r.Label})
			}
			fv.Returns = nil
		}
		if !f.Hard && !asked[f.Rule] {
			asked[f.Rule], fv.Asks = true, true
			fv.Tick = sh.form.Kind.Group() == population.Health
			fv.Reason = sh.values.Get("reason." + f.Rule)
		}
		sh.findings = append(sh.findings, fv)
	}
}

// labels are the labels of the inputs by name.
func (sh *shower) labels() map[string]string {
	out := make(map[string]string)
	for _, fd := range sh.form.Fields {
		out[fd.Path] = sh.Text(fd.Label)
		if fd.Type != forms.TypeRows {
			continue
		}
		for row := range forms.RowsShown(sh.values) {
			for _, c := range forms.RowColumns() {
				out[fmt.Sprintf("%s[%d].%s", fd.Path, row, c.Path)] = fmt.Sprintf("%d. %s", row+1, sh.Text(c.Label))
			}
		}
	}
	return out
}
