package communelist

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/codelist"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/report"
	"tramxa/replication/district"
	"tramxa/replication/docstore"
	"tramxa/replication/fsm"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/figures"
	"tramxa/replication/province/paper"
	"tramxa/replication/province/provincetest"
	"tramxa/replication/province/staff"
	"tramxa/replication/province/submissions"
)

// newWards are the communes of Nghị quyết 388/NQ-UBTVQH16.
var newWards = strings.Fields("07294 07375 07399 07444 07840 09193 09292 09313 09319 09454 09475 09496")

var october, november, december = population.MonthPeriod(2026, 10), population.MonthPeriod(2026, 11), population.MonthPeriod(2026, 12)

type oldHub struct {
	*provincetest.Fixture
	t *testing.T
}

// newOldHub returns a hub that has adopted the provinces' lists of release 0.6.0.
func newOldHub(t *testing.T, provinces ...string) oldHub {
	w := oldHub{provincetest.Empty(t, 0, december), t}
	for _, province := range provinces {
		rows := Of(province)
		for i, r := range rows {
			if r.Code == "06970" {
				rows[i].Code = "06978"
			}
			if slices.Contains(newWards, r.Code) {
				rows[i].Kind = "xa"
			}
		}
		w.must(w.Hub.AddUnits(t.Context(), rows))
		w.must(docstore.Write(t.Context(), w.Hub, borders.BuiltIn.Set(province, rows)))
	}
	return w
}

func (w oldHub) must(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

// correct applies the corrections, and checks their number and that none is left.
func (w oldHub) correct(want int) {
	w.t.Helper()
	for _, want := range []int{want, 0} {
		done, err := Correct(w.t.Context(), w.Hub, staff.AtConsole)
		if err != nil || len(done) != want {
			w.t.Fatalf("got %v, %v, want %d corrections", done, err, want)
		}
	}
}

// shows checks the code, title and stations of the communes with the given name on a day.
func (w oldHub) shows(day, province, name, want string) {
	w.t.Helper()
	date, err := population.ParseDate(day)
	w.must(err)
	var got []string
	w.must(w.Hub.View(func(v *fsm.View) error {
		land, err := borders.MapOf(w.Hub, v, date, province)
		if err != nil {
			return err
		}
		for _, c := range land.Communes {
			if c.Name == name {
				got = append(got, fmt.Sprint(c.Code, " ", c.Title(), " ", c.Stations))
			}
		}
		return nil
	}))
	if got := strings.Join(got, "; "); got != want {
		w.t.Errorf("%s on %s: got %q, want %q", name, day, got, want)
	}
}

func TestChangesNameListedCommunes(t *testing.T) {
	country, err := Country()
	if err != nil {
		t.Fatal(err)
	}
	if got, want := country.Len(), 3321; got != want {
		t.Errorf("got %d communes, want %d", got, want)
	}
	for line := range strings.Lines(changes) {
		if strings.HasPrefix(line, "#") {
			continue
		}
		fields := strings.SplitN(strings.TrimSpace(line), " ", 3)
		if len(fields) != 3 {
			t.Fatalf("got %q, want a code, a day and a resolution", line)
		}
		day, err := population.ParseDate(fields[1])
		if _, ok := country.ByCode(fields[0], population.Date{}); !ok || err != nil || !day.Exact() {
			t.Errorf("got %q, want a listed code and a day such as 2026-09-20", line)
		}
	}
}

func TestNewWardsAreDated(t *testing.T) {
	w := newOldHub(t, "24")
	if _, err := Correct(t.Context(), w.Hub, staff.Actor{Login: "hoa"}); err == nil {
		t.Error("without the operator's role: got no error, want one")
	}
	for from, to := range map[string]string{"07375": "Phường Lạng Giang", "07444": "Xã Lục Nam Mới"} {
		_, err := borders.Apply(t.Context(), w.Hub, staff.AtConsole, borders.Request{Kind: borders.Rename, Day: "2026-10-01", From: []string{from}, To: to})
		w.must(err)
	}
	w.correct(11)
	w.shows("2026-09-19", "24", "Kép", "07399 Xã Kép []")
	w.shows("2026-09-20", "24", "Kép", "07399 Phường Kép []")
	w.shows("2026-09-30", "24", "Lạng Giang", "07375 Xã Lạng Giang []") // the province's own changes stay
	w.shows("2026-10-01", "24", "Lạng Giang", "07375 Phường Lạng Giang []")
	w.shows("2026-10-01", "24", "Lục Nam Mới", "07444 Xã Lục Nam Mới []")
}

func TestNewCodeKeepsStationAndOutline(t *testing.T) {
	w := newOldHub(t, "22", "24")
	w.must(docstore.Write(t.Context(), w.Hub, borders.Home.Set(borders.HomeKey, "22")))
	w.Join(6978, october.First(), 10).Record(november, 2, 0)
	const outline = `{"type":"Feature","properties":{"code":"06978"},"geometry":{"type":"Polygon","coordinates":[[[107,21],[107.1,21],[107.1,21.1],[107,21]]]}}`
	w.SetDay(december.Last())
	_, err := figures.ImportOutlines(t.Context(), w.Hub, strings.NewReader(outline), december.Last())
	w.must(err)
	w.correct(13)
	w.shows("2026-11-30", "22", "Ba Chẽ", "06978 Xã Ba Chẽ [1]")
	w.shows("2026-12-01", "22", "Ba Chẽ", "06970 Xã Ba Chẽ [1]")
	w.shows("2026-12-01", "24", "Kép", "07399 Phường Kép []")
	w.wantBirths(2)
	w.must(figures.Read(t.Context(), submissions.FromHub(w.Hub), december.Last(), december.Last(), func(land figures.Snapshot) error {
		if len(land.Shapes) != 1 || land.Shapes[0].Code != "06970" || land.Shapes[0].Stale {
			t.Errorf("got outlines %+v, want a current one of 06970", land.Shapes)
		}
		return nil
	}))

	// A district looks up the station's commune by the old code.
	roster := district.Roster{Stations: []district.Member{{Station: 1, Unit: "06978"}}}
	_, err = figures.DescribeDistrict(w.Hub, &roster)
	w.must(err)
	if want := (district.Commune{Code: "06978", Kind: "xa", Name: "Ba Chẽ"}); !slices.Contains(roster.Communes, want) {
		t.Errorf("got the district's communes %+v, want %+v among them", roster.Communes, want)
	}
}

// wantBirths checks the births of Ba Chẽ in the fourth quarter.
func (w oldHub) wantBirths(want int) {
	w.t.Helper()
	sum, err := submissions.Aggregate(w.t.Context(), submissions.FromHub(w.Hub), submissions.Query{Months: report.QuarterOf(december)})
	w.must(err)
	if got, _ := sum.Total("births"); got.Cell() != fmt.Sprint(want) {
		w.t.Errorf("got %q births, want %d", got.Cell(), want)
	}
}

func TestNewCodeKeepsPaperReports(t *testing.T) {
	for _, last := range []population.Period{november, december} {
		w := newOldHub(t, "22")
		file := func(code string, month population.Period) {
			r := paper.Report{Commune: code, From: month, To: month, Totals: map[string]int{"births": 5}, Received: month.Last()}
			w.must(docstore.Write(t.Context(), w.Hub, r.Edit()))
		}
		for month := october; month <= last; month++ {
			file("06978", month)
		}
		w.correct(1)
		if last == november {
			file("06970", december)
		}
		w.SetDay(december.Next().Last())
		w.shows(last.Last().String(), "22", "Ba Chẽ", "06978 Xã Ba Chẽ []")
		w.shows(last.Next().First().String(), "22", "Ba Chẽ", "06970 Xã Ba Chẽ []")
		w.wantBirths(15)
	}
}

func TestCorrectCompletesAfterInterruption(t *testing.T) {
	w := newOldHub(t, "22")
	_, err := borders.Apply(t.Context(), w.Hub, staff.AtConsole, borders.Request{Kind: borders.Merge, Day: "2026-11-01", From: []string{"06978"}, To: "06970 Xã Ba Chẽ"})
	w.must(err)
	w.correct(1)
	w.shows("2026-10-31", "22", "Ba Chẽ", "06978 Xã Ba Chẽ []")
	w.shows("2026-11-01", "22", "Ba Chẽ", "06970 Xã Ba Chẽ []")
}

func TestImportedCommuneIsNotCorrected(t *testing.T) {
	w := newOldHub(t, "24")
	_, err := Replace(t.Context(), w.Hub, []codelist.Unit{{Code: "07399", ProvinceCode: "24"}})
	w.must(err)
	w.correct(11)
}
