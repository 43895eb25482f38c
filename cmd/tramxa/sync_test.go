package main

import (
	"crypto/tls"
	"io"
	"log"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"tramxa/service/node/cliout"
	"tramxa/service/node/config"
	"tramxa/service/update"
)

// TestSyncFailsWhenKeyIsRejected syncs a station that has nothing to send with a server that
// rejects the handshake. The station keeps its cursor, because that server is not verified.
func TestSyncFailsWhenKeyIsRejected(t *testing.T) {
	t.Parallel()
	hubDir, hub, _ := loneHub(t, update.Trust{})
	pin, err := os.ReadFile(filepath.Join(hubDir, "hub.pin"))
	noError(t, err)
	dir := filepath.Join(t.TempDir(), "xa")
	c := config.Station{Key: dir + ".key", Listen: "127.0.0.1:0", Reserve: 1, Hub: []string{hub.Config.Link}, HubPin: strings.TrimSpace(string(pin))}
	reg, err := config.InitStation(dir, c, 8, 8, "23764")
	noError(t, err)
	noError(t, hub.RegisterStation(t.Context(), reg, ""))
	expect := func(command string, code int, text string) {
		t.Helper()
		var out watcher
		got := run(t.Context(), []string{"station", command, "--dir", dir}, cliout.Stdio{Out: &out, Err: &out})
		if got != code || !strings.Contains(out.String(), text) {
			t.Fatalf("station %s: exit code %d, want %d and %q:\n%s", command, got, code, text, out.String())
		}
	}
	expect("sync", cliout.ExitDone, "pending: 0")

	rejecting := httptest.NewUnstartedServer(nil)
	rejecting.TLS = &tls.Config{MaxVersion: tls.VersionTLS12} // stations require TLS 1.3
	rejecting.Config.ErrorLog = log.New(io.Discard, "", 0)
	rejecting.StartTLS()
	defer rejecting.Close()
	c.Hub = []string{rejecting.Listener.Addr().String()}
	noError(t, os.Remove(filepath.Join(dir, config.Name)))
	noError(t, config.Write(dir, config.File{Station: &c}))
	expect("sync", 4, "does not accept this station's key")
	expect("status", cliout.ExitDone, "pending: 0")
}
