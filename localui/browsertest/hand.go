//go:build e2e

package browsertest

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chromedp/cdproto"
	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/cdproto/log"
	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/cdproto/runtime"
	"github.com/chromedp/chromedp"
)

// Hand works one tab as a person does, and counts.
type Hand struct {
	browser *Browser
	t       testing.TB
	ctx     context.Context // of chromedp
	list    []Step

	mu      sync.Mutex
	console []any // events since the last call to Console
}

// Step is something that had to be done, in the order in which it was.
type Step struct {
	What   string // in the user's words
	How    string
	Keys   int // Enter, Tab, Space, digits of a list, Ctrl+Enter: one each
	Clicks int
	Typed  int // characters of values
}

// try runs a chromedp action in the tab, with a timeout.
func try[T any](h *Hand, action chromedp.Action[T]) (T, error) {
	ctx, cancel := context.WithTimeout(h.ctx, h.browser.patience+time.Minute)
	defer cancel()
	return chromedp.Run(ctx, action)
}

// run is like try but fails the test on error.
func run[T any](h *Hand, action chromedp.Action[T]) T {
	h.t.Helper()
	result, err := try(h, action)
	if err != nil {
		h.t.Fatal(err)
	}
	return result
}

// call runs a DevTools command for which chromedp has no suitable action.
func call[P, R any](h *Hand, command cdp.Command[P, R], params P) {
	h.t.Helper()
	if _, err := try(h, func(ctx context.Context, t *chromedp.Target) (R, error) { return cdp.Call(ctx, t, command, params) }); err != nil {
		h.t.Fatalf("%s: %v", command.Method, err)
	}
}

// Go opens another address in the tab, and returns when the page before is gone:
// what is asked next, the new one answers.
func (h *Hand) Go(address string) {
	h.t.Helper()
	leave(h, page.Navigate, page.NavigateParams{URL: address})
}

// Reload loads the page again, as Go does.
func (h *Hand) Reload() {
	h.t.Helper()
	leave(h, page.Reload, page.ReloadParams{})
}

// leave runs a navigation command and waits for the new document. Unlike chromedp.Navigate,
// it does not wait for the load event, and it accepts the browser's error page.
func leave[P, R any](h *Hand, command cdp.Command[P, R], params P) {
	h.t.Helper()
	const born = `String(performance.timeOrigin)`
	before := h.Eval(born)
	call(h, command, params)
	h.Until(born+` === `+quote(before)+` ? "" : "another page"`, "another page")
}

// Loaded waits until the page is whole, its script has run, its fonts are there.
func (h *Hand) Loaded() {
	h.t.Helper()
	h.Until(`document.fonts.ready.then(() => document.readyState)`, "complete")
}

// Size makes the window of the tab as large as a screen, in CSS pixels.
func (h *Hand) Size(width, height int) {
	h.t.Helper()
	call(h, emulation.SetDeviceMetricsOverride, emulation.SetDeviceMetricsOverrideParams{Width: int64(width), Height: int64(height), DeviceScaleFactor: 1, Mobile: width < 600})
}

// Slow makes the processor so many times slower for the tab.
func (h *Hand) Slow(times int) {
	h.t.Helper()
	call(h, emulation.SetCPUThrottlingRate, emulation.SetCPUThrottlingRateParams{Rate: float64(times)})
}

// Before has a script run in every page of the tab before the page's own.
func (h *Hand) Before(script string) {
	h.t.Helper()
	call(h, page.AddScriptToEvaluateOnNewDocument, page.AddScriptToEvaluateOnNewDocumentParams{Source: script})
}

// Console is what script and browser wrote into the console of the tab since it
// was asked last: faults of the script, and what a page's own policy refused. A
// page that comes with a status of an error is not one of them.
func (h *Hand) Console() (lines []string) {
	h.t.Helper()
	here := h.Eval(`location.href`) // what was written before comes before the answer
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, event := range h.console {
		if e, ok := event.(*log.EventEntryAdded); ok && e.Entry.Source == "network" && e.Entry.URL == here {
			continue
		}
		line, err := json.Marshal(event)
		if err != nil {
			h.t.Fatal(err)
		}
		lines = append(lines, string(line))
	}
	h.console = nil
	return lines
}

// recordConsole is the tab's event listener. It runs on chromedp's goroutine.
func (h *Hand) recordConsole(event any) {
	switch event.(type) {
	case *runtime.EventConsoleAPICalled, *runtime.EventExceptionThrown, *log.EventEntryAdded:
		h.mu.Lock()
		defer h.mu.Unlock()
		h.console = append(h.console, event)
	}
}

// Step begins a step; what is pressed, typed and clicked from now on is its.
func (h *Hand) Step(what string) { h.list = append(h.list, Step{What: what}) }

// Beside counts what is pressed where this hand does not reach: the boot menu, a
// warning of the browser, a printer's window.
func (h *Hand) Beside(what, how string, keys, clicks int) {
	h.list = append(h.list, Step{What: what, How: how, Keys: keys, Clicks: clicks})
}

func (h *Hand) note(how string, keys, clicks, typed int) {
	if len(h.list) == 0 {
		h.Step("")
	}
	s := &h.list[len(h.list)-1]
	s.How = strings.TrimSpace(s.How + " " + how)
	s.Keys, s.Clicks, s.Typed = s.Keys+keys, s.Clicks+clicks, s.Typed+typed
}

// Steps are the steps so far.
func (h *Hand) Steps() []Step { return h.list }

// keyCodes are what the browser's protocol wants of a key.
var keyCodes = map[string]struct {
	vk   int64
	text string
}{"Enter": {13, "\r"}, "Tab": {9, ""}, "Space": {32, " "}, "ArrowDown": {40, ""}, "ArrowUp": {38, ""}, "Escape": {27, ""}, "/": {191, "/"}, "+": {107, "+"}, "F8": {119, ""}}

// Press presses keys by name; "Ctrl+Enter" holds the one before the plus. A digit
// or a letter is its own name.
func (h *Hand) Press(names ...string) {
	h.t.Helper()
	for _, name := range names {
		key, ctrl := strings.CutPrefix(name, "Ctrl+")
		key, shift := strings.CutPrefix(key, "Shift+")
		p := h.key(key)
		if ctrl {
			p.Modifiers, p.Text = int64(chromedp.ModifierCtrl), ""
		}
		if shift {
			p.Modifiers = int64(chromedp.ModifierShift)
		}
		call(h, input.DispatchKeyEvent, p)
		p.Type, p.Text = input.DispatchKeyEventTypeKeyUp, ""
		call(h, input.DispatchKeyEvent, p)
		h.note(name, 1, 0, 0)
	}
}

// Hold is what a key held down sends after its first press; it counts nothing.
func (h *Hand) Hold(name string) {
	h.t.Helper()
	p := h.key(name)
	p.AutoRepeat = new(true)
	call(h, input.DispatchKeyEvent, p)
}

func (h *Hand) key(name string) input.DispatchKeyEventParams {
	h.t.Helper()
	if len(name) == 1 && (name >= "0" && name <= "9" || name >= "A" && name <= "Z") {
		return input.DispatchKeyEventParams{Type: input.DispatchKeyEventTypeKeyDown, Key: name, WindowsVirtualKeyCode: int64(name[0]), Text: name}
	}
	k, ok := keyCodes[name]
	if !ok {
		h.t.Fatalf("no key %q", name)
	}
	key := name
	if name == "Space" {
		key = " "
	}
	return input.DispatchKeyEventParams{Type: input.DispatchKeyEventTypeKeyDown, Key: key, Code: name, WindowsVirtualKeyCode: k.vk, Text: k.text}
}

// Write types into what has the focus, at once.
func (h *Hand) Write(s string) { h.write(s, "“"+s+"”") }

// Compose sets the text that an input method is composing, without committing it.
func (h *Hand) Compose(s string) {
	h.t.Helper()
	n := int64(len([]rune(s)))
	call(h, input.ImeSetComposition, input.ImeSetCompositionParams{Text: s, SelectionStart: n, SelectionEnd: n})
}

// WriteSecret is Write of what no list may show.
func (h *Hand) WriteSecret(s string) { h.write(s, "“…”") }

func (h *Hand) write(s, shown string) {
	h.t.Helper()
	call(h, input.InsertText, input.InsertTextParams{Text: s})
	h.note(shown, 0, 0, len([]rune(s)))
}

// Click clicks into the middle of the first thing that fits, when it is there and
// keeps its place: what a page still adds above it would lead the click astray.
func (h *Hand) Click(selector string) {
	h.t.Helper()
	h.ClickOn(`document.querySelector(` + quote(selector) + `)`)
}

// ClickOn is Click for the element that an expression gives; it is asked anew until the
// click, so a page may draw itself again in between.
func (h *Hand) ClickOn(element string) {
	h.t.Helper()
	middle := middleOf(element)
	var at struct{ X, Y float64 }
	for end, last := time.Now().Add(h.browser.patience), ""; ; time.Sleep(100 * time.Millisecond) {
		where := h.Eval(middle)
		if where != "" && where == last {
			if err := json.Unmarshal([]byte(where), &at); err != nil {
				h.t.Fatalf("%s: %v", element, err)
			}
			break
		}
		if last = where; time.Now().After(end) {
			h.t.Fatalf("%s is nowhere to be clicked: %s", element, h.Page())
		}
	}
	run(h, chromedp.MouseClickXY(at.X, at.Y))
	h.note("click", 0, 1, 0)
}

// middleOf returns an expression for the middle of an element as JSON, or "" while it is covered.
func middleOf(element string) string {
	return `(() => { const el = ` + element + `; el.scrollIntoView({ block: "center" }); const r = el.getBoundingClientRect(), x = r.x + r.width / 2, y = r.y + r.height / 2;
		return el.contains(document.elementFromPoint(x, y)) ? JSON.stringify({ X: x, Y: y }) : ""; })()`
}

func quote(s string) string {
	b, _ := json.Marshal(s) // a string always can be
	return string(b)
}

// Eval evaluates an expression in the page; "" between two pages and for what is
// no text.
func (h *Hand) Eval(expression string) string {
	h.t.Helper()
	value, err := try(h, chromedp.Evaluate[any](expression, chromedp.EvalAwaitPromise))
	if _, thrown := errors.AsType[*chromedp.ExceptionError](err); thrown {
		return ""
	}
	if e, ok := errors.AsType[*cdproto.Error](err); ok && (strings.Contains(e.Message, "navigated") || strings.Contains(e.Message, "context")) {
		return ""
	}
	if err != nil {
		h.t.Fatalf("%s: %v", expression, err)
	}
	s, _ := value.(string)
	return s
}

// soon is how long to wait before a page is asked again for the first time: most
// things come at once.
const soon = 5 * time.Millisecond

// later waits, and returns how long to wait the next time.
func later(wait time.Duration) time.Duration {
	time.Sleep(wait)
	return min(2*wait, 100*time.Millisecond)
}

// Until evaluates an expression until what it gives contains the text wanted.
func (h *Hand) Until(expression, want string) {
	h.t.Helper()
	var got string
	for end, again := time.Now().Add(h.browser.patience), soon; time.Now().Before(end); again = later(again) {
		if got = h.Eval(expression); strings.Contains(got, want) {
			return
		}
	}
	h.t.Fatalf("%s gives %q, not %q; the page is %s", expression, got, want, h.Page())
}

// At waits for a page with something in it.
func (h *Hand) At(path, selector string) {
	h.t.Helper()
	h.Until(`document.readyState + " " + location.pathname + " " + (document.querySelector(`+quote(selector)+`) ? "there" : "")`, "complete "+path+" there")
}

// Focus waits until an element has the focus and the document is parsed. An autofocus
// button can get the focus before its form exists.
func (h *Hand) Focus(selector string) {
	h.t.Helper()
	h.Until(`document.readyState !== "loading" && document.activeElement && document.activeElement.matches(`+quote(selector)+`) ? "yes" : (document.activeElement || {}).outerHTML || "none"`, "yes")
}

// Page is where the tab is, and the text of the page, bounded.
func (h *Hand) Page() string {
	h.t.Helper()
	return h.Eval(`location.href + ": " + (document.body ? document.body.innerText : "").replace(/\s+/g, " ").slice(0, 1500)`)
}

// Shot writes a picture of the whole page to a PNG file.
func (h *Hand) Shot(file string) {
	h.t.Helper()
	call(h, page.BringToFront, cdp.Empty{}) // a tab behind another, which a link opened, may never be drawn
	err := os.MkdirAll(filepath.Dir(file), 0o755)
	if err == nil {
		err = os.WriteFile(file, h.capture(), 0o644)
	}
	if err != nil {
		h.t.Fatal(err)
	}
}

// Paper prints the page on A4 into a PDF file, without head and foot of the
// browser.
func (h *Hand) Paper(file string) {
	h.t.Helper()
	if err := os.WriteFile(file, run(h, chromedp.PrintToPDF(chromedp.PDFPaper(chromedp.PaperA4))), 0o644); err != nil {
		h.t.Fatal(err)
	}
}

// capture takes a picture; a page that just leaves for the next cannot be taken.
func (h *Hand) capture() []byte {
	h.t.Helper()
	for end := time.Now().Add(h.browser.patience); ; time.Sleep(100 * time.Millisecond) {
		png, err := try(h, chromedp.FullScreenshot(100)) // quality 100 selects PNG
		if err == nil {
			return png
		}
		if time.Now().After(end) {
			h.t.Fatalf("no picture: %v", err)
		}
	}
}

// Total adds up all steps.
func (h *Hand) Total() (s Step) {
	for _, l := range h.list {
		s.Keys, s.Clicks, s.Typed = s.Keys+l.Keys, s.Clicks+l.Clicks, s.Typed+l.Typed
	}
	return s
}

// Log prints the list of steps.
func (h *Hand) Log() {
	h.t.Helper()
	h.t.Logf("%-36s %4s %6s  %s", "step", "keys", "clicks", "what is pressed and typed")
	for _, l := range h.list {
		h.t.Logf("%-36s %4d %6d  %s", l.What, l.Keys, l.Clicks, l.How)
	}
	sum := h.Total()
	h.t.Logf("%-36s %4d %6d  %d together, and %d characters typed", "all", sum.Keys, sum.Clicks, sum.Keys+sum.Clicks, sum.Typed)
}
