//go:build e2e

package join_test

import (
	"bytes"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"tramxa/appliance/lib/check"
	"tramxa/replication/province/fleet"
	"tramxa/replication/province/staff"
	"tramxa/service/node/districtnode"
	"tramxa/service/node/hubnode"
	"tramxa/service/node/process/config"
)

// TestRebuildAtDistrictInBrowser loses a station whose last record is at the hub but in no backup.
func TestRebuildAtDistrictInBrowser(t *testing.T) {
	nodes, dirs := openHub(t, 1)
	ctx, province, dir := t.Context(), nodes[0], t.TempDir()
	pages := must(hubnode.ServePages(dirs[0], province, false, io.Discard, quiet))
	defer pages.Close()
	office := browse(t, pages.Addr).post("/dang-nhap", "_login", "tinh", "_password", password).get("/tram")
	code := office.post("/tram/moi", "unit", "23764", "name", "Trạm y tế xã Ia Grai").sees(`id="code">(.*?)<`)
	pc, first, off := emptyPC(t)
	pc.post("/cai-dat/giay-moi", "code", code, "hub", province.Config.Link).sees("Giấy mời đúng")
	sheet := pc.setUp(first)
	watermark := func() uint64 { return uint64(must(province.StationService().Status(1)).Watermark) }
	waiter.For(t, "the head at the hub", func() (any, bool) {
		got := watermark()
		return got, got > 0
	})

	t.Setenv("TRAMXA_LISTEN", "127.0.0.1:0")
	invitation := must(province.Districts.Invite(ctx, staff.AtConsole, "Ia Grai", "127.0.0.1:1"))
	must(districtnode.Init(ctx, dir, districtnode.Invitation{Code: invitation.Text}, config.District{Stations: "127.0.0.1:0", Listen: "127.0.0.1:0"}))
	must(0, province.Districts.Assign(ctx, staff.AtConsole, invitation.District, 1))
	server := must(districtnode.Open(dir, districtnode.Options{}))
	defer func() { server.Close() }()
	must(0, server.Start(ctx, nil, io.Discard))
	must(0, server.Sync(ctx))
	operator := browse(t, server.PageAddr).get("/").post("/bat-dau", "name", "Lan", "login", "lan", "password", password, "again", password)
	operator.get("/sao-luu").sees("chưa có bản nào")

	pc.post("/trang-thai/khu-vuc", "address", server.StationsAddr)
	pc.post("/ky-thuat/sao-luu", "khu-vuc", "off").sees("Bật sao lưu lên khu vực")
	pc.post("/ky-thuat/sao-luu", "khu-vuc", "on").awaits("/ky-thuat", "khu vực đã đọc lại")
	backedUp := must(strconv.ParseUint(operator.get("/sao-luu").sees(`([1-9]\d*) bản ghi, máy`), 10, 64))
	pc.get("/nguoi-dung").post("/nguoi-dung", "name", "Rơ Châm Nhung", "login", "nhung", "role", "2", "password", password).sees("Rơ Châm Nhung")
	pc.post("/trang-thai/gui")
	waiter.For(t, "the user at the hub", func() (any, bool) {
		got := watermark()
		return got, got > backedUp
	})
	off()
	must(0, server.Sync(ctx))

	pc, rebuilt, _ := emptyPC(t)
	pc.post("/cai-dat/tu-khu-vuc", "station", "1", "code", sheet, "hub", server.StationsAddr).awaits("/cai-dat/tu-khu-vuc", "Khu vực chưa mở bản sao lưu")
	operator.post("/sao-luu", "viec", "xoa", "tram", "1", "ban", "1", "chac", "").sees("Chưa xóa")
	operator.post("/sao-luu", "viec", "cho", "tram", "1", "ban", "0").sees("bản số 1 lấy được đến")
	pc.post("/cai-dat/tu-khu-vuc").awaits("/cai-dat/tu-khu-vuc", "Sổ dùng được ngay") // nothing is typed again
	pc.post("/cai-dat/mo").awaits("/", `action="/bat-dau"`)
	pc.post("/bat-dau", "name", "Hoa", "login", "hoa", "password", password, "again", password).sees("Sổ có thể còn thiếu")
	pc.get("/trang-thai").sees("Khi đó 1 bản ghi máy cũ đã gửi sẽ tự về")
	pc.post("/trang-thai/gui")
	operator.awaits("/khu-vuc", "Máy khác xin thay")
	if strings.Contains(operator.page, "Chưa có bản sao lưu") {
		t.Error("got a district page without a backup, want the one that the district stores")
	}
	waiter.Until(t, "the replacement", func() bool {
		must(0, server.Sync(ctx))
		return strings.Contains(office.get("/tram/1").post("/tram/1", "do", "replace", "sure", "1").page, "Chờ máy mới")
	})
	waiter.Until(t, "the old PC's record", func() bool {
		pc.post("/trang-thai/gui").post("/dang-nhap", "_login", "hoa", "_password", password) // the rejoin ends the session
		return strings.Contains(pc.get("/nguoi-dung").page, "Rơ Châm Nhung") && !strings.Contains(pc.get("/ky-thuat").page, "vừa dựng lại")
	})
	must(0, server.Sync(ctx))
	waiter.Until(t, "the rebuilt PC's backup at the hub", func() bool {
		pc.post("/trang-thai/gui")
		must(0, server.Sync(ctx))
		s := must(fleet.Read(province.StationService()))[0]
		return bytes.Equal(s.Health.Install, must(os.ReadFile(filepath.Join(rebuilt.Dir, config.InstallFile)))[:len(s.Health.Install)]) && s.Health.BackupPlace == "district"
	})
	if server.Status().Stations[0].OtherPC {
		t.Error("got a refused PC at the district after the replacement, want none")
	}

	// After three weeks with the PC off, the district reads the backups again instead of warning.
	must(0, server.Close())
	later := time.Now().AddDate(0, 0, 21).Truncate(time.Second)
	server = must(districtnode.Open(dir, districtnode.Options{Now: func() time.Time { return later }}))
	if got, _ := server.Checks().Find("backup"); got.Result != check.Good || !got.At.Equal(later) {
		t.Errorf("after a holiday: got %v as of %v, want good as of %v", got.Result, got.At, later)
	}
}
