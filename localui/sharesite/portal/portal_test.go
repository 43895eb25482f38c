package portal

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/geo"
	"tramxa/appliance/reporting/geo/geotest"
	"tramxa/localui"
	"tramxa/replication/docstore"
	"tramxa/replication/province/opendata"
)

const (
	editions docstore.Collection[opendata.Edition] = "open-data"
	files    docstore.Collection[[]byte]           = "open-data-gzip"

	yearHeader   = "\ufeffyear,level,unit_code,unit_name,complete,measure,sex,age,value,status\n"
	periodHeader = "\ufeffperiod,level,unit_code,unit_name,complete,measure,value,status\n"
)

type fixture struct {
	*Portal
	t      *testing.T
	now    time.Time
	shapes []geo.Shape
	paper  int // communes on paper in each edition
	drawn  int // calls of Outlines
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func newFixture(t *testing.T) *fixture {
	store, err := docstore.OpenFile(filepath.Join(t.TempDir(), "documents.db"))
	must(t, err)
	t.Cleanup(func() { _ = store.Close() })
	f := &fixture{t: t}
	f.Portal = New(Options{Path: "/p", Store: store, Log: slog.New(slog.DiscardHandler), Now: func() time.Time { return f.now },
		Name:     func() (string, error) { return "", nil },
		Outlines: func(population.Date) ([]geo.Shape, error) { f.drawn++; return f.shapes, nil }})
	return f
}

func pack(text string) []byte {
	var b bytes.Buffer
	z := gzip.NewWriter(&b)
	_, _ = z.Write([]byte(text))
	_ = z.Close()
	return b.Bytes()
}

func (f *fixture) publish(period, text string) {
	f.t.Helper()
	m, err := opendata.ParsePeriod(period)
	must(f.t, err)
	e := opendata.Edition{Year: m.From.Year(), Communes: 4, Complete: 2, Paper: f.paper, SHA256: fmt.Sprintf("%x", sha256.Sum256([]byte(text)))}
	if spanOf(m) != year {
		e.Period = period
	}
	must(f.t, docstore.Write(f.t.Context(), f.o.Store, editions.Set(period, e), files.Set(period, pack(text))))
}

func (f *fixture) page(code, query string) (*Page, error) {
	locales, err1 := localui.LoadLocales()
	values, err2 := url.ParseQuery(query)
	must(f.t, errors.Join(err1, err2))
	return f.Page(localui.Localizer{Locale: locales["vi"], Lang: "vi"}, code, values)
}

func (f *fixture) mustPage(code, query string) *Page {
	f.t.Helper()
	p, err := f.page(code, query)
	must(f.t, err)
	return p
}

// yearRows returns a place's rows. Each age group has 100 men and 100 women, and changes replaces
// the value and status of the rows with the given measure, sex and age.
func yearRows(place string, changes map[string]string) (rows string) {
	cells := map[string]string{"population,all,all": "3400,exact", "population,male,all": "1700,exact", "population,female,all": "1700,exact",
		"births,all,all": "40,exact", "births,male,all": "21,exact", "deaths,all,all": "20,exact"}
	for _, age := range ageLabels[:ageGroups] {
		cells["population,all,"+age], cells["population,male,"+age], cells["population,female,"+age] = "200,exact", "100,exact", "100,exact"
	}
	for key, cell := range changes {
		cells[key] = cell
	}
	for key, cell := range cells {
		rows += "2025," + place + "," + key + "," + cell + "\n"
	}
	return rows
}

func tiles(s *Summary) map[string]string {
	values := make(map[string]string)
	for _, t := range s.Tiles {
		values[t.Name] = strings.ReplaceAll(t.Value, "\u00a0", " ")
	}
	return values
}

func cells(p Panel) (rows []string) {
	for _, r := range p.Rows {
		rows = append(rows, strings.Join(strings.Fields(r.Name+" "+r.Tag+" "+strings.Join(r.Cells, " ")), " "))
	}
	return rows
}

func TestFiguresKeepTheStatusOfTheirCells(t *testing.T) {
	const elderly = "Từ 60 tuổi"
	f := newFixture(t)
	for _, c := range []struct {
		name       string
		changes    map[string]string
		tile, want string
	}{
		{"exact", nil, elderly, "29,4"},
		{"total of both sexes", nil, "Sinh", "40"},
		{"no row", nil, "Số hộ", "–"},
		{"zero", map[string]string{"births,all,all": "0,exact"}, "Sinh", "0"},
		{"rounded", map[string]string{"births,all,all": "40,rounded"}, "Sinh", "≈ 40"},
		{"unknown status", map[string]string{"births,all,all": "40,estimated"}, "Sinh", "≈ 40"},
		{"hidden", map[string]string{"births,all,all": ",hidden"}, "Sinh", "×"},
		{"rounded part", map[string]string{"population,all,Y70-74": "200,rounded"}, elderly, "≈ 29,4"},
		{"hidden part", map[string]string{"population,all,Y80+": ",hidden"}, elderly, "×"},
		{"hidden other group", map[string]string{"population,all,Y0-4": ",hidden"}, elderly, "29,4"},
		{"unknown ages", map[string]string{"population,all,all": "3500,exact", "population,all,unknown": "100,exact"}, elderly, "29,4"},
		{"hidden unknown ages", map[string]string{"population,all,all": "3403,exact", "population,all,unknown": ",hidden"}, elderly, "29,4"},
		{"hidden men", map[string]string{"population,male,all": ",hidden"}, "Tỷ số giới tính", "×"},
		{"no women", map[string]string{"population,female,all": "0,exact"}, "Tỷ số giới tính", "–"},
	} {
		f.publish("2025", yearHeader+yearRows("province,99,Toàn tỉnh Thử,true", c.changes))
		p := f.mustPage("", "")
		if got := tiles(p.Year)[c.tile]; got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
		for _, mark := range []string{"≈", "×"} {
			explained := slices.ContainsFunc(p.Marks, func(s string) bool { return strings.HasPrefix(s, mark) })
			if used := strings.Contains(fmt.Sprint(p.Year, p.Pyramid.Rows, p.Stages.Rows), mark); used != explained {
				t.Errorf("%s: got the legend %q, want %s in it: %t", c.name, p.Marks, mark, used)
			}
		}
	}
}

// A second commune opens its book in November, and the total goes from 30 persons to 90.
func TestTrendDoesNotDrawTheRolloutAsGrowth(t *testing.T) {
	rising := regexp.MustCompile(`<path d="M[\d. ]+l\d{2,}[\d.]*-\d{2,}[\d.]*"`)
	for _, c := range []struct {
		october, november string
		joined            bool
	}{
		{"1/3 xã/phường của Thử,false", "2/3 xã/phường của Thử,false", false},
		{"2/3 xã/phường của Thử,false", "Toàn tỉnh Thử,true", false},
		{"1 xã/phường có sổ,true", "2 xã/phường có sổ,true", false},
		{"2/3 xã/phường của Thử,false", "2/3 xã/phường của Thử,false", true},
		{"Toàn tỉnh Thử,true", "Toàn tỉnh Thử,true", true},
	} {
		f := newFixture(t)
		f.publish("2026-10", periodHeader+"2026-10,province,99,"+c.october+",population,30,exact\n")
		f.publish("2026-11", periodHeader+"2026-11,province,99,"+c.november+",population,90,exact\n")
		p := f.mustPage("", "").Trends[0]
		if got := rising.MatchString(string(p.Chart)); got != c.joined || (p.Note == "") != c.joined {
			t.Errorf("%s, then %s: got a line %v and the note %q, want a line %v or else a note", c.october, c.november, got, p.Note, c.joined)
		}
	}
}

func TestTrendLeavesGaps(t *testing.T) {
	f := newFixture(t)
	publish := func(period, complete, births string, persons int) {
		place := period + ",province,99,3/4 xã/phường của Thử," + complete
		f.publish(period, fmt.Sprintf("%s%s,births,%s\n%[2]s,deaths,9,exact\n%[2]s,population,%[4]d,exact\n", periodHeader, place, births, persons))
	}
	publish("2025-12", "true", "10,exact", 900)
	publish("2026-02", "false", ",hidden", 950)
	p := f.mustPage("", "")
	if got, want := cells(p.Trends[1]), []string{"Tháng 2/2026 chưa đủ × 9 2/4", "Tháng 1/2026 – – –", "Tháng 12/2025 10 9 2/4"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	if p.Name != "Thử" || p.Year != nil || !strings.Contains(p.Latest.Warning, "2/4") || !strings.Contains(string(p.Trends[0].Chart), "chưa đủ") {
		t.Errorf("got %+v, want Thử without a year, and with February marked as incomplete", p)
	}

	f.publish("2026-03", periodHeader+"2026-03,province,99,3 xã/phường có sổ,false,population,960,exact\n2026-03,commune,99001,Xã Muộn,false,population,,missing\n")
	if p := f.mustPage("", ""); p.Name != "" || !slices.Equal(p.Latest.Late, []string{"Xã Muộn"}) {
		t.Errorf("got the name %q and the late communes %q, want no name and Xã Muộn", p.Name, p.Latest.Late)
	}

	publish("2027-02", "true", "12,exact", 1000)
	if got := f.mustPage("", "").Latest.Tiles[0].Note; got != "" {
		t.Errorf("got the change %q from an incomplete month, want none", got)
	}
	publish("2026-02", "true", "10,rounded", 950)
	if got := f.mustPage("", "").Latest.Tiles; !strings.HasPrefix(got[0].Note, "+50 ") || got[1].Note != "" {
		t.Errorf("got %q, want 50 more persons, and no change from a rounded count", got)
	}
}

func TestSexRatioStatesItsCoverage(t *testing.T) {
	for all, want := range map[string]string{"34000": "Chỉ tính trên 10,0% dân số đã rõ giới tính.", "3404": ""} {
		f := newFixture(t)
		f.paper = 1
		f.publish("2025", yearHeader+yearRows("province,99,Thử,false", map[string]string{"population,all,all": all + ",exact"}))
		list := f.mustPage("", "").Year.Tiles
		i := slices.IndexFunc(list, func(tile Tile) bool { return tile.Name == "Tỷ số giới tính" })
		if got := list[i].Note; got != want {
			t.Errorf("%s persons: got %q, want %q", all, got, want)
		}
	}
}

func TestAgesOfAYearOnPaper(t *testing.T) {
	for paper, want := range []string{"chưa có số liệu", "Số theo tuổi chỉ tính từ sổ điện tử, không tính báo cáo giấy."} {
		f := newFixture(t)
		f.paper = paper
		f.publish("2025", yearHeader+"2025,province,99,Thử,false,population,all,all,3400,exact\n")
		notes := make(map[string]string)
		for _, tile := range f.mustPage("", "").Year.Tiles {
			notes[tile.Name] = tile.Note
		}
		for name, want := range map[string]string{"Từ 60 tuổi": want, "Dưới 15 tuổi": want, "Số hộ": "chưa có số liệu"} {
			if got := notes[name]; got != want {
				t.Errorf("%d communes on paper, %s: got %q, want %q", paper, name, got, want)
			}
		}
	}
}

func TestPlaces(t *testing.T) {
	f := newFixture(t)
	if _, err := f.page("", ""); !errors.Is(err, opendata.ErrUnpublished) {
		t.Errorf("without files: got %v, want ErrUnpublished", err)
	}
	province := yearHeader + yearRows("province,99,Thử,false", nil)
	f.publish("2024", province+yearRows("commune,99003,Xã Cũ,true", nil))
	f.publish("2025", province+yearRows("commune,99001,Xã Đông,true", map[string]string{"population,all,all": ",hidden"})+yearRows("commune,99002,Phường <Dương>,false", nil))
	p := f.mustPage("", "")
	if got, want := cells(p.Parts[0]), []string{"Phường <Dương> chưa đủ 3.400 40 20 – 29,4", "Xã Đông × 40 20 – 29,4"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	if p.Map != nil || !strings.Contains(string(p.Ranking.Chart), "&lt;Dương&gt;") || strings.Contains(string(p.Ranking.Chart), "Đông") || !strings.Contains(p.Parts[0].Note, "2 xã") {
		t.Errorf("without outlines: got %+v and %+v, want no map, bars of the known values, and a note on two absent communes", p.Map, p.Ranking)
	}
	if p := f.mustPage("99003", ""); p.Place != "Xã Cũ" || p.Year.Title != "Năm 2024" || cells(p.Trends[0])[0] != "Năm 2025 –" {
		t.Errorf("got %+v, want the last year of the former commune", p)
	}
	if p := f.mustPage("99001", "nam=2024"); p.Year.Tiles != nil || p.Year.Warning == "" || p.Pyramid != nil {
		t.Errorf("got %+v, want no figures for a year without the commune", p.Year)
	}
	for _, c := range [][2]string{{"99004", ""}, {"99", ""}, {"", "nam=2023"}} {
		if _, err := f.page(c[0], c[1]); !errors.Is(err, opendata.ErrUnpublished) {
			t.Errorf("%q: got %v, want ErrUnpublished", c, err)
		}
	}

	var err error
	codes := []string{"99001", "99004"}
	f.shapes, err = geotest.Read(bytes.NewReader(geo.SyntheticMap(codes)), codes)
	must(t, err)
	f.now, f.drawn = f.now.Add(time.Minute), 0
	f.mustPage("", "ban-do=other")
	m := f.mustPage("", "").Map
	if m == nil || f.drawn != 1 {
		t.Fatalf("got the map %v after %d drawings, want a map that is drawn once", m, f.drawn)
	}
	for _, want := range []string{`href="/p/noi/99001"`, "Xã Đông: ×", "chưa có số liệu", "Hoàng Sa", "thiếu 1 nơi"} {
		if !strings.Contains(string(m.Wide)+m.Note, want) {
			t.Errorf("got a map without %q, want it", want)
		}
	}
}

func TestNation(t *testing.T) {
	f := newFixture(t)
	f.publish("2025", yearHeader+yearRows("nation,,1/2 tỉnh/thành phố của cả nước,false", nil)+yearRows("region,tn,Toàn vùng Tây Nguyên,true", nil)+
		yearRows("province,52,3/4 xã/phường của Gia Lai,false", nil)+"2025,province,01,Hà Nội,false,population,all,all,,missing\n")
	p := f.mustPage("", "")
	want := []string{"Gia Lai chưa đủ 3.400 40 20 – 29,4", "Hà Nội – – – – –", "Vùng Tây Nguyên 3.400 40 20 – 29,4"}
	if got := slices.Concat(cells(p.Parts[0]), cells(p.Parts[1])); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	if p := f.mustPage("tn", ""); p.Pyramid == nil || f.mustPage("01", "").Year.Tiles != nil {
		t.Errorf("got the region's pyramid %v, want one, and no figures of Hà Nội", p.Pyramid)
	}
}

func TestFileOfEarlierRelease(t *testing.T) {
	text, err := os.ReadFile("testdata/year-0.2.0.csv")
	must(t, err)
	f := newFixture(t)
	f.publish("2026", string(text))
	if p := f.mustPage("", ""); p.Name != "Tỉnh Thử" || tiles(p.Year)["Dân số"] != "5.474" || cells(*p.Pyramid)[0] != "0–4 188 153 341" {
		t.Errorf("got %q, %v and %q, want the file's figures", p.Name, p.Year, cells(*p.Pyramid))
	}
	if got := tiles(f.mustPage("00001", "").Year)["Dân số"]; got != "3.046" {
		t.Errorf("got %q persons in the commune, want 3.046", got)
	}
}

func TestFilesAreParsedOnceAndBounded(t *testing.T) {
	f := newFixture(t)
	var edits []docstore.Edit
	for i := range 30 {
		period := (population.MonthPeriod(2026, 1) + population.Period(i)).String()
		edits = append(edits, editions.Set(period, opendata.Edition{Period: period}), files.Set(period, pack(periodHeader+period+",province,99,Thử,true,population,900,exact\n")))
	}
	for some := range slices.Chunk(edits, 10) {
		must(t, docstore.Write(t.Context(), f.o.Store, some...))
	}
	if p := f.mustPage("", ""); len(f.files) != month.limit() || len(p.Editions) != 30 {
		t.Errorf("got %d cached files and %d downloads, want %d and 30", len(f.files), len(p.Editions), month.limit())
	}
	must(t, docstore.Write(t.Context(), f.o.Store, files.Set("2028-06", nil)))
	if got := tiles(f.mustPage("", "").Latest)["Dân số"]; got != "900" {
		t.Errorf("got %q, want 900 from the cache", got)
	}
	f.publish("2028-07", "not,open,data\n")
	if p := f.mustPage("", ""); p.Latest.Tiles != nil || p.Latest.Warning == "" || len(p.Trends) != 2 {
		t.Errorf("got %+v, want a warning on the unreadable file, and the trend of the others", p.Latest)
	}
}

func FuzzParse(f *testing.F) {
	f.Add(yearHeader + yearRows("province,99,Thử,true", nil))
	f.Add(periodHeader + "2026-01,province,99,Thử,true,births,,hidden\n")
	f.Fuzz(func(t *testing.T, text string) {
		places, _ := parse(pack(text))
		for _, p := range places {
			if _, err := json.Marshal([]any{p.shortName(), elderly.of(p).value, sexRatio.of(p).value}); err != nil {
				t.Errorf("got %v, want finite figures", err)
			}
		}
	})
}

func TestPaperCompletesAPlace(t *testing.T) {
	header := strings.Replace(periodHeader, "status", "status,covered", 1)
	for _, want := range []bool{true, false} {
		places, err := parse(pack(fmt.Sprintf("%s2026-03,province,99,Thử,false,births,40,exact,%t\n", header, want)))
		must(t, err)
		if got := places[0].complete; got != want {
			t.Errorf("got complete = %t, want %t", got, want)
		}
	}
}
