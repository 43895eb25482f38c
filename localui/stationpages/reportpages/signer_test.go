package reportpages_test

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	"golang.org/x/text/unicode/norm"

	"tramxa/localui/stationpages/pagetest"
)

func TestSignerTitle(t *testing.T) {
	w := pagetest.NewAtLevel(t, 2).WithUsers()
	w.AddFamily()
	b := w.Login("nam")
	set := func(title string) pagetest.Response { return b.Post("/nguoi-ky", url.Values{"chuc-danh": {title}}) }
	prints := func(pdf pagetest.Response, want string) {
		t.Helper()
		if text := pagetest.PDFText(t, []byte(pdf.Is(http.StatusOK).Body)); !strings.Contains(text, want) {
			t.Errorf("%s has no %q:\n%s", pdf.Path, want, text)
		}
	}
	b.SignReport("2027-01").Is(http.StatusOK)
	january := b.Get("/thang.pdf?ky=2027-01")
	prints(january, "TRƯỞNG TRẠM Y TẾ")
	set("Giám đốc").Is(http.StatusConflict)

	w.Finalize()
	set(strings.Repeat("dài ", 20)).Is(http.StatusUnprocessableEntity).MustContain("tối đa 60")
	set("/").Is(http.StatusUnprocessableEntity)
	w.Login("kiem").Post("/nguoi-ky", url.Values{"chuc-danh": {"Giám đốc"}}).Is(http.StatusForbidden)
	set(norm.NFD.String("KT. Giám đốc / Phó giám đốc")).Is(http.StatusOK).MustContain("Đã lưu", "KT. Giám đốc / Phó giám đốc")
	prints(b.Post("/thang/cong-van", url.Values{"ky": {"2027-02"}}), "KT. GIÁM ĐỐC PHÓ GIÁM ĐỐC")
	b.SignReport("2027-02").Is(http.StatusOK)
	february := b.Get("/thang.pdf?ky=2027-02")
	prints(february, "KT. GIÁM ĐỐC PHÓ GIÁM ĐỐC")

	set("").Is(http.StatusOK).MustContain(`value="Trưởng trạm y tế"`)
	for _, signed := range []pagetest.Response{january, february} {
		if b.Get(signed.Path).Body != signed.Body {
			t.Errorf("%s changed with the setting", signed.Path)
		}
	}
}

// TestDecomposedInput checks a text that is stored outside the book: a slip's row.
func TestDecomposedInput(t *testing.T) {
	w := pagetest.New(t, pagetest.WithSlips).WithUsers()
	w.AddFamily()
	const name = "Nguyễn Thị Huyền"
	page := w.Login("nam").Post(w.SlipURL(), pagetest.SlipRow("1", "a", "ho", "12", "child.name", norm.NFD.String(name), "child.sex", "female", "child.born", "5")).MustContain(name)
	if !norm.NFC.IsNormalString(page.Body) {
		t.Error("the page has decomposed letters")
	}
}
