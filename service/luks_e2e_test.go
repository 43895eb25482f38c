//go:build e2e

package service_test

import (
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// startTang serves Tang on loopback with one process for each connection, as tangd.socket does.
func startTang(t *testing.T) net.Listener {
	t.Helper()
	keys := t.TempDir()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	done := make(chan struct{})
	t.Cleanup(func() { l.Close(); <-done })
	go func() {
		defer close(done)
		for {
			conn, err := l.Accept()
			if err != nil {
				return
			}
			cmd := exec.Command("/usr/libexec/tangd", keys)
			cmd.Stdin, cmd.Stdout = conn, conn
			if err := cmd.Run(); err != nil {
				t.Logf("tangd: %v", err)
			}
			conn.Close()
		}
	}()
	return l
}

// TestGuideEncryptsHubDisk runs the guide's commands on a LUKS file. Mapping a device needs
// privileges, so the test only checks that a key opens a slot.
func TestGuideEncryptsHubDisk(t *testing.T) {
	for _, program := range []string{"cryptsetup", "clevis-luks-bind", "/usr/libexec/tangd"} {
		if _, err := exec.LookPath(program); err != nil {
			t.Skipf("skipped: %s is not installed", program)
		}
	}
	var guide string
	for _, name := range []string{"cai-dat.md", "ma-hoa.md"} {
		text, err := os.ReadFile("../docs/vi/tinh/" + name)
		if err != nil {
			t.Fatal(err)
		}
		guide += string(text)
	}
	guide = strings.NewReplacer("\\\n", "", "/dev/sdb", "disk", "/media/usb/", "", "/etc/", "").Replace(guide)
	printed := func(prefix string) string {
		t.Helper()
		_, rest, ok := strings.Cut(guide, "\n"+prefix)
		if !ok {
			t.Fatalf("got no such command in the guide, want %q", prefix)
		}
		rest, _, _ = strings.Cut(rest, "\n")
		if strings.Contains(rest, "/dev/") || strings.Count(rest, "://") != strings.Count(rest, "://127.0.0.1:") {
			t.Fatalf("got %q, want only the test's file and servers", prefix+rest)
		}
		return prefix + rest
	}
	dir := t.TempDir()
	run := func(line, input string, want bool) string {
		t.Helper()
		var stderr strings.Builder
		cmd := exec.Command("sh", "-c", line)
		cmd.Dir, cmd.Stdin, cmd.Stderr = dir, strings.NewReader(input), &stderr
		cmd.Env = append(os.Environ(), "no_proxy=127.0.0.1,localhost")
		out, err := cmd.Output()
		if got := err == nil; got != want {
			t.Fatalf("%s: got success %t, want %t\n%s", line, got, want, &stderr)
		}
		return strings.TrimSpace(string(out))
	}
	var servers []net.Listener
	for _, n := range []string{"1", "2"} {
		l := startTang(t)
		servers = append(servers, l)
		_, port, _ := net.SplitHostPort(l.Addr().String())
		thumbprint := run(strings.Replace(printed("tang-show-keys 80"), "80", port, 1), "", true)
		guide = strings.NewReplacer("10.52.0.2"+n, l.Addr().String(), "DAU-"+n, thumbprint).Replace(guide)
	}
	eraseDisk := func() {
		if err := os.WriteFile(filepath.Join(dir, "disk"), make([]byte, 20<<20), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	const paper = "mat khau viet tren giay 52\n"
	eraseDisk()
	run(printed("cryptsetup luksFormat"), paper, true)
	run(printed("clevis luks bind"), paper, true)
	run(printed("cryptsetup luksHeaderBackup"), "", true)

	const askTang = "clevis luks pass -d disk -s 1"
	open := printed("cryptsetup open") + " --test-passphrase"
	for _, l := range servers { // two servers, then one
		run(open+" --key-slot 1", run(askTang, "", true), true)
		l.Close()
	}
	run(askTang, "", false)
	run(open, "wrong\n", false)

	eraseDisk()
	run(open, paper, false)
	run(printed("cryptsetup luksHeaderRestore"), "", true)
	run(open, paper, true)
}
