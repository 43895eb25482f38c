package report_test

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
)

func areaID(area uint32) population.ID       { return id(9000 + area) }
func homeID(area, n uint32) population.ID    { return id(1000*area + n) }
func wifeID(area, n uint32) population.ID    { return id(1000*area + 100 + n) }
func husbandID(area, n uint32) population.ID { return id(1000*area + 200 + n) }

// areaOfCouples returns an area of 30 couples of namesakes, registered on 1 October 2026.
func areaOfCouples(area uint32) []population.Entry {
	entries := []population.Entry{population.AreaDefined{ID: areaID(area), Number: area, Unit: 23764, Hamlet: "Thôn Đông"}}
	for n := range uint32(30) {
		husband := member(husbandID(area, n).Serial(), population.RelHead, "Lê Văn An", population.Male, "1990-03-04")
		wife := member(wifeID(area, n).Serial(), population.RelSpouse, "Nguyễn Thị Lan", population.Female, "1992-05-06")
		husband.Marital, wife.Marital = population.Married, population.Married
		entries = append(entries, population.HouseholdOpened{ID: homeID(area, n), Type: population.KindFamily, Area: areaID(area),
			Number: population.HouseholdNumber{Number: n + 1}, Date: day("2026-10-01"), Period: month("2026-10"), Members: []population.Member{husband, wife}})
	}
	return entries
}

// coilsInUse returns a list of an area's first wives, who have had a coil since 2023. It counts in the given month.
func coilsInUse(area, wives uint32, counted string) (entries []population.Entry) {
	for n := range wives {
		entries = append(entries, population.ContraceptionStarted{Person: wifeID(area, n), Method: 1, How: 3, Date: day("2023-03"), Period: month(counted)})
	}
	return entries
}

// movedTo returns the entries that move all households of an area to another in November.
func movedTo(from, to uint32) (entries []population.Entry) {
	for n := range uint32(30) {
		entries = append(entries, population.HouseholdChanged{Household: homeID(from, n), Area: areaID(to), Type: population.KindFamily,
			Number: population.HouseholdNumber{Number: 100 + n}, Date: day("2026-11-02"), Period: month("2026-11")})
	}
	return entries
}

// A merged commune has two areas of 30 wives. The list of the first has 20 users; the second's is missing.
func TestWivesOfAnUnlistedAreaAreUnknown(t *testing.T) {
	newcomer := member(77, population.RelOther, "Nguyễn Thị Lan", population.Female, "1995-01-02")
	newcomer.Marital = population.Married
	confirmed := population.SettingChanged{Name: coverage.MethodsSetting(areaID(2)), Value: "yes"}
	third := []population.Entry{population.AreaDefined{ID: areaID(3), Number: 3, Unit: 23764, Hamlet: "Thôn Mới"}}

	for _, tt := range []struct {
		name           string
		then           []population.Entry
		users, unknown int    // in rows 18 and 19 of the fourth quarter
		rate           [3]int // users, wives, and the wives who are left out
	}{
		{"as imported", nil, 20, 30, [3]int{20, 30, 30}},
		{"a new user on a slip", []population.Entry{
			population.ContraceptionStarted{Person: wifeID(2, 0), Method: 1, How: 1, Date: day("2026-11-05"), Period: month("2026-11")},
		}, 21, 29, [3]int{20, 30, 30}},
		{"a wife arrives with her coil", []population.Entry{
			population.Arrival{Household: homeID(2, 0), Member: newcomer, Date: day("2026-11-05"), Period: month("2026-11")},
			population.ContraceptionStarted{Person: newcomer.ID, Method: 1, How: 3, Date: day("2024"), Period: month("2026-11")},
		}, 21, 30, [3]int{20, 30, 31}},
		{"five users are typed", coilsInUse(2, 5, "2026-11"), 25, 25, [3]int{20, 30, 30}},
		{"six users are typed", coilsInUse(2, 6, "2026-11"), 26, 0, [3]int{26, 60, 0}},
		{"the list is imported", coilsInUse(2, 18, "2026-12"), 38, 0, [3]int{38, 60, 0}},
		{"the list is imported after December is closed", coilsInUse(2, 18, "2027-01"), 20, 30, [3]int{38, 60, 0}},
		{"the officer confirms that nobody uses one", []population.Entry{confirmed}, 20, 0, [3]int{20, 60, 0}},
		{"she withdraws that", []population.Entry{confirmed, population.SettingChanged{Name: confirmed.Name}}, 20, 30, [3]int{20, 30, 30}},
		{"it is merged into the listed area", movedTo(2, 1), 20, 30, [3]int{20, 30, 30}},
		{"the listed area is merged into it", movedTo(1, 2), 20, 30, [3]int{20, 30, 30}},
		{"its households form a new area", slices.Concat(third, movedTo(2, 3)), 20, 30, [3]int{20, 30, 30}},
		{"the listed households form a new area", slices.Concat(third, movedTo(1, 3)), 20, 30, [3]int{20, 30, 30}},
		{"it is renumbered", []population.Entry{population.AreaDefined{ID: areaID(2), Number: 7, Unit: 23764, Hamlet: "Thôn Đông"}}, 20, 30, [3]int{20, 30, 30}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			b := newBook(t, 7)
			b.write(slices.Concat(areaOfCouples(1), areaOfCouples(2), coilsInUse(1, 20, "2026-10"), tt.then)...)
			b.view(func(v *register.View) {
				r := reportOf(t, v, report.QuarterOf(month("2026-12")))
				users, others := rowByCode(t, r, "18"), rowByCode(t, r, "19")
				if users.Value != tt.users || users.Unclassified != tt.unknown || others.Unclassified != tt.unknown {
					t.Errorf("got %d users, and %d and %d unknown, want %d users and %d unknown", users.Value, users.Unclassified, others.Unclassified, tt.users, tt.unknown)
				}

				series := must(report.Series(v, month("2026-12"), report.Partition{}))[""]
				sent := must(indicator.DecodeMonth(series.At(month("2026-12")).Encode())) // as a district or the nation gets it
				place := indicator.Place{Today: day("2027-01-04"), Series: indicator.Series{First: month("2026-12"), Months: []indicator.Month{*sent}}}
				anyMethod := indicator.All[slices.IndexFunc(indicator.All, func(i indicator.Indicator) bool { return i.Code == "any_method" })]
				f := anyMethod.Of(place.Sum(month("2026-12"), month("2026-12")))
				if got := [3]int{f.Count, int(f.Of), f.Unknown}; got != tt.rate {
					t.Errorf("got a rate of %v, want %v", got, tt.rate)
				}
			})
		})
	}
}

func TestRemarkSaysWhetherTheUnknownAreIncluded(t *testing.T) {
	b := newBook(t, 7)
	b.write(slices.Concat(areaOfCouples(1), areaOfCouples(2), coilsInUse(1, 20, "2026-10"))...)
	b.view(func(v *register.View) {
		quarter := report.QuarterOf(month("2026-12"))
		r := reportOf(t, v, quarter)
		layout := must(report.LayoutOf(v, quarter))
		packed := report.Pack(r)

		// The province's editions are stored as JSON, in which release 0.7.0 had no mark.
		text := must(json.Marshal(r))
		var stored, storedEarlier report.Report
		must(0, json.Unmarshal(text, &stored))
		must(0, json.Unmarshal(bytes.ReplaceAll(text, []byte(`,"includes_unclassified":true`), nil), &storedEarlier))
		extract := must(report.RollUpTotals([]*report.Report{&storedEarlier}))
		earlier := report.Pack(must(report.ComputeAfter(v, quarter, layout, nil, report.CountingLevel-1)))

		for _, tt := range []struct {
			name       string
			report     *report.Report
			code, want string
		}{
			{"users", r, "18", "chưa rõ 30"},
			{"the others", r, "19", "trong đó chưa rõ 30"},
			{"a new edition", must(packed.Unpack(layout)), "19", "trong đó chưa rõ 30"},
			{"an edition of earlier rules", must(earlier.Unpack(layout)), "19", "chưa rõ 30"},
			{"a province's new edition", &stored, "19", "trong đó chưa rõ 30"},
			{"a province's edition of 0.7.0", &storedEarlier, "19", "chưa rõ 30"},
			{"an extract of that", extract, "19", "chưa rõ 30"},
		} {
			if got := rowByCode(t, tt.report, tt.code).Remark(); got != tt.want {
				t.Errorf("%s: got the remark %q, want %q", tt.name, got, tt.want)
			}
		}
	})
}

func TestOnlyPagesExplainTheMissingList(t *testing.T) {
	const list = "Ở địa bàn chưa có danh sách KHHGĐ"
	for _, tt := range []struct {
		lacks   string
		printed string
		onPage  []string // how each note begins
	}{
		{"born", "sổ thiếu ngày sinh.", []string{"Chưa rõ: số người chưa phân loại được vì sổ thiếu ngày sinh."}},
		{"health", "sổ thiếu mục II khi mở sổ.", []string{list}},
		{"born,health", "sổ thiếu ngày sinh; mục II khi mở sổ.", []string{"Chưa rõ: số người chưa phân loại được vì sổ thiếu ngày sinh.", list}},
	} {
		r := &report.Report{Rows: []report.Row{{Value: 44, Unclassified: 113, Lacks: tt.lacks}}}
		if got := r.Caveats(); len(got) != 1 || !strings.HasSuffix(got[0].Vi, tt.printed) {
			t.Errorf("%s: got the printed notes %q, want one that ends with %q", tt.lacks, got, tt.printed)
		}

		begins := func(n report.Note, start string) bool { return strings.HasPrefix(n.Vi, start) }
		if got := r.PageCaveats(); !slices.EqualFunc(got, tt.onPage, begins) {
			t.Errorf("%s: got the page's notes %q, want %q", tt.lacks, got, tt.onPage)
		}
	}
}
