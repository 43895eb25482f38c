package paper

import (
	"bytes"
	"cmp"
	"encoding/json"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/report"
	"tramxa/replication/docstore"
	"tramxa/replication/fsm"
)

// A Population is the number of persons that a report gives for the end of its months.
type Population struct {
	Commune string // as in Report
	report.Months
	Persons int
}

// Populations returns the populations of all reports that have one, in the order of their keys. It omits
// withdrawn reports.
func Populations(v docstore.Reader) (list []Population, _ error) {
	var bad error
	err := v.Documents(string(Reports)+"/", "", false, func(d fsm.Document) bool {
		if !bytes.Contains(d.Body, []byte(`"end":`)) { // monthly reports need no decoding
			return true
		}
		var r struct {
			Commune   string
			From, To  population.Period
			Totals    struct{ End *int }
			Withdrawn bool
		}
		if bad = json.Unmarshal(d.Body, &r); bad == nil && r.Totals.End != nil && !r.Withdrawn {
			list = append(list, Population{r.Commune, report.Months{From: r.From, To: r.To}, *r.Totals.End})
		}
		return bad == nil
	})
	return list, cmp.Or(err, bad)
}
