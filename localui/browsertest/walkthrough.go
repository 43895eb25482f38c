//go:build e2e

package browsertest

import (
	"cmp"
	"fmt"
	"path/filepath"
	"strconv"
	"strings"
	"time"
)

// MaxInputs is the most key presses and clicks that a user may need between booting
// the USB drive and recording the first birth.
const MaxInputs = 40

// Walkthrough configures [Tab.SetUpAndRecordBirth]. The setup's preset answers must already name the
// station, unit, place and hub.
type Walkthrough struct {
	Code   string          // setup code on the station's screen; "" if the browser runs on the station
	Groups func() []string // returns the groups of the recovery code
	Born   string          // the child's date of birth, dd/mm/yyyy
	Shots  string          // directory for a screenshot of every page; "" for none
	shot   int
}

// The synthetic people and the password that the walkthrough enters.
const (
	Head     = "Nguyễn Thị Hương"
	Password = "con mèo ăn khế"
	Mother   = "Trần Thị Bình"
	Child    = "Nguyễn Văn Dũng"
)

// SetUpAndRecordBirth completes the setup by keyboard, logs in, creates the first
// area and household, and records a birth. It returns on the confirmation page. The
// tests of the pages and of the booted image share it.
func (h *Tab) SetUpAndRecordBirth(w Walkthrough) {
	h.t.Helper()
	h.setUp(&w)
	h.recordFirstBirth(&w)
}

// expectPage waits for a page and its focused element, and takes a screenshot if w.Shots is set.
func (h *Tab) expectPage(w *Walkthrough, path, there, focus string) {
	h.t.Helper()
	h.WaitPage(path, there)
	h.WaitFocus(focus)
	if w.Shots != "" {
		w.shot++
		name := strings.ReplaceAll(strings.Trim(path, "/"), "/", "-")
		h.Screenshot(filepath.Join(w.Shots, fmt.Sprintf("%02d-%s.png", w.shot, cmp.Or(name, "trang-dau"))))
	}
}

func (h *Tab) setUp(w *Walkthrough) {
	h.t.Helper()
	if w.Code != "" {
		h.BeginStep("Mã trên màn hình trạm")
		h.expectPage(w, "/", "form", "[name=code]")
		h.WriteSecret(w.Code)
		h.Press("Enter")
	}
	for i, p := range []struct{ what, path, focus string }{
		{"Ngôn ngữ", "/cai-dat/ngon-ngu", "input[type=radio]"},
		{"Đơn vị", "/cai-dat/don-vi", "[name=place]"},
		{"Đồng hồ", "/cai-dat/dong-ho", "[name=date]"},
		{"Đĩa và máy", "/cai-dat/may", "button"},
		{"Nối với tỉnh", "/cai-dat/noi-tinh", "[name=station]"},
	} {
		h.BeginStep(fmt.Sprint(i+1, " ", p.what))
		h.expectPage(w, p.path, "form", p.focus)
		h.Press("Enter")
	}
	h.BeginStep("6 Trưởng trạm")
	h.expectPage(w, "/cai-dat/truong-tram", "form", "[name=name]")
	h.Write(Head)
	h.Press("Tab")
	h.WaitFocus("[name=password]")
	h.WriteSecret(Password)
	h.Until(`document.querySelector("#strength").textContent`, "Được")
	h.Press("Tab")
	h.WaitFocus("[name=again]")
	h.WriteSecret(Password)
	h.Press("Enter")
	h.confirmRecoverySheet(w)
	h.BeginStep("8 Dữ liệu")
	h.expectPage(w, "/cai-dat/du-lieu", "form", "[name=data]")
	h.Press("Enter")
	h.BeginStep("9 Xong")
	h.expectPage(w, "/cai-dat/xong", "form", "button")
	h.Press("Enter")
	h.BeginStep("Đăng nhập")
	h.expectPage(w, "/dang-nhap", "form", "[name=_password]")
	h.WriteSecret(Password)
	h.Press("Enter")
}

// confirmRecoverySheet opens the recovery sheet and types the requested parts of the recovery code.
func (h *Tab) confirmRecoverySheet(w *Walkthrough) {
	h.t.Helper()
	h.BeginStep("7 Phiếu khôi phục: mở")
	h.expectPage(w, "/cai-dat/phieu", "form", "a.btn")
	var asked []string
	groups := w.Groups()
	for label := range strings.FieldsSeq(h.Eval(`[...document.querySelectorAll("#proof label")].map((l) => l.innerText.replace(/\D/g, "")).join(" ")`)) {
		n, err := strconv.Atoi(label)
		if err != nil {
			h.t.Fatalf("no group number in label %q", label)
		}
		asked = append(asked, groups[n-1])
	}
	h.Press("Enter")
	// A headless browser has no PDF viewer and no print dialog.
	h.AddManualStep("7 Phiếu khôi phục: in", "Ctrl+P Enter Ctrl+W", 3, 0)
	h.BeginStep("7 Phiếu khôi phục: đối chiếu")
	for i, group := range asked {
		h.WaitFocus(fmt.Sprintf("[name=group%d]", i+1))
		h.WriteSecret(group)
	}
	h.Press("Enter")
}

func (h *Tab) recordFirstBirth(w *Walkthrough) {
	h.t.Helper()
	h.BeginStep("Địa bàn đầu tiên")
	h.expectPage(w, "/", "a[href='/ghi/dia-ban']", ".main-act")
	if h.Eval(`document.activeElement.getAttribute("href")`) == "/nhap" { // this commune has no file to import
		h.Press("Tab")
	}
	h.WaitFocus("a[href='/ghi/dia-ban']")
	h.Press("Enter")
	h.expectPage(w, "/ghi/dia-ban", "#form", "[name=hamlet]")
	h.Write("Thôn 1")
	h.Press("Ctrl+Enter")
	h.waitSaved(w)
	h.BeginStep("Hộ đầu tiên")
	h.Press("Enter")
	h.expectPage(w, "/ghi/mo-ho", "#form", "[name='members[0].name']")
	h.Write(Mother)
	h.Press("Enter")
	h.Until(`document.querySelector("[name='members[0].sex']").value`, "female") // inferred from the name
	h.Press("Enter")
	h.WaitFocus("[name='members[0].born']")
	h.Write("3/6/1998")
	h.Press("Enter", "Enter")
	h.WaitFocus("[name='members[0].marital']")
	h.Press("2") // married
	h.Until(`document.querySelector("[name='members[0].marital']").value`, "2")
	h.Press("Ctrl+Enter")
	h.waitSaved(w)
	h.BeginStep("Sinh")
	h.Press("1")
	h.expectPage(w, "/ghi/sinh", "#form", "[name='child.name']")
	h.Write(Child)
	h.Press("Enter", "Enter") // the sex is inferred from the name
	h.WaitFocus("[name='child.born']")
	h.Write(w.Born)
	h.Press("Ctrl+Enter")
	h.waitSaved(w)
}

// waitSaved waits for the confirmation page. If the form is rejected, it fails the test
// with the form's errors.
func (h *Tab) waitSaved(w *Walkthrough) {
	h.t.Helper()
	for end, wait := time.Now().Add(h.browser.timeout), minPollInterval; time.Now().Before(end); wait = backoff(wait) {
		at := h.Eval(`document.readyState + location.pathname`)
		if path, ok := strings.CutPrefix(at, "complete/da-luu/"); ok {
			h.expectPage(w, "/da-luu/"+path, ".saved", "a.main-act")
			return
		}
		if text := h.Eval(`document.querySelector("#summary") ? document.querySelector("#summary").innerText : ""`); text != "" {
			h.t.Fatalf("refused: %s", text)
		}
	}
	h.t.Fatalf("not saved: %s", h.DescribePage())
}
