package localui_test

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/appliance/reporting/circular"
	"tramxa/appliance/reporting/circular/adopt"
	"tramxa/localui/stationpages"
)

// province is what signs circulars for the world, and adopts them at its station.
type province struct {
	w    *world
	key  ed25519.PrivateKey
	sent []stationpages.Circulated // which the station has fetched
}

func (p *province) Waiting(v *register.View) []stationpages.Circulated {
	if len(v.Layouts()) > 0 {
		return nil
	}
	return p.sent
}

func (p *province) Look(ctx context.Context, file []byte) (c *adopt.Change, err error) {
	err = p.w.station.View(ctx, func(v *register.View) error {
		c, err = adopt.Look(v, file, p.key.Public().(ed25519.PublicKey), day(2027, 3, 20))
		return err
	})
	return c, err
}

func (p *province) Adopt(ctx context.Context, actor uint32, key registrar.Key, file []byte) (*adopt.Change, error) {
	c, err := p.Look(ctx, file)
	if err == nil {
		_, err = p.w.station.Registrar().Record(ctx, actor, registrar.Command{Key: key, Entries: []population.Entry{c.Entry()}})
	}
	return c, err
}

func (p *province) sign(t *testing.T, data string) string {
	t.Helper()
	file, err := circular.Sign([]byte(data), func(b []byte) []byte { return ed25519.Sign(p.key, b) })
	if err != nil {
		t.Fatal(err)
	}
	return string(file)
}

// withProvince gives the pages circulars, signed by a key of its own.
func withProvince(p *province) func(*world, *stationpages.Options) {
	p.key = ed25519.NewKeyFromSeed(bytes.Repeat([]byte{3}, 32))
	return func(w *world, o *stationpages.Options) { p.w, o.Circulars = w, p }
}

// newCircular changes every line of the yearly form: it is as large as circulars get.
func newCircular(t *testing.T) string {
	t.Helper()
	form, err := os.ReadFile(filepath.Join("..", "appliance", "report", "layouts", "03-dsx-2026.json"))
	if err != nil {
		t.Fatal(err)
	}
	text := strings.Replace(string(form), `"03-DSX/2026"`, `"03-DSX/2027"`, 1)
	text = strings.Replace(text, `"from": "2026-01"`, `"from": "2027-03"`, 1)
	text = strings.Replace(text, `"vi": "Số phụ nữ có tính đến cuối năm"`, `"vi": "Số <b>phụ nữ</b>"`, 1)
	text = strings.Replace(text, `"formula": "stock(women)"`, `"formula": "stock(women, age 1-150)"`, 1)
	return `{"version":1,"name":"Thông tư <thử>/2027","layouts":[` + text + `],"codes":{"case_step":[{"code":90,"vi":"Bước thử","en":"trial"}]}}`
}

// TestCircularInTheBrowser: the officer sees what a file of the province changes, and
// only then puts it in force.
func TestCircularInTheBrowser(t *testing.T) {
	var p province
	w := newWorld(t, withProvince(&p)).withUsers()
	b := w.as("nam")
	b.get("/them").is(200).has(`href="/mau-moi"`)
	b.get("/mau-moi").is(200).has(`type="file"`)
	file := p.sign(t, newCircular(t))
	p.sent = []stationpages.Circulated{{Name: "thong-tu-thu.tramxa-tt", File: []byte(file)}}
	b.get("/").is(200).has("Tỉnh gửi mẫu biểu mới, chưa áp dụng: 1")
	b.get("/mau-moi").is(200).has("thong-tu-thu.tramxa-tt")
	b.post("/mau-moi", url.Values{"cua-tinh": {"thong-tu-thu.tramxa-tt"}}).is(200).has("Mẫu 03-DSX từ 03/2027: 92 dòng")
	b.post("/mau-moi", url.Values{"cua-tinh": {"../khac"}}).is(422).has("chọn tệp")
	adopted := func() (n int) {
		w.view(func(v *register.View) { n = len(v.Layouts()) })
		return n
	}
	b.hand("/mau-moi", "tt.tramxa-tt", strings.Replace(file, "phụ", "phu", 1)).is(422).has("không có chữ ký của tỉnh")
	b.hand("/mau-moi", "so.xlsx", "PK\x03\x04").is(422).has("không đọc được tệp này")
	b.hand("/mau-moi", "", "").is(422).has("chọn tệp")
	page := b.hand("/mau-moi", "tt.tramxa-tt", file).is(200)
	page.has("Thông tư &lt;thử&gt;/2027", "Mẫu 03-DSX từ 03/2027: 92 dòng", "3 Số &lt;b&gt;phụ nữ&lt;/b&gt;", "<s>3 Số phụ nữ có tính đến cuối năm</s>", "Bước thử")
	if adopted() != 0 {
		t.Fatal("looking at it has put it in force")
	}
	form := page.hidden()
	for range 2 { // a double click is one circular
		b.post("/mau-moi/ap-dung", url.Values{"key": {form.Get("key")}, "tep": {form.Get("tep")}})
	}
	b.get("/mau-moi").is(200).has("Thông tư &lt;thử&gt;/2027", "20/03/2027")
	if n := adopted(); n != 1 {
		t.Errorf("%d circulars are in force", n)
	}
	b.hand("/mau-moi", "tt.tramxa-tt", file).is(422).has("đã được áp dụng rồi")
	w.as("kiem").get("/mau-moi").is(403)
	w.must(2, population.PeriodClosed{Period: population.MonthPeriod(2027, 2)})
	late := p.sign(t, `{"version":1,"name":"Muộn","reports":{"from":"2027-02","due_days":5}}`)
	b.hand("/mau-moi", "muon.tramxa-tt", late).is(422).has("Không có gì thay đổi")
}
