//go:build e2e

package join_test

import (
	"bytes"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	mathrand "math/rand/v2"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"tramxa/appliance/access"
	"tramxa/appliance/fieldwork/phonemsg"
	"tramxa/appliance/journal"
	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/lib/vfs/crashfs"
	"tramxa/appliance/recovery/backups"
	"tramxa/appliance/store"
	"tramxa/replication/enrolment"
	"tramxa/replication/hub"
	"tramxa/replication/identity"
	"tramxa/replication/link"
	"tramxa/replication/province/staff"
	"tramxa/replication/province/stations"
	"tramxa/service/node/districtnode"
	"tramxa/service/node/firstrun/join"
	"tramxa/service/node/hubnode"
	"tramxa/service/node/process/config"
	"tramxa/service/node/process/control"
	"tramxa/service/node/station"
	"tramxa/service/node/station/commands"
	"tramxa/service/node/station/lock"
)

// confirmNewSheet gives an invitation for new keys, prints the sheet and types it back. It returns the new code.
func (b *browser) confirmNewSheet(path, invitation, hub string) string {
	b.t.Helper()
	b.get(path).post(path, "invitation", "1-AAAA-AAAA-AAAA", "hub", hub).sees("Mã không khớp")
	code := b.post(path, "invitation", invitation).sees(`name="new_code" value="(.*?)"`)
	b.post(path).sees("^%PDF")
	form := url.Values{"invitation": {invitation}, "hub": {hub}, "new_code": {code}, "typed": {code[:5]}}
	b.read(b.client.PostForm(b.site+path, form)).sees("Mã chưa đúng")
	form.Set("typed", strings.ToLower(code))
	b.read(b.client.PostForm(b.site+path, form))
	return code
}

// TestTheftInBrowser steals a locked PC whose link is open, returns the station, and replaces its keys once more.
func TestTheftInBrowser(t *testing.T) {
	nodes, dirs := openHub(t, 1)
	pages := must(hubnode.ServePages(dirs[0], nodes[0], false, io.Discard, quiet))
	defer pages.Close()
	addr, status := nodes[0].Config.Link, func() stations.Status { return must(nodes[0].StationService().Status(1)) }
	office := browse(t, pages.Addr).post("/dang-nhap", "_login", "tinh", "_password", password).get("/tram")
	old, first, _ := emptyPC(t)
	old.post("/cai-dat/giay-moi", "code", office.post("/tram/moi", "unit", "23764", "name", "Trạm y tế xã Ia Grai").sees(`id="code">(.*?)<`), "hub", addr)
	old.get("/cai-dat/").sees(`type="hidden" name="unit" value="23764"`)
	old.post("/cai-dat/don-vi").post("/cai-dat/dong-ho").post("/cai-dat/may").sees("Trạm số 1, theo giấy mời")
	sheet := old.setUp(first)
	old.awaits("/trang-thai", "Tỉnh đang giữ")
	waiter.For(t, "the head at the hub", func() (any, bool) {
		got := status().Watermark
		return got, got > 0
	})

	must(0, must(control.Dial(t.Context(), first.Dir)).Post(t.Context(), "/v1/lock/on", lock.Request{Code: sheet, SameDisk: true}, new(any)))
	waiter.Until(t, "the lock at the hub", func() bool {
		old.post("/trang-thai/gui")
		has, _ := must(hub.HealthRecords.Read(nodes[0].Hub, hub.StationKey(1))).Value.Decoded().HasLock()
		return has
	})
	office.get("/tram/1").post("/tram/1/khoa", "do", "stolen", "sure", "").sees("Chưa làm gì")
	invitation := office.post("/tram/1/khoa", "do", "stolen", "sure", "1").sees(`(?s)id="code">(.*?)<.*72 giờ.*<dd>có; .*mật khẩu mới</dt><dd>1<`)
	office.get("/tram/1").sees("(?s)Khóa đã bị thu hồi.*72 giờ từ lúc phát hiện, muộn nhất")
	had := status().Watermark
	addUser := func(r *station.Process, login string) {
		c := must(control.Dial(t.Context(), r.Dir))
		must(0, c.Post(t.Context(), "/v1/users", commands.UserRequest{Login: login, Name: login, Role: "auditor", Password: password}, new(any)))
	}
	addUser(first, "trom")
	waiter.For(t, "the refusal", func() (any, bool) {
		got := old.post("/trang-thai/gui").page
		return got, strings.Contains(got, "Tỉnh không nhận khóa")
	})
	if got := status().Watermark; got != had {
		t.Errorf("got %d records from the open link, want none", got-had)
	}

	pc, second, _ := emptyPC(t)
	pc.post("/cai-dat/giay-moi", "code", invitation, "hub", addr).sees(`(?s)action="/cai-dat/mat-cap".*In phiếu khôi phục mới`)
	pc.confirmNewSheet("/cai-dat/mat-cap", invitation, addr)
	pc.sees("Chọn nơi lấy lại sổ")
	pc.get("/cai-dat/tu-tinh").sees(`type="hidden" name="station" value="1"><input type="hidden" name="hub"`)
	pc.post("/cai-dat/tu-tinh", "code", sheet).awaits("/cai-dat/tu-tinh", "Đã thay khóa")
	pc.post("/cai-dat/mo").awaits("/", `action="/bat-dau"`)
	pc.post("/bat-dau", "name", "Hoa", "login", "hoa", "password", password, "again", password).sees("Lê Thị Hoa")
	pc.awaits("/trang-thai", "Tỉnh đang giữ")
	pc.get("/").sees("chưa có USB sao lưu")

	invitation = office.post("/tram/1/khoa", "do", "rekey").sees(`id="code">(.*?)<`)
	sheet = pc.confirmNewSheet("/trang-thai/thay-khoa", invitation, "")
	pc.sees("Đã thay khóa")
	pc.awaits("/trang-thai", `name="_password"`)
	pc.post("/dang-nhap", "_login", "hoa", "_password", password)
	had = status().Watermark
	addUser(second, "kiem")
	waiter.Until(t, "a record with the third keys", func() bool { pc.post("/trang-thai/gui"); return status().Watermark > had })
	if _, err := store.OpenKeyFile(must(vfs.ReadFile(vfs.OS, second.Key, 1<<20)), nil); !errors.Is(err, store.ErrKeysLocked) {
		t.Errorf("the new PC's key file: got %v, want it locked", err)
	}
	sealed := must(vfs.ReadFile(vfs.OS, filepath.Join(second.Dir, backups.KeysFileName), backups.KeysFileSize))
	if keys, err := backups.OpenKeys(sealed, must(backups.ParseRecoveryCode(sheet))); err != nil || keys.Generation != 2 || status().State != stations.Healthy {
		t.Errorf("got generation %d, %v and the state %q; want 2 and a working station", keys.Generation, err, status().State)
	}
}

// TestTheftWithBackupsInBrowser returns a locked station from the district, and after a second theft from a drive.
func TestTheftWithBackupsInBrowser(t *testing.T) {
	nodes, _ := openHub(t, 1)
	ctx, province, office, dir := t.Context(), nodes[0], nodes[0].StationService(), t.TempDir()
	pc, process, off := emptyPC(t)
	letter := must(office.Invite(ctx, staff.AtConsole, stations.InviteRequest{Unit: "23764", Name: "Trạm y tế xã Ia Grai"}))
	sheet := pc.post("/cai-dat/giay-moi", "code", letter.Code, "hub", province.Config.Link).setUp(process)
	pc.awaits("/trang-thai", "Tỉnh đang giữ")
	must(0, must(control.Dial(ctx, process.Dir)).Post(ctx, "/v1/lock/on", lock.Request{Code: sheet, SameDisk: true}, new(any)))

	invitation := must(province.Districts.Invite(ctx, staff.AtConsole, "Ia Grai", "127.0.0.1:1"))
	t.Setenv("TRAMXA_LISTEN", "127.0.0.1:0")
	must(districtnode.Init(ctx, dir, districtnode.Invitation{Code: invitation.Text}, config.District{Stations: "127.0.0.1:0", Listen: "127.0.0.1:0"}))
	must(0, province.Districts.Assign(ctx, staff.AtConsole, invitation.District, 1))
	server := must(districtnode.Open(dir, districtnode.Options{}))
	defer server.Close()
	must(0, server.Start(ctx, nil, io.Discard))
	must(0, server.Sync(ctx))
	pc.get("/trang-thai").post("/trang-thai/khu-vuc", "address", server.StationsAddr)
	pc.post("/ky-thuat/sao-luu", "khu-vuc", "off").post("/ky-thuat/sao-luu", "khu-vuc", "on").awaits("/ky-thuat", "khu vực đã đọc lại")

	steal := func(s journal.Station) (newSheet string) {
		letter, _, err := office.ReportTheft(ctx, staff.AtConsole, s)
		must(0, errors.Join(err, server.Sync(ctx)))
		return pc.confirmNewSheet("/cai-dat/mat-cap", letter.Code, province.Config.Link)
	}
	works := func(generation uint32) {
		t.Helper()
		pc.post("/cai-dat/mo").awaits("/", `action="/bat-dau"`)
		pc.post("/bat-dau", "name", "Hoa", "login", "hoa", "password", password, "again", password).sees("Lê Thị Hoa")
		waiter.Until(t, "the new PC at the hub", func() bool { pc.post("/trang-thai/gui"); return must(office.Status(1)).State == stations.Healthy })
		if keys := must(store.ReadKeys(vfs.OS, process.Key)); keys.Generation != generation || !keys.Locked {
			t.Errorf("got generation %d and locked %t, want %d and a lock", keys.Generation, keys.Locked, generation)
		}
	}
	off()
	pc, process, off = emptyPC(t)
	second := steal(1)
	operator := browse(t, server.PageAddr).get("/").post("/bat-dau", "name", "Lan", "login", "lan", "password", password, "again", password)
	operator.get("/sao-luu").post("/sao-luu", "viec", "cho", "tram", "1", "ban", "0").sees("lấy được đến")
	pc.get("/cai-dat/tu-khu-vuc").post("/cai-dat/tu-khu-vuc", "code", sheet, "hub", server.StationsAddr).awaits("/cai-dat/tu-khu-vuc", "Đã thay khóa")
	works(1)

	drive := filepath.Join(t.TempDir(), "usb")
	must(0, must(control.Dial(ctx, process.Dir)).Call(ctx, http.MethodPost, "/v1/backup", url.Values{"to": {drive}}, nil, io.Discard))
	off()
	pc, process, _ = emptyPC(t)
	must(0, os.CopyFS(filepath.Join(process.Base.Backups(), "usb"), os.DirFS(drive)))
	restore := func(want string) {
		t.Helper()
		id := pc.get("/cai-dat/khoi-phuc").sees(`name="id" value="(.*?)"`)
		pc.post("/cai-dat/khoi-phuc", "id", id, "code", second).awaits("/cai-dat/khoi-phuc", want)
	}
	registeredStation(t, province, 2)
	steal(2)
	restore("hai trạm khác nhau")
	if _, err := os.Stat(process.Key); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("the key file after another station's invitation: got %v, want none", err)
	}
	steal(1)
	restore("Đã thay khóa")
	works(2)
}

// registeredStation creates a station, and returns its directory and keys.
func registeredStation(t *testing.T, n *hubnode.Node, s uint32) (string, store.Keys) {
	dir := filepath.Join(t.TempDir(), "station")
	must(config.InitStation(dir, config.Station{Key: dir + ".key", Listen: "127.0.0.1:0"}, s, s, "23764"))
	keys := must(store.ReadKeys(vfs.OS, dir+".key"))
	must(0, n.RegisterStation(t.Context(), must(identity.NewRegistration(must(store.ReadGenesis(vfs.OS, dir, 1)), keys.Secret)), ""))
	return dir, keys
}

func TestRevokedKeysAreRefused(t *testing.T) {
	nodes, _ := openHub(t, 1)
	n, ctx := nodes[0], t.Context()
	dir, keys := registeredStation(t, n, 1)
	pc := must(station.Open(ctx, dir, quiet, nil))
	defer pc.Close()
	var file bytes.Buffer
	must(pc.Uplink.Courier().Export(ctx, access.Console, &file))
	want := func(what string, got, want error) {
		t.Helper()
		if !errors.Is(got, want) {
			t.Errorf("%s: got %v, want %v", what, got, want)
		}
	}
	replaced, theft, err := n.StationService().ReportTheft(ctx, staff.AtConsole, 1)
	if err != nil || theft.Exposed != nil || theft.Locked != nil {
		t.Fatalf("a station that never called: got %+v, %v; want unknown facts", theft, err)
	}
	letter, _, err := n.StationService().ReportTheft(ctx, staff.AtConsole, 1)
	want("a second report", err, nil)
	_, err = pc.Uplink.Rekey(ctx, access.Console, replaced.Text, "", false)
	if err == nil {
		t.Error("got no error for the first invitation, want a refusal")
	}

	_, err = n.Mail.ReadMessages(ctx, link.Peer{Station: 1, Key: keys.Signer.Public().(ed25519.PublicKey)}, 0, true)
	want("mail", err, link.ErrFenced)
	token := must(phonemsg.NewStation(keys.Signer)).SignToken(phonemsg.Token{Station: 1, Epoch: 1, Box: phonemsg.MailboxID{7, 7}, Until: 1 << 20})
	_, err = n.Mail.JoinPhone(ctx, token.Marshal(), [32]byte{1})
	want("a phone's invitation", err, link.ErrInvitation)
	want("a deposit", enrolment.Client{Hub: letter.Hub, Station: 1}.StoreKeys(ctx, keys.Secret, nil), enrolment.ErrRevoked)
	for after, refusal := range map[time.Duration]error{-time.Minute: nil, time.Minute: hub.ErrRevokedFile} {
		var response bytes.Buffer
		_, err = n.ImportRelayed(ctx, file.Bytes(), hub.Handover{At: theft.Reported.Add(after)}, &response)
		want(fmt.Sprint("a file at the district after ", after), err, refusal)
		if response.Len() > 0 {
			t.Errorf("got a response of %d bytes, want none", response.Len())
		}
	}
	other := must(store.NewKeys(1, 1, rand.Reader)).WithNewAccess(0)
	request := enrolment.NewKeys{Generation: 1, Key: other.Access().Key.Public().(ed25519.PublicKey), Secret: make([]byte, 32), Install: make([]byte, 16),
		Sealed: must(backups.SealKeys(other, must(backups.NewRecoveryCode(rand.Reader)), rand.Reader))}
	want("an invitation without the sheet", must(enrolment.ParseInvitation(letter.Text)).RegisterKeys(ctx, request, other.Signer), enrolment.ErrMismatch)
}

func TestRevokedKeyOnResumedSession(t *testing.T) {
	nodes, _ := openHub(t, 1)
	office := nodes[0].StationService()
	_, keys := registeredStation(t, nodes[0], 1)
	d := link.Dialer{TLS: must(identity.ClientTLS(identity.ClientOptions{Station: 1, Key: keys.Signer, Pin: office.Pin})), HandshakeTimeout: time.Minute}
	resumed, verify := false, d.TLS.VerifyConnection
	d.TLS.VerifyConnection = func(cs tls.ConnectionState) error { resumed = cs.DidResume; return verify(cs) }
	hello := link.Hello{ProtocolMin: link.ProtocolMin, ProtocolMax: link.ProtocolMax, Station: 1, Epoch: 1, Capabilities: []string{link.CapFetch}}
	must(d.Dial(t.Context(), nodes[0].Config.Link, hello)).Close()
	_, _, err := office.ReportTheft(t.Context(), staff.AtConsole, 1)
	must(0, err)
	for _, hello.Capabilities = range [][]string{{link.CapFetch}, nil} {
		_, err := d.Dial(t.Context(), nodes[0].Config.Link, hello)
		if r, ok := errors.AsType[*link.RefusedError](err); !resumed || !ok || !slices.Contains(r.Welcome.Capabilities, link.CapRevoked) {
			t.Errorf("%v: got %v and resumed %t, want a revoked key on a resumed session", hello.Capabilities, err, resumed)
		}
	}
}

// TestPowerCutWhileReplacingKeys cuts the power at every write. The key that the password slots hold must still open the
// key file, and one of the sheets the station. The hub must accept no keys that the disk lacks, and a retry must succeed.
func TestPowerCutWhileReplacingKeys(t *testing.T) {
	nodes, _ := openHub(t, 1)
	dir, keys := registeredStation(t, nodes[0], 1)
	letter := must(nodes[0].StationService().InviteNewKeys(t.Context(), staff.AtConsole, 1))
	oldCode, newCode := must(backups.NewRecoveryCode(rand.Reader)), must(backups.NewRecoveryCode(rand.Reader))
	oldSealed, sheetFile, keyFile := must(backups.SealKeys(keys, oldCode, rand.Reader)), filepath.Join(dir, backups.KeysFileName), dir+".key"
	generation := func() uint32 { return must(nodes[0].StationService().Status(1)).Generation }
	replace := func(disk vfs.FS) error {
		r := must(join.LookupOwnRekey(t.Context(), dir, letter.Text, nil, ""))
		r.NewCode = func() (backups.RecoveryCode, error) { return newCode, nil }
		return r.Replace(t.Context(), disk, dir, keyFile)
	}
	for _, keys.Locked = range []bool{false, true} {
		for cut, done := 1, false; !done; cut++ {
			disk, before := crashfs.New(crashfs.Options{}), generation()
			must(0, errors.Join(disk.MkdirAll(dir, 0o700), store.PutKeys(disk, keyFile, keys), vfs.WriteFileAtomic(disk, sheetFile, oldSealed, 0o600)))
			disk.CutPowerAt(cut)
			done = replace(disk) == nil
			disk.Crash(mathrand.New(mathrand.NewPCG(uint64(cut), 1)))
			stored, err1 := store.OpenKeyFile(must(vfs.ReadFile(disk, keyFile, 1<<20)), keys.LockKey())
			sealed := must(vfs.ReadFile(disk, sheetFile, 1<<20))
			code := map[bool]backups.RecoveryCode{true: oldCode, false: newCode}[bytes.Equal(sealed, oldSealed)]
			opened, err2 := backups.OpenKeys(sealed, code)
			if err := errors.Join(err1, err2); err != nil || stored.Data != keys.Data || opened.Data != keys.Data || stored.Locked != keys.Locked {
				t.Fatalf("cut %d, locked %t: got %v and locked %t, want the station's keys", cut, keys.Locked, err, stored.Locked)
			}
			if got := generation(); got != before && (stored.Generation != got || opened.Generation != got) || done && cut < 8 {
				t.Fatalf("cut %d: got the generations %d and %d on the disk, want the hub's %d", cut, stored.Generation, opened.Generation, got)
			}
			if !done && stored.Generation != opened.Generation { // the only state that differs from the first and the last
				must(0, replace(disk))
			}
		}
	}
}
