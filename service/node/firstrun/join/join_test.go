//go:build e2e

package join_test

import (
	"bytes"
	"encoding/base64"
	"errors"
	"image/png"
	"io"
	"mime/multipart"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/makiuchi-d/gozxing"
	"github.com/makiuchi-d/gozxing/qrcode"

	"tramxa/appliance/recovery/backups"
	"tramxa/replication/enrolment"
	"tramxa/replication/identity"
	"tramxa/replication/link"
	"tramxa/replication/province/staff"
	"tramxa/replication/province/stations"
	"tramxa/replication/replicationtest"
	"tramxa/replication/tunnel"
	"tramxa/service/node/firstrun"
	"tramxa/service/node/firstrun/join"
	"tramxa/service/node/hubnode"
	"tramxa/service/node/process/config"
	"tramxa/service/node/station"
	"tramxa/service/seed"
)

// TestEnrollAndRecoverInBrowser invites, sets up, loses and recovers a station without the
// command line.
func TestEnrollAndRecoverInBrowser(t *testing.T) {
	nodes, dirs := openHub(t, 1)
	pages := must(hubnode.ServePages(dirs[0], nodes[0], false, io.Discard, quiet))
	defer pages.Close()
	addr := nodes[0].Config.Link
	office := browse(t, pages.Addr).post("/dang-nhap", "_login", "tinh", "_password", password).get("/tram")
	office.get("/").sees(`Hãy mời các xã.*href="/tram/trien-khai"`)
	office.get("/tram").post("/tram/moi", "unit", "Ia Grai", "name", "Trạm y tế xã Ia Grai").sees("năm chữ số, ví dụ")
	code := office.post("/tram/moi", "unit", "23764").sees(`(?s)chỉ ghi địa chỉ nội bộ.*href="/trang-thai/dia-chi".*id="code">(.*?)<`)
	office.get("/tram").post("/tram/moi", "unit", "23764", "station", "").sees(`(?s)giấy mời chưa dùng cho trạm số 1.*name="sure"`)

	pc, first, off := emptyPC(t)
	pc.post("/cai-dat/giay-moi", "code", code, "hub", pages.Addr).sees("Sai địa chỉ")
	dead := replicationtest.FreeAddress(t)
	pc.post("/cai-dat/giay-moi", "code", code, "hub", dead).sees("(?s)Máy chủ tỉnh không nhận kết nối.*Kiểm tra kết nối")
	pc.post("/cai-dat/giay-moi", "proxy", "a:b:c").sees("Địa chỉ proxy chưa đúng")
	pc.post("/cai-dat/giay-moi", "proxy", dead, "proxy_user", "tram", "proxy_password", "mk").sees("Không đi qua được proxy")
	pc.post("/cai-dat/giay-moi", "code", "1-AAAA-AAAA-AAAA", "hub", addr).sees("Mã không khớp")
	pc.post("/cai-dat/giay-moi", "code", strings.ToLower(code)).sees("Trạm y tế xã Ia Grai")
	pc.scan(code + "@" + addr).sees("Giấy mời đúng")
	sheet := pc.setUp(first)
	pc.awaits("/trang-thai", "Tỉnh đang giữ")
	if got, _ := tunnel.LoadProxy(first.Dir); got != "http://tram:mk@"+dead { // the direct path has worked instead
		t.Errorf("got the proxy setting %q, want the one of the setup", got)
	}
	waiter.For(t, "the head at the hub", func() (any, bool) {
		got := must(nodes[0].StationService().Status(1)).Watermark
		return got, got > 0
	})
	off()
	var wire link.Meter
	file := func(name string) []byte { return must(os.ReadFile(filepath.Join(first.Dir, name))) }
	again := enrolment.Client{Hub: []string{addr}, Station: 1, Install: file(config.InstallFile), Tunnel: &tunnel.Dialer{NetDial: wire.Dial(nil)}}
	must(0, again.StoreKeys(t.Context(), must(identity.ParseRegistration(file(config.RegistrationFile))).Secret, file(backups.KeysFileName)))
	t.Log("bytes of a deposit:", wire.BytesReceived()+wire.BytesSent())
	if wire.BytesReceived()+wire.BytesSent() > 6000 {
		t.Error("a deposit costs more than 6 kB")
	}

	pc, _, _ = emptyPC(t)
	pc.post("/cai-dat/giay-moi", "code", code, "hub", addr).sees("Một máy khác đã dùng")
	pc.post("/cai-dat/tu-tinh", "station", "1", "code", sheet, "hub", addr).awaits("/cai-dat/tu-tinh", "Tỉnh chưa cho thay máy")
	office.get("/tram/1").post("/tram/1", "do", "replace", "sure", "").sees("Chưa làm gì")
	office.post("/tram/1", "do", "replace", "sure", "1").sees("Chờ máy mới")
	pc.post("/cai-dat/tu-tinh").awaits("/cai-dat/tu-tinh", "Sổ có mọi việc tỉnh đã nhận") // nothing is typed again
	pc.post("/cai-dat/mo").awaits("/", `action="/bat-dau"`)
	pc.post("/bat-dau", "name", "Hoa", "login", "hoa", "password", password, "again", password).sees("Lê Thị Hoa")
	pc.awaits("/trang-thai", "Tỉnh đang giữ")
	waiter.For(t, "the new PC at the hub", func() (any, bool) {
		got := must(nodes[0].StationService().Status(1)).State
		return got, got == stations.Healthy
	})
	office.awaits("/tram/1", "Nhận tin này lúc")

	office.post("/tram/1/so.xlsx").sees("<html") // not of a station at work
	office.post("/tram/1", "do", "close", "sure", "1").sees("Đã đóng hẳn")
	office.post("/tram/1/so.xlsx").sees("^PK")
	pc.post("/trang-thai/duong-truyen", "metered", "1") // ends the link that is open
	waiter.Until(t, "the word at the station", func() bool {
		return strings.Contains(pc.post("/trang-thai/gui").page, "Tỉnh đã đóng hẳn trạm số 1")
	})
	office.get("/tram?q=zzz").sees(`<a href="/tram">Tất cả <b>1<`)
	office.get("/tram").post("/tram/moi", "unit", "23764").sees(`(?s)đã có trạm số 1.*name="unit" value="23764".*name="sure"`)
	office.get("/tram/1").post("/tram/moi", "succeeds", "1").sees("Giấy mời trạm số 2")
	for _, what := range []string{"station.join", "station.keys", "station.return"} {
		got := 0
		must(0, staff.WalkAuditLog(t.Context(), nodes[0].Hub, staff.Query{Who: "station:1", Text: what}, func(string, staff.Entry) bool { got++; return true }))
		if got != 1 {
			t.Errorf("got %d audit log entries %s, want 1", got, what)
		}
	}
}

// scan uploads a picture of a QR code to the setup page.
func (b *browser) scan(text string) *browser {
	var body bytes.Buffer
	form := multipart.NewWriter(&body)
	picture := must(qrcode.NewQRCodeWriter().Encode(text, gozxing.BarcodeFormat_QR_CODE, 300, 300, nil))
	must(0, errors.Join(png.Encode(must(form.CreateFormFile("picture", "qr.png")), picture), form.Close()))
	return b.read(b.client.Post(b.site+"/cai-dat/giay-moi", form.FormDataContentType(), &body))
}

// setUp accepts the defaults of each setup step, logs in, and returns the recovery code.
func (b *browser) setUp(r *station.Process) string {
	b.get("/cai-dat/don-vi").post("/cai-dat/don-vi").post("/cai-dat/dong-ho").post("/cai-dat/may").post("/cai-dat/noi-tinh")
	b.post("/cai-dat/truong-tram", "name", "Lê Thị Hoa", "login", "hoa", "password", password, "again", password)
	code := must((&firstrun.Wizard{Process: r}).Secret()).Code
	secret := must(os.Open(filepath.Join(filepath.Dir(r.Key), firstrun.SecretFileName))) // its blocks stay readable after removal
	defer secret.Close()
	group := func(field string) string {
		return strings.Split(code, "-")[must(strconv.Atoi(b.sees(`for="`+field+`">\D*(\d)`)))-1]
	}
	b.post("/cai-dat/phieu", "group1", group("group1"), "group2", group("group2")).post("/cai-dat/du-lieu", "data", "empty").sees("/cai-dat/mo")
	b.post("/cai-dat/mo").awaits("/", `action="/dang-nhap"`)
	b.post("/dang-nhap", "_login", "hoa", "_password", password)
	if left := must(io.ReadAll(secret)); bytes.Contains(left, []byte(code)) {
		b.t.Errorf("got %q on the disk after the setup, want no recovery code", left)
	}
	return code
}

// join retries after a leader change, as a station does.
func redeem(t *testing.T, l stations.NewInvitation, n *hubnode.Node, r identity.Registration) (err error) {
	for end := time.Now().Add(2 * time.Minute); time.Now().Before(end); time.Sleep(200 * time.Millisecond) {
		if _, err = must(join.ParseInvitation(l.Code, n.Config.Link)).Join(t.Context(), r); !join.IsTemporary(err) {
			break
		}
	}
	return err
}

func TestInvitationIsSingleUse(t *testing.T) {
	nodes, _ := openHub(t, 3)
	pc := func(l stations.NewInvitation, seed int, unit string) identity.Registration {
		s := replicationtest.NewStation(l.Station, uint64(seed))
		s.SetGenesis(uint32(l.Station), unit, time.Unix(1, 0))
		return s.Registration()
	}
	want := func(err, want error) {
		t.Helper()
		if !errors.Is(err, want) {
			t.Errorf("%v, want %v", err, want)
		}
	}
	var all sync.WaitGroup
	var letters [3]stations.NewInvitation
	for i, n := range nodes {
		all.Go(func() {
			letters[i] = must(n.StationService().Invite(t.Context(), staff.AtConsole, stations.InviteRequest{Unit: "23764"}))
		})
	}
	all.Wait()
	a, b, c := letters[0], letters[1], letters[2]
	if a.Station == b.Station || b.Station == c.Station || a.Station == c.Station {
		t.Fatalf("a number was given twice: %v", letters)
	}

	want(redeem(t, a, nodes[1], pc(a, 0, "23765")), enrolment.ErrMismatch)
	var errs [6]error
	for i := range errs {
		all.Go(func() { errs[i] = redeem(t, a, nodes[i%3], pc(a, i, a.Unit)) })
	}
	all.Wait()
	won := 0
	for i, err := range errs {
		if err != nil {
			want(err, enrolment.ErrUsed)
			continue
		}
		won++
		want(redeem(t, a, nodes[0], pc(a, i, a.Unit)), nil) // as after an answer that was lost
	}
	if won != 1 {
		t.Errorf("%d PCs became the station", won)
	}

	want(nodes[0].StationService().WithdrawInvitation(t.Context(), staff.AtConsole, b.Station), nil)
	want(redeem(t, b, nodes[0], pc(b, 0, b.Unit)), enrolment.ErrNotInvited)

	past := *nodes[2].StationService()
	past.Now = func() time.Time { return time.Now().Add(-stations.InvitationTTL - time.Minute) }
	old := must(past.Invite(t.Context(), staff.AtConsole, stations.InviteRequest{Station: c.Station}))
	want(redeem(t, c, nodes[2], pc(c, 0, c.Unit)), enrolment.ErrProof)
	want(redeem(t, old, nodes[2], pc(c, 0, c.Unit)), enrolment.ErrExpired)
}

func TestSetupShowsInvalidSeedFile(t *testing.T) {
	pc, _, _ := seededPC(t, []byte("version = 1\nname = Ia Grai\n"))
	pc.sees("Tệp seed.toml có lỗi")
	pc.sees("line 2")
}

// TestSeedFileFromHub sets up a station with the seed.toml of the invitation page, typing no code.
func TestSeedFileFromHub(t *testing.T) {
	nodes, dirs := openHub(t, 1)
	pages := must(hubnode.ServePages(dirs[0], nodes[0], false, io.Discard, quiet))
	defer pages.Close()
	office := browse(t, pages.Addr).post("/dang-nhap", "_login", "tinh", "_password", password).get("/tram")
	file := must(base64.StdEncoding.DecodeString(office.post("/tram/moi", "unit", "23764", "name", "Trạm y tế xã Ia Grai").sees(`href="data:application/toml;base64,(.*?)"`)))
	if s, err := seed.Parse(file); err != nil || s.Station != 1 || s.Unit != "23764" || s.Name != "Trạm y tế xã Ia Grai" || len(s.Hub) == 0 || s.HubPin == "" {
		t.Errorf("got %+v, %v; want the invited station and its hub", s, err)
	}
	pc, process, _ := seededPC(t, file)
	pc.sees(`action="/cai-dat/giay-moi"`)
	pc.get("/cai-dat/ngon-ngu").sees(`action="/cai-dat/ngon-ngu"`) // the way without a connection
	pc.get("/").post("/cai-dat/giay-moi").sees("Giấy mời đúng")
	pc.setUp(process)
	waiter.Until(t, "the station at the hub", func() bool {
		s, err := nodes[0].StationService().Status(1)
		return err == nil && s.Watermark > 0
	})
}
