package formpages

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"tramxa/appliance/fieldwork/forms"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/rules"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

func (sh *formRenderer) findingsAt(name string) []pagekit.Finding {
	var out []pagekit.Finding
	for _, f := range sh.findings {
		if f.Name == name {
			out = append(out, f)
		}
	}
	return out
}

// placeFindings assigns parse errors and rule findings to their inputs.
func (sh *formRenderer) placeFindings(book *register.View, rd *forms.Parser, list []rules.Finding, n int) {
	labels := sh.labels()
	asked := make(map[string]bool)
	home := population.ID(0)
	if sh.sub.Household != nil {
		home = sh.sub.Household.ID
	}
	for _, f := range rd.Faults {
		sh.findings = append(sh.findings, pagekit.Finding{Hard: true, Text: sh.Text(f.Key), Name: f.Name, ID: pagekit.ElementID(f.Name), Label: labels[f.Name]})
	}
	for _, f := range list {
		name := rd.InputOf(f.Field, n)
		fv := pagekit.DescribeFinding(sh.Localizer, book, f, name, home, sh.sub.Today)
		fv.Label = labels[name]
		if sh.form.Kind == population.KindPersonRegistered { // a returning person needs the arrival form
			for _, r := range fv.Returns {
				fv.Ways = append(fv.Ways, localui.Link{Href: "/ghi/chuyen-den?nguoi=" + r.Value, Label: r.Label})
			}
			fv.Returns = nil
		}
		if !f.Hard && !asked[f.Rule] {
			asked[f.Rule], fv.Asks = true, true
			fv.Tick = sh.form.Kind.Group() == population.Health
			fv.Reason = sh.values.Get("reason." + f.Rule)
			if fv.Reason == "" && !fv.Tick { // a tick was given for the earlier value
				fv.Reason = sh.values.Get(unaskedPrefix + "reason." + f.Rule)
			}
		}
		sh.findings = append(sh.findings, fv)
	}
}

// unaskedPrefix marks a typed reason whose question an error has hidden. Under this name it confirms nothing,
// because the corrected form may raise the question about another value.
const unaskedPrefix = "unasked."

// unaskedReasons returns the fields that keep such reasons until their questions return.
func (sh *formRenderer) unaskedReasons() (fields []localui.HiddenField) {
	for _, name := range slices.Sorted(maps.Keys(sh.values)) {
		rule, ok := strings.CutPrefix(strings.TrimPrefix(name, unaskedPrefix), "reason.")
		asked := slices.ContainsFunc(sh.findings, func(f pagekit.Finding) bool { return f.Asks && f.Rule == rule })
		if reason := sh.values.Get(name); ok && !asked && reason != "" {
			fields = append(fields, localui.HiddenField{Name: unaskedPrefix + "reason." + rule, Value: reason})
		}
	}
	return fields
}

func (sh *formRenderer) labels() map[string]string {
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
