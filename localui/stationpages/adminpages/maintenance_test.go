package adminpages_test

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	"tramxa/appliance/recovery/backups"
	"tramxa/localui/stationpages"
	"tramxa/localui/stationpages/pagetest"
)

func TestMaintenancePage(t *testing.T) {
	var asked []string
	w := pagetest.New(t, func(w *pagetest.Station, o *stationpages.Options) {
		o.Maintenance, o.Checker = w.FakeMaintenance(&asked), pagetest.DiskChecks
	}).WithUsers()
	tech := w.Login("tho")
	tech.Get("/ky-thuat").Is(http.StatusOK).MustContain("Ổ đĩa sắp hỏng", "còn 700 MB", "31 MB", "USB KINGSTON", "đã 6 ngày", "không đạt kiểm tra",
		"1.4.0", "abc1234", "Cập nhật lên 1.5.0", "Quay về 1.3.0", "không trả lời trong 45 giây", "thay USB hoặc ổ đĩa này", "https://192.168.1.10:8443", "AB CD EF 01")
	tech.Get("/ky-thuat/may").Is(http.StatusOK).MustContain("Phiếu sức khỏe máy", "đĩa cứng", "thay ổ")
	tech.Get("/ky-thuat/may?lang=en").Is(http.StatusOK).MustContain("hard disk", "replace it")
	tech.Get("/ky-thuat?lang=vi")
	if a := tech.Get("/ky-thuat/chan-doan.zip").Is(http.StatusOK); a.Body != "PK" {
		t.Errorf("the bundle is %q", a.Body)
	}
	if got := tech.Post("/ky-thuat/sao-luu", nil).Is(http.StatusOK).Text(); strings.Contains(got, "Đang sao lưu") {
		t.Errorf("after the backup has ended: got %q, want no running backup", got)
	}
	tech.Post("/ky-thuat/may-nay", nil).Is(http.StatusOK).MustContain("từ nay sổ ở máy này")
	tech.Post("/ky-thuat/cap-nhat", url.Values{"viec": {"kiem-tra"}}).Is(http.StatusOK).MustContain("Đã tìm bản mới")
	tech.Post("/ky-thuat/cap-nhat", url.Values{"viec": {"ap-dung"}}).Is(http.StatusUnprocessableEntity).MustContain("Không thay đổi gì. Ổ đĩa còn quá ít chỗ.")
	tech.Post("/ky-thuat/cap-nhat", url.Values{"viec": {"quay-lai"}}).Is(http.StatusUnprocessableEntity).MustContain("Không thay đổi gì. Chưa làm được việc này.")
	tech.Post("/ky-thuat/cap-nhat", url.Values{"viec": {"xoa"}}).Is(http.StatusBadRequest)
	if strings.Join(asked, " ") != "backup moved check" {
		t.Errorf("done: %v", asked)
	}
	w.Login("huong").Get("/").MustContain("Ổ đĩa sắp hỏng", "Bản sao lưu", "31 MB")
	w.Login("nam").Get("/ky-thuat").Is(http.StatusForbidden)
	w.Login("kiem").Post("/ky-thuat/sao-luu", nil).Is(http.StatusForbidden)
}

type runningBackups struct{ pagetest.FakeBackups }

func (runningBackups) Status() backups.Status { return backups.Status{Running: true} }

func TestRunningBackupHasNoTick(t *testing.T) {
	w := pagetest.New(t, func(_ *pagetest.Station, o *stationpages.Options) { o.Maintenance.Backups = runningBackups{} }).WithUsers()
	if got := w.Login("tho").Get("/ky-thuat?xong=sao-luu").MustContain("↻ Đang sao lưu").Text(); strings.Contains(got, "✓ Đang sao lưu") {
		t.Errorf("got %q, want no tick", got)
	}
}

type placedBackups struct {
	pagetest.FakeBackups
	drive, district bool
}

func (placedBackups) BackupNow()             {}
func (b placedBackups) ProbeDrive() bool     { return b.drive }
func (b placedBackups) DistrictBackup() bool { return b.district }

func TestBackupWithoutDriveSaysSo(t *testing.T) {
	for _, c := range []placedBackups{{}, {drive: true}, {district: true}} {
		tech := pagetest.New(t, func(_ *pagetest.Station, o *stationpages.Options) { o.Maintenance.Backups = c }).WithUsers().Login("tho")
		first := tech.Post("/ky-thuat/sao-luu", nil).Is(http.StatusOK)
		_, next, _ := strings.Cut(first.Header.Get("Refresh"), "url=")
		last := tech.Get(next).Is(http.StatusOK)
		for _, page := range []pagetest.Response{first, last} {
			if got, want := strings.Contains(page.Body, "Chưa sao lưu ra USB"), !c.drive && !c.district; got != want {
				t.Errorf("%s with drive %v, district %v: got failure %v, want %v", page.Path, c.drive, c.district, got, want)
			}
		}
		if got := last.Header.Get("Refresh"); got != "" {
			t.Errorf("%s: got Refresh %q, want none", next, got)
		}
	}
}

// While a restart is pending, the page shows the reason and the longest wait, and offers no
// update actions.
func TestPendingRestartIsShown(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	w.Server.Config.Handler = w.PagesDuringUpdate("waiting")
	tech := w.Login("tho")
	for _, c := range []struct{ path, lang, said, waits string }{
		{"/ky-thuat?xong=ap-dung", "vi", "Sẽ dùng bản mới", "đợi việc đang chạy (nhập sổ, hoàn tác, sao lưu, kiểm tra) xong"},
		{"/ky-thuat?xong=quay-lai", "vi", "Sẽ quay về bản trước", "chậm nhất sau hai giờ"},
		{"/ky-thuat?xong=ap-dung", "en", "The new version will be used", "two hours at the latest"},
	} {
		page := tech.Get(c.path+"&lang="+c.lang).Is(http.StatusOK).MustContain(c.said, c.waits, "1.5.0")
		pagetest.CheckPage(t, page, c.lang)
		if strings.Contains(page.Body, `name="viec"`) {
			t.Errorf("%s offers what is refused now", c.path)
		}
	}
}

// The maintenance page works with a zero Maintenance.
func TestMaintenanceIsOptional(t *testing.T) {
	w := pagetest.New(t, func(_ *pagetest.Station, o *stationpages.Options) { o.Checker = pagetest.DiskChecks }).WithUsers()
	tech := w.Login("tho")
	tech.Get("/ky-thuat").Is(http.StatusOK).MustContain("Ghi sổ")
	tech.Get("/ky-thuat/may").Is(http.StatusNotFound)
	tech.Get("/ky-thuat/chan-doan.zip").Is(http.StatusNotFound)
	tech.Post("/ky-thuat/sao-luu", nil).Is(http.StatusNotFound)
}

func TestAddressPage(t *testing.T) {
	urls := []string{"https://192.168.1.10:8443", "https://tram.local:8443"}
	w := pagetest.New(t, func(_ *pagetest.Station, o *stationpages.Options) {
		o.Maintenance.Addresses = func() ([]string, string) { return urls, "AB CD EF 01" }
	}).WithUsers()
	officer := w.Login("nam")
	officer.Get("/trang-thai").Is(http.StatusOK).MustContain(`href="/trang-thai/dia-chi"`)
	page := officer.Get("/trang-thai/dia-chi").Is(http.StatusOK)
	page.MustContain(urls[0], urls[1], "AB CD EF 01")
	if got := strings.Count(page.Body, `class="qr"`); got != 2 {
		t.Errorf("got %d QR codes, want 2", got)
	}
	urls = nil
	officer.Get("/trang-thai/dia-chi").Is(http.StatusOK).MustContain("chỉ mở được trạm trên máy này")
}
