package report_test

import (
	"strings"
	"testing"

	"tramxa/appliance/reporting/report"
)

func TestTextHasNoPopulationBeforeTheBookOpened(t *testing.T) {
	for start, want := range map[int]string{0: "Dân số đầu kỳ – – –", 4: "Dân số đầu kỳ 4 4 0"} {
		r := report.Report{Balance: []report.Line{
			{Term: "start", Vi: "Dân số đầu kỳ", Count: report.Count{Total: start, Male: start}},
			{Term: "registered", Sign: 1, Count: report.Count{Total: 3, Female: 3}},
		}}
		var text strings.Builder
		err := r.WriteText(&text)
		if got := strings.Join(strings.Fields(text.String()), " "); err != nil || !strings.Contains(got, want) {
			t.Errorf("got %q, %v; want it to contain %q", got, err, want)
		}
	}
}
