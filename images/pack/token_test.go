//go:build e2e && linux

package pack

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
)

const softHSM = "/usr/lib/softhsm/libsofthsm2.so"

// startTimestamps serves RFC 3161 on loopback with OpenSSL. It returns the server, its certificate and its count of replies.
func startTimestamps(t *testing.T) (server *httptest.Server, cert string, replies *atomic.Int32) {
	t.Helper()
	dir := t.TempDir()
	openssl := func(args string) *exec.Cmd {
		cmd := exec.Command("openssl", strings.Fields(args)...)
		cmd.Dir = dir
		return cmd
	}
	const config = "[tsa]\nserial = serial\nsigner_digest = sha256\ndigests = sha256\ndefault_policy = 1.2.3\n"
	if err := os.WriteFile(filepath.Join(dir, "tsa.cnf"), []byte(config), 0o600); err != nil {
		t.Fatal(err)
	}
	must(t, openssl("req -x509 -newkey rsa:2048 -nodes -subj /CN=timestamps -addext extendedKeyUsage=critical,timeStamping -keyout key.pem -out cert.pem"))
	replies = new(atomic.Int32)
	server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/timestamp-reply")
		cmd := openssl("ts -reply -config tsa.cnf -section tsa -signer cert.pem -inkey key.pem -queryfile /dev/stdin")
		cmd.Stdin = r.Body
		reply, err := cmd.Output()
		if err != nil {
			t.Errorf("openssl ts: %v", err)
		}
		replies.Add(1)
		_, _ = w.Write(reply)
	}))
	server.Config.SetKeepAlivesEnabled(false) // osslsigncode reads until the connection closes
	t.Cleanup(server.Close)
	for _, name := range []string{"http_proxy", "https_proxy", "HTTP_PROXY", "HTTPS_PROXY"} {
		t.Setenv(name, "") // restores the variable after the test
		os.Unsetenv(name)
	}
	return server, filepath.Join(dir, "cert.pem"), replies
}

// tokenCommand moves the key of a into SoftHSM, and returns the manual's signing script for it.
// The script also copies each signed file to the directory signed.
func tokenCommand(t *testing.T, a Authenticode, signed string) string {
	t.Helper()
	manual, err := os.ReadFile("../../docs/releasing.md")
	if err != nil {
		t.Fatal(err)
	}
	const shebang = "#!/bin/sh -e\n"
	dir := t.TempDir()
	_, script, _ := strings.Cut(string(manual), shebang)
	script, _, _ = strings.Cut(script, "```")
	script = strings.NewReplacer("/usr/lib/token.so", softHSM, "/secure/cert.pem", a.Cert, "/secure", dir).Replace(script)
	command, config := filepath.Join(dir, "the signer's $script"), filepath.Join(dir, "softhsm2.conf")
	if err := errors.Join(
		os.WriteFile(command, []byte(shebang+script+`cp "$1" `+shellQuote(signed)), 0o700),
		os.WriteFile(config, []byte("directories.tokendir = "+t.TempDir()+"\n"), 0o600),
		os.WriteFile(filepath.Join(dir, "pin"), []byte("1234"), 0o600),
	); err != nil {
		t.Fatal(err)
	}
	t.Setenv("SOFTHSM2_CONF", config)
	must(t, exec.Command("softhsm2-util", "--init-token", "--free", "--label", "tramxa", "--pin", "1234", "--so-pin", "5678"))
	must(t, exec.Command("softhsm2-util", "--import", a.Key, "--token", "tramxa", "--label", "signing", "--id", "01", "--pin", "1234"))
	if err := os.Remove(a.Key); err != nil {
		t.Fatal(err)
	}
	return command
}

func TestSigningWithTokenAndTimestamp(t *testing.T) {
	if err := errors.Join(needs("softhsm2-util", "softhsm2"), needs("osslsigncode", "osslsigncode"), needs("openssl", "openssl")); err != nil {
		t.Skipf("skipped: %v", err)
	}
	files, signed := codeSigner(t), t.TempDir()
	server, serverCert, replies := startTimestamps(t)
	a := Authenticode{Command: tokenCommand(t, files, signed), Timestamp: server.URL}
	verify := func(file string) string {
		return must(t, exec.Command("osslsigncode", "verify", "-CAfile", files.Cert, "-TSA-CAfile", serverCert, "-in", file))
	}

	program := setup(t, "1.0.0", []byte("MZ"), nil) // a Windows executable that needs no compiler
	for _, command := range []string{"true", "false"} {
		if err := (Authenticode{Command: command}).Sign(t.Context(), program); err == nil {
			t.Errorf("signing with %q: got no error, want one", command)
		}
	}
	if err := a.Sign(t.Context(), program); err != nil {
		t.Fatal(err)
	}
	for _, file := range []string{program, setup(t, "1.2.3", []byte("MZ"), &a)} {
		contains(t, file, verify(file), "Timestamp Server Signature verification: ok", "\nSignature verification: ok")
	}
	copies, _ := filepath.Glob(filepath.Join(signed, "*"))
	if len(copies) != 3 || replies.Load() != 3 {
		t.Errorf("got files %q and %d timestamps, want the program, installer and uninstaller with one each", copies, replies.Load())
	}
	for _, file := range copies {
		verify(file)
	}

	broken := httptest.NewServer(http.NotFoundHandler())
	broken.Config.SetKeepAlivesEnabled(false)
	defer broken.Close()
	a.Timestamp = broken.URL
	if err := a.Sign(t.Context(), program); err == nil {
		t.Error("with a broken timestamp server: got no error, want one")
	}
}
