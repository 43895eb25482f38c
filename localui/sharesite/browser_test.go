//go:build e2e

package sharesite_test

import (
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/auth"
	"tramxa/localui/browsertest"
	"tramxa/localui/hubpages"
	"tramxa/localui/phonesite"
	"tramxa/localui/sharesite"
	"tramxa/replication/province/staff"
)

// stubBoard provides the part of a Board that the page frame needs.
type stubBoard struct{ hubpages.Board }

func (stubBoard) Status() hubpages.Status { return hubpages.Status{Leader: "n1"} }

// serve starts the office site and the public site. The public site fails the test if a URL
// contains a token.
func (w *fixture) serve(t *testing.T) (office, public *httptest.Server) {
	phones, err := phonesite.New(phonesite.Options{Mailboxes: w.Hub.Mail})
	must(t, err)
	public = httptest.NewServer(http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
		if strings.Contains(r.RequestURI+r.Referer()+r.Header.Get("Cookie"), "txa1") {
			t.Errorf("a token was sent with %s", r.RequestURI)
		}
		sharesite.Mount(w.site, phones).ServeHTTP(rw, r)
	}))
	t.Cleanup(public.Close)
	a, err := auth.Open(auth.Options{File: filepath.Join(t.TempDir(), "accounts")})
	must(t, err)
	must(t, a.AddAccount(t.Context(), 1, "lan", browsertest.Password))
	pages, err := hubpages.New(hubpages.Options{Board: stubBoard{}, Auth: a, Hub: w.Hub, Now: w.Now, Place: "Tỉnh Thử", Staff: hubpages.StaffOptions{Office: staff.New(w.Hub, a, w.Now)},
		Sharing: hubpages.SharingOptions{Office: w.office, Public: func() string { return public.URL }}})
	must(t, err)
	office = httptest.NewServer(pages)
	t.Cleanup(office.Close)
	return office, public
}

type tab struct {
	*browsertest.Tab
	t *testing.T
}

func (h tab) fill(selector, text string) {
	h.Click(selector)
	h.Write(text)
}

func (h tab) reads(text string) {
	h.t.Helper()
	h.Until("document.body.innerText", text)
}

// expected matches the console messages to ignore: the errors that the test provokes, browser
// recommendations, and Chromium's asynchronous notice that the app has replaced the install
// banner.
var expected = regexp.MustCompile(`status of (401|422)|"source":"recommendation"|Banner not shown: beforeinstallpromptevent`)

// checkLayout checks that the page fits a PC and a phone. TRAMXA_SHOTS names a folder for screenshots.
// The console may report failed requests for the paths in unreachable.
func (h tab) checkLayout(name string, unreachable ...string) {
	h.WaitLoaded()
	for _, s := range []struct {
		name          string
		width, height int
	}{{"phone", 360, 740}, {"pc", 1366, 768}} {
		h.SetViewport(s.width, s.height)
		if h.Eval("String(document.documentElement.scrollWidth > document.documentElement.clientWidth)") != "false" {
			h.t.Errorf("%s is too wide for a %s", name, s.name)
		}
		if dir := os.Getenv("TRAMXA_SHOTS"); dir != "" {
			h.Screenshot(filepath.Join(dir, "sharing-"+name+"-"+s.name+".png"))
		}
	}
	h.CheckAccessibility(name)
	for _, line := range h.ConsoleMessages() {
		if !expected.MatchString(line) && !slices.ContainsFunc(unreachable, func(path string) bool { return strings.Contains(line, path) }) {
			h.t.Errorf("%s: %s", name, line)
		}
	}
}

func TestSharingInBrowser(t *testing.T) {
	desk := tab{browsertest.Start(t, browsertest.Options{}).Open(""), t}
	w := newFixture(t)
	office, public := w.serve(t)
	desk.Go(office.URL + "/co-quan/cap")
	desk.fill("[name=_login]", "lan")
	desk.fill("[name=_password]", browsertest.Password)
	desk.Press("Enter")
	link := desk.issueToken()
	desk.publishes(office.URL, public.URL)
	desk.pushes(office.URL)

	phone := tab{browsertest.Start(t, browsertest.Options{}).Open(public.URL), t} // it has the collaborators' app
	phone.Until("navigator.serviceWorker.controller?.scriptURL", "/sw.js")
	list, _ := w.atStation(t, "voters", w.Today)
	phone.opens(link, list[1][1])
	desk.Go(office.URL + "/co-quan")
	desk.checkLayout("tokens")
	desk.Click("main details:has(.danger) summary")
	desk.Click("main .danger")
	desk.reads("Đã thu hồi")
	phone.Eval("dispatchEvent(new Event('online'))")
	phone.reads("đã bị thu hồi")
	if left := phone.Eval("document.documentElement.outerHTML + JSON.stringify([localStorage, sessionStorage])"); strings.Contains(left, list[1][1]) || strings.Contains(left, "txa1") {
		t.Errorf("left on the phone: %s", left)
	}

	phone.Go(public.URL + "/chia-se/so-lieu/")
	phone.fill("#door:not([hidden]) #secret", " "+strings.ToLower(strings.ReplaceAll(w.issue(t, voters).Secret, "O", "0")))
	phone.Press("Enter")
	phone.reads("Tỷ suất sinh thô")
	phone.checkLayout("figures")
}

// issueToken issues a token, omitting the legal ground on the first attempt, and returns the
// link to the voter list.
func (h tab) issueToken() string {
	h.fill("#agency", "Sở Nội vụ <b>")
	h.fill("#purpose", "Lập danh sách cử tri")
	h.fill("#until", "31/12/2026")
	for _, s := range []string{"main summary", "[value='99001']", "[value=voters]", "[name=persons]", "main .main-act"} {
		h.Click(s)
	}
	h.reads("ghi căn cứ pháp lý")
	h.checkLayout("grant")
	h.fill("#ground", "Công văn 12/SNV")
	h.Click("main .main-act")
	h.reads("Sở Nội vụ <b> · Lập danh sách cử tri · dùng đến 31/12/2026")
	h.checkLayout("issued")
	return h.Eval(`document.querySelector("a[href*=voters]").href`)
}

func (h tab) opens(link, name string) {
	h.Go(link)
	h.reads("người, tính tuổi")
	h.Until("navigator.serviceWorker.controller?.scriptURL", "/chia-se/sw.js")
	h.Eval(`fetch(document.querySelector('[rel=manifest]').href).then((r) => r.json()).then((m) => { window.starts = String(location.origin + m.start_url === location.href); })`)
	h.Until("window.starts", "true")
	h.Reload()
	h.Click("#names:not([hidden])")
	h.reads(name)
	h.Eval("{ const now = Date.now; Date.now = () => now() + 11 * 60e3; dispatchEvent(new Event('online')); }")
	h.reads("sau 10 phút")
	h.Until("'rows ' + document.querySelectorAll('article').length", "rows 0")
	h.Click("#again:not([hidden])")
	h.Click("#names:not([hidden])")
	h.fill("#finder:not([hidden]) #search", strings.ToUpper(name))
	h.reads(name)
	h.checkLayout("list")
}

func (h tab) publishes(office, public string) {
	h.Go(office + "/co-quan/du-lieu-mo")
	h.WaitLoaded() // an option that is parsed later would replace the choice
	h.Until("(document.getElementById('year').value = '2025', document.getElementById('year').value)", "2025")
	h.Click("#cong-bo summary")
	h.Click("[value=publish]")
	h.reads("0 trong 4 xã")
	h.Click("[name=incomplete]")
	h.Click("#cong-bo summary")
	h.Click("[value=publish]")
	h.reads("không cần đăng nhập")
	h.checkLayout("publish")
	h.Go(public + "/chia-se")
	h.checkLayout("first")
	h.Click("[href$=du-lieu-mo]")
	h.reads("2025.csv")
	h.checkLayout("open")
}

func (h tab) pushes(office string) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = io.WriteString(w, `{"status":"SUCCESS","importCount":{"imported":1}}`)
	}))
	defer server.Close()
	file := filepath.Join(h.t.TempDir(), "mapping.csv")
	must(h.t, os.WriteFile(file, []byte("kind,key,name,dhis2_id,category_option_combo\nunit,99001,,Commune0001,\nunit,99004,,Commune0004,\nrow,01-DSX/2026 1,,Births00001,\n"), 0o600))
	h.Go(office + "/co-quan/dhis2")
	h.WaitLoaded()
	h.ChooseFile("#tep", file)
	h.Click("#import")
	h.reads("1 số của 1 trong 4 xã")
	h.fill("#address", server.URL)
	h.fill("#password", "d2p_invented")
	h.Click("main .main-act")
	h.reads("DHIS2 đã nhận: thêm 1")
	h.checkLayout("dhis2")
}
