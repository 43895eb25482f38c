package importpages_test

import (
	"context"
	"net/url"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui/stationpages"
	"tramxa/localui/stationpages/pagetest"
)

// TestImportInTheBrowser covers column mapping, a value mapping, the preview, the import,
// missing values, undo and redo.
//
//ci:race
func TestImportInTheBrowser(t *testing.T) {
	w := pagetest.New(t, pagetest.WithLists).WithUsers()
	b := w.Login("nam")
	count := func() int { return people(w) }
	b.Get("/nhap").Is(200).MustContain(`type="file"`, `href="/nhap/co-quan"`)
	page := b.UploadList("/nhap", `C:\Users\Lan\sổ A0.csv`, pagetest.BookCSV).Is(200)
	page.MustContain("sổ A0.csv: 4 người", "Các cột của tệp", "Người Kinh ta", "Nhập 3 người vào sổ", "Ksor H&#39;Lan", "dòng không nhập")
	if strings.Contains(page.Body, "Users") || count() != 0 {
		t.Error("the preview shows a folder, or wrote something")
	}
	b.WaitForTask(b.Post("/nhap/cot", url.Values{"tu.ethnicity.Người Kinh ta": {"Kinh"}})).Is(200).MustContain("Nhập 3 người vào sổ")
	done := b.WaitForTask(b.Post("/nhap/vao", nil)).Is(200).MustContain("Đã nhập vào sổ", "Việc cần bổ sung: 1")
	if n := count(); n != 3 {
		t.Fatalf("%d persons are in the book", n)
	}
	w.View(func(v *register.View) {
		for _, id := range v.PersonsByName(population.PlainNameKey("Nguyễn Văn An")) {
			if p := v.Person(id); p.Ethnicity != 1 {
				t.Errorf("the value said once was not taken: %d", p.Ethnicity)
			}
		}
	})
	b.Get("/").MustContain("Việc cần bổ sung: 1 ô")
	b.Get("/nhap/bo-sung").Is(200).MustContain("Rơ Mah Hyuk", "31/2/1978", "/ghi/doi-thong-tin?nguoi=")
	b.Post("/tai-ve/bo-sung", url.Values{"kieu": {"csv"}, "muc-dich": {"check"}}).Is(200).MustContain("-1,Rơ Mah Hyuk,")
	b.Post("/tai-ve/nhap", url.Values{"kieu": {"csv"}, "muc-dich": {"check"}}).Is(200).MustContain("dòng không nhập,,5,")

	op := done.HiddenFields().Get("op")
	back := b.WaitForTask(b.Post("/nhap/lay-lai", url.Values{"op": {op}})).Is(200).MustContain("Đã lấy lại")
	if n := count(); n != 0 {
		t.Errorf("%d persons are left", n)
	}
	b.WaitForTask(b.Post("/nhap/lay-lai", url.Values{"op": {back.HiddenFields().Get("op")}})).Is(200).MustContain("Đã nhập vào sổ")
	if n := count(); n != 3 {
		t.Errorf("%d persons came back", n)
	}
	b.Post("/nhap/bo", nil).Is(200).MustContain("Các lần nhập trước", "sổ A0.csv")

	// What was said is remembered for the next list with this header.
	b.UploadList("/nhap", "sổ mới.csv", strings.Replace(pagetest.BookCSV, "Nguyễn Văn An", "Nguyễn Văn Bé", 1)).Is(200)
	if again := b.Get("/nhap"); strings.Contains(again.Text(), "Người Kinh ta”") {
		t.Errorf("it asks again what “Người Kinh ta” means:\n%s", again.Text())
	}
	b.Post("/nhap/bo", nil)

	// The preview shows the households of a new area by the name of their hamlet.
	b.UploadList("/nhap", "them.csv", "Thôn;Hộ số;Họ và tên;Quan hệ với chủ hộ;Giới tính;Ngày sinh\n"+
		"Làng Nú;9;Lê Văn Bảy;Chủ hộ;Nam;1951\n").Is(200).MustContain("Hộ 9 · Làng Nú")
}

func TestDownloadCountsTheRowsItOmits(t *testing.T) {
	t.Parallel()
	b := pagetest.New(t, pagetest.WithLists).WithUsers().Login("nam")
	b.UploadList("/nhap", "so.csv", pagetest.BookCSV+strings.Repeat("Làng Kép;2;;Con;Nữ;1992;Kinh\n", 5006)).Is(200)
	b.Post("/tai-ve/nhap", url.Values{"kieu": {"csv"}, "muc-dich": {"check"}}).Is(200).MustContain("dòng không nhập,,,,,,Còn 7 dòng như vậy")
}

// A file that was already imported is rejected, and the page offers to undo the earlier import.
func TestImportRejectsRepeatedFile(t *testing.T) {
	w := pagetest.New(t, pagetest.WithLists).WithUsers()
	b := w.Login("nam")
	b.UploadList("/nhap", "sổ A0.csv", pagetest.BookCSV).Is(200)
	done := b.WaitForTask(b.Post("/nhap/vao", nil)).Is(200).MustContain("Đã nhập vào sổ")
	page := b.UploadList("/nhap", "sổ A0 (2).csv", pagetest.BookCSV).Is(200).MustContain("tệp này đã được nhập vào sổ rồi", "Các lần nhập trước", "Lấy lại cả lần nhập")
	if strings.Contains(page.Body, "/nhap/vao") {
		t.Error("it can be imported a second time")
	}
	b.WaitForTask(b.Post("/nhap/lay-lai", url.Values{"op": {done.HiddenFields().Get("op")}})).Is(200)
	b.WaitForTask(b.Get("/nhap")).Is(200).MustContain("Nhập 3 người vào sổ")
}

// The page asks for information that the file lacks before it offers the import.
//
//ci:race
func TestImportAsksOnce(t *testing.T) {
	w := pagetest.New(t, pagetest.WithLists).WithUsers()
	b := w.Login("nam")
	page := b.UploadList("/nhap", "thon 3.csv", "Hộ số,Họ và tên,Quan hệ,Ngày sinh\n1,Lê Văn Ba,Chủ hộ,13/4/1980\n1,Lê Thị Tư,Vợ,5/6/1982\n").Is(200)
	page.MustContain("Danh sách này của thôn", `name="hoi.hamlet"`)
	if strings.Contains(page.Body, "/nhap/vao") {
		t.Error("it can be imported before the question is answered")
	}
	b.WaitForTask(b.Post("/nhap/cot", url.Values{"hoi.hamlet": {"Thôn 3"}})).Is(200).MustContain("Nhập 2 người vào sổ", "Thôn 3")
}

// people counts the persons in the book.
func people(w *pagetest.Station) (n int) {
	w.T.Helper()
	w.View(func(v *register.View) {
		if err := v.Persons(func(p *population.Person) bool {
			if p.Active() {
				n++
			}
			return true
		}); err != nil {
			w.T.Error(err)
		}
	})
	return n
}

// An interrupted import is found after a restart, and one button resumes it.
func TestImportResumesAfterInterruption(t *testing.T) {
	var o stationpages.Options
	w := pagetest.New(t, pagetest.WithLists, func(_ *pagetest.Station, made *stationpages.Options) { o = *made }).WithUsers()
	b := w.Login("nam")
	b.UploadList("/nhap", "sổ A0.csv", pagetest.BookCSV).Is(200).MustContain("Nhập 3 người vào sổ")
	w.StopWork()
	b.WaitForTask(b.Post("/nhap/vao", nil)).Is(200).MustContain("ngắt giữa chừng")

	lists := *o.Lists // simulate a restart
	lists.Work = func(_ string, fn func(context.Context)) error { fn(t.Context()); return nil }
	o.Lists = &lists
	pages, err := stationpages.New(o)
	if err != nil {
		t.Fatal(err)
	}
	w.Server.Config.Handler = pages
	b.Get("/").Is(200).MustContain("bấm để nhập tiếp")
	b.WaitForTask(b.Get("/nhap")).Is(200).MustContain("sổ A0.csv", "Nhập tiếp")
	b.WaitForTask(b.Post("/nhap/vao", nil)).Is(200).MustContain("Đã nhập vào sổ")
	if n := people(w); n != 3 {
		t.Errorf("%d persons are in the book", n)
	}
}

func TestResultCountsDuplicatesWithinTheFile(t *testing.T) {
	for _, born := range []string{"09/08/1961", "08/09/1961"} {
		b := pagetest.New(t, pagetest.WithLists).WithUsers().Login("nam")
		const tile = "<b>1</b><span>người có thể trùng"
		b.UploadList("/nhap", "so.csv", "Thôn;Hộ số;Họ và tên;Quan hệ với chủ hộ;Giới tính;Ngày sinh\n"+
			"Làng Kép;1;Đỗ Thị Hường;Chủ hộ;Nữ;08/09/1961\nLàng Kép;2;Đỗ Thị Hường;Chủ hộ;Nữ;"+born+"\n").MustContain(tile)
		b.WaitForTask(b.Post("/nhap/vao", nil)).MustContain("Đã nhập vào sổ", tile)
	}
}
