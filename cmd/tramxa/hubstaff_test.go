//go:build e2e

package main

import (
	"flag"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/pquerna/otp"

	"tramxa/localui/browsertest"
	"tramxa/localui/printout"
)

var staffShots = flag.String("staff-shots", "", "folder for pictures of the pages of servers and accounts")

// TestProvinceGuideFirstSetup follows docs/vi/tinh/cai-dat.md from three empty PCs to the first station.
// It then tests roles, invalid input and the audit log, and kills a server.
func TestProvinceGuideFirstSetup(t *testing.T) {
	t.Parallel()
	c := &chapterRun{chapter: readChapter(t)}
	c.threeServers()
	c.twoOperators()
	c.firstStation()
	c.rolesOpenTheirPages()
	c.wrongInputIsKept()
	c.writing("n3 killed", func() { c.strike(c.servers[2]) })
	c.waitForLeader()
	c.lan.sees(`data-server="n3 down"`, "Im từ", "Chỉ 2/3 máy chạy")
	c.find("problem: server n3 is down since", c.servers[0].do("hub status"))
	t.Run("browser", c.staffInABrowser)
}

func (c *chapterRun) rolesOpenTheirPages() {
	for role, open := range map[string]int{"agency": 2, "analyst": 3, "auditor": 5} {
		u := &chapterUser{chapter: c.chapter, login: role, password: c.binh.password}
		c.lan.page(http.StatusOK, "/nguoi-dung", "login", role, "name", "Võ Thị Hoa", "role", role, "password", u.password)
		u.logIn(c.servers[0])
		for i, path := range []string{"/tai-khoan", "/thong-ke", "/trang-thai", "/nhat-ky", "/nhat-ky.csv", "/nguoi-dung", "/trang-thai/may"} {
			u.page(map[bool]int{true: http.StatusOK, false: http.StatusForbidden}[i < open], path)
		}
		for _, path := range []string{"/nguoi-dung", "/nguoi-dung/sua", "/nguoi-dung/dat-lai", "/trang-thai/may", "/phat-hanh"} {
			u.page(http.StatusForbidden, path, "login", role, "role", "operator")
		}
		c.lan.page(http.StatusOK, "/nguoi-dung/sua", "login", role, "name", "Võ Thị Hoa", "role", role, "disabled", "1", "why", "=nghỉ việc")
		c.until("her session on another server ends", func() bool { return strings.Contains(u.page(http.StatusOK, "/tai-khoan"), `name="_login"`) })
	}
	if file := c.lan.page(http.StatusOK, "/nhat-ky.csv?ai=lan&tim=kh%C3%B3a"); strings.Count(file, "'=nghỉ việc") != 3 || strings.Count(file, "\n") != 4 {
		c.t.Errorf("the trail's file:\n%s", file)
	}
}

func (c *chapterRun) wrongInputIsKept() {
	for want, form := range map[string][]string{
		`đã có người dùng.*value="Bình Hai"`: {"/nguoi-dung", "login", "binh", "name", "Bình Hai", "role", "analyst", "password", "đủ tám ký tự"},
		`ít nhất 8.*value="moi"`:             {"/nguoi-dung", "login", "moi", "role", "analyst", "password", "ngắn"},
		`✕ Tài khoản của bạn do`:             {"/nguoi-dung/sua", "login", "lan", "name", "Lan", "role", "agency"},
		`đang dùng không đúng`:               {"/tai-khoan", "old", "sai", "password", "đủ tám ký tự", "again", "đủ tám ký tự"},
		`✕ Tên máy.*value="máy 4"`:           {"/trang-thai/may", "ten", "máy 4", "dia-chi", c.port("nobody")},
		`✕ Địa chỉ viết như`:                 {"/trang-thai/may", "ten", "n4", "dia-chi", "phòng số 4"},
		`Máy mới không trả lời.*hub init`:    {"/trang-thai/may", "ten", "n4", "dia-chi", c.port("nobody"), "cho-tram", c.port("nobody's link")},
		`Ngày không đúng`:                    {"/nhat-ky?tu=2027-02-30"},
	} {
		c.find("(?s)"+want, c.lan.page(http.StatusUnprocessableEntity, form[0], form[1:]...))
	}
}

// staffInABrowser opens every page at desktop and phone size, and scans the QR code from the screen.
func (c *chapterRun) staffInABrowser(t *testing.T) {
	site := "http://" + c.port("n1")
	h := browsertest.Start(t, browsertest.Options{}).Open(site + "/")
	h.WaitFocus("[name=_login]")
	h.Write("binh")
	h.Press("Tab")
	h.WriteSecret(c.binh.password)
	h.Press("Enter")
	h.WaitPage("/", "h1")
	for _, size := range [][2]int{{1366, 768}, {360, 740}} {
		h.SetViewport(size[0], size[1])
		for i, page := range []string{"/trang-thai", "/trang-thai/may?thay=n3&ten=n4&dia-chi=127.0.0.1", "/nguoi-dung", "/nhat-ky", "/tai-khoan"} {
			h.Go(site + page)
			h.WaitLoaded()
			h.Eval(`document.querySelector("details.user")?.setAttribute("open", "")`)
			if h.Eval(`document.documentElement.scrollWidth > innerWidth ? "wide" : "fits"`) != "fits" {
				t.Errorf("%s is wider than %d", page, size[0])
			}
			if *staffShots != "" {
				h.Screenshot(filepath.Join(*staffShots, fmt.Sprintf("%d-%d.png", size[0], i)))
			}
		}
	}
	c.binh.key = scannedKey(t, h, c.binh.password)
	h.Click("#mine")
	h.WriteSecret(c.binh.password)
	h.Press("Tab")
	h.Write(c.binh.code())
	h.Press("Enter")
	h.WaitPage("/tai-khoan", ".factor .tag.good")
	for _, line := range h.ConsoleMessages() {
		// Status 422 is the reply to the wrong code in scannedKey.
		if !strings.Contains(line, `"source":"recommendation"`) && !strings.Contains(line, "status of 422") {
			t.Errorf("the browser complains: %s", line)
		}
	}
}

// scannedKey reads the second factor's key from the QR code on the screen. The QR reader
// misses some random codes, so the test uses a fixed key: the page shows the key that was
// posted with a wrong code again.
func scannedKey(t *testing.T, h *browsertest.Tab, password string) string {
	const fixed = "GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ"
	h.SetViewport(360, 1400)
	h.Eval(`document.querySelector("[name=key]").value = "` + fixed + `"`)
	h.Click("#mine")
	h.WriteSecret(password)
	h.Press("Tab")
	h.Write("1")
	h.Press("Enter")
	h.WaitPage("/tai-khoan", ".note.bad")
	h.WaitLoaded()
	file := filepath.Join(t.TempDir(), "screen.png")
	h.Screenshot(file)
	picture, err := os.ReadFile(file)
	noError(t, err)
	text, err := printout.ReadQR(picture)
	noError(t, err)
	key, err := otp.NewKeyFromURL(text)
	if err != nil || key.Type() != "totp" || key.Secret() != fixed {
		t.Fatalf("the QR code says %q: %v", text, err)
	}
	return key.Secret()
}
