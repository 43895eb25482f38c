//go:build e2e

package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"io"
	"net"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"tramxa/appliance/clock"
	"tramxa/localui"
	"tramxa/localui/browsertest"
	"tramxa/localui/hubpages"
	"tramxa/replication/identity"
	"tramxa/replication/replicationtest"
	"tramxa/service/node/hubnode"
	"tramxa/service/node/process/cliout"
)

// hubSite is a hub node process and a client that reaches it by its host names.
type hubSite struct {
	t     *testing.T
	dir   string
	roots *x509.CertPool
	said  lockedBuffer
}

// tramxa returns a command that runs in its own process.
func (s *hubSite) tramxa(words ...string) *exec.Cmd {
	cmd := exec.Command(os.Args[0], append(words, "--dir", filepath.Join(s.dir, "n1"))...)
	cmd.Args[0], cmd.Dir = "tramxa", s.dir // see TestMain
	return cmd
}

func (s *hubSite) command(words ...string) string {
	s.t.Helper()
	out, err := s.tramxa(words...).CombinedOutput()
	if err != nil {
		s.t.Fatalf("tramxa %v: %v\n%s", words, err, out)
	}
	return string(out)
}

// newHubSite creates a node with extra flags and starts it.
func newHubSite(t *testing.T, flags ...string) *hubSite {
	s := &hubSite{t: t, dir: t.TempDir(), roots: browsertest.RootCertPool(t)}
	if err := identity.SaveKey(filepath.Join(s.dir, "ca.key"), browsertest.HubKey()); err != nil {
		t.Fatal(err)
	}
	free := func() string { return replicationtest.FreeAddress(t) }
	s.command(append([]string{"hub", "init", "--ca", "ca.key", "--page", "127.0.0.1:0", "--peer", "n1=" + free() + "," + free()}, flags...)...)
	cmd := s.tramxa("hub", "run")
	cmd.Stdout, cmd.Stderr = &s.said, &s.said
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = cmd.Process.Signal(os.Interrupt)
		if err := cmd.Wait(); err != nil || t.Failed() {
			t.Logf("the hub ended with %v and said\n%s", err, s.said.String())
		}
	})
	return s
}

// client returns a client that resolves every name to loopback, stores cookies and does not
// follow redirects.
func (s *hubSite) client() *http.Client {
	jar, err := cookiejar.New(nil)
	if err != nil {
		s.t.Fatal(err)
	}
	return &http.Client{Jar: jar, CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: s.roots}, ForceAttemptHTTP2: true, DisableKeepAlives: true,
			DialContext: func(ctx context.Context, network, addr string) (net.Conn, error) {
				_, port, err := net.SplitHostPort(addr)
				if err != nil {
					return nil, err
				}
				return new(net.Dialer).DialContext(ctx, network, "127.0.0.1:"+port)
			}}}
}

// get retries until the site responds.
func (s *hubSite) get(c *http.Client, address string) (*http.Response, string) {
	s.t.Helper()
	for end := time.Now().Add(testTimeout); ; time.Sleep(50 * time.Millisecond) {
		resp, err := c.Get(address)
		if err == nil {
			defer resp.Body.Close()
			b, err := io.ReadAll(resp.Body)
			if err != nil {
				s.t.Fatal(err)
			}
			return resp, string(b)
		}
		if time.Now().After(end) {
			s.t.Fatalf("%v\n%s", err, s.said.String())
		}
	}
}

// TestOfficePagesOverHTTPS opens the pages by host name, first with the hub's own CA and then,
// without a restart, with the office's certificate.
func TestOfficePagesOverHTTPS(t *testing.T) {
	t.Parallel()
	at, plain := replicationtest.FreeAddress(t), replicationtest.FreeAddress(t)
	s := newHubSite(t, "--office", at, "--office-name", "tinh.example,127.0.0.1", "--office-plain", plain)
	home := "https://tinh.example" + port(at)
	c := s.client()

	resp, _ := s.get(c, home+"/")
	if resp.ProtoMajor != 2 || resp.StatusCode != http.StatusSeeOther {
		t.Errorf("the first page: %s %s", resp.Proto, resp.Status)
	}
	resp, err := c.PostForm(home+"/bat-dau", url.Values{"name": {"Lan"}, "login": {"lan"}, "password": {browsertest.Password}, "again": {browsertest.Password}})
	if err != nil {
		t.Fatal(err)
	}
	resp.Body.Close()
	if k := resp.Cookies(); len(k) != 1 || k[0].Name != "__Host-tramxa" || !k[0].Secure {
		t.Errorf("the login: %s, cookies %v", resp.Status, k)
	}
	if _, page := s.get(c, home+"/trang-thai"); !strings.Contains(page, home) || !strings.Contains(page, hubpages.TrustPath) {
		t.Errorf("the page of the cluster does not name the address and the certificate:\n%s", page)
	}
	if resp, _ := s.get(c, "https://127.0.0.1"+port(at)+"/dang-nhap"); resp.StatusCode != http.StatusOK {
		t.Errorf("by address: %s", resp.Status)
	}
	other, err := http.NewRequest(http.MethodGet, home+"/dang-nhap", nil)
	if err != nil {
		t.Fatal(err)
	}
	other.Host = "khac.example"
	if resp, err = c.Do(other); err != nil || resp.StatusCode != http.StatusMisdirectedRequest {
		t.Errorf("under another name: %v, %v", resp, err)
	}
	resp.Body.Close()

	// What people install is the same from the command, in the clear and by https.
	root, _ := pem.Decode([]byte(s.command("hub", "pages", "--root")))
	for _, place := range []string{"http://" + plain + "/", home + hubpages.TrustPath} {
		_, page := s.get(c, place)
		_, file := s.get(c, place+"tramxa-tinh.crt")
		if !strings.Contains(page, localui.Fingerprint(root.Bytes)) || !strings.Contains(page, hubpages.WindowsThumbprint(root.Bytes)) || file != string(root.Bytes) {
			t.Errorf("%s shows another certificate", place)
		}
		if !strings.Contains(page, "Giữ lại (Keep)") {
			t.Errorf("%s: got no advice for a blocked download, want some", place)
		}
	}

	s.inABrowser(home)
	s.withOwnCertificate(c, home, plain)
}

// inABrowser opens the pages in a browser that trusts the hub's root certificate.
func (s *hubSite) inABrowser(home string) {
	s.t.Run("browser", func(t *testing.T) {
		h := browsertest.Start(t, browsertest.Options{TrustHubRoot: true}).Open(home + "/")
		h.WaitPage("/dang-nhap", "[name=_login]")
		h.WaitFocus("[name=_login]")
		h.Write("lan")
		h.Press("Tab")
		h.WriteSecret(browsertest.Password)
		h.Press("Enter")
		h.WaitPage("/", "h1")
		for _, size := range [][2]int{{1366, 768}, {360, 740}} {
			h.SetViewport(size[0], size[1])
			for _, page := range []string{"/trang-thai", hubpages.TrustPath} {
				h.Go(home + page)
				h.WaitPage(page, "h1")
				if wide := h.Eval(`document.documentElement.scrollWidth > innerWidth ? "wider than the screen" : "fits"`); wide != "fits" {
					t.Errorf("%s at %v is %s", page, size, wide)
				}
			}
		}
		if lines := h.ConsoleMessages(); len(lines) > 0 {
			t.Errorf("the browser complains: %v", lines)
		}
	})
}

// withOwnCertificate switches to the office's certificate files and then renews them.
func (s *hubSite) withOwnCertificate(c *http.Client, home, plain string) {
	s.t.Helper()
	cert, key := filepath.Join(s.dir, "fullchain.pem"), filepath.Join(s.dir, "privkey.pem")
	put := func(days int) {
		s.t.Helper()
		certPEM, keyPEM := browsertest.IssueCertificate(s.t, days, "tinh.example")
		for name, b := range map[string][]byte{cert: certPEM, key: keyPEM} {
			if err := os.WriteFile(name, b, 0o600); err != nil {
				s.t.Fatal(err)
			}
		}
	}
	set := []string{"hub", "pages", "--office-name", "tinh.example", "--office-cert", cert, "--office-key", key}
	out, err := s.tramxa(set...).CombinedOutput()
	if !strings.Contains(string(out), "hint: nothing was changed") || err == nil {
		s.t.Errorf("files that are not there: %v\n%s", err, out)
	}
	s.get(c, home+"/") // as before
	put(10)
	said := s.command(set...)
	ends := func() time.Time {
		resp, _ := s.get(c, home+"/dang-nhap")
		return resp.TLS.PeerCertificates[0].NotAfter
	}
	before := ends()
	if !strings.Contains(said, "certificate until "+before.In(clock.Country).Format(time.DateOnly)) {
		s.t.Errorf("'hub pages' says\n%s", said)
	}
	put(90)
	for end := time.Now().Add(testTimeout); !ends().After(before); time.Sleep(200 * time.Millisecond) {
		if time.Now().After(end) {
			s.t.Fatal("the renewed certificate is not taken")
		}
	}
	if resp, _ := s.get(c, "http://"+plain+"/trang-thai?a=1"); resp.Header.Get("Location") != home+"/trang-thai?a=1" {
		s.t.Errorf("plain http leads to %q", resp.Header.Get("Location"))
	}
	if out := s.command("hub", "status"); !strings.Contains(out, home) {
		s.t.Errorf("'hub status' says\n%s", out)
	}
}

// phoneFlags returns the flags for a phone site with a trusted certificate.
func phoneFlags(t *testing.T, at, name string) []string {
	t.Helper()
	dir := t.TempDir()
	cert, key := browsertest.IssueCertificate(t, 90, "dan.example")
	for name, b := range map[string][]byte{"cert.pem": cert, "key.pem": key} {
		if err := os.WriteFile(filepath.Join(dir, name), b, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	t.Setenv("SSL_CERT_FILE", filepath.Join(dir, "cert.pem")) // the root stands in it
	return []string{"--phones", at, "--phones-name", name, "--phones-cert", filepath.Join(dir, "cert.pem"), "--phones-key", filepath.Join(dir, "key.pem")}
}

// TestPhoneSiteHasNoOfficePages checks that the app installs from the public name and that the
// office login is not served there.
func TestPhoneSiteHasNoOfficePages(t *testing.T) {
	at, plain := replicationtest.FreeAddress(t), replicationtest.FreeAddress(t)
	s := newHubSite(t, append(phoneFlags(t, at, "dan.example"), "--phones-plain", plain)...)
	home, c := "https://dan.example"+port(at), s.client()
	resp, _ := s.get(c, home+"/")
	if resp.StatusCode != http.StatusOK || resp.Header.Get("Strict-Transport-Security") == "" {
		t.Errorf("the app: %s, %v", resp.Status, resp.Header)
	}
	for _, path := range []string{"/dang-nhap", "/trang-thai", hubpages.TrustPath} {
		if resp, _ := s.get(c, home+path); resp.StatusCode != http.StatusNotFound {
			t.Errorf("the office's %s is there: %s", path, resp.Status)
		}
	}
	if resp, _ := s.get(c, home+"/chia-se/api/v1/figures"); resp.StatusCode != http.StatusUnauthorized {
		t.Errorf("the agencies' API without a token: %s", resp.Status)
	}
	if resp, _ := s.get(c, "http://"+plain+"/x"); resp.Header.Get("Location") != home+"/x" {
		t.Errorf("plain http leads to %q", resp.Header.Get("Location"))
	}
	if out := s.command("hub", "pages"); !strings.Contains(out, "pages of the phones: "+home) || strings.Contains(out, "problem") {
		t.Errorf("'hub pages' says\n%s", out)
	}
	h := browsertest.Start(t, browsertest.Options{TrustHubRoot: true}).Open(home + "/")
	h.SetViewport(360, 740)
	h.Until(`navigator.serviceWorker.ready.then(r => r.active ? "works offline" : "")`, "works offline")
}

// TestStationsReceivePhoneSiteURL checks that stations get the URL for invitations as soon as
// it is set.
func TestStationsReceivePhoneSiteURL(t *testing.T) {
	p := newPlace(t)
	for _, c := range p.calls()[:2] { // the hub
		p.answers(c)
	}
	pages, err := hubnode.ServePages(p.hub, p.node, false, nil, cliout.NewLogger(nil, 0))
	if err != nil {
		t.Fatal(err)
	}
	defer pages.Close()
	if site := p.node.Mail.PhoneSite(); site != "" {
		t.Errorf("%s before there is one", site)
	}
	p.answers(call{command: "hub pages", dir: "tinh", args: phoneFlags(t, p.port(), "dan.example:443")})
	if site := p.node.Mail.PhoneSite(); site != "https://dan.example" {
		t.Errorf("stations hear %q", site)
	}
	p.answers(call{command: "hub pages", dir: "tinh", args: []string{"--phones", "none"}})
	if site := p.node.Mail.PhoneSite(); site != "" {
		t.Errorf("%s after it was taken away", site)
	}
}

func port(address string) string { return address[strings.LastIndex(address, ":"):] }
