package questions

import (
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/reporting/query"
)

// tableOf returns a table without columns. Each key holds a row's values, separated by spaces.
func tableOf(groups []query.Group, keys []string, counts ...query.Count) *query.Table {
	t := &query.Table{Question: query.Question{Subject: query.Events, Rows: groups}}
	for i, key := range keys {
		row := query.Row{Total: counts[i]}
		for _, value := range strings.Fields(key) {
			row.Values = append(row.Values, query.Value{Key: value})
		}
		t.Rows, t.Total = append(t.Rows, row), t.Total+max(0, counts[i])
	}
	return t
}

func TestTablesHideWhatOpenDataHide(t *testing.T) {
	open := map[placeCount]bool{{"1", 17}: true, {"2", 6}: true, {"3", 7}: true, {"", 30}: true, {"", 15}: true, {"", 5}: true}
	for name, c := range map[string]struct {
		table *query.Table
		rows  []int
	}{
		"communes":   {tableOf([]query.Group{"commune"}, []string{"1", "2", "3", "4"}, 17, 6, 7, query.NoData), []int{query.All, 0, 1, 2}},
		"sexes":      {tableOf([]query.Group{"sex"}, []string{"male", "female"}, 15, 15), []int{query.All, 0, 1}},
		"one count":  {&query.Table{Question: query.Question{Subject: query.Events}, Total: 5}, []int{query.All}},
		"complement": {tableOf([]query.Group{"commune"}, []string{"1", "8", "9"}, 17, 40, 90), []int{0, 1}},
		"elsewhere":  {tableOf([]query.Group{"commune"}, []string{"8", "9"}, 17, 6), nil},
		"subtotals": {tableOf([]query.Group{"commune", "quarter"}, []string{"1 2025-Q1", "1 2025-Q2", "3 2025-Q1", "9 2025-Q1"}, 8, 9, 7, 50),
			[]int{0, 1, 2}},
		"hamlets": {tableOf([]query.Group{"hamlet"}, []string{"1/a", "1/b", "3/a", "9/a"}, 8, 9, 7, 50), []int{0, 1, 2}},
	} {
		var rows []int
		for _, cell := range hiddenCells(c.table, open, nil) {
			rows = append(rows, cell[0])
		}
		if !slices.Equal(rows, c.rows) {
			t.Errorf("%s: hidden rows are %v, want %v", name, rows, c.rows)
		}
	}
}
