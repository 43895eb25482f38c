package reportpages_test

import (
	"html"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"golang.org/x/text/unicode/norm"

	"tramxa/appliance/population"
	"tramxa/localui/stationpages/pagetest"
)

var (
	letterFields = regexp.MustCompile(`(?s)<textarea id="([^"]+)"[^>]*>([^<]*)</textarea>`)
	letterOpens  = regexp.MustCompile(`<a href="(/thang\?[^"]+#nguoi)">[^<]*: ([0-9]+)</a>`)
)

// The letter is drafted from the report, each figure links to as many persons, and the edited
// text prints deterministically.
func TestLetterWithTheReport(t *testing.T) {
	if _, err := exec.LookPath("pdftotext"); err != nil {
		t.Skip("skipped: no pdftotext here")
	}
	w := pagetest.New(t).WithUsers()
	ids := w.AddFamily()
	w.MustRecord(2, population.Birth{Household: ids[0], Order: 2, Child: population.Member{Relation: 3,
		Facts: population.Facts{Name: "Nguyễn Văn Bé", Sex: population.Male, Born: pagetest.Day(2027, 3, 4), Ethnicity: 1, Residence: 1, Mother: ids[2], Father: ids[1]}}})
	b := w.Login("nam")
	b.Get("/thang?ky=2027-03").Is(http.StatusOK).MustContain(`href="/thang/cong-van?ky=2027-03"`)
	page := b.Get("/thang/cong-van?ky=2027-03").Is(http.StatusOK)
	page.MustContain("toàn xã có 1 hộ, 4 người", "Trong kỳ: sinh 1 người", "Tổng số trẻ sinh: 1 người (kỳ trước 0)")
	found := letterOpens.FindAllStringSubmatch(page.Body, -1)
	if len(found) < 2 {
		t.Errorf("%d numbers open", len(found))
	}
	for _, f := range found {
		b.Get(strings.TrimSuffix(html.UnescapeString(f[1]), "#nguoi")).Is(http.StatusOK).MustContain(f[2] + " người")
	}
	letter := url.Values{"ky": {"2027-03"}}
	for _, f := range letterFields.FindAllStringSubmatch(page.Body, -1) {
		letter.Set(f[1], html.UnescapeString(f[2]))
	}
	letter.Set("duoc", "Cộng tác viên <b>Rơ Châm H'Blơ̆</b> nộp phiếu đúng hạn.\n"+strings.Repeat("Đã rà soát các hộ mới chuyển đến. ", 120))
	letter.Set("kien-nghi", " ")
	first, again := b.Post("/thang/cong-van", letter).Is(http.StatusOK), b.Post("/thang/cong-van", letter).Is(http.StatusOK)
	if first.Body != again.Body {
		t.Error("printed twice, it is another letter")
	}
	dir := t.TempDir()
	if shots := os.Getenv("TRAMXA_SHOTS"); shots != "" {
		dir = shots
	}
	file := filepath.Join(dir, "letter.pdf")
	if err := os.WriteFile(file, []byte(first.Body), 0o600); err != nil {
		t.Fatal(err)
	}
	out, err := exec.Command("pdftotext", "-raw", file, "-").Output()
	if err != nil {
		t.Fatal(err)
	}
	text := strings.Join(strings.Fields(norm.NFC.String(string(out))), " ")
	for _, want := range []string{"Kết quả công tác dân số tháng 3 năm 2027", "sinh 1 người", "<b>Rơ Châm H'Blơ̆", "III. NHIỆM VỤ KỲ TỚI", "Nơi nhận:", "Kính gửi: Chi cục Dân số tỉnh."} {
		if !strings.Contains(text, norm.NFC.String(want)) {
			t.Errorf("%q is not on the paper:\n%s", want, text)
		}
	}
	if strings.Contains(text, "KIẾN NGHỊ") || strings.Contains(text, "triệt sản") {
		t.Error("an empty section, or what nobody did, is printed")
	}
	w.Login("kiem").Get("/thang/cong-van?ky=2027-03").Is(http.StatusForbidden)
}

// The forms begin in 2026, so these periods have no previous report to compare with.
func TestLetterOfFirstPeriod(t *testing.T) {
	w, _ := pagetest.NewOpenedOn(t, pagetest.Day(2026, 1, 1))
	b := w.Login("nam")
	for _, period := range []string{"2026-01", "2026-Q1", "2026"} {
		b.Get("/thang/cong-van?ky="+period).Is(http.StatusOK).MustContain("toàn xã có 1 hộ", "ghi vào sổ lần đầu 3 người", ">In</button>")
		b.Post("/thang/cong-van", url.Values{"ky": {period}}).MustBePDF()
	}
}
