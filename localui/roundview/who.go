package roundview

import (
	"regexp"
	"strings"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/query"
	"tramxa/localui"
)

// questionWords matches the parts of a query's sentence that ask for today's count.
var questionWords = regexp.MustCompile(`^(Có bao nhiêu|How many) |, (tính đến hôm nay|as of today).*$|\?$`)

// describeRoll returns a noun phrase for the subjects that q selects.
func describeRoll(w localui.Localizer, q query.Question, today population.Date) string {
	if born := q.Filter("birth-year"); q.Subject == query.Persons && len(q.Filters) == 1 && len(born) == 1 {
		if year, ok := strings.CutPrefix(born[0], "1800-"); ok { // a query's range needs a lower bound
			return w.Text("rounds.who.born_by", "year", year)
		}
	}
	phrase := questionWords.ReplaceAllString(q.Sentence(today).In(w.Lang), "")
	switch phrase {
	case "người", "persons":
		return w.Text("rounds.who.all")
	case "hộ", "households":
		return w.Text("rounds.who.households")
	}
	return strings.ToUpper(phrase[:1]) + phrase[1:] // each of the nouns starts with an ASCII letter
}
