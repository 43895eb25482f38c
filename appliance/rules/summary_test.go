package rules_test

import (
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/rules"
)

func TestSummaryHasNoPlaceholders(t *testing.T) {
	for _, r := range rules.RuleSetOn(population.Date{Year: 2026, Month: 6, Day: 1}).Rules {
		for _, lang := range []string{"vi", "en"} {
			if s := rules.RuleSummary(r.ID, lang); s == "" || s == r.ID || strings.Contains(s, "{") {
				t.Errorf("%s in %s: %q", r.ID, lang, s)
			}
		}
	}
}
