package importpages_test

import (
	"net/url"
	"regexp"
	"strings"
	"testing"

	"tramxa/appliance/register"
	"tramxa/localui/stationpages/pagetest"
)

const twoNamesakes = "Thôn;Hộ số;Họ và tên;Quan hệ;Giới tính;Ngày sinh;Hôn nhân\n" +
	"Làng Kép;1;Lê Thị Hoa;Chủ hộ;Nữ;13/07/1990;Có chồng\nLàng Kép;2;Lê Thị Hoa;Chủ hộ;Nữ;25/11/1990;Có chồng\n"

func TestImportListsUnreadData(t *testing.T) {
	b := pagetest.New(t, pagetest.WithLists).WithUsers().Login("nam")
	b.UploadList("/nhap", "so.csv", twoNamesakes).Is(200).MustContain("đã hiểu hết")
	for file, want := range map[string]string{
		strings.Replace(twoNamesakes, "Có chồng\n", "Có chồng;cà phê\n", 1): "Cột có dữ liệu nhưng không đọc: “Cột H”",
		twoNamesakes + ";;Lê Văn Lẻ\n":                                      "chỉ có một ô",
	} {
		if page := b.UploadList("/nhap", "so.csv", file).Is(200).MustContain(want); strings.Contains(page.Body, "đã hiểu hết") {
			t.Errorf("the page claims to have understood all of\n%s", file)
		}
	}
}

func TestImportAsksTheDate(t *testing.T) {
	w := pagetest.New(t, pagetest.WithLists).WithUsers()
	b := w.Login("nam")
	lastMonth := pagetest.Start.AddDate(0, -1, 1-pagetest.Start.Day()).Format("02/01/2006")
	b.UploadList("/nhap", "so.csv", twoNamesakes).Is(200).MustContain("Sổ ghi tình hình đến ngày nào?", `name="ngay" value="`+lastMonth+`"`)
	b.WaitForTask(b.Post("/nhap/vao", url.Values{"ngay": {"1/1/2090"}})).Is(200).MustContain("không sau hôm nay")
	b.WaitForTask(b.Post("/nhap/vao", url.Values{"ngay": {"1/3/2025"}})).Is(200).MustContain("Đã nhập vào sổ", "01/03/2025")
	w.View(func(v *register.View) {
		if got := v.Opening().Date; got != pagetest.Day(2025, 3, 1) {
			t.Errorf("the book opened on %s", got)
		}
	})
}

func TestPreviewWithAnotherDate(t *testing.T) {
	w := pagetest.New(t, pagetest.WithLists).WithUsers()
	b := w.Login("nam")
	b.UploadList("/nhap", "so.csv", twoNamesakes).Is(200)
	b.WaitForTask(b.Post("/nhap/vao", url.Values{"ngay": {"1/3/2025"}})).Is(200)
	b.UploadList("/nhap", "so.csv", twoNamesakes+"Làng Kép;3;Siu Blin;Chủ hộ;Nữ;14/02/1980;Có chồng\n").Is(200)
	b.WaitForTask(b.Post("/nhap/ngay", url.Values{"ngay": {"1/1/2090"}})).MustContain("không sau hôm nay")
	b.WaitForTask(b.Post("/nhap/ngay", url.Values{"ngay": {"15/6/2025"}})).Is(200).MustContain(`name="ngay" value="15/06/2025"`)
	if got := people(w); got != 2 {
		t.Errorf("got %d persons after a preview, want 2", got)
	}
}

func TestImportAsksAboutAmbiguousRows(t *testing.T) {
	w := pagetest.New(t, pagetest.WithLists).WithUsers()
	b := w.Login("nam")
	b.UploadList("/nhap", "so.csv", twoNamesakes).Is(200)
	b.WaitForTask(b.Post("/nhap/vao", nil)).Is(200)
	page := b.UploadList("/nhap", "bptt.csv", "Họ tên;Năm sinh;BPTT\nLê Thị Hoa;1990;Que cấy\n").Is(200).MustContain("1 dòng cần xem là ai")
	second := regexp.MustCompile(`value="([^"]+)">Lê Thị Hoa · 25/11/1990`).FindStringSubmatch(page.Body)
	if second == nil || strings.Contains(page.Body, "/nhap/vao") {
		t.Fatalf("no choice is offered, or the row is imported without one:\n%s", page.Text())
	}
	b.WaitForTask(b.Post("/nhap/cot", url.Values{"hoi.line-2": {"", second[1]}})).Is(200).MustContain("Cập nhật 1 người")
	b.WaitForTask(b.Post("/nhap/vao", nil)).Is(200).MustContain("Đã nhập vào sổ")

	for purpose, want := range map[string]bool{"move": true, "office": false} {
		file := b.Post("/tai-ve/so", url.Values{"kieu": {"csv"}, "muc-dich": {purpose}}).Is(200).Body
		if got := regexp.MustCompile(`25/11/1990.*Thuốc cấy`).MatchString(file); got != want || people(w) != 2 {
			t.Errorf("export for %s:\n%s", purpose, file)
		}
	}
	w.Login("kiem").Post("/tai-ve/so", url.Values{"kieu": {"csv"}, "muc-dich": {"move"}}).Is(403)
}
