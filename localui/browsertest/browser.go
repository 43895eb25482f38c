//go:build e2e

package browsertest

import (
	"cmp"
	"context"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/css"
	"github.com/chromedp/cdproto/dom"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/network"
	"github.com/chromedp/cdproto/target"
	"github.com/chromedp/chromedp"
)

// timeZone gives a browser the station's date. In UTC, a phone would stay in the old month for seven hours.
const timeZone = "TZ=Asia/Ho_Chi_Minh"

// Chromium is the path of Debian's chromium.
const Chromium = "/usr/bin/chromium"

// Options configures [Start].
type Options struct {
	Timeout      time.Duration // limit for each wait; 0 means 2 minutes
	Flags        []string      // additional command-line flags
	Profile      string        // a directory from [NewProfileDir], to share data between browsers; "" for a new one
	TrustHubRoot bool          // trust the root certificate for [HubKey] and resolve *.example to loopback
}

// Browser is a running Chromium. It stops when its test ends and is not safe for
// concurrent use.
type Browser struct {
	t       testing.TB
	ctx     context.Context // chromedp context of the browser
	stop    func()          // kills the process and waits for it
	timeout time.Duration
}

// Start starts Chromium. It skips the test if Chromium is not installed.
func Start(t testing.TB, o Options) *Browser {
	t.Helper()
	if _, err := os.Stat(Chromium); err != nil {
		t.Skip("skipped: chromium is not installed")
	}
	o.Timeout = cmp.Or(o.Timeout, 2*time.Minute)
	profile := o.Profile
	if profile == "" {
		profile = NewProfileDir(t)
	}
	// chromedp's default options disable the popup blocker and background throttling,
	// which users' browsers have. It adds --no-sandbox when running as root.
	options := []chromedp.ExecAllocatorOption{chromedp.ExecPath(Chromium), chromedp.Headless, chromedp.DisableGPU, chromedp.NoFirstRun,
		chromedp.WindowSize(1366, 768), chromedp.UserDataDir(profile), chromedp.Env("TMPDIR="+profile, timeZone)}
	flags := append([]string{"--disable-background-networking", "--disable-component-update", "--disable-sync", "--disable-quic", "--disable-dev-shm-usage"}, o.Flags...)
	flags = append(flags, "--allow-pre-commit-input") // otherwise Chromium drops input that arrives before a page's first frame
	// Even without a screen, Chromium renders its own address bar as web pages, which costs seconds at each start.
	flags = append(flags, "--disable-features=WebUIOmniboxPopup,WebUIOmniboxAimPopup,WebUIOmniboxFullPopup,InitialWebUI,WebUIReloadButton,PreloadTopChromeWebUI")
	if o.TrustHubRoot {
		flags = append(flags, "--host-resolver-rules=MAP *.example 127.0.0.1")
		options = append(options, chromedp.Env("HOME="+profile))
		if err := installRoot(profile); err != nil {
			t.Fatal(err)
		}
	}
	for _, flag := range flags {
		if name, value, ok := strings.Cut(strings.TrimPrefix(flag, "--"), "="); ok {
			options = append(options, chromedp.Flag(name, value))
		} else {
			options = append(options, chromedp.Flag(name, true))
		}
	}
	ctx, cancel := context.WithTimeout(context.Background(), 10*o.Timeout) // stops the browser if the test hangs
	t.Cleanup(cancel)
	ctx, stop := chromedp.NewExecAllocator(ctx, options...)
	ctx, _ = chromedp.NewContext(ctx, chromedp.WithNewWindow(false)) // stop cancels it
	t.Cleanup(func() {
		// Close the browser gracefully first, or its child processes outlive it.
		if ctx.Err() == nil && chromedp.FromContext(ctx).Browser != nil {
			ctx, cancel := context.WithTimeout(ctx, shutdownTimeout)
			defer cancel()
			_ = chromedp.Cancel(ctx) // on failure, stop kills the browser
		}
		stop()
	})
	if err := chromedp.Do(ctx); err != nil {
		t.Fatal(err)
	}
	return &Browser{t: t, ctx: ctx, stop: stop, timeout: o.Timeout}
}

// Kill kills the browser, as a phone does when it runs out of memory. A new browser
// with the same profile sees the data that was stored.
func (b *Browser) Kill() {
	b.t.Helper()
	if err := chromedp.FromContext(b.ctx).Browser.Process().Kill(); err != nil {
		b.t.Fatal(err)
	}
	b.stop()
}

// ForSubtest makes b report to a subtest until that subtest ends, and returns b. Sharing a
// browser saves the seconds that it takes to start one.
func (b *Browser) ForSubtest(sub testing.TB) *Browser {
	parent := b.t
	b.t = sub
	sub.Cleanup(func() { b.t = parent })
	return b
}

const shutdownTimeout = 10 * time.Second

// NewProfileDir creates a browser profile directory that is removed when the test ends. It
// does not use t.TempDir, because child processes may still write to the directory just
// after the browser exits.
func NewProfileDir(t testing.TB) string {
	t.Helper()
	dir, err := os.MkdirTemp("", "tramxa-browser")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		for end := time.Now().Add(shutdownTimeout); os.RemoveAll(dir) != nil && time.Now().Before(end); {
			time.Sleep(minPollInterval)
		}
	})
	return dir
}

// Open opens a tab and navigates to address, unless address is empty.
func (b *Browser) Open(address string) *Tab {
	b.t.Helper()
	h := &Tab{browser: b, t: b.t}
	h.ctx, _ = chromedp.NewContext(b.ctx, chromedp.WithListener(h.recordConsole)) // the tab closes with the browser
	if err := chromedp.Do(h.ctx); err != nil {
		b.t.Fatal(err)
	}
	// Undo what chromedp enables for its own actions. Those domains slow pages down,
	// and an attached service worker is never stopped.
	call(h, target.SetAutoAttach, target.SetAutoAttachParams{})
	call(h, network.Disable, cdp.Empty{})
	call(h, css.Disable, cdp.Empty{})
	call(h, dom.Disable, cdp.Empty{})
	call(h, emulation.SetFocusEmulationEnabled, emulation.SetFocusEmulationEnabledParams{Enabled: true})
	h.AddInitScript("window.print = () => {}") // there is no printer; tests use Tab.PrintPDF
	if address != "" {
		h.Go(address)
	}
	return h
}
