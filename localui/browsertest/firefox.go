//go:build e2e

package browsertest

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/gorilla/websocket"
)

// firefoxPrefs send everything but loopback to a proxy, without a fallback.
const firefoxPrefs = `user_pref("network.proxy.type", 1);
user_pref("network.proxy.http", "127.0.0.1");
user_pref("network.proxy.http_port", %[1]d);
user_pref("network.proxy.ssl", "127.0.0.1");
user_pref("network.proxy.ssl_port", %[1]d);
user_pref("network.proxy.failover_direct", false);
user_pref("network.proxy.allow_bypass", false);
user_pref("network.dns.disabled", true);
user_pref("network.trr.mode", 5);
user_pref("network.manage-offline-status", false);
`

// StartFirefox starts Debian's firefox-esr with a viewport of the given size, and drives it by
// WebDriver BiDi. It skips the test if the browser is not installed.
func StartFirefox(t testing.TB, width, height int) *Remote {
	t.Helper()
	requireProgram(t, "firefox-esr")
	profile, b := NewProfileDir(t), &bidi{}
	r := &Remote{Profile: profile, t: t, p: b}
	r.check(os.WriteFile(filepath.Join(profile, "user.js"), fmt.Appendf(nil, firefoxPrefs, deadProxy(t).Port), 0o600))
	cmd := exec.Command("firefox-esr", "--headless", "--no-remote", "--profile", profile, "--remote-debugging-port", "0", "about:blank")
	cmd.Env = append(os.Environ(), timeZone, "HOME="+profile, "TMPDIR="+profile, "MOZ_CRASHREPORTER_DISABLE=1")
	out, err := cmd.StderrPipe()
	r.check(err)
	launch(t, cmd)
	var address, log string
	for lines, found := bufio.NewScanner(out), false; !found; {
		if !lines.Scan() {
			t.Fatalf("Firefox ended without listening:\n%s", log)
		}
		log += lines.Text() + "\n"
		_, address, found = strings.Cut(lines.Text(), "WebDriver BiDi listening on ")
	}
	go func() { _, _ = io.Copy(io.Discard, out) }()
	b.conn, _, err = (&websocket.Dialer{HandshakeTimeout: remoteTimeout}).Dial(address+"/session", nil)
	r.check(err)
	t.Cleanup(func() {
		_ = b.call("browser.close", object{}, new(any)) // launch kills it otherwise
		_ = b.conn.Close()
	})

	var session struct {
		Capabilities struct{ BrowserVersion string }
	}
	r.check(b.call("session.new", object{"capabilities": object{}}, &session))
	var tab struct{ Context string }
	r.check(b.call("browsingContext.create", object{"type": "tab"}, &tab))
	r.Version, b.context = session.Capabilities.BrowserVersion, tab.Context
	if !strings.HasPrefix(r.Version, "115.") { // the oldest supported version lacks the command
		r.check(b.call("browsingContext.setViewport", object{"context": b.context, "viewport": object{"width": width, "height": height}}, new(any)))
	}
	return r
}

// bidi is a WebDriver BiDi client for one tab.
type bidi struct {
	conn    *websocket.Conn
	id      int
	context string
}

func (b *bidi) call(method string, params object, result any) error {
	b.id++
	_ = b.conn.SetReadDeadline(time.Now().Add(remoteTimeout))
	if err := b.conn.WriteJSON(object{"id": b.id, "method": method, "params": params}); err != nil {
		return fmt.Errorf("%s: %w", method, err)
	}
	for {
		var reply struct {
			ID             int
			Error, Message string
			Result         json.RawMessage
		}
		switch err := b.conn.ReadJSON(&reply); {
		case err != nil:
			return fmt.Errorf("%s: %w", method, err)
		case reply.ID != b.id: // an event
		case reply.Error != "":
			return fmt.Errorf("%s: %s: %s", method, reply.Error, reply.Message)
		default:
			return json.Unmarshal(reply.Result, result)
		}
	}
}

func (b *bidi) navigate(url string) error {
	return b.call("browsingContext.navigate", object{"context": b.context, "url": url, "wait": "complete"}, new(any))
}

func (b *bidi) evaluate(expression string) (string, error) {
	var out struct{ Result struct{ Value string } }
	err := b.call("script.evaluate", object{"expression": expression, "target": object{"context": b.context}, "awaitPromise": true}, &out)
	return out.Result.Value, err
}

func (b *bidi) perform(actions []any) error {
	return b.call("input.performActions", object{"context": b.context, "actions": actions}, new(any))
}

func (b *bidi) screenshot() (string, error) {
	var out struct{ Data string }
	err := b.call("browsingContext.captureScreenshot", object{"context": b.context}, &out)
	return out.Data, err
}
