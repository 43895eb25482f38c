//go:build e2e

package phonesite_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"tramxa/localui/browsertest"
	"tramxa/localui/phonesite"
)

// tab is the interface common to all browser drivers.
type tab interface {
	Go(address string)
	Eval(expression string) string
	Until(expression, want string)
	ClickOn(element string)
	Write(text string)
	Screenshot(file string)
}

// finger operates the app in any browser.
type finger struct {
	tab
	t *testing.T
}

// thumb operates the app in Chromium.
type thumb struct {
	*browsertest.Tab
	finger
	browser *browsertest.Browser
	t       *testing.T
}

// start starts a browser. TRAMXA_PATIENCE shortens its timeout.
func start(t *testing.T, profile string) *browsertest.Browser {
	t.Setenv("TZ", "Asia/Ho_Chi_Minh") // phone and station have the same day
	testTimeout, _ := time.ParseDuration(os.Getenv("TRAMXA_PATIENCE"))
	return browsertest.Start(t, browsertest.Options{Profile: profile, Timeout: testTimeout, Flags: []string{"--use-fake-device-for-media-stream", "--use-fake-ui-for-media-stream"}})
}

func newThumb(t *testing.T, b *browsertest.Browser) *thumb {
	h := b.Open("")
	h.SetViewport(360, 740)
	h.AddInitScript(eye)
	return &thumb{Tab: h, finger: finger{h, t}, browser: b, t: t}
}

func quote(s string) string {
	b, _ := json.Marshal(s) // a text always can be
	return string(b)
}

// small lists touch targets that are too small, and horizontal overflow.
const small = `["looked", ...[...document.querySelectorAll("a, button, summary, select, input:not(.sr, .tile input), .tile")].filter((e) => e.offsetParent && e.getBoundingClientRect().height < 47.5)
	.map((e) => e.outerHTML.slice(0, 120))].concat(document.documentElement.scrollWidth > innerWidth ? ["wider than the phone: " + document.documentElement.scrollWidth] : []).join("\n")`

// looked checks the current page's layout at both sizes. It saves screenshots in TRAMXA_SHOTS if set.
func (h *thumb) looked(name string) {
	h.t.Helper()
	for _, size := range [][2]int{{320, 568}, {360, 740}} {
		h.SetViewport(size[0], size[1])
		if bad := h.Eval(small); bad != "looked" {
			h.t.Errorf("%s at %d px: %s", name, size[0], bad)
		}
		if dir := os.Getenv("TRAMXA_SHOTS"); dir != "" {
			h.Screenshot(filepath.Join(dir, fmt.Sprintf("%s-%d.png", name, size[0])))
		}
	}
	h.CheckAccessibility(name, "wcag2aaa", "best-practice")
}

// tap touches the link, button or option with this text, preferring an exact match.
func (h finger) tap(text string) {
	h.t.Helper()
	h.ClickOn(`((all) => all.find((e) => (e.querySelector("b, span:not(.sr)") || e).firstChild.textContent.trim() === ` + quote(text) + `) || all.find((e) => e.textContent.includes(` + quote(text) + `)))(
		[...document.querySelectorAll("a, button:enabled, summary, label.tile, label.button")].filter((e) => e.offsetParent))`)
}

// choose selects word in the list with this label.
func (h finger) choose(label, word string) {
	h.t.Helper()
	h.Until(`(() => { const l = [...document.querySelectorAll("label")].find((e) => e.offsetParent && e.textContent.startsWith(`+quote(label)+`)), el = l && document.getElementById(l.htmlFor), o = el && [...el.options].find((o) => o.text === `+quote(word)+`);
		if (!o) return "no"; el.value = o.value; el.dispatchEvent(new Event("input", { bubbles: true })); return "there"; })()`, "there")
}

// calm fails the test if the browser logged a script or policy error.
func (h *thumb) calm() {
	h.t.Helper()
	for _, line := range h.ConsoleMessages() {
		if !strings.Contains(line, `"level":"info"`) {
			h.t.Errorf("the browser complains: %s", line)
		}
	}
}

// fill types into the field with this label.
func (h finger) fill(label, value string) {
	h.t.Helper()
	find := `(() => { const l = [...document.querySelectorAll("label")].find((e) => e.offsetParent && e.textContent.startsWith(` + quote(label) + `)), el = l && document.getElementById(l.htmlFor);
		if (!el) return "no"; el.focus(); if (el.select) el.select(); return "there"; })()`
	h.Until(find, "there")
	h.Write(value)
}

func (h finger) title(want string) {
	h.t.Helper()
	h.Until(`document.querySelector("h1") ? document.querySelector("h1").textContent : ""`, want)
}

func (h finger) shows(want string) {
	h.t.Helper()
	h.Until(`document.body ? document.body.innerText : ""`, want)
}

// refreshBeforeHashchange triggers a background refresh after the address has changed and
// before the hashchange event, and returns the page's title. Timers fire in order.
const refreshBeforeHashchange = `(async () => {
	const was = location.hash;
	history.replaceState(null, "", "#/");
	dispatchEvent(new Event("appinstalled"));
	await new Promise((ok) => setTimeout(ok, 200));
	history.replaceState(null, "", was);
	return document.querySelector("h1").textContent;
})()`

// TestPracticeMode checks that the app works with a synthetic household before pairing and
// stores none of it.
func TestPracticeMode(t *testing.T) {
	site, err := phonesite.NewSite(nil)
	if err != nil {
		t.Fatal(err)
	}
	mux := http.NewServeMux()
	mux.Handle("/", site)
	srv := httptest.NewServer(mux)
	defer srv.Close()
	h := newThumb(t, start(t, ""))
	h.Go(srv.URL)
	h.title("Sổ dân số của cộng tác viên")
	h.looked("01-welcome")
	h.tap("Tập ghi")
	h.shows("Bài 1")
	h.looked("02-practice")
	h.tap("Nguyễn Văn Tập")
	h.title("Hộ 1")
	h.looked("03-sheet")
	if got := h.Eval(refreshBeforeHashchange); got != "Hộ 1" {
		t.Errorf("a background refresh drew %q; the hashchange event would redraw it and discard typed input", got)
	}
	h.tap("Ghi việc mới")
	h.looked("04-choose")
	h.tap("Trẻ sinh ra")
	h.fill("Họ và tên con", "Nguyễn Thị Na")
	h.tap("Nữ")
	h.tap("Hôm qua")
	h.looked("05-birth")
	h.tap("Lưu")
	h.shows("Bài 2")
	h.looked("06-saved")
	h.tap("Hộ dân")
	h.tap("Lê Văn Mẫu")
	h.tap("Ghi việc mới")
	h.tap("Chuyển đi khỏi xã")
	h.tap("Cả hộ chuyển đi")
	h.tap("Hôm nay")
	h.looked("07-leaving")
	h.save()
	h.shows("Bài 3")
	h.tap("Phiếu")
	h.looked("08-slip")
	h.tap("mẹ nói là bé trai")
	h.tap("Nam")
	h.tap("Lưu")
	h.shows("Xong cả ba bài")
	h.tap("Cần hỏi")
	h.looked("09-visits")
	h.tap("Thôi tập")
	h.title("Sổ dân số của cộng tác viên")
	h.calm()
}
