package hubpages_test

import (
	"strings"
	"testing"

	"tramxa/appliance/fieldwork/round"
	"tramxa/appliance/reporting/disclosure"
	"tramxa/localui"
	"tramxa/localui/hubpages"
	"tramxa/localui/printout/document/documenttest"
	"tramxa/replication/province/submissions"
)

func TestRoundCoverageIsOfTheRoll(t *testing.T) {
	locales, err := localui.LoadLocales()
	if err != nil {
		t.Fatal(err)
	}
	total := round.Tally{States: round.States{round.Open: 3, round.Answered: 18, round.Gone: 1},
		Questions: map[string]*round.Figures{round.Examined: {N: 18, X: 18, Choices: map[string]*round.Sum{"1": {Sum: 18, Y: 18}}}}}
	view := hubpages.RoundView{Words: localui.Localizer{Locale: locales["vi"], Lang: "vi"},
		Round: &submissions.Round{Definition: round.Template(round.HealthCheck, 2026), Result: &round.Result{Total: total}}}
	var file strings.Builder
	if err := view.Document("", submissions.SenderName, "Gia Lai", view.Definition.Closes).WriteDOCX(&file); err != nil {
		t.Fatal(err)
	}
	documenttest.Holds(t, documenttest.Text(t, file.String()), "SỞ Y TẾ GIA LAI", "BC-CCDS", "21 | 18 (85,7%) | 0 (0,0%) | 3 (14,3%)", "Chưa có câu trả lời nào")
	if got := view.Workbook(disclosure.None)[1].Rows[0][4].Value; got < 85.7 || got > 85.8 {
		t.Errorf("got %v%% examined in the workbook, want 85.7%%", got)
	}
}
