//go:build e2e

package guidetest

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"image"
	"image/color"
	"image/draw"
	"image/png"
	"io"
	"maps"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"tramxa/appliance"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/store"
	"tramxa/appliance/synthetic"
	"tramxa/localui/browsertest"
	"tramxa/localui/repairpages"
	"tramxa/service/node/process/cliout"
	"tramxa/service/node/process/config"
	"tramxa/service/node/process/httpserver"
	"tramxa/service/node/station"
)

var update = flag.Bool("update", false, "rewrite the guide's screenshots")

const (
	pictures = "../../docs/vi/vien-chuc/anh"
	timeout  = 2 * time.Minute
)

// now is the station's time: December, the fourth quarter and the year are ready to be signed.
var now = time.Date(2027, 1, 5, 2, 0, 0, 0, time.UTC)

// TestGuideScreenshots follows the guide on a new station, from the first import to the annual report.
// It checks that everything in the screenshots still exists. With -update it also rewrites them.
func TestGuideScreenshots(t *testing.T) {
	o := &officer{t: t, url: startStation(t), Tab: browsertest.Start(t, browsertest.Options{Timeout: timeout}).Open("")}
	o.commune = synthetic.New(synthetic.Options{Seed: 1, Persons: 600, Start: population.Date{Year: 2026, Month: 12, Day: 1}, Unit: 23764,
		Errors: synthetic.ErrorRates{Duplicate: 0.005}})
	o.SetViewport(1366, 768)
	o.firstDay()
	o.dailyWork()
	o.monthEnd()
	o.yearEnd()
	o.cannotOpen()

	files, err := filepath.Glob(pictures + "/*")
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range files {
		if !slices.Contains(o.taken, filepath.Base(file)) {
			t.Errorf("this test does not generate %s", file)
		}
	}
}

// cannotOpen shows the repair page. It leaves the station's pages for good.
func (o *officer) cannotOpen() {
	site, err := repairpages.New(nil)
	if err != nil {
		o.t.Fatal(err)
	}
	site.Show(repairpages.Fault{Kind: "journal", Cause: errors.New("journal is damaged"), Actions: []repairpages.Action{{Name: "journal"}}})
	server := httptest.NewServer(site)
	defer server.Close()
	o.url = server.URL
	o.open("/")
	o.shot("chua-mo-duoc", "Lấy lại", ".card.calm")
}

func (o *officer) firstDay() {
	o.poll("/", "#name") // the station may still be starting
	o.fill("name", "Trần Thị Lan", "login", "lan", "password", browsertest.Password, "again", browsertest.Password)
	o.click("Tạo tài khoản")
	o.shot("hom-nay", "Chọn tệp", ".top", "main .columns")
	o.click("Chọn tệp")
	o.navigate(func() { o.ChooseFile("#tep", o.writeBook()) })
	o.wait("#ngay")
	o.fill("ngay", "01/12/2026")
	o.shot("nhap-so", "Nhập ", "main .head-row", ".card.coming")
	o.click("Nhập ")
	o.wait(".saved")
	o.shot("nhap-xong", "", ".saved")

	o.open("/mo-so")
	o.shot("mo-so", "Ghi số liệu đã báo cáo", "h1", "main .card:last-of-type")
	o.click("Ghi số liệu đã báo cáo")
	o.wait("table.totals")

	o.open("/cong-tac-vien")
	o.click("Thêm cộng tác viên")
	o.fill("name", "Lê Thị Hoa")
	o.Click("main input[type=checkbox][name=areas]")
	o.click("Lưu")
	o.open("/cong-tac-vien")
	o.shot("cong-tac-vien", "Thêm cộng tác viên", "main .head-row", ".hand-in")

	o.poll("/nguoi-trung", ".double")
	o.shot("nguoi-trung", "Là một người", ".double")
	o.click("Là một người")

	o.open("/in-so")
	o.shot("in-so", "In sổ A0", "h1", "main form.card")
}

func (o *officer) dailyWork() {
	household, _ := o.find(population.RelSpouse, 1994, 2002)
	o.open("/tim?q=1-" + household)
	if *update { // for the README
		o.save("../../docs/household.png", image.Rect(0, 0, 1366, 768))
	}
	o.shot("ho", "Sinh", ".top", ".sheet-card")
	o.click("Sinh")
	o.fill("child.name", "Đinh Minh", "child.born", "20122026")
	o.Click("[name='child.sex'][value=male]")
	o.shot("ghi-sinh", "Lưu", "h1", "#form")
	o.click("Lưu")
	o.shot("da-luu", "", ".saved")
	o.open("/tim?q=1-" + household)
	o.Click(".record:has([href*=tranh-thai]) .btn")
	o.click("Dùng biện pháp tránh thai")
	o.fill("date", "04012027")
	o.Eval(`document.querySelector("[name=method]").value = "4"`)
	o.click("Lưu")
	o.wait(".saved")
	o.open("/tim?q=1-" + household)
	o.click("Mở mục II")
	o.shot("muc-hai", "", "main .head-row", "table.grid-two")
}

func (o *officer) monthEnd() {
	o.open("/phieu-thu-tin?ky=2026-12")
	o.shot("cac-phieu", "Địa bàn 1", "main .head-row", "main .card + p")
	o.click("Địa bàn 1")
	o.Click(`.jump a[href="?bang=3"]`)
	household, line := o.find(population.RelParent, 1900, 1965)
	for _, cell := range []string{household, line, "12"} {
		o.Write(cell)
		o.Press("Enter")
	}
	o.Press("Ctrl+Enter")
	o.Until(`document.querySelector("#b3").innerText`, "✓ đã lưu")
	o.Reload()
	o.shot("go-phieu", "", ".jump", "#b3")
	o.shot("duyet-phieu", "Duyệt, ghi vào sổ", ".slip-foot")
	o.click("Duyệt, ghi vào sổ")
	o.Until(`document.querySelector(".note.good").innerText`, "Đã duyệt")

	o.open("/thang?ky=2026-12")
	o.shot("bao-cao", "Chốt báo cáo", "main .head-row", "table.lines tbody tr:nth-child(5)")
	o.click("Chốt báo cáo")
	o.click("Chỉ ký") // the pictures show an ordinary month, without its quarter and year
	o.fill("nguoi-lap", "Phạm Thị Mai", "truong-tram", "Trần Thị Lan")
	o.shot("chot", "Chốt và ký", "h1", "main form.card")
	o.click("Chốt và ký")
	o.shot("da-ky", "In", "main .head-row", "main .note.good")
	o.open("/mang-di")
	o.shot("gui-usb", "Lưu tệp để mang đi", "h1", "main .card:last-of-type")
}

func (o *officer) yearEnd() {
	o.open("/thang?ky=2026-Q4")
	o.click("Số liệu của xã")
	o.shot("so-lieu", "", "main .head-row", "table.figures tbody tr:nth-child(4)")
	o.Eval(`document.querySelectorAll("table.figures input[type=text]").forEach(e => e.value ||= "0")`)
	o.click("Lưu")
	o.open("/thang?ky=2026")
	o.shot("bao-cao-nam", "Ký báo cáo", "main .head-row", "table.lines tbody tr:nth-child(4)")
	o.open("/thang?ky=2026-Q4") // a period is signed with the longer ones that it ends
	o.click("Ký báo cáo")
	o.click("Chốt và ký tất cả")
	for _, period := range []string{"2026-Q4", "2026"} {
		o.open("/thang?ky=" + period)
		o.Until(`document.querySelector("h1").innerText`, "đã ký, lần 1")
	}
	o.click("Công văn")
	o.wait(".letter")
	o.open("/chi-tieu?nam=2027")
	o.shot("chi-tieu", "", "main .head-row", "table.figures tbody tr:nth-child(3)")
	o.open("/nhap/co-quan")
	o.shot("co-quan", "Tải về", "h1", "main tbody tr:nth-child(3)")
	o.open("/ra-soat")
	o.click("Bắt đầu Rà soát năm")
	o.click("Soát tiếp")
	o.shot("ra-soat", "Đúng", "main .head-row", ".sheet-card")
	o.click("Đúng")
	o.Until(`document.querySelector(".review").innerText`, "đã soát 1 /")
}

// startStation serves a new station with a fixed clock and returns its URL.
func startStation(t *testing.T) string {
	dir := filepath.Join(t.TempDir(), "station")
	conf := config.Station{Listen: "127.0.0.1:0", Name: "Trạm y tế xã Ia Grai (dữ liệu giả)", Key: dir + ".key", Reserve: 1}
	if _, err := appliance.Init(store.InitOptions{Dir: dir, KeyFile: conf.Key, Station: 1, Mint: 1, Unit: "23764", Now: now}); err != nil {
		t.Fatal(err)
	}
	if err := config.Write(dir, config.File{Station: &conf}); err != nil {
		t.Fatal(err)
	}
	log := cliout.NewLogger(nil, 0)
	n, err := station.Open(t.Context(), dir, log, func(o *appliance.Options) {
		o.Ballast, o.Level, o.Now, o.Built = -1, register.MaxLevel(), func() time.Time { return now }, now.Add(-time.Hour)
	})
	if err != nil {
		t.Fatal(err)
	}
	listeners, err := httpserver.Open(n.Config, dir, conf.Name, log, io.Discard)
	if err != nil {
		t.Fatal(errors.Join(err, n.Close()))
	}
	ctx, stop := context.WithCancel(context.Background())
	served := make(chan error, 1)
	go func() { served <- station.Serve(ctx, n, listeners, io.Discard) }()
	t.Cleanup(func() {
		stop()
		if err := errors.Join(<-served, n.Close()); err != nil {
			t.Error(err)
		}
	})
	return "http://" + listeners.Page
}

// An officer uses the station's pages by the labels that the guide names.
type officer struct {
	*browsertest.Tab
	t       *testing.T
	url     string
	commune *synthetic.Commune
	taken   []string // file names of the screenshots
}

// writeBook writes the commune's register to a CSV file.
func (o *officer) writeBook() string {
	var b bytes.Buffer
	_, _, err := o.commune.WriteCSV(&b, synthetic.CSVOptions{})
	file := filepath.Join(o.t.TempDir(), "so-a0.csv")
	if err := errors.Join(err, os.WriteFile(file, b.Bytes(), 0o600)); err != nil {
		o.t.Fatal(err)
	}
	return file
}

// find returns the household number and the line of the first woman who is born in the given years and has the given relation to the head.
func (o *officer) find(relation population.Code, from, to uint16) (household, line string) {
	for _, h := range o.commune.Households {
		for i, m := range h.Members {
			if f := m.Facts; h.Area == o.commune.Households[0].Area && m.Relation == relation && f.Sex == population.Female && from <= f.Born.Year && f.Born.Year <= to {
				return fmt.Sprint(h.Number.Number), fmt.Sprint(i + 1)
			}
		}
	}
	o.t.Fatal("the first area has no such woman")
	return "", ""
}

func (o *officer) open(path string) {
	o.t.Helper()
	o.Go(o.url + path)
	o.WaitLoaded()
}

// poll opens a page again and again until it has the element.
func (o *officer) poll(path, selector string) {
	o.t.Helper()
	for end := time.Now().Add(timeout); time.Now().Before(end); time.Sleep(100 * time.Millisecond) {
		o.open(path)
		if o.Eval(fmt.Sprintf(`String(!!document.querySelector(%q))`, selector)) == "true" {
			return
		}
	}
	o.t.Fatalf("no %s in %s", selector, o.DescribePage())
}

// wait waits until the page is loaded and has the element.
func (o *officer) wait(selector string) {
	o.t.Helper()
	o.Until(fmt.Sprintf(`document.querySelector(%q) && document.readyState`, selector), "complete")
}

// navigate runs action and waits for the next page.
func (o *officer) navigate(action func()) {
	o.t.Helper()
	o.Eval(`window.previous = true`)
	action()
	o.Until(`window.previous || document.readyState`, "complete")
}

// button returns an expression for the first visible button or link whose text starts with label.
func button(label string) string {
	return fmt.Sprintf(`[...document.querySelectorAll("main :is(a, button, summary)")].find(e => e.checkVisibility() && e.innerText.startsWith(%q))`, label)
}

func (o *officer) click(label string) {
	o.t.Helper()
	o.navigate(func() { o.ClickOn(button(label)) })
}

// fill types values into fields. Its arguments are pairs of name and value.
func (o *officer) fill(pairs ...string) {
	o.t.Helper()
	for pair := range slices.Chunk(pairs, 2) {
		o.Until(fmt.Sprintf(`(e => (e.focus(), e.select(), "selected"))(document.querySelector("main [name='%s']"))`, pair[0]), "selected")
		o.Write(pair[1])
	}
}

// shot takes a screenshot of the rectangle around the selectors' elements. It outlines the button label, if not empty.
func (o *officer) shot(name, label string, selectors ...string) {
	o.t.Helper()
	for _, s := range selectors {
		o.wait(s)
	}
	o.Eval(`document.activeElement.blur(), scrollTo(0, 0)`)
	o.Eval(`document.querySelectorAll(".crumbs").forEach(e => e.style.visibility = "hidden")`) // the margin would cut through it
	if label != "" {
		o.Until(`Object.assign(`+button(label)+`.style, {outline: "3px solid #d6281e", outlineOffset: "2px"}).outline`, "solid")
	}
	var area image.Rectangle
	for _, s := range selectors {
		var r struct{ Left, Top, Right, Bottom float64 }
		if err := json.Unmarshal([]byte(o.Eval(fmt.Sprintf(`JSON.stringify(document.querySelector(%q).getBoundingClientRect())`, s))), &r); err != nil {
			o.t.Fatalf("%s: %s: %v", name, s, err)
		}
		area = area.Union(image.Rect(int(r.Left), int(r.Top), int(r.Right), int(r.Bottom)))
	}
	o.taken = append(o.taken, name+".png")
	if *update {
		o.save(filepath.Join(pictures, name+".png"), area.Inset(-8))
	}
}

// save writes an area of the page to a paletted PNG file.
func (o *officer) save(file string, area image.Rectangle) {
	o.t.Helper()
	o.Screenshot(file)
	b, err := os.ReadFile(file)
	if err != nil {
		o.t.Fatal(err)
	}
	page, err := png.Decode(bytes.NewReader(b))
	if err != nil {
		o.t.Fatal(err)
	}
	area = area.Intersect(page.Bounds())
	small := image.NewPaletted(area, commonColors(page, area))
	draw.Draw(small, area, page, area.Min, draw.Src)
	var out bytes.Buffer
	err = (&png.Encoder{CompressionLevel: png.BestCompression}).Encode(&out, small)
	if err := errors.Join(err, os.WriteFile(file, out.Bytes(), 0o644)); err != nil {
		o.t.Fatal(err)
	}
}

// commonColors returns the most frequent colors in an area. After the first few, which are backgrounds,
// it skips colors that are close to one already chosen.
func commonColors(m image.Image, area image.Rectangle) color.Palette {
	count := make(map[[3]int]int)
	for y := area.Min.Y; y < area.Max.Y; y++ {
		for x := area.Min.X; x < area.Max.X; x++ {
			r, g, b, _ := m.At(x, y).RGBA()
			count[[3]int{int(r >> 8), int(g >> 8), int(b >> 8)}]++
		}
	}
	var palette color.Palette
	used := make(map[[3]int]bool)
	for _, c := range slices.SortedFunc(maps.Keys(count), func(a, b [3]int) int { return cmp.Or(count[b]-count[a], slices.Compare(a[:], b[:])) }) {
		if cell := [3]int{c[0] / 32, c[1] / 32, c[2] / 32}; len(palette) < 12 || len(palette) < 96 && !used[cell] {
			used[cell] = true
			palette = append(palette, color.RGBA{uint8(c[0]), uint8(c[1]), uint8(c[2]), 255})
		}
	}
	return palette
}
