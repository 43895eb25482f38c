package formpages

import (
	"tramxa/appliance/population"
	"tramxa/localui/stationpages/pagekit"
)

// returning describes the former resident who returns by this form, or returns nil if the form
// adds a new person.
func (sh *formRenderer) returning() *pagekit.AnswerButton {
	if sh.amends || sh.form.Kind != population.KindArrival && sh.form.Kind != population.KindScopeCorrection {
		return nil
	}
	id, err := population.ParseID(sh.values.Get("member.id"))
	if err != nil {
		return nil
	}
	p := sh.sub.V.Person(id)
	if p == nil {
		return nil
	}
	return &pagekit.AnswerButton{Name: "member.id", Value: id.String(), Label: sh.Text("form.returns", "name", p.Name, "born", p.Born.Vi())}
}
