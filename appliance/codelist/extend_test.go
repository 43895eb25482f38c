package codelist_test

import (
	"slices"
	"testing"

	"tramxa/appliance/codelist"
	"tramxa/appliance/population"
)

// TestExtend checks that an added code behaves like a built-in one, and that an expired code
// keeps its label but is no longer offered. It changes only codes that no other test uses.
func TestExtend(t *testing.T) {
	const l = codelist.CaseStep
	was := codelist.Items(l, population.Date{})
	last := was[0]
	defer codelist.Extend(map[codelist.List][]codelist.Item{l: {last}})
	ended := last
	ended.To = day(2027, 2, 28)
	codelist.Extend(map[codelist.List][]codelist.Item{l: {{Code: 200, Vi: "Bước mới", En: "new step", From: day(2027, 3, 1), Provisional: true}, ended}})
	has := func(on population.Date, c population.Code) bool {
		return slices.ContainsFunc(codelist.Items(l, on), func(it codelist.Item) bool { return it.Code == c })
	}
	for _, want := range []struct {
		on        population.Date
		old, here bool
	}{{day(2027, 2, 28), true, false}, {day(2027, 3, 1), false, true}, {population.Date{}, false, true}} {
		if has(want.on, last.Code) != want.old || has(want.on, 200) != want.here {
			t.Errorf("on %v: %v", want.on, codelist.Items(l, want.on))
		}
	}
	if codelist.Label(l, last.Code, "vi") != last.Vi || codelist.Label(l, 200, "en") != "new step" {
		t.Error("a code has lost its name")
	}
	if got := codelist.Match(l, "buoc moi"); len(got) != 1 || got[0].Code != 200 {
		t.Errorf("the new name leads to %v", got)
	}
}
