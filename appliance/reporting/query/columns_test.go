//go:build e2e

package query_test

import (
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/query"
	"tramxa/appliance/synthetic/muddletest"
)

// muddledStation returns a station with contradictory entries for 15 months, and more residents than fit in a batch.
func muddledStation(t *testing.T) query.Source {
	m := muddletest.New(1, 1, 400)
	entries := m.Opening()
	for i := range population.Period(15) {
		entries = append(entries, m.Month(muddletest.Start+i, 40)...)
	}
	return stationOf(newRegister(t, entries), (muddletest.Start + 15).Last())
}

// Run reads columns, which earlier questions about other months have built, and List reads rows.
func TestColumnsAgreeWithRows(t *testing.T) {
	src := muddledStation(t)
	for _, subject := range query.Subjects {
		for _, f := range query.Fields(subject) {
			for _, when := range []string{"2027-02", "2026"} {
				for _, filters := range []string{"", "&sex=female&age=15-49&marital=2"} {
					question := "subject=" + string(subject) + "&when=" + when + "&rows=" + f.Code + filters
					table := ask(t, src, question)
					for row := query.All; row < min(len(table.Rows), 8); row++ {
						if n := len(must(query.List(t.Context(), src, table.Question, table.Cell(row, query.All)))); n != int(max(table.At(row, query.All), 0)) {
							t.Errorf("%s: row %d has %d, but its list has %d", question, row, table.At(row, query.All), n)
						}
					}
					if n := len(must(query.List(t.Context(), src, table.Question, query.Cell{Undecided: true}))); n != table.Undecided {
						t.Errorf("%s: %d are undecided, but their list has %d", question, table.Undecided, n)
					}
				}
			}
		}
	}
}
