package round

import (
	"net/url"
	"strconv"
	"strings"

	"tramxa/appliance/fieldwork/questionnaire"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
)

// pinAreas returns d's question with ids for the areas that were closed after the round opened, because other
// areas may have taken their numbers.
func pinAreas(v *register.View, d *Definition) string {
	params, err := url.ParseQuery(d.Question)
	if err != nil || !params.Has("area") {
		return d.Question
	}
	r, _ := status(v, d.ID)
	if r == nil {
		return d.Question
	}
	for _, a := range v.Areas() {
		if !a.Closed {
			continue
		}
		var then population.AreaDefined
		for _, l := range v.LiveEntries(population.Ref{Type: population.TypeArea, ID: a.ID}) {
			if e, ok := l.Entry.(population.AreaDefined); ok && l.Seq < r.openSeq {
				then = e
			}
		}
		if then.ID == 0 || then.Closed {
			continue
		}
		for i, name := range params["area"] {
			if strings.TrimPrefix(questionnaire.Fold(name), "dia ban ") == strconv.Itoa(int(then.Number)) {
				params["area"][i] = a.ID.String()
			}
		}
	}
	return params.Encode()
}
