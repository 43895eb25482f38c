//go:build e2e

package dashboard_test

import (
	"archive/zip"
	"bytes"
	"encoding/csv"
	"encoding/xml"
	"html"
	"io"
	"mime/multipart"
	"net/http"
	"net/http/cookiejar"
	"net/http/httptest"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"tramxa/appliance/auth"
	"tramxa/appliance/reporting/geo"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
	"tramxa/appliance/synthetic"
	"tramxa/localui"
	"tramxa/localui/hubpages"
	"tramxa/replication/province/agency"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/opendata"
	"tramxa/replication/province/provincetest"
	"tramxa/replication/province/staff"
	"tramxa/replication/province/submissions"
)

const password = "mat-khau-thu-nghiem"

// fixture serves a hub's pages for a synthetic province, with a logged-in user.
type fixture struct {
	*provincetest.Fixture
	client   *http.Client
	url      string
	accounts *auth.Auth
}

// stubBoard provides the status for the page frame, which is all that these pages need from a Board.
type stubBoard struct{ hubpages.Board }

func (stubBoard) Status() hubpages.Status { return hubpages.Status{Leader: "n1"} }

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func newFixture(t *testing.T, w *provincetest.Fixture) fixture {
	a := must(auth.Open(auth.Options{File: filepath.Join(t.TempDir(), "accounts")}))
	must(0, a.AddAccount(t.Context(), 1, "lan", password))
	server := httptest.NewServer(must(hubpages.New(hubpages.Options{Board: stubBoard{}, Hub: w.Hub, Auth: a, Now: w.Now, Place: synthetic.ProvinceName, Practice: true})))
	t.Cleanup(server.Close)
	o := fixture{Fixture: w, client: &http.Client{Jar: must(cookiejar.New(nil))}, url: server.URL, accounts: a}
	o.logIn(t, "lan")
	return o
}

func (o fixture) logIn(t *testing.T, login string) {
	answered(t, must(o.client.PostForm(o.url+"/dang-nhap", url.Values{"_login": {login}, "_password": {password}, "next": {"/thong-ke"}})), http.StatusOK)
}

var unfinished = regexp.MustCompile(`NaN|Inf\b|\{[a-z]+\}|[> ]atlas\.\w+|%!`)

// scriptTexts matches the attributes whose placeholders a script fills in.
var scriptTexts = regexp.MustCompile(` data-[a-z-]+="[^"]*"`)

func answered(t *testing.T, r *http.Response, status int, parts ...string) string {
	t.Helper()
	defer r.Body.Close()
	body := string(must(io.ReadAll(r.Body)))
	if r.StatusCode != status {
		t.Fatalf("%s: status %d, want %d", r.Request.URL, r.StatusCode, status)
	}
	if shown := scriptTexts.ReplaceAllString(body, ""); strings.HasPrefix(body, "<!doctype") && unfinished.MatchString(shown) {
		t.Errorf("%s shows %q", r.Request.URL, unfinished.FindString(shown))
	}
	holds(t, html.UnescapeString(body), parts...)
	return body
}

func holds(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("%q is missing", part)
		}
	}
}

func (o fixture) get(t *testing.T, path string, parts ...string) string {
	t.Helper()
	return answered(t, must(o.client.Get(o.url+path)), http.StatusOK, parts...)
}

func (o fixture) upload(file []byte) *http.Response {
	var body bytes.Buffer
	form := multipart.NewWriter(&body)
	must(0, form.WriteField("ngay", o.Today.Vi()))
	must(must(form.CreateFormFile("tep", "xa.geojson")).Write(file))
	must(0, form.Close())
	return must(o.client.Post(o.url+localui.OutlinesPath, form.FormDataContentType(), &body))
}

var pages = []string{"/thong-ke", "/thong-ke/bieu-do", "/thong-ke/bang", "/thong-ke/xep-hang", "/ban-do", "/du-bao", "/nien-giam"}

func TestPagesWithAndWithoutData(t *testing.T) {
	o := newFixture(t, provincetest.Open(t, synthetic.NewProvince(synthetic.ProvinceOptions{Communes: 6, Persons: 500, Months: 31, Signed: -1})))
	o.SetDay(o.Today)
	for _, page := range pages {
		o.get(t, page, "chưa có ai")
	}
	o.RunUntil(o.Today)
	t.Run("outlines", o.outlines)
	t.Run("figures", o.figures)
	t.Run("nonsense", o.nonsense)
	t.Run("yearbook", o.yearbook)
	t.Run("small counts", o.smallCounts)
	t.Run("measures", o.measures)
	t.Run("browser", o.browser)
	t.Run("a name stays text", o.names)
	t.Run("another office", o.outsider)
}

func (o fixture) outlines(t *testing.T) {
	o.get(t, "/ban-do", "Xã chưa có ranh giới")
	codes := []string{"99001", "99002", "99003", "99004", "99005", "99006"}
	answered(t, o.upload([]byte("<kml/>")), http.StatusUnprocessableEntity, "lưu lại thành GeoJSON")
	answered(t, o.upload(geo.SyntheticMap(codes[1:])), http.StatusOK, "của 5 xã", "không có ranh giới của: "+o.Places[0].Title())
	answered(t, o.upload(append(geo.SyntheticMap(codes), bytes.Repeat([]byte(" "), 1<<20)...)), http.StatusOK, "của 6 xã")
	if page := o.get(t, "/ban-do?ky=2025&so-voi=2024", "Trường Sa"); strings.Count(page, "Hoàng Sa") != 2 || strings.Contains(page, "://") {
		t.Error("want two maps, and nothing from another host")
	}
}

func (o fixture) counted(t *testing.T, term string) string {
	return report.FormatNumber(must(submissions.Aggregate(t.Context(), submissions.FromHub(o.Hub), submissions.Query{Months: must(report.ParseMonths("2025"))})).Line(term).Total)
}

func (o fixture) figures(t *testing.T) {
	o.get(t, "/thong-ke?tu=1/2025&den=12/2025", "Năm 2025: đủ số liệu 6/6", "<b>"+o.counted(t, "end")+"</b>", "<b>"+o.counted(t, "births")+"</b>", "Chỉ tiêu 2025")
	o.get(t, "/thong-ke", "đủ số liệu 4/6", ": 4 đã chốt, ", `href="/pham-vi?ky=`, "theo sổ hiện nay", "Cần chú ý", "Đủ số liệu 4/6 xã")
	o.get(t, "/pham-vi", "đã chốt: 4", o.Places[3].Title(), o.Places[4].Title())
	o.get(t, "/thong-ke?noi=99001", "Hạng với xã giáp ranh", "/3</td>", "/5</td>") // the silent commune is not ranked
	o.get(t, "/du-bao?noi=99002", "12/2035", "Thử dự báo cho 12/2025")
	for _, i := range indicator.All {
		o.get(t, "/thong-ke/bieu-do?ky=2026-07&noi=99005&chi-so="+i.Code, i.Formula.Vi)
		o.get(t, "/ban-do?ky=2026-Q1&so-voi=2001&chi-so="+i.Code, ">Chưa tham gia</text>")
	}
	for _, page := range pages {
		o.get(t, page+"?lang=en&ky=2026", "Source: the book")
		o.get(t, page+"?lang=vi&tep=pdf&noi=99003", "%PDF")
	}
}

func (o fixture) nonsense(t *testing.T) {
	for _, query := range []string{"ky=abc", "ky=2099", "ky=0001", "tu=13/2025", "tu=5/2025&den=4/2025", "den=x&tep=pdf", "noi=1", "chi-so=x", "dia-gioi=31/02/2025", "so-voi=%00"} {
		answered(t, must(o.client.Get(o.url+"/ban-do?"+query)), http.StatusUnprocessableEntity, "Hãy ", "Hoàng Sa")
	}
}

// workbook returns all XML of a workbook, which must be well formed.
func workbook(t *testing.T, file string) (all string) {
	for _, f := range must(zip.NewReader(strings.NewReader(file), int64(len(file)))).File {
		part := must(io.ReadAll(must(f.Open())))
		if err := xml.Unmarshal(part, new(struct{})); err != nil {
			t.Errorf("%s: %v", f.Name, err)
		}
		all += string(part)
	}
	return all
}

func (o fixture) yearbook(t *testing.T) {
	said := []string{"Dân số là " + o.counted(t, "end") + " người", "Số người chết là " + o.counted(t, "deaths") + " người", "đủ số liệu 6/6", "chưa khác rõ"}
	o.get(t, "/nien-giam", "Bản công khai", "Dấu ×")
	if strings.Contains(o.get(t, "/nien-giam?so-nho=1"), "Dấu ×") {
		t.Error("got a legend for hidden counts in the exact edition, want none")
	}
	o.get(t, "/nien-giam?so-nho=1", append(said, "Triệt sản", "sàng lọc sơ sinh là", "Lưu hành nội bộ")...)
	said = append(said, "Chi cục Dân số", "Bảng 1. ", "Hình 1. ")
	o.get(t, "/nien-giam", append(said, "Mục lục", "làm tròn đến 5")...)
	o.get(t, "/nien-giam?co-quan=Sở+Y+tế", "Sở Y tế", "co-quan=S")
	holds(t, workbook(t, o.get(t, "/nien-giam?tep=xlsx")), append(said, "<lineChart>", "<v>"+o.counted(t, "births")+"</v>")...)
	reader := exec.Command("pdftotext", "-layout", "-", "-")
	if reader.Err != nil {
		t.Skip("skipped: pdftotext (poppler-utils) reads the PDF")
	}
	reader.Stdin = strings.NewReader(o.get(t, "/nien-giam?tep=pdf"))
	text := string(must(reader.Output()))
	holds(t, text, append(said[:4], "CHI CỤC DÂN SỐ", "NIÊN GIÁM DÂN SỐ", "MỤC LỤC", "Hoàng Sa")...)
	sheets := strings.Split(text, "\f")
	entries := regexp.MustCompile(`(?m)^ *((?:Bảng|Hình) \d+\.) .*? (\d+)$`).FindAllStringSubmatch(sheets[1], -1)
	for _, e := range entries {
		if page := must(strconv.Atoi(e[2])); page < 3 || !strings.Contains(sheets[page-1], e[1]) {
			t.Errorf("%s is not on page %d", e[1], page)
		}
	}
	if len(entries) < 8 {
		t.Errorf("the contents list %d tables and charts:\n%s", len(entries), sheets[1])
	}
}

var (
	tableRow  = regexp.MustCompile(`(?s)<tr>.*?</tr>`)
	smallCell = regexp.MustCompile(`<td[^>]*>[1-7](</td>| / )`)
)

// smallCounts checks the yearbook against the open data of the same year.
func (o fixture) smallCounts(t *testing.T) {
	_, draft, err := opendata.Preview(t.Context(), agency.Service{Hub: o.Hub, Now: o.Now}, opendata.Year(2025))
	must(0, err)
	hidden := 0
	for _, row := range must(csv.NewReader(bytes.NewReader(draft)).ReadAll()) {
		if i, ok := indicator.ByCode(row[5]); ok && row[1] == "commune" && row[6] == "all" && row[7] == "all" && row[9] == "hidden" {
			hidden++
			page := "/nien-giam?ky=2025&noi=" + row[2]
			if says := i.Name.Vi + " là "; strings.Contains(o.get(t, page), says) || !strings.Contains(o.get(t, page+"&so-nho=1"), says) {
				t.Errorf("only the exact yearbook must give %v", row)
			}
		}
	}
	if hidden == 0 {
		t.Error("the open data hide no total")
	}
	for _, row := range tableRow.FindAllString(o.get(t, "/nien-giam?ky=2025"), -1) {
		if smallCell.MatchString(row) && !strings.Contains(row, "‰") { // a net rate has a difference as its numerator
			t.Errorf("the yearbook prints a small count: %s", row)
		}
	}
}

func (o fixture) measures(t *testing.T) {
	const page = "/thong-ke/chuyen-sau"
	o.get(t, page+"?tu=1/2024&den=6/2026", "Tỷ suất sinh theo tuổi mẹ", "Triển vọng sống e", "Di cư theo tuổi", "theo Chiang", " ca</div>")
	if strings.Contains(o.get(t, page+"?noi=99003", "Bảng sống chung"), "Triển vọng sống e") {
		t.Error("a year of 500 persons gives a life expectancy")
	}
	o.get(t, page+"?tep=pdf", "%PDF")
	holds(t, workbook(t, o.get(t, page+"?tep=xlsx")), "Khoảng cách giữa hai lần sinh")
}

func (o fixture) browser(t *testing.T) {
	h := o.openTab(t)
	h.SetViewport(360, 740)
	for _, page := range []string{"/thong-ke", "/ban-do", "/du-bao", "/nien-giam", "/thong-ke/chuyen-sau", "/thong-ke/xep-hang", "/thong-ke/cach-tinh", "/", "/pham-vi", "/lien-he", localui.OutlinesPath} {
		h.Go(o.url + page)
		h.Until("String(document.documentElement.scrollWidth <= 360)", "true")
		if os.Getenv("TRAMXA_AXE") != "" {
			h.CheckAccessibility(page)
		}
	}
}

func (o fixture) names(t *testing.T) {
	must(borders.Apply(t.Context(), o.Hub, staff.AtConsole, borders.Request{Kind: borders.Rename, Day: o.Today.String(), From: []string{"99001"}, To: `99001 Xã =1+1 <i>"&`}))
	for _, page := range pages {
		if strings.Contains(o.get(t, page+"?noi=99001", `<i>"&`)+workbook(t, o.get(t, page+"?noi=99001&tep=xlsx")), "<i>") {
			t.Errorf("%s takes a name for markup", page)
		}
	}
}

func (o fixture) outsider(t *testing.T) {
	answered(t, must(o.client.PostForm(o.url+"/nguoi-dung", url.Values{"login": {"hoa"}, "name": {"Võ Thị Hoa"}, "role": {"agency"}, "password": {password}})), http.StatusOK)
	o.logIn(t, "hoa")
	asked := answered(t, must(o.client.Get(o.url+"/ban-do?chi-so=any_method")), http.StatusUnprocessableEntity)
	for _, page := range pages {
		if text := asked + o.get(t, page) + workbook(t, o.get(t, page+"?tep=xlsx")); strings.Contains(text, "tránh thai") || strings.Contains(text, "Tỷ lệ sàng lọc") {
			t.Errorf("%s tells another office of health", page)
		}
	}
	answered(t, o.upload(nil), http.StatusForbidden)
	answered(t, must(o.client.Get(o.url+"/thong-ke/chuyen-sau")), http.StatusForbidden)
	forecast := o.get(t, "/du-bao?noi=99003", "Nhu cầu từng năm")
	for at, text := range pageCells(forecast) {
		if len(text) == 1 && "1" <= text && text <= "7" && !strings.Contains(at[1], "triệu đồng") {
			t.Errorf("%q: got %s in another office's forecast, want a hidden count", at, text)
		}
	}
	if strings.Contains(forecast, "Tháp dân số") {
		t.Error("got the exact pyramid in another office's forecast, want none")
	}
	for _, page := range []string{"/thong-ke/bang?chi-so=deaths&ky=2026-03", "/nien-giam?so-nho=1"} {
		if text := o.get(t, page, ">×<"); smallCell.MatchString(text) && page != "/nien-giam?so-nho=1" || strings.Contains(text, "Lưu hành nội bộ") {
			t.Errorf("%s gives another office small counts", page)
		}
	}
}
