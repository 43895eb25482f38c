//go:build e2e

package enrol_test

import (
	"bytes"
	"crypto/ed25519"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	mathrand "math/rand/v2"
	"net/url"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"tramxa/appliance/access"
	"tramxa/appliance/fieldwork/phonemsg"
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
	"tramxa/service/node/config"
	"tramxa/service/node/control"
	"tramxa/service/node/enrol"
	"tramxa/service/node/hubnode"
	"tramxa/service/node/station"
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
	sheet := old.setUp(first)
	old.awaits("/trang-thai", "Tỉnh đang giữ")
	await(t, "the head at the hub", func() bool { return status().Watermark > 0 })

	old.get("/khoa-may").post("/khoa-may", "code", sheet)
	await(t, "the lock at the hub", func() bool {
		old.post("/trang-thai/gui")
		has, _ := must(hub.HealthRecords.Read(nodes[0].Hub, hub.StationKey(1))).Value.Decoded().HasLock()
		return has
	})
	office.get("/tram/1").post("/tram/1/khoa", "do", "stolen").sees("Chưa làm gì")
	invitation := office.post("/tram/1/khoa", "do", "stolen", "sure", "1").sees(`(?s)id="code">(.*?)<.*72 giờ.*<dd>có; .*mật khẩu mới</dt><dd>1<`)
	office.get("/tram/1").sees("(?s)Khóa đã bị thu hồi.*72 giờ")
	had := status().Watermark
	addUser := func(r *station.Process, login string) {
		c := must(control.Dial(t.Context(), r.Dir))
		must(0, c.Post(t.Context(), "/v1/users", station.UserRequest{Login: login, Name: login, Role: "auditor", Password: password}, new(any)))
	}
	addUser(first, "trom")
	await(t, "the refusal", func() bool { return strings.Contains(old.post("/trang-thai/gui").page, "Tỉnh không nhận khóa") })
	if got := status().Watermark; got != had {
		t.Errorf("got %d records from the open link, want none", got-had)
	}

	pc, second, _ := emptyPC(t)
	pc.post("/cai-dat/giay-moi", "code", invitation, "hub", addr).sees(`(?s)dùng để thay khóa.*href="/cai-dat/mat-cap"`)
	pc.confirmNewSheet("/cai-dat/mat-cap", invitation, addr)
	pc.sees("Chọn nơi lấy lại sổ")
	pc.get("/cai-dat/tu-tinh").post("/cai-dat/tu-tinh", "code", sheet).awaits("/cai-dat/tu-tinh", "Đã thay khóa")
	pc.post("/cai-dat/mo").awaits("/", `action="/bat-dau"`)
	pc.post("/bat-dau", "name", "Hoa", "login", "hoa", "password", password, "again", password).sees("Lê Thị Hoa")
	pc.awaits("/trang-thai", "Tỉnh đang giữ")

	invitation = office.post("/tram/1/khoa", "do", "rekey").sees(`id="code">(.*?)<`)
	sheet = pc.confirmNewSheet("/trang-thai/thay-khoa", invitation, "")
	pc.sees("Đã thay khóa")
	pc.awaits("/trang-thai", `name="_password"`)
	pc.post("/dang-nhap", "_login", "hoa", "_password", password)
	had = status().Watermark
	addUser(second, "kiem")
	await(t, "a record with the third keys", func() bool { pc.post("/trang-thai/gui"); return status().Watermark > had })
	if _, err := store.OpenKeyFile(must(vfs.ReadFile(vfs.OS, second.Key, 1<<20)), nil); !errors.Is(err, store.ErrKeysLocked) {
		t.Errorf("the new PC's key file: got %v, want it locked", err)
	}
	sealed := must(vfs.ReadFile(vfs.OS, filepath.Join(second.Dir, backups.KeysFileName), backups.KeysFileSize))
	if keys, err := backups.OpenKeys(sealed, must(backups.ParseRecoveryCode(sheet))); err != nil || keys.Generation != 2 || status().State != stations.Healthy {
		t.Errorf("got generation %d, %v and the state %q; want 2 and a working station", keys.Generation, err, status().State)
	}
}

// registeredStation creates station 1, and returns its directory and keys.
func registeredStation(t *testing.T, n *hubnode.Node) (string, store.Keys) {
	dir := filepath.Join(t.TempDir(), "station")
	must(config.InitStation(dir, config.Station{Key: dir + ".key", Listen: "127.0.0.1:0"}, 1, 1, "23764"))
	keys := must(store.ReadKeys(vfs.OS, dir+".key"))
	must(0, n.RegisterStation(t.Context(), must(identity.NewRegistration(must(store.ReadGenesis(vfs.OS, dir, 1)), keys.Secret)), ""))
	return dir, keys
}

func TestRevokedKeysAreRefused(t *testing.T) {
	nodes, _ := openHub(t, 1)
	n, ctx := nodes[0], t.Context()
	dir, keys := registeredStation(t, n)
	pc := must(station.Open(ctx, dir, quiet, nil))
	defer pc.Close()
	var file bytes.Buffer
	must(pc.Courier().Export(ctx, access.Console, &file))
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
	_, err = pc.Rekey(ctx, access.Console, replaced.Text, "")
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
		if want(fmt.Sprint("a file at the district after ", after), err, refusal); response.Len() > 0 {
			t.Errorf("got a response of %d bytes, want none", response.Len())
		}
	}
	other := must(store.NewKeys(1, 1, rand.Reader)).WithNewAccess(0)
	request := enrolment.NewKeys{Generation: 1, Key: other.Access().Key.Public().(ed25519.PublicKey), Secret: make([]byte, 32), Install: make([]byte, 16),
		Sealed: must(backups.SealKeys(other, must(backups.NewRecoveryCode(rand.Reader)), rand.Reader))}
	want("an invitation without the sheet", must(enrolment.ParseInvitation(letter.Text)).RegisterKeys(ctx, request, other.Signer), enrolment.ErrMismatch)
}

// TestPowerCutWhileReplacingKeys cuts the power at every write. The key that the password slots hold must still open the
// key file, and one of the sheets the station. The hub must accept no keys that the disk lacks, and a retry must succeed.
func TestPowerCutWhileReplacingKeys(t *testing.T) {
	nodes, _ := openHub(t, 1)
	dir, keys := registeredStation(t, nodes[0])
	letter := must(nodes[0].StationService().InviteNewKeys(t.Context(), staff.AtConsole, 1))
	oldCode, newCode := must(backups.NewRecoveryCode(rand.Reader)), must(backups.NewRecoveryCode(rand.Reader))
	oldSealed, sheetFile, keyFile := must(backups.SealKeys(keys, oldCode, rand.Reader)), filepath.Join(dir, backups.KeysFileName), dir+".key"
	generation := func() uint32 { return must(nodes[0].StationService().Status(1)).Generation }
	replace := func(disk vfs.FS) error {
		r := must(enrol.LookupOwnRekey(t.Context(), dir, letter.Text, nil, ""))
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
