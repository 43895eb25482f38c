package figures_test

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/geo"
	"tramxa/appliance/synthetic"
	"tramxa/replication/fsm"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/figures"
	"tramxa/replication/province/provincetest"
	"tramxa/replication/province/staff"
)

// strip returns a file with one commune: a rectangle between two longitudes, in tenths of a degree from 107.
func strip(code string, west, east int) figures.OutlineFile {
	w, e := 107+float64(west)/10, 107+float64(east)/10
	return figures.OutlineFile{Name: "xa.geojson", Reader: strings.NewReader(fmt.Sprintf(`{"type":"Feature","properties":{"code":%q},
		"geometry":{"type":"Polygon","coordinates":[[[%v,14],[%v,14],[%[3]v,14.1],[%[2]v,14.1],[%[2]v,14]]]}}`, code, w, e))}
}

type atlas struct {
	*provincetest.Fixture
	t *testing.T
}

func newAtlas(t *testing.T) atlas {
	return atlas{provincetest.New(t, synthetic.ProvinceOptions{Communes: 3, Persons: 60, Months: 4, Signed: -1}), t}
}

func (a atlas) must(err error) {
	a.t.Helper()
	if err != nil {
		a.t.Fatal(err)
	}
}

func (a atlas) add(files ...figures.OutlineFile) figures.ImportResult {
	a.t.Helper()
	done, err := figures.ImportOutlineFiles(a.t.Context(), a.Hub, staff.AtConsole, a.Today, figures.OutlineOptions{}, files...)
	a.must(err)
	return done
}

func (a atlas) change(kind borders.Kind, from, to, list string) {
	a.t.Helper()
	_, err := borders.Apply(a.t.Context(), a.Hub, staff.AtConsole, borders.Request{Kind: kind, Day: a.Last.First().String(), From: strings.Split(from, ","), To: to, List: list})
	a.must(err)
}

// shows checks each outline's code, longitudes and neighbors on a day. A stale outline has a question mark.
func (a atlas) shows(day population.Date, want string) {
	a.t.Helper()
	var got []string
	for _, s := range landOf(a.t, a.Fixture, day).Shapes {
		text := s.Code
		for _, r := range s.Rings {
			b := r.Points().Bound()
			text += fmt.Sprintf(" %.0f-%.0f", (b.Left()-107)*10, (b.Right()-107)*10)
		}
		if s.Stale {
			text += "?"
		}
		got = append(got, fmt.Sprint(text, " ", s.Neighbours))
	}
	if got := strings.Join(got, "; "); got != want {
		a.t.Errorf("on %s:\n%s, want\n%s", day, got, want)
	}
}

const threeStrips = "99001 0-3 [99002]; 99002 3-5 [99001 99003]; 99003 5-6 [99002]"

func TestOutlinesComeOneByOne(t *testing.T) {
	a := newAtlas(t)
	if done := a.add(strip("99001", 0, 1)); done.Outlines != 1 || len(done.Missing) != 2 {
		t.Errorf("%+v", done)
	}
	a.add(strip("99001", 0, 3))
	a.Today = a.Today.AddDays(1)
	a.add(strip("99002", 3, 5))

	var archive bytes.Buffer
	z := zip.NewWriter(&archive)
	for name, r := range map[string]io.Reader{
		"xa/99003_ten_xa.geojson": strip("", 5, 6), "xa/khac.geojson": strip("12345", 7, 8), "xa/hong.json": strings.NewReader("{"),
		"xa/README.txt": strings.NewReader("text"), "__MACOSX/._a.json": strings.NewReader("x"),
	} {
		w, err := z.Create(name)
		a.must(err)
		_, err = io.Copy(w, r)
		a.must(err)
	}
	a.must(z.Close())
	if done := a.add(figures.OutlineFile{Reader: &archive}); done.Outlines != 1 || done.Total != 3 || len(done.Missing) != 0 || len(done.Skipped) != 2 {
		t.Errorf("%+v", done)
	}
	a.shows(a.Today, threeStrips)
}

// The outlines have today's date in each case, and the change an earlier one.
func TestMergedCommuneIsDrawnFromItsParts(t *testing.T) {
	for _, importFirst := range []bool{true, false} {
		a := newAtlas(t)
		if !importFirst {
			a.change(borders.Merge, "99001,99002", "99001", "")
		}
		a.add(strip("99001", 0, 3), strip("99002", 3, 5), strip("99003", 5, 6))
		if importFirst {
			a.change(borders.Merge, "99001,99002", "99001", "")
		}
		a.shows(a.Today, "99001 0-3 3-5 [99003]; 99003 5-6 [99001]")
		a.add(strip("99001", 0, 5))
		if s := landOf(t, a.Fixture, a.Today).Shapes[0]; len(s.Rings) != 1 || s.Merged {
			t.Errorf("the merged commune's own outline is not used: %+v", s)
		}
		a.shows(a.First.Last(), threeStrips)
	}
}

func TestSplitWithoutNewOutlinesIsStale(t *testing.T) {
	a := newAtlas(t)
	a.add(strip("99001", 0, 3), strip("99002", 3, 5), strip("99003", 5, 6))
	a.change(borders.Split, "99001", "99002", "1-1")
	a.shows(a.Today, "99001 0-3? [99002]; 99002 3-5? [99001 99003]; 99003 5-6 [99002]")
	a.add(strip("99001", 0, 2), strip("99002", 2, 5))
	a.shows(a.Today, "99001 0-2 [99002]; 99002 2-5 [99001 99003]; 99003 5-6 [99002]")
	a.shows(a.First.Last(), threeStrips)
}

func TestOutlinesBeforeAnyStation(t *testing.T) {
	p := synthetic.NewProvince(synthetic.ProvinceOptions{Communes: 1, Persons: 60, Months: 1})
	p.Places = nil
	a := atlas{provincetest.Open(t, p), t}
	refuses := func(want error, files ...figures.OutlineFile) {
		t.Helper()
		if _, err := figures.ImportOutlineFiles(t.Context(), a.Hub, staff.AtConsole, a.Today, figures.OutlineOptions{}, files...); !errors.Is(err, want) {
			t.Errorf("%v, want %v", err, want)
		}
	}
	refuses(figures.ErrNoCommunes, strip("23764", 0, 1))
	a.must(a.Hub.AddUnits(t.Context(), []fsm.UnitRow{{Code: "23764", Kind: "xa", Name: "Ia Grai", Province: "52"}, {Code: "23767", Kind: "xa", Name: "Ia Hrung", Province: "52"}}))
	a.add(strip("23764", 0, 1))
	a.shows(a.Today, "23764 0-1 []")

	a.must(a.Hub.AddUnits(t.Context(), []fsm.UnitRow{{Code: "00004", Kind: "phuong", Name: "Ba Đình", Province: "01"}}))
	refuses(geo.ErrCodes, strip("12345", 0, 1))
	refuses(figures.ErrProvinces, strip("00004", 5, 6), strip("23767", 1, 2))
	if done := a.add(strip("23767", 1, 2)); done.Total != 2 || len(done.Missing) != 0 {
		t.Errorf("with a national list: %+v", done)
	}
}

func TestOutlinesByName(t *testing.T) {
	p := synthetic.NewProvince(synthetic.ProvinceOptions{Communes: 1, Persons: 60, Months: 1})
	p.Places = nil
	a := atlas{provincetest.Open(t, p), t}
	a.must(a.Hub.AddUnits(t.Context(), []fsm.UnitRow{{Code: "23764", Kind: "xa", Name: "Tân An", Province: "52"}, {Code: "23767", Kind: "xa", Name: "Ia Hrung", Province: "52"},
		{Code: "00724", Kind: "xa", Name: "Tân An", Province: "08"}}))
	send := func(o figures.OutlineOptions, names ...string) (figures.ImportResult, error) {
		var files []figures.OutlineFile
		for i, name := range names {
			files = append(files, figures.OutlineFile{Name: name, Reader: strip("", i, i+1).Reader})
		}
		return figures.ImportOutlineFiles(t.Context(), a.Hub, staff.AtConsole, a.Today, o, files...)
	}
	if _, err := send(figures.OutlineOptions{ByName: true}, "tan_an.json"); !errors.Is(err, figures.ErrProvinces) {
		t.Errorf("a name of two provinces: got %v, want %v", err, figures.ErrProvinces)
	}
	for _, tt := range []struct {
		options         figures.OutlineOptions
		outlines, total int
	}{
		{figures.OutlineOptions{ByName: true, Preview: true}, 2, 2},
		{figures.OutlineOptions{}, 0, 0},
		{figures.OutlineOptions{ByName: true}, 2, 2},
		{figures.OutlineOptions{}, 0, 2},
	} {
		got, err := send(tt.options, "1_tan_an_xa.geojson", "2_ia_hrung_xa.geojson")
		a.must(err)
		if got.Outlines != tt.outlines || got.Total != tt.total || len(got.ByName) != 2 || got.ByName[0].Code != "23764" || len(got.Skipped) > 0 {
			t.Errorf("%+v: got %+v, want 2 matches, %d outlines and %d in all", tt.options, got, tt.outlines, tt.total)
		}
	}
}
