//go:build e2e

package bookpages_test

import (
	"context"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/localui/browsertest"
	"tramxa/localui/stationpages/pagetest"
)

// A household printed on A4 fits one page and has the heading and all columns of the A0 sheet,
// with unmasked numbers and no screen controls.
func TestHouseholdOnPaper(t *testing.T) {
	if _, err := exec.LookPath("pdftotext"); err != nil {
		t.Skip("skipped: no pdftotext here")
	}
	w := pagetest.New(t).WithUsers()
	ids := w.AddFamily()
	w.MustRecord(2, population.InformationChanged{Person: ids[1], Changed: []population.Field{population.FieldInsurance, population.FieldEducation},
		To: population.Facts{Insurance: "DN4646412345678", Education: 3}, Date: pagetest.Day(2027, 2, 1)})
	w.MustRecord(2, population.InformationChanged{Person: ids[2], Changed: []population.Field{population.FieldNumber}, To: population.Facts{Number: "064184012345"}, Date: pagetest.Day(2027, 2, 1)})
	w.AddAccount("nam")
	token, _, err := w.Auth.Login(context.Background(), "nam", pagetest.Password, "127.0.0.1")
	if err != nil {
		t.Fatal(err)
	}
	srv := httptest.NewServer(pagetest.WithSession(w.Pages, token, nil))
	defer srv.Close()
	h := browsertest.Start(t, browsertest.Options{}).Open(srv.URL + "/ho/" + ids[0].String())
	h.WaitPage("/ho/"+ids[0].String(), ".sheet")
	if page := h.DescribePage(); strings.Contains(page, "DN4646412345678") {
		t.Errorf("the page on the screen has a number in full: %s", page)
	}
	h.Press("Ctrl+P")
	h.WaitPage("/ho/"+ids[0].String()+"/in", ".sheet")
	if last := w.AccessLog[len(w.AccessLog)-1]; last != "household:print "+ids[0].String() {
		t.Errorf("the access log has %q", last)
	}
	dir := t.TempDir()
	if shots := os.Getenv("TRAMXA_SHOTS"); shots != "" {
		dir = shots
	}
	file := filepath.Join(dir, "household.pdf")
	h.PrintPDF(file)
	out, err := exec.Command("pdftotext", "-layout", file, "-").Output()
	if err != nil {
		t.Fatal(err)
	}
	text := string(out)
	flat := strings.Join(strings.Fields(text), " ")
	for _, want := range []string{"Hộ số 12", "Xóm trên", "TT", "Mã đối", "Họ và tên", "Quan hệ", "Giới", "Ngày sinh", "Dân", "Học", "Hôn", "Cư trú",
		"DN4646412345678", "064184012345", "Nguyễn Văn An", "Chủ hộ", "Nam", "02/05/1980", "Kinh", "THCS", "Thường", "III. Theo dõi các thay đổi"} {
		if !strings.Contains(flat, want) {
			t.Errorf("%q is not on the paper:\n%s", want, text)
		}
	}
	for _, screen := range []string{"Đồng bộ", "Đính chính", "Tách hộ", "Thoát"} {
		if strings.Contains(flat, screen) {
			t.Errorf("%q is on the paper", screen)
		}
	}
	if pages := strings.Count(text, "\f"); pages != 1 {
		t.Errorf("%d pages", pages)
	}
}
