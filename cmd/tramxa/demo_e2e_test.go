//go:build e2e

package main

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/url"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"tramxa/cmd/tramxa/demo"
	"tramxa/replication/fsm"
	"tramxa/service/node/hubnode"
	"tramxa/service/node/process/cliout"
	"tramxa/service/node/process/config"
)

// TestDemoSurvivesLeaderLoss stops the leader just before it receives a command, as can happen
// on a busy machine.
func TestDemoSurvivesLeaderLoss(t *testing.T) {
	t.Parallel()
	d := demo.New(demo.Options{Dir: t.TempDir(), HubPage: "127.0.0.1:0"}, io.Discard)
	defer func() {
		if err := d.Close(); err != nil {
			t.Error(err)
		}
	}()
	if _, err := d.StartHub(t.Context(), cliout.NewLogger(nil, 0)); err != nil {
		t.Fatal(err)
	}
	var gone, heard *hubnode.Node
	err := d.WithLeader(t.Context(), func(ctx context.Context, lead *hubnode.Node) error {
		heard = lead
		if gone == nil {
			gone = lead
			if err := lead.Shutdown(); err != nil {
				t.Error(err)
			}
		}
		return lead.AddUnits(ctx, []fsm.UnitRow{demo.UnitRow})
	})
	d.Nodes = slices.DeleteFunc(d.Nodes, func(n *hubnode.Node) bool { return n == gone })
	if err != nil || heard == gone || len(d.Nodes) != 2 {
		t.Errorf("%d nodes are left, the one that went was the last to be asked: %t; %v", len(d.Nodes), heard == gone, err)
	}
}

// TestDemoStopsOnInterrupt interrupts the demo at each stage.
func TestDemoStopsOnInterrupt(t *testing.T) {
	for name, at := range map[string]string{
		"while the hub is made":     "making a hub",
		"while the station is made": "making a station",
		"while months are recorded": "recording and signing",
		"while the hub catches up":  "Ctrl-C",
	} {
		t.Run(name, func(t *testing.T) {
			usePrivateTempDir(t)
			ctx, cancel := context.WithTimeout(t.Context(), testTimeout)
			defer cancel()
			says := &watcher{at: at, then: cancel}
			code := run(ctx, []string{"demo", "--persons", "50"}, cliout.Stdio{In: strings.NewReader(""), Out: says, Err: says})
			if !errors.Is(ctx.Err(), context.Canceled) {
				t.Fatalf("it never came to %q: %v\n%s", at, ctx.Err(), says)
			}
			if code != cliout.ExitOK {
				t.Errorf("exit code %d: whoever ends the demo has not failed\n%s", code, says)
			}
			if at == "Ctrl-C" && !strings.Contains(says.String(), "http://127.0.0.1:") {
				t.Errorf("it never said where the pages are\n%s", says)
			}
		})
	}
}

// serveDemo runs the demo until the test ends. It returns the output once the hub has the commune's figures.
func serveDemo(t *testing.T, persons string) string {
	usePrivateTempDir(t)
	ctx, cancel := context.WithTimeout(t.Context(), testTimeout)
	printed := make(chan struct{})
	says := &watcher{at: "has published", then: func() { close(printed) }}
	ended := make(chan int)
	go func() {
		ended <- run(ctx, []string{"demo", "--persons", persons}, cliout.Stdio{In: strings.NewReader(""), Out: says, Err: says})
	}()
	t.Cleanup(func() {
		cancel()
		<-ended
	})
	select {
	case <-printed:
	case <-ctx.Done():
		t.Fatalf("no addresses: %s", says)
	}
	return says.String()
}

// TestDemoPrintsWorkingLogins logs in to station and hub with the credentials that the demo prints,
// and checks that the first screen shows a commune at work and that the portal has figures.
func TestDemoPrintsWorkingLogins(t *testing.T) {
	says := serveDemo(t, "50")
	ways := regexp.MustCompile(`http://(\S+) +\(login (\S+), password (\S+)\)`).FindAllStringSubmatch(says, -1)
	if len(ways) != 2 {
		t.Fatalf("not a way to the station and one to the hub: %s", says)
	}
	for i, w := range ways {
		c := newClerkAtPC(t, w[1])
		resp, err := c.http.PostForm(c.base+"/dang-nhap", url.Values{"_login": {w[2]}, "_password": {w[3]}})
		if err != nil {
			t.Fatal(err)
		}
		resp.Body.Close()
		if resp.StatusCode != http.StatusOK || resp.Request.URL.Path == "/dang-nhap" {
			t.Errorf("%s: %s at %s", w[0], resp.Status, resp.Request.URL.Path)
		}
		path, wanted := "/", []string{"1 phiếu thu tin chờ duyệt", "Tỉnh đã nhận 01-DSX", `id="so-chinh"`, `action="/tap-lam"`}
		if i == 1 {
			path, wanted = "/chia-se/du-lieu-mo", []string{"Dân số theo tháng", "Số hộ"}
		}
		resp, err = c.http.Get(c.base + path)
		noError(t, err)
		page, err := io.ReadAll(resp.Body)
		noError(t, errors.Join(err, resp.Body.Close()))
		for _, want := range wanted {
			if !strings.Contains(string(page), want) {
				t.Errorf("%s: got %s, want %q in it", path, page, want)
			}
		}
		if got := regexp.MustCompile(`Quá hạn|chưa ký|buoc-opening|buoc-reissue`).Find(page); got != nil {
			t.Errorf("%s: got %q, want no overdue report or setup step", path, got)
		}
	}
}

// TestDemoNodesShareNoPagePort checks the settings with which 'hub run' would start the demo's nodes.
func TestDemoNodesShareNoPagePort(t *testing.T) {
	t.Parallel()
	const page = "127.0.0.1:8444" // StartHub does not open it
	dir := t.TempDir()
	d := demo.New(demo.Options{Dir: dir, HubPage: page}, io.Discard)
	_, err := d.StartHub(t.Context(), cliout.NewLogger(nil, 0))
	if err := errors.Join(err, d.Close()); err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, node := range []string{"n1", "n2", "n3"} {
		c, err := config.ReadHub(filepath.Join(dir, "hub", node))
		if err != nil {
			t.Fatal(err)
		}
		got = append(got, c.Page)
	}
	if want := []string{page, "127.0.0.1:0", "127.0.0.1:0"}; !slices.Equal(got, want) {
		t.Errorf("got the page addresses %q, want %q", got, want)
	}
}

// TestDemoKeepsADirectory checks that other commands can read the demo's --dir and that a
// second demo does not overwrite it.
func TestDemoKeepsADirectory(t *testing.T) {
	usePrivateTempDir(t)
	dir := filepath.Join(t.TempDir(), "demo")
	args := []string{"demo", "--once", "--persons", "50", "--dir", dir}
	command := func(want int, args ...string) string {
		t.Helper()
		says := &watcher{}
		if code := run(t.Context(), args, cliout.Stdio{In: strings.NewReader(""), Out: says, Err: says}); code != want {
			t.Fatalf("tramxa %s: exit code %d, want %d\n%s", strings.Join(args, " "), code, want, says)
		}
		return says.String()
	}
	command(cliout.ExitOK, args...)
	if s := command(cliout.ExitOK, "doctor", "--dir", filepath.Join(dir, "station")); !strings.HasPrefix(s, "whole: ") {
		t.Errorf("the doctor says %s", s)
	}
	if s := command(cliout.ExitFailed, args...); !strings.Contains(s, "holds a demo already") {
		t.Errorf("a second demo in the same directory says %s", s)
	}
}
