//go:build e2e

package browsertest

import (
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

// Chromium is where Debian puts the browser.
const Chromium = "/usr/bin/chromium"

// Options of a browser.
type Options struct {
	Patience time.Duration // for one thing to come; 0: 2 min. It only ends what hangs; an emulated station takes longer
	Flags    []string      // more flags of the browser
	Profile  string        // of Profile, for one browser after the other; "": one of its own
	Trusting bool          // it has installed the root of HubKey's hub, and finds every name below .example on this machine
}

// Browser is a running browser, worked by its debugging protocol. It belongs to
// one test and one goroutine, and ends with the test.
type Browser struct {
	t        testing.TB
	ctx      context.Context // of chromedp
	stop     func()          // kills the process and waits for it
	patience time.Duration
}

// Start starts a browser with a profile of its own; where none is installed the
// test is skipped.
func Start(t testing.TB, o Options) *Browser {
	t.Helper()
	if _, err := os.Stat(Chromium); err != nil {
		t.Skip("skipped: no chromium here")
	}
	if o.Patience == 0 {
		o.Patience = 2 * time.Minute
	}
	profile := o.Profile
	if profile == "" {
		profile = Profile(t)
	}
	// chromedp's default options disable the popup blocker and background throttling,
	// which users' browsers have. It adds --no-sandbox when running as root.
	options := []chromedp.ExecAllocatorOption{chromedp.ExecPath(Chromium), chromedp.Headless, chromedp.DisableGPU, chromedp.NoFirstRun,
		chromedp.WindowSize(1366, 768), chromedp.UserDataDir(profile), chromedp.Env("TMPDIR=" + profile)}
	flags := append([]string{"--disable-background-networking", "--disable-component-update", "--disable-sync", "--disable-quic", "--disable-dev-shm-usage"}, o.Flags...)
	flags = append(flags, "--allow-pre-commit-input") // or Chromium drops input that arrives before a page's first frame
	if o.Trusting {
		flags = append(flags, "--host-resolver-rules=MAP *.example 127.0.0.1")
		options = append(options, chromedp.Env("HOME="+profile))
		if err := trust(profile); err != nil {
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
	ctx, cancel := context.WithTimeout(context.Background(), 10*o.Patience) // a test that hangs leaves no browser behind
	t.Cleanup(cancel)
	ctx, stop := chromedp.NewExecAllocator(ctx, options...)
	ctx, _ = chromedp.NewContext(ctx, chromedp.WithNewWindow(false)) // stop cancels it
	t.Cleanup(func() {
		// Close the browser gracefully first, or its child processes outlive it.
		if ctx.Err() == nil && chromedp.FromContext(ctx).Browser != nil {
			ctx, cancel := context.WithTimeout(ctx, farewell)
			defer cancel()
			_ = chromedp.Cancel(ctx) // on failure, stop kills the browser
		}
		stop()
	})
	if err := chromedp.Do(ctx); err != nil {
		t.Fatal(err)
	}
	return &Browser{t: t, ctx: ctx, stop: stop, patience: o.Patience}
}

// Kill ends the browser at once, as a phone does that needs the room. Another with the
// same profile goes on.
func (b *Browser) Kill() {
	b.t.Helper()
	if err := chromedp.FromContext(b.ctx).Browser.Process().Kill(); err != nil {
		b.t.Fatal(err)
	}
	b.stop()
}

// In lends the browser to a part of the test: to start another takes seconds.
func (b *Browser) In(part testing.TB) *Browser {
	whole := b.t
	b.t = part
	part.Cleanup(func() { b.t = whole })
	return b
}

// farewell is how long a browser may take to end by itself.
const farewell = 10 * time.Second

// Profile makes a folder for what browsers keep. It goes with the test: not TempDir, for a
// process of a browser may write into it for a moment after the browser ended.
func Profile(t testing.TB) string {
	t.Helper()
	dir, err := os.MkdirTemp("", "tramxa-browser")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		for end := time.Now().Add(farewell); os.RemoveAll(dir) != nil && time.Now().Before(end); {
			time.Sleep(soon)
		}
	})
	return dir
}

// Open opens a tab at an address, or an empty one, and puts a hand to it.
func (b *Browser) Open(address string) *Hand {
	b.t.Helper()
	h := &Hand{browser: b, t: b.t}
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
	h.Before("window.print = () => {}") // there is no printer: see Paper
	if address != "" {
		h.Go(address)
	}
	return h
}
