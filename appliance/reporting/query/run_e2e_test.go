//go:build e2e

package query_test

import (
	"cmp"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/query"
	"tramxa/appliance/reporting/report"
)

func TestSyntheticCommune(t *testing.T) {
	v := newRegister(t, syntheticEntries(1500, 12))
	src := stationOf(v, day("2027-01-10"))

	t.Run("TotalsAgreeWithReports", func(t *testing.T) {
		const wives = "sex=female&age=15-49&marital=2"
		questions := map[string]string{
			"1": "subject=households", "1.1": "subject=households&household-type=family", "2": "", "3": "sex=female", "3.1": "sex=female&age=15-49",
			"3.2": wives, "4": "age=60-", "19": wives + "&method=any", "19.1": wives + "&method=1", "20": wives + "&method=none",
			"20.2": wives + "&method=none&children=3-", "26": "insured=yes&age=60-",
			"5": "event=birth", "5.1": "event=birth&sex=male", "5.4": "event=birth&birth-order=3-", "5.5": "event=birth&mother-age=0-19",
			"6": "event=death", "7": "event=marriage", "9": "event=divorce", "10": "event=arrival", "11": "event=departure",
			"13": "event=method-start&method=1", "13.1": "event=method-start&method=1&start-type=2", "14": "event=method-stop&method=1",
		}
		for _, hamlet := range []string{"", v.Territory().AllHamlets()[0].Name(population.Date{})} {
			r := must(report.Compute(v, report.Options{From: month("2026-01"), To: month("2026-12"), Layout: report.Form03DSX, Scope: report.Scope{Hamlet: hamlet}}))
			for code, question := range questions {
				if strings.HasPrefix(question, "event") {
					question += "&subject=events"
				}
				row := r.Rows[slices.IndexFunc(r.Rows, func(r report.Row) bool { return r.Code == code })]
				if got := ask(t, src, question+"&when=2026&hamlet="+url.QueryEscape(hamlet)); int(got.Total) != row.Value {
					t.Errorf("hamlet %q, row %s: %s has %d, want %d", hamlet, code, question, got.Total, row.Value)
				}
			}
		}
	})

	t.Run("EveryCellOpensToItsItems", func(t *testing.T) {
		for _, common := range query.Common(false) {
			q := common.Question
			q.When = "2026"
			table := ask(t, src, q.Encode())
			for row := query.All; row < len(table.Rows); row++ {
				for column := query.All; column < len(table.Columns); column++ {
					if n := len(must(query.List(t.Context(), src, q, table.Cell(row, column)))); n != int(max(table.At(row, column), 0)) {
						t.Errorf("%s, %+v: %d items, want %d", common.Name, table.Cell(row, column), n, table.At(row, column))
					}
				}
			}
			if n := len(must(query.List(t.Context(), src, q, query.Cell{Undecided: true}))); n != table.Undecided {
				t.Errorf("%s: %d undecided items, want %d", common.Name, n, table.Undecided)
			}
		}
	})

	t.Run("EveryFieldGroupsFiltersAndLists", func(t *testing.T) {
		for _, subject := range query.Subjects {
			base := "when=2026&subject=" + string(subject)
			all := ask(t, src, base)
			for _, f := range query.Fields(subject) {
				table, sum := ask(t, src, base+"&rows="+f.Code), query.Count(0)
				for _, row := range table.Rows {
					sum += max(row.Total, 0)
					if key := row.Values[0].Key; f.Kind != query.Time && key != query.Unknown {
						if got := ask(t, src, base+"&"+f.Code+"="+url.QueryEscape(key)); max(got.Total, 0) != max(row.Total, 0) {
							t.Errorf("%s: %s=%s has %d, but its row has %d", subject, f.Code, key, got.Total, row.Total)
						} else if text := fmt.Sprintf("%#v", got); strings.Contains(text, "%!") {
							t.Errorf("%s: %s=%s has a malformed text: %s", subject, f.Code, key, text)
						}
					}
				}
				items := must(query.List(t.Context(), src, all.Question, query.Cell{}, f.Code))
				if sum != all.Total || len(items) != int(sum) || items[0].Values[0].Label.IsZero() {
					t.Errorf("%s by %s: rows add up to %d and the list has %d, want %d", subject, f.Code, sum, len(items), all.Total)
				}
			}
		}
	})

	t.Run("ItemsAreInOrderWithTheirOwnValues", func(t *testing.T) {
		sexes := map[population.Sex]string{population.Male: "male", population.Female: "female"}
		for _, question := range []string{"", "age=60-", "subject=households"} {
			items := must(query.List(t.Context(), src, must(query.ParseQuery("when=2026&"+question)), query.Cell{}))
			if len(items) < 50 || !slices.IsSortedFunc(items, func(a, b query.Item) int {
				return cmp.Or(cmp.Compare(a.Household, b.Household), cmp.Compare(a.Person, b.Person))
			}) {
				t.Errorf("%q: got %d items, want at least 50, ordered by household and person", question, len(items))
			}
		}
		for _, item := range must(query.List(t.Context(), src, must(query.ParseQuery("when=2026")), query.Cell{}, "birth-year", "sex")) {
			p := v.Person(item.Person)
			if got, want := [2]string{item.Values[0].Key, item.Values[1].Key}, [2]string{fmt.Sprint(p.Born.Year), sexes[p.Sex]}; got != want {
				t.Fatalf("person %s: got %q, want %q", item.Person, got, want)
			}
		}
	})

	t.Run("TooLarge", func(t *testing.T) {
		_, err := query.Run(t.Context(), src, must(query.ParseQuery("rows=birth-year,ethnicity,age:1&columns=area")))
		if err == nil || !strings.Contains(err.Error(), "too large") {
			t.Errorf("err = %v", err)
		}
	})
}
