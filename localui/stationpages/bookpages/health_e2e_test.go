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
	"tramxa/appliance/register"
	"tramxa/localui/browsertest"
	"tramxa/localui/stationpages/pagetest"
)

// Table 7 of a paper slip can be entered by keyboard, with four keys per woman besides the
// household number and the date.
func TestSlipTable7ByKeyboard(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	var area population.ID
	w.View(func(v *register.View) { area = v.AreaByNumber(1) })
	for n := range 10 {
		p := func(name string, rel population.Code, sex population.Sex, year int, marital population.Code) population.Member {
			return population.Member{Relation: rel, Facts: population.Facts{Name: name, Sex: sex, Born: pagetest.Day(year, 5, 6), Ethnicity: 1, Marital: marital, Residence: 1}}
		}
		w.MustRecord(2, population.HouseholdOpened{Type: population.KindFamily, Area: area, Number: population.HouseholdNumber{Number: uint32(21 + n)}, Date: pagetest.Day(2027, 1, 1),
			Members: []population.Member{p("Lê Văn Tám", 1, population.Male, 1980+n, 2), p("Trần Thị Bình", 2, population.Female, 1984+n, 2), p("Lê Thị Chi", 3, population.Female, 2008+n, 1)}})
	}
	w.AddAccount("nam")
	token, _, err := w.Auth.Login(context.Background(), "nam", pagetest.Password, "127.0.0.1")
	if err != nil {
		t.Fatal(err)
	}
	srv := httptest.NewServer(pagetest.WithSession(w.Pages, token, nil))
	defer srv.Close()
	h := browsertest.Start(t, browsertest.Options{}).Open(srv.URL + "/ghi/tranh-thai")
	dates := []string{"01032027", "01032027", "02032027", "03032027", "03032027", "03032027", "05032027", "08032027", "08032027", "12032027"}
	for n, date := range dates {
		h.WaitPage("/ghi/tranh-thai", "#q2")
		if n > 0 {
			h.Until(`document.querySelector(".note.good").innerText`, "Đã lưu tại trạm")
		}
		h.WaitFocus("#q2")
		h.Write("1-" + string(rune('2'+(n+1)/10)) + string(rune('0'+(n+1)%10)))
		h.Press("Enter")
		h.WaitPage("/ghi/tranh-thai", "#form")
		h.WaitFocus("[name=date]")
		h.Until(`getSelection().toString() || document.activeElement.value.slice(document.activeElement.selectionStart, document.activeElement.selectionEnd)`, "/2027")
		if n > 0 && date == dates[n-1] {
			h.Press("Enter") // the day of the one before is proposed
		} else {
			h.Write(date)
			h.Press("Enter")
		}
		h.WaitFocus("[name=method]")
		h.Press(string(rune('1'+n%8)), "F8")
	}
	h.Until(`(document.querySelector(".note.good") || {}).innerText + location.search`, "Đã lưu tại trạm")
	sum := h.TotalInput()
	t.Logf("ten women: %d keys, and %d characters of numbers and dates", sum.Keys, sum.Typed)
	if sum.Keys > 40 {
		t.Errorf("ten women cost %d keys", sum.Keys)
	}
	for _, line := range h.ConsoleMessages() {
		t.Error(line)
	}
	n := 0
	w.View(func(v *register.View) {
		if err := v.EachHealth(func(*population.HealthState) bool { n++; return true }); err != nil {
			t.Error(err)
		}
	})
	if n != 10 {
		t.Errorf("%d women are in mục II", n)
	}
}

// One digit sets the result for all diseases, and another sets it for a single disease.
func TestAScreeningByKeyboard(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	ids := w.AddFamily()
	w.AddAccount("nam")
	token, _, err := w.Auth.Login(context.Background(), "nam", pagetest.Password, "127.0.0.1")
	if err != nil {
		t.Fatal(err)
	}
	srv := httptest.NewServer(pagetest.WithSession(w.Pages, token, nil))
	defer srv.Close()
	h := browsertest.Start(t, browsertest.Options{}).Open(srv.URL + "/ghi/sang-loc-truoc-sinh?nguoi=" + ids[2].String())
	h.WaitPage("/ghi/sang-loc-truoc-sinh", "#form")
	h.WaitFocus("[name=date]")
	h.Press("Enter")
	h.WaitFocus("[name='results.all']")
	h.Press("1", "Enter", "Enter", "Enter", "Enter")
	h.WaitFocus("[name='results.4']")
	h.Press("2", "Ctrl+Enter")
	h.WaitFocus(".reason [type=checkbox]") // the book knows of no pregnancy
	h.Press("Space", "Ctrl+Enter")
	h.Until(`document.querySelector("main").innerText`, "Nghi ngờ: Bệnh Thalassemia · Bình thường: Hội chứng Down, Hội chứng Edwards, Hội chứng Patau")
	h.Until(`document.querySelector("main").innerText`, "sổ chưa ghi đang mang thai vào ngày này – đã hỏi lại, vẫn đúng")
}

// Printing the health page puts the grid on one page.
func TestPartTwoOnPaper(t *testing.T) {
	if _, err := exec.LookPath("pdftotext"); err != nil {
		t.Skip("skipped: no pdftotext here")
	}
	w := pagetest.New(t).WithUsers()
	ids := w.AddFamily()
	w.AddHealth(w.Login("nam"), ids)
	token, _, err := w.Auth.Login(context.Background(), "nam", pagetest.Password, "127.0.0.1")
	if err != nil {
		t.Fatal(err)
	}
	srv := httptest.NewServer(pagetest.WithSession(w.Pages, token, nil))
	defer srv.Close()
	path := "/ho/" + ids[0].String() + "/suc-khoe"
	h := browsertest.Start(t, browsertest.Options{}).Open(srv.URL + path)
	h.WaitPage(path, ".grid-two")
	dir := t.TempDir()
	if shots := os.Getenv("TRAMXA_SHOTS"); shots != "" {
		dir = shots
	}
	file := filepath.Join(dir, "parttwo.pdf")
	h.PrintPDF(file)
	out, err := exec.Command("pdftotext", "-layout", file, "-").Output()
	if err != nil {
		t.Fatal(err)
	}
	flat := strings.Join(strings.Fields(string(out)), " ")
	for _, want := range []string{"Hộ số 12", "Xóm trên", "Họ và tên vợ", "Trần Thị Bình", "chồng: Nguyễn Văn", "1984", "2027 5 T T", "2030", "Thuốc uống tránh thai", "dự sinh 01/09/2027"} {
		if !strings.Contains(flat, want) {
			t.Errorf("%q is not on the paper:\n%s", want, out)
		}
	}
	for _, screen := range []string{"Đính chính", "5 năm trước", "Hôm nay"} {
		if strings.Contains(flat, screen) {
			t.Errorf("%q of the screen is on the paper", screen)
		}
	}
	if n := strings.Count(string(out), "\f"); n != 1 {
		t.Errorf("it takes %d pages", n)
	}
}
