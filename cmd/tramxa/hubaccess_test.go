//go:build e2e

package main

import (
	"bytes"
	"crypto/ecdh"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"tramxa/appliance/auth"
	"tramxa/appliance/fieldwork/phonemsg"
	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/localui/browsertest"
	"tramxa/replication/district"
	"tramxa/replication/docstore"
	"tramxa/replication/enrolment"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
	"tramxa/replication/link"
	"tramxa/replication/province/agency"
	"tramxa/replication/province/districts"
	"tramxa/replication/province/questions"
	"tramxa/replication/province/staff"
	"tramxa/replication/replicationtest"
	"tramxa/service/node/process/cliout"
	"tramxa/service/node/process/config"
)

const (
	hubPassword = "gạo trắng nước trong"
	hubUnits    = "province_code,province,commune_code,kind,name\n52,Gia Lai,23764,Xã,Ia Grai\n"
)

// visit opens a new browser at site.
func (u *chapterUser) visit(site string) *chapterUser {
	jar, err := cookiejar.New(nil)
	u.check(err)
	u.site, u.client = site, &http.Client{Jar: jar, Timeout: testTimeout, Transport: &http.Transport{DisableKeepAlives: true}}
	return u
}

func (u *chapterUser) logInAt(site string) *chapterUser {
	u.t.Helper()
	u.visit(site).page(http.StatusOK, "/dang-nhap", "_login", u.login, "_password", u.password)
	return u
}

func (n *testNode) user(login string) *chapterUser {
	return (&chapterUser{chapter: &chapter{t: n.t}, login: login, password: hubPassword}).visit(n.site)
}

// loginFails tries a login and matches the page against pattern.
func (n *testNode) loginFails(login, password string, status int, pattern string) {
	n.t.Helper()
	u := n.user(login)
	u.find(pattern, u.page(status, "/dang-nhap", "_login", login, "_password", password))
}

// api requests the token's description and checks the status and a part of the body.
func (n *testNode) api(secret string, status int, text string) {
	n.t.Helper()
	req, err := http.NewRequest(http.MethodGet, n.site+"/chia-se/api/v1/token", nil)
	noError(n.t, err)
	req.Header.Set("Authorization", "Bearer "+secret)
	resp, err := http.DefaultClient.Do(req)
	noError(n.t, err)
	defer resp.Body.Close()
	if b, _ := io.ReadAll(resp.Body); resp.StatusCode != status || !strings.Contains(string(b), text) {
		n.t.Errorf("API: %s %s, want %d with %q", resp.Status, b, status, text)
	}
}

func (n *testNode) says(pattern string, args ...string) {
	n.t.Helper()
	if out := n.do("", args...); !regexp.MustCompile("(?s)" + pattern).MatchString(out) {
		n.t.Errorf("hub %q does not match %q:\n%s", args, pattern, out)
	}
}

func (n *testNode) refuses(input, text string, args ...string) {
	n.t.Helper()
	if code, out := n.try(input, args...); code != cliout.ExitRefused || !strings.Contains(out, text) {
		n.t.Errorf("hub %q: exit code %d, want a refusal with %q:\n%s", args, code, text, out)
	}
}

// restoreAs backs n up, calls later, stops n, and restores the backup as a hub of one node.
func (n *testNode) restoreAs(id string, later func()) *testNode {
	n.t.Helper()
	root := filepath.Dir(n.dir)
	code := n.backUp(filepath.Join(root, id+"-backup"))
	later()
	n.shut()
	nodes, peers := newTestNodes(n.t, root, id)
	if out := nodes[0].create(code, append([]string{"restore", "--from", filepath.Join(root, id+"-backup"), "--code"}, peers...)...); !strings.Contains(out, "hub access confirm account") {
		n.t.Errorf("the restore does not say what to do next:\n%s", out)
	}
	return startNodes(n.t, nodes...)
}

func TestRestoreSuspendsAccess(t *testing.T) {
	t.Parallel()
	root := t.TempDir()
	nodes, peers := newTestNodes(t, root, "n1")
	nodes[0].create("", append([]string{"init"}, peers...)...)
	n := startNodes(t, nodes...)
	noError(t, os.WriteFile(filepath.Join(root, "units.csv"), []byte(hubUnits), 0o600))
	n.do("", "units", "import", filepath.Join(root, "units.csv"))
	for _, login := range []string{"lan", "nam", "hoa", "mai"} {
		n.do(hubPassword, "operator", "add", login, "--factor=false")
	}
	var kept, revoked agency.Issued
	n.json(&kept, "token", "issue", "--agency", "Sở Y tế", "--purpose", "Tiêm chủng")
	n.json(&revoked, "token", "issue", "--agency", "Sở Nội vụ", "--purpose", "Bầu cử")
	var invited struct{ Code string }
	seedFile := filepath.Join(t.TempDir(), "seed.toml")
	n.json(&invited, "invite", "--unit", "23764", "--station", "5", "--seed", seedFile)
	if got, err := os.ReadFile(seedFile); err != nil || !strings.Contains(string(got), "invitation = '"+invited.Code+"@") {
		t.Errorf("got the seed file %q, %v; want one with the invitation %s", got, err, invited.Code)
	}
	noError(t, docstore.Write(t.Context(), n.Hub, docstore.Collection[json.RawMessage](hub.OpenDataCollection).Set("2025", json.RawMessage(`{"year":2025}`)),
		docstore.Collection[[]byte]("open-data-gzip").Set("2025", []byte("file"))))
	for _, id := range []string{"kept", "withdrawn"} {
		noError(t, docstore.Write(t.Context(), n.Hub, docstore.Collection[json.RawMessage]("published-table").Set(id, json.RawMessage(`{"id":"`+id+`","table":{},"audited":true}`))))
	}
	n.do("", "alerts", "webhook", "http://"+n.Config.Link+"/secret")
	closePhone := withPhone(n)
	n.says(`"restored": ?false`, "access", "--json")

	m := n.restoreAs("m1", func() {
		n.do("", "token", "revoke", revoked.ID)
		n.do("", "operator", "disable", "nam")
	})

	// Only the right credentials learn why they are refused.
	m.loginFails("nam", hubPassword, http.StatusForbidden, "tạm ngưng")
	m.loginFails("nam", "a wrong password", http.StatusUnauthorized, "không đúng")
	m.api(revoked.Secret, http.StatusUnauthorized, "tạm ngưng")
	m.api("txa1-"+revoked.ID+"-"+strings.Repeat("A", 26), http.StatusUnauthorized, "không đúng")
	m.user("").page(http.StatusNotFound, "/chia-se/du-lieu-mo/2025.csv")
	m.says(`suspended: account \(4\).*token \(2\).*invitation \(1\).*opendata \(1\).*table \(2\).*to review: stations \(1\).*phones \(1\).*alerts \(1\)`, "status")
	var joined bytes.Buffer
	join := []string{"station", "join", invited.Code, "--hub", m.Config.Link, "--dir", filepath.Join(root, "xa")}
	if code := run(t.Context(), join, cliout.Stdio{Out: &joined, Err: &joined}); code != cliout.ExitRefused || !strings.Contains(joined.String(), "restored") {
		t.Errorf("joining by an invitation of the backup: exit code %d\n%s", code, &joined)
	}
	m.refuses("", "hub invite", "access", "confirm", "invitation", "5")
	m.refuses("", "is not awaiting confirmation", "access", "confirm", "account", "lan", "nobody")
	m.do("", "operator", "role", "lan", "operator")
	m.loginFails("lan", hubPassword, http.StatusForbidden, "tạm ngưng")

	// The console confirms one operator, and she does the rest.
	m.do("", "access", "confirm", "account", "lan")
	lan := m.user("lan").logInAt(m.site)
	lan.find(`(?s)Sau khôi phục ⚠.*Báo cáo giấy nhập.*href="/tong-hop/da-ky".*value="nam".*Sở Y tế: Tiêm chủng.*1 điện thoại`, lan.page(http.StatusOK, "/sau-khoi-phuc"))
	if *staffShots != "" {
		shootRestoredPage(t, m.site)
	}
	lan.find("ít nhất một", lan.page(http.StatusUnprocessableEntity, "/sau-khoi-phuc", "do", "confirm", "kind", "token"))
	for _, f := range [][3]string{{"confirm", "token", kept.ID}, {"revoke", "token", revoked.ID}, {"revoke", "account", "nam"}, {"confirm", "opendata", "2025"}, {"revoke", "invitation", "5"},
		{"confirm", "table", "kept"}, {"revoke", "table", "withdrawn"}} {
		lan.page(http.StatusOK, "/sau-khoi-phuc", "do", f[0], "kind", f[1], "item", f[2])
	}
	lan.page(http.StatusOK, "/sau-khoi-phuc", "do", "confirm", "kind", "stations")
	m.api(kept.Secret, http.StatusOK, "Sở Y tế")
	m.api(revoked.Secret, http.StatusUnauthorized, "thu hồi")
	m.loginFails("nam", hubPassword, http.StatusUnauthorized, "không đúng")
	m.says("2025: published", "opendata", "list")
	if tables, err := questions.Tables(m.Hub); err != nil || len(tables) != 1 || tables[0].ID != "kept" || tables[0].Suspended {
		t.Errorf("got the tables %+v, %v; want only the confirmed one", tables, err)
	}
	m.do("mưa rơi ba bến", "operator", "reset", "mai")
	m.says(`suspended: account\n  hoa [^\n]*\n  hint[^\n]*\nto review: phones`, "access")
	closePhone(m)
	m.says(`lan .*access.confirm +token `+kept.ID+`.*access.confirm +account lan.*hub.restore +n1 #1`, "audit")
	m.says(`nam .*login.refused +suspended`, "audit")

	// A flood of refusals makes few raft entries, and is counted.
	before := m.Status().LogLast
	for range 500 {
		m.api("wrong", http.StatusUnauthorized, "")
	}
	m.says(`refused.repeated +496 × token.denied`, "audit", "--who", staff.Unknown)
	if grown := m.Status().LogLast - before; grown > 10 {
		t.Errorf("500 refusals made %d raft entries", grown)
	}

	// A second restore suspends what was confirmed, and keeps suspended what was not.
	k := m.restoreAs("k1", func() { m.says(`hub.backup +\S+tramhub.*hub.backup.code`, "audit") })
	k.says(`account\n  hoa .*lan .*mai .*token\n  `+kept.ID+`.*table\n  kept .*revoke table ID.*to review: stations`, "access")
	ownPasswords(k)
}

func TestDistrictAccessAfterRestore(t *testing.T) {
	t.Parallel()
	root := t.TempDir()
	nodes, peers := newTestNodes(t, root, "n1")
	nodes[0].create("", append([]string{"init"}, peers...)...)
	n := startNodes(t, nodes...)
	n.do(hubPassword, "operator", "add", "lan", "--factor=false")
	join := func(at *testNode, code string, want error) {
		t.Helper()
		if _, err := district.Join(t.Context(), t.TempDir(), code+"@"+at.Config.Link); !errors.Is(err, want) {
			t.Errorf("joining with %s: got %v, want %v", code, err, want)
		}
	}
	var used, replaced, removed, renewed, unused districts.Invitation
	n.json(&used, "districts", "invite", "--name", "Ia Grai", "--address", "127.0.0.1:1")
	n.json(&replaced, "districts", "invite", "--name", "Chư Sê", "--address", "127.0.0.1:2")
	n.json(&removed, "districts", "invite", "--name", "Pleiku", "--address", "127.0.0.1:3")
	join(n, used.Code, nil)

	m := n.restoreAs("m1", func() {
		n.do("", "districts", "replace", "2")
		n.do("", "districts", "remove", "3")
	})
	join(m, replaced.Code, enrolment.ErrSuspended)
	join(m, removed.Code, enrolment.ErrSuspended)
	m.says(`suspended: district-invitation\n  2  Chư Sê\n  3  Pleiku\n  hint[^\n]*\nto review: districts\n  1  Ia Grai\n  hint`, "access")
	m.refuses("", "hub districts replace", "access", "confirm", "district-invitation", "2")
	m.refuses("", "is not awaiting confirmation", "access", "revoke", "district-invitation", "1")

	m.do("", "access", "confirm", "account", "lan")
	lan := m.user("lan").logInAt(m.site)
	lan.find(`(?s)Giấy mời khu vực.*href="/tram/khu-vuc".*Pleiku.*Máy chủ khu vực.*Ia Grai`, lan.page(http.StatusOK, "/sau-khoi-phuc"))
	// Enter presses a form's first button, unless that is disabled.
	lan.find(`name="item" value="3">[^\n]*\s*<button hidden disabled>`, lan.page(http.StatusOK, "/sau-khoi-phuc"))
	lan.page(http.StatusOK, "/sau-khoi-phuc", "do", "revoke", "kind", "district-invitation", "item", "3")
	lan.page(http.StatusOK, "/sau-khoi-phuc", "do", "confirm", "kind", "districts")
	join(m, removed.Code, enrolment.ErrNotInvited)
	m.json(&renewed, "districts", "replace", "2")
	m.json(&unused, "districts", "invite", "--name", "An Khê", "--address", "127.0.0.1:4")
	m.says("nothing waits", "access")
	m.says(`lan .*district.withdraw +3`, "audit")
	join(m, renewed.Code, nil)

	// A second restore suspends the invitations of the restored hub. It also lists a stored ACME certificate.
	noError(t, docstore.Write(t.Context(), m.Hub, docstore.Collection[json.RawMessage]("acme").Set("certificate", json.RawMessage(`{"names":["tinh.example"]}`))))
	k := m.restoreAs("k1", func() {})
	join(k, unused.Code, enrolment.ErrSuspended)
	k.says(`district-invitation\n  4  An Khê\n  hint.*to review: districts\n  1  Ia Grai\n  2  Chư Sê\n  hint.*to review: acme\n  tinh.example\n`, "access")
}

func shootRestoredPage(t *testing.T, site string) {
	h := browsertest.Start(t, browsertest.Options{}).Open(site + "/dang-nhap?next=/sau-khoi-phuc")
	h.WaitFocus("[name=_login]")
	h.Write("lan")
	h.Press("Tab")
	h.WriteSecret(hubPassword)
	h.Press("Enter")
	h.WaitPage("/sau-khoi-phuc", "h1")
	for _, width := range []int{1366, 360} {
		h.SetViewport(width, 1500)
		h.Screenshot(filepath.Join(*staffShots, fmt.Sprintf("restored-%d.png", width)))
	}
}

// withPhone registers a station with a paired phone. The returned function sends a restored hub
// the record that revokes the phone, and waits until the mailbox is closed.
func withPhone(n *testNode) func(*testNode) {
	t, s := n.t, replicationtest.NewStation(1, 1)
	key, err := ecdh.P256().GenerateKey(rand.Reader)
	noError(t, err)
	public := [phonemsg.PublicSize]byte(key.PublicKey().Bytes())
	phone := phonemsg.Phone{Box: phonemsg.MailboxID{7}, Seal: public, Sign: public}
	noError(t, n.RegisterStation(t.Context(), s.Registration(), "Ia Grai"))
	noError(t, n.Mail.OpenBox(t.Context(), link.Peer{Station: 1, Key: s.Registration().PublicKey}, link.Box{ID: link.BoxID(phone.Box), Access: [32]byte{7}}))
	return func(m *testNode) {
		day := population.Date{Year: 2026, Month: 3, Day: 1}
		noError(t, s.Write(population.UserCreated{Number: 1, Login: "blin", Name: "Siu Blin", Role: population.RoleCollaborator},
			population.PhonePaired{Number: 1, User: 1, Name: "Nokia", Keys: phone.Marshal(), Date: day},
			population.PhoneClosed{Number: 1, Reason: 1, Date: day}))
		batch, _, err := s.Batch(journal.LaneRegister, 1, 100)
		noError(t, err)
		_, err = m.Submit(t.Context(), batch)
		noError(t, err)
		waiter.Until(t, "the phone's mailbox to close", func() (closed bool) {
			noError(t, m.View(func(v *fsm.View) error {
				b, _, err := v.Box(fsm.BoxID(phone.Box))
				closed = b.Closed != 0
				return err
			}))
			return closed
		})
	}
}

// ownPasswords tries every way in which an operator can set her own password.
func ownPasswords(n *testNode) {
	n.do("", "operator", "confirm", "lan")
	n.refuses("matkhau123", "too common", "operator", "add", "binh")
	n.refuses("lan12345678", "too common", "operator", "reset", "lan")
	lan := n.user("lan").logInAt(n.site)
	const next = "con mèo ăn khế"
	for _, path := range []string{"/tai-khoan", "/nguoi-dung", "/nguoi-dung/dat-lai"} {
		lan.find("đang dùng", lan.page(http.StatusUnprocessableEntity, path, "login", "LAN", "password", next, "again", next))
		lan.find("đang dùng không đúng", lan.page(http.StatusUnprocessableEntity, path, "login", "lan", "old", "wrong", "password", next, "again", next))
		lan.find("ai cũng đoán được", lan.page(http.StatusUnprocessableEntity, path, "login", "lan", "old", hubPassword, "password", "Password1", "again", "Password1"))
	}
	lan.page(http.StatusOK, "/nguoi-dung/dat-lai", "login", "lan", "old", hubPassword, "password", next)
	n.loginFails("lan", hubPassword, http.StatusUnauthorized, "không đúng")
	lan.password = next
	lan.logInAt(n.site)
}

// TestRestoreSuspendsANodesOwnAccounts covers backups below data level 4, whose accounts are in
// the node's file. The account's password is a common one, as earlier versions allowed.
func TestRestoreSuspendsANodesOwnAccounts(t *testing.T) {
	t.Parallel()
	root := t.TempDir()
	nodes, peers := newTestNodes(t, root, "n1")
	n := nodes[0]
	n.create("", append([]string{"init"}, peers...)...)
	startNodes(t, n).shut()
	a, err := auth.Open(auth.Options{File: filepath.Join(n.dir, config.AccountsFile)})
	noError(t, err)
	noError(t, a.AddAccount(t.Context(), 1, "lan", "matkhau123"))

	m := n.restoreAs("m1", func() {})
	m.loginFails("lan", "matkhau123", http.StatusForbidden, "tạm ngưng")
	waiter.For(t, "the account to move into the desk", func() (any, bool) {
		got := m.do("", "audit")
		return got, strings.Contains(got, "operator.move")
	})
	m.loginFails("lan", "matkhau123", http.StatusForbidden, "tạm ngưng")
	m.do("", "operator", "confirm", "lan")
	(&chapterUser{chapter: &chapter{t: t}, login: "lan", password: "matkhau123"}).logInAt(m.site).page(http.StatusOK, "/nguoi-dung")

	// The stopped node's backup reaches its audit log at the next start.
	startNodes(t, n).says(`hub.backup +\S+tramhub`, "audit")
}
