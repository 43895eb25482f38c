//go:build e2e

package dashboard_test

import (
	"bytes"
	"io"
	"mime/multipart"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os"
	"regexp"
	"strings"
	"testing"

	"tramxa/appliance/reporting/geo"
	"tramxa/appliance/synthetic"
	"tramxa/localui"
	"tramxa/localui/browsertest"
	"tramxa/replication/fsm"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/provincetest"
	"tramxa/replication/province/staff"
)

func (o fixture) openTab(t *testing.T) *browsertest.Tab {
	h := browsertest.Start(t, browsertest.Options{}).Open(o.url + "/thong-ke")
	h.WaitPage("/dang-nhap", "#login")
	h.WaitFocus("#login")
	h.Write("lan")
	h.Press("Tab")
	h.WriteSecret(password)
	h.Press("Enter")
	h.WaitPage("/thong-ke", ".atlas")
	return h
}

// previewOutline uploads an outline that only its file's name matches to a commune, and returns the form that confirms it.
func (o fixture) previewOutline(t *testing.T, file, commune string) url.Values {
	t.Helper()
	var body bytes.Buffer
	form := multipart.NewWriter(&body)
	must(0, form.WriteField("ngay", o.Today.Vi()))
	must(must(form.CreateFormFile("tep", file)).Write(geo.SyntheticMap([]string{"x"})))
	must(0, form.Close())

	preview := must(o.client.Post(o.url+localui.OutlinesPath, form.FormDataContentType(), &body))
	defer preview.Body.Close()
	page := string(must(io.ReadAll(preview.Body)))
	key := regexp.MustCompile(`name="theo-ten" value="(\w+)"`).FindStringSubmatch(page)
	if key == nil || !strings.Contains(page, commune) || strings.Contains(page, "Đã lưu") {
		t.Fatalf("got %s, want a preview with %s", page, commune)
	}
	return url.Values{"theo-ten": {key[1]}, "ngay": {o.Today.Vi()}}
}

func TestOutlinesByNameAwaitConfirmation(t *testing.T) {
	o := newFixture(t, provincetest.New(t, synthetic.ProvinceOptions{Communes: 1, Persons: 60, Months: 1}))
	must(0, o.Hub.AddUnits(t.Context(), []fsm.UnitRow{{Code: "99004", Kind: "xa", Name: "Vắng Mặt", Province: "99"}}))

	confirm := o.previewOutline(t, "4_vang_mat_xa.geojson", "Xã Vắng Mặt")
	answered(t, must(o.client.PostForm(o.url+localui.OutlinesPath, confirm)), http.StatusOK, "Đã lưu ranh giới của 1 xã")
	answered(t, must(o.client.PostForm(o.url+localui.OutlinesPath, confirm)), http.StatusUnprocessableEntity, "Hãy chọn lại tệp")
}

func TestTwoUsersPreviewOutlines(t *testing.T) {
	lan := newFixture(t, provincetest.New(t, synthetic.ProvinceOptions{Communes: 1, Persons: 60, Months: 1}))
	must(0, lan.Hub.AddUnits(t.Context(), []fsm.UnitRow{
		{Code: "99004", Kind: "xa", Name: "Vắng Mặt", Province: "99"},
		{Code: "99005", Kind: "xa", Name: "Đến Sau", Province: "99"},
	}))
	must(0, lan.accounts.AddAccount(t.Context(), 2, "minh", password))
	minh := lan
	minh.client = &http.Client{Jar: must(cookiejar.New(nil))}
	minh.logIn(t, "minh")

	ofLan := lan.previewOutline(t, "4_vang_mat_xa.geojson", "Xã Vắng Mặt")
	ofMinh := minh.previewOutline(t, "5_den_sau_xa.geojson", "Xã Đến Sau")

	address := lan.url + localui.OutlinesPath
	answered(t, must(minh.client.PostForm(address, ofLan)), http.StatusUnprocessableEntity, "Hãy chọn lại tệp")
	answered(t, must(lan.client.PostForm(address, ofLan)), http.StatusOK, "Đã lưu ranh giới của 1 xã")
	answered(t, must(minh.client.PostForm(address, ofMinh)), http.StatusOK, "Đã lưu ranh giới của 1 xã")
}

func TestMapPage(t *testing.T) {
	o := newFixture(t, provincetest.New(t, synthetic.ProvinceOptions{Communes: 3, Persons: 150, Months: 8, Signed: -1}))
	must(0, o.Hub.AddUnits(t.Context(), []fsm.UnitRow{{Code: "99004", Kind: "xa", Name: "Vắng Mặt", Province: "99"}}))
	var body bytes.Buffer
	form := multipart.NewWriter(&body)
	must(0, form.WriteField("ngay", o.Today.Vi()))
	must(must(form.CreateFormFile("tep", "tinh.geojson")).Write(geo.SyntheticMap([]string{"99001", "99002", "99003", "x"})))
	must(must(form.CreateFormFile("thu-muc", "xa/99004.geojson")).Write(geo.SyntheticMap([]string{"a", "b", "c", "99004"})))
	must(must(form.CreateFormFile("thu-muc", "xa/hong.json")).Write([]byte("{")))
	must(must(form.CreateFormFile("thu-muc", "xa/ghi-chu.txt")).Write([]byte("text")))
	must(0, form.Close())
	answered(t, must(o.client.Post(o.url+localui.OutlinesPath, form.FormDataContentType(), &body)), http.StatusOK, "của 4 xã", "Không dùng được: hong.json.")

	day := o.Last.First()
	for _, r := range []borders.Request{
		{Kind: borders.Merge, From: []string{"99001", "99002"}, To: "99050 Xã Hợp Nhất"},
		{Kind: borders.Split, From: []string{"99003"}, To: "99060 Xã Mới Tách", List: "1-1\n1-2"},
	} {
		r.Day = day.String()
		must(borders.Apply(t.Context(), o.Hub, staff.AtConsole, r))
	}
	before := "/ban-do?ky=" + o.Last.Prev().String()
	page := o.get(t, before, ">Hợp Nhất</text>", ">Mới Tách</text>", ">Chưa tham gia</text>", ">* Ít trường hợp</text>", "chưa có ranh giới mới: ", "Xem theo địa giới của kỳ này")
	if strings.Contains(page, ">Vắng Mặt</text>") {
		t.Error("a commune that has not joined has a label")
	}
	page = o.get(t, before+"&dia-gioi="+day.AddDays(-1).String(), ">"+o.Places[1].Name+"</text>", "Xem theo địa giới hiện nay")
	if strings.Contains(page, "Hợp Nhất") || strings.Contains(page, "chưa có ranh giới") {
		t.Error("the old borders show a later change")
	}

	h := o.openTab(t)
	for _, screen := range []struct {
		width, height int
		fits          string
	}{
		{1366, 768, "r.width >= 700 && r.height >= 500 && r.bottom <= innerHeight"},
		{360, 740, "r.width >= 280 && r.top < innerHeight / 2"},
	} {
		h.SetViewport(screen.width, screen.height)
		h.Go(o.url + "/ban-do")
		h.Until(`(() => { const r = [...document.querySelectorAll("svg.chart")].map(e => e.getBoundingClientRect()).find(r => r.width > 0);
			return String(r !== undefined && document.documentElement.scrollWidth <= innerWidth && `+screen.fits+`) })()`, "true")
		if os.Getenv("TRAMXA_AXE") != "" {
			h.CheckAccessibility("map")
		}
	}
}
