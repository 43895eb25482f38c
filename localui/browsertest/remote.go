//go:build e2e

package browsertest

import (
	"encoding/base64"
	"encoding/json"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

const remoteTimeout = 2 * time.Minute

// protocol is the part of WebDriver or WebDriver BiDi that Remote uses.
type protocol interface {
	navigate(url string) error
	evaluate(expression string) (string, error) // expression yields a promise for a string
	perform(actions []any) error
	screenshot() (base64PNG string, err error)
}

// Remote drives one tab of Firefox or WebKitGTK. Its methods behave like those of [Tab].
type Remote struct {
	Version string // browser version
	Profile string // Firefox's directory

	t testing.TB
	p protocol
}

func (r *Remote) check(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}

// Go loads an address as a new document.
func (r *Remote) Go(address string) {
	r.t.Helper()
	r.check(r.p.navigate("about:blank"))
	r.check(r.p.navigate(address))
}

// Eval evaluates an expression. It returns "" if the expression throws or its value is
// not a string.
func (r *Remote) Eval(expression string) string {
	r.t.Helper()
	s, err := r.p.evaluate(`(async () => (` + expression + `))().then((v) => typeof v === "string" ? v : "", () => "")`)
	r.check(err)
	return s
}

// Until evaluates an expression until its value contains want.
func (r *Remote) Until(expression, want string) {
	r.t.Helper()
	r.await(expression, func(got string) bool { return strings.Contains(got, want) })
}

func (r *Remote) await(expression string, ok func(string) bool) string {
	r.t.Helper()
	for end := time.Now().Add(remoteTimeout); ; time.Sleep(100 * time.Millisecond) {
		got := r.Eval(expression)
		if ok(got) {
			return got
		}
		if time.Now().After(end) {
			r.t.Fatalf("%s is still %q; the page shows: %.1500s", expression, got, r.Eval(`document.body.innerText`))
		}
	}
}

// ClickOn clicks the middle of an element once it is visible and has stopped moving.
func (r *Remote) ClickOn(element string) {
	r.t.Helper()
	var last string
	r.await(centerOf(element), func(got string) bool {
		stable := got != "" && got == last
		last = got
		return stable
	})
	var at struct{ X, Y float64 }
	r.check(json.Unmarshal([]byte(last), &at))
	r.check(r.p.perform([]any{object{"type": "pointer", "id": "mouse", "actions": []object{
		{"type": "pointerMove", "x": int(at.X), "y": int(at.Y)}, {"type": "pointerDown", "button": 0}, {"type": "pointerUp", "button": 0}}}}))
}

// Write inserts text at the caret, as an input method does.
func (r *Remote) Write(s string) {
	r.t.Helper()
	if r.Eval(`String(document.execCommand("insertText", false, `+quote(s)+`))`) != "true" {
		r.t.Fatalf("no focused field accepts %q", s)
	}
}

// Press presses each key in turn. A name is a character, "Enter", "Tab" or "ArrowUp", with an
// optional "Ctrl+" or "Shift+" prefix.
func (r *Remote) Press(names ...string) {
	r.t.Helper()
	codes := strings.NewReplacer("Ctrl+", "\ue009", "Enter", "\ue006", "Shift+", "\ue008", "Tab", "\ue004", "ArrowUp", "\ue013") // WebDriver's
	var actions []object
	for _, name := range names {
		for _, motion := range []string{"keyDown", "keyUp"} {
			for _, key := range codes.Replace(name) {
				actions = append(actions, object{"type": motion, "value": string(key)})
			}
		}
	}
	r.check(r.p.perform([]any{object{"type": "key", "id": "keyboard", "actions": actions}}))
}

// Screenshot saves the viewport as a PNG file.
func (r *Remote) Screenshot(file string) {
	r.t.Helper()
	data, err := r.p.screenshot()
	r.check(err)
	b, err := base64.StdEncoding.DecodeString(data)
	r.check(err)
	r.check(os.MkdirAll(filepath.Dir(file), 0o755))
	r.check(os.WriteFile(file, b, 0o644))
}

type object = map[string]any

func requireProgram(t testing.TB, program string) {
	t.Helper()
	if _, err := exec.LookPath(program); err != nil {
		t.Skipf("skipped: %s is not installed", program)
	}
}

func launch(t testing.TB, cmd *exec.Cmd) {
	t.Helper()
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = cmd.Process.Signal(os.Interrupt)
		kill := time.AfterFunc(shutdownTimeout, func() { _ = cmd.Process.Kill() })
		defer kill.Stop()
		_ = cmd.Wait() // reports the signal
	})
}

// deadProxy returns a loopback address that closes every connection. As a browser's proxy
// it keeps the browser from reaching any other host.
func deadProxy(t testing.TB) *net.TCPAddr {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	go func() {
		for {
			conn, err := l.Accept()
			if err != nil {
				return
			}
			_ = conn.Close()
		}
	}()
	return l.Addr().(*net.TCPAddr)
}
