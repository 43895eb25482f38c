package pagecert

import (
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/hex"
	"encoding/pem"
	"math/big"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"tramxa/appliance/lib/i18n"
)

var day0 = time.Date(2027, 3, 1, 8, 0, 0, 0, time.UTC)

// office simulates a public CA: a trusted root and an intermediate.
type office struct {
	t            *testing.T
	dir          string
	root, issuer *x509.Certificate
	rootKey, key *ecdsa.PrivateKey
}

func newOffice(t *testing.T) *office {
	o := &office{t: t, dir: t.TempDir(), rootKey: newKey(t), key: newKey(t)}
	ca := x509.Certificate{SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "Gốc"}, NotBefore: day0.AddDate(-1, 0, 0), NotAfter: day0.AddDate(9, 0, 0),
		KeyUsage: x509.KeyUsageCertSign, BasicConstraintsValid: true, IsCA: true}
	o.root = o.sign(ca, &ca, o.rootKey.Public(), o.rootKey)
	ca.Subject.CommonName = "Nơi cấp"
	o.issuer = o.sign(ca, o.root, o.key.Public(), o.rootKey)
	return o
}

func newKey(t *testing.T) *ecdsa.PrivateKey {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	return key
}

func (o *office) sign(c x509.Certificate, by *x509.Certificate, public any, key *ecdsa.PrivateKey) *x509.Certificate {
	o.t.Helper()
	der, err := x509.CreateCertificate(rand.Reader, &c, by, public, key)
	if err != nil {
		o.t.Fatal(err)
	}
	made, err := x509.ParseCertificate(der)
	if err != nil {
		o.t.Fatal(err)
	}
	return made
}

func (o *office) roots() (*x509.CertPool, error) {
	p := x509.NewCertPool()
	p.AddCert(o.root)
	return p, nil
}

// issue makes a certificate for names and its key, as PEM.
func (o *office) issue(from time.Time, days int, names ...string) (cert, key []byte) {
	o.t.Helper()
	priv := newKey(o.t)
	leaf := o.sign(x509.Certificate{SerialNumber: big.NewInt(from.Unix()), NotBefore: from, NotAfter: from.AddDate(0, 0, days), DNSNames: names,
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}}, o.issuer, priv.Public(), o.key)
	return append(certPEM(leaf), certPEM(o.issuer)...), keyPEM(o.t, priv)
}

func certPEM(c *x509.Certificate) []byte {
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: c.Raw})
}

func keyPEM(t *testing.T, key any) []byte {
	t.Helper()
	der, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		t.Fatal(err)
	}
	return pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der})
}

// put writes both files as an office's tool does.
func (o *office) put(cert, key []byte) {
	o.t.Helper()
	for name, b := range map[string][]byte{"fullchain.pem": cert, "privkey.pem": key} {
		if err := os.WriteFile(filepath.Join(o.dir, name), b, 0o600); err != nil {
			o.t.Fatal(err)
		}
	}
}

func (o *office) open(now *time.Time, hosts ...string) *Files {
	return Open(Options{Cert: filepath.Join(o.dir, "fullchain.pem"), Key: filepath.Join(o.dir, "privkey.pem"), Hosts: hosts,
		Now: func() time.Time { return *now }, Roots: o.roots})
}

// TestReloadIgnoresBrokenFiles checks that a renewal needs no restart and a failed one keeps
// the old certificate.
func TestReloadIgnoresBrokenFiles(t *testing.T) {
	o, now := newOffice(t), day0
	f := o.open(&now, "tinh.example")
	state := func(want string) {
		t.Helper()
		now = now.Add(reloadInterval)
		got := f.State().Fault
		if want == "" && got != (i18n.Text{}) || !strings.Contains(got.En, want) || (got.Vi == "") != (got.En == "") {
			t.Errorf("said %q, want %q", got, want)
		}
	}
	until := func() time.Time { return f.State().Until }
	state("cannot be read") // the files come later
	if _, err := f.GetCertificate(nil); err == nil {
		t.Error("served without a certificate")
	}
	first, firstKey := o.issue(now, 90, "tinh.example")
	o.put(first, firstKey)
	state("")
	ends := until()

	now = now.AddDate(0, 0, 75)
	state("expires on 30/05/2027")
	second, secondKey := o.issue(now, 90, "tinh.example")
	o.put(second, firstKey) // the key is written a moment later
	state("do not belong together")
	if !until().Equal(ends) {
		t.Error("half a renewal was taken")
	}
	other, otherKey := o.issue(now, 90, "khac.example")
	o.put(other, otherKey)
	state("does not cover tinh.example")
	if !until().Equal(ends) {
		t.Error("the certificate of another site took the place of a good one")
	}
	o.put(second, secondKey)
	state("")
	if !until().After(ends) {
		t.Error("the renewal was not taken")
	}
	now = now.AddDate(0, 0, 91)
	state("expired on")
	if _, err := f.GetCertificate(nil); err != nil {
		t.Error("one that is over is better than none: ", err)
	}
}

// TestWrongFilesAreExplained checks the hints for common mistakes.
func TestWrongFilesAreExplained(t *testing.T) {
	o, now := newOffice(t), day0.AddDate(0, 0, 1)
	cert, key := o.issue(day0, 90, "tinh.example")
	_, edKey, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	ed := o.sign(x509.Certificate{SerialNumber: big.NewInt(3), NotBefore: day0, NotAfter: day0.AddDate(0, 0, 90), DNSNames: []string{"tinh.example"}}, o.issuer, edKey.Public(), o.key)
	alone := cert[:len(cert)-len(certPEM(o.issuer))]
	for want, files := range map[string][2][]byte{
		"openssl pkcs12":                {[]byte("0\x82\x0a\x00"), key},
		`has no PEM part "PRIVATE KEY"`: {cert, cert},
		"openssl pkey":                  {cert, []byte(strings.ReplaceAll(string(key), "PRIVATE KEY", "ENCRYPTED PRIVATE KEY"))},
		"do not support this key type":  {append(certPEM(ed), certPEM(o.issuer)...), keyPEM(t, edKey)},
		"fullchain.pem":                 {alone, key},
	} {
		o.put(files[0], files[1])
		if got := o.open(&now, "tinh.example").State().Fault; !strings.Contains(got.En, want) {
			t.Errorf("said %q, want %q", got.En, want)
		}
	}
	o.put(slices.Concat([]byte("Bag Attributes\n"), key, certPEM(o.issuer), alone), slices.Concat(certPEM(o.issuer), key)) // out of a .pfx file
	if got := o.open(&now, "tinh.example").State(); got.Fault != (i18n.Text{}) || !got.Until.Equal(day0.AddDate(0, 0, 90)) {
		t.Errorf("the issuer before the certificate: %+v", got)
	}
	o.put(cert, key)
	if runtime.GOOS != "windows" {
		if err := os.Chmod(filepath.Join(o.dir, "privkey.pem"), 0o644); err != nil {
			t.Fatal(err)
		}
		if got := o.open(&now, "tinh.example").State().Fault; !strings.Contains(got.Vi, "chmod o= ") {
			t.Errorf("a key for everybody: %q", got)
		}
		if err := os.Chmod(filepath.Join(o.dir, "privkey.pem"), 0o640); err != nil {
			t.Fatal(err)
		}
	}
	unknownCA := newOffice(t) // whose root phones do not have
	f := Open(Options{Cert: filepath.Join(o.dir, "fullchain.pem"), Key: filepath.Join(o.dir, "privkey.pem"), Hosts: []string{"tinh.example"}, Public: true,
		Now: func() time.Time { return now }, Roots: unknownCA.roots})
	if got := f.State().Fault; got != NotPublic {
		t.Errorf("an office's own authority for everybody's phones: %q", got)
	}
}

// hello returns a ClientHello received at the local address at.
func hello(name, at string) *tls.ClientHelloInfo {
	return &tls.ClientHelloInfo{ServerName: name, Conn: arrived{at: &net.TCPAddr{IP: net.ParseIP(at), Port: 8443}}}
}

type arrived struct {
	net.Conn
	at net.Addr
}

func (a arrived) LocalAddr() net.Addr { return a.at }

func newAuthority(t *testing.T, hosts ...string) *Authority {
	t.Helper()
	key, err := ecdsa.ParseRawPrivateKey(elliptic.P256(), []byte(strings.Repeat("k", 32)))
	if err != nil {
		t.Fatal(err)
	}
	a, err := NewAuthority(key, hosts)
	if err != nil {
		t.Fatal(err)
	}
	return a
}

// TestRootIsDeterministic pins the root's fingerprint, which users compare across nodes and releases.
func TestRootIsDeterministic(t *testing.T) {
	for i := range 3 {
		sum := sha256.Sum256(newAuthority(t, "tinh.lan", "10.52.0.11").Root())
		if got := hex.EncodeToString(sum[:8]); got != "68d0dc836a2f3104" {
			t.Fatalf("time %d: the root has the fingerprint %s…", i, got)
		}
	}
}

// TestAuthorityNameConstraints checks that certificates verify for the hub's hosts only.
func TestAuthorityNameConstraints(t *testing.T) {
	trusts := func(root *Authority, leaf *tls.Certificate, host string, now time.Time) error {
		pool := x509.NewCertPool()
		pool.AddCert(root.root)
		_, err := leaf.Leaf.Verify(x509.VerifyOptions{Roots: pool, DNSName: host, CurrentTime: now})
		return err
	}
	a := newAuthority(t, "tinh.lan", "10.52.0.11", "10.52.0.12")
	now := day0
	a.now = func() time.Time { return now }
	for _, c := range []struct{ name, at, host string }{
		{"tinh.lan", "10.52.0.12", "tinh.lan"}, {"TINH.lan", "10.52.0.12", "tinh.lan"}, {"", "10.52.0.12", "10.52.0.12"}, {"", "192.168.1.5", "10.52.0.11"},
	} {
		leaf, err := a.GetCertificate(hello(c.name, c.at))
		if err == nil {
			err = trusts(a, leaf, c.host, now)
		}
		if err != nil {
			t.Errorf("%+v: %v", c, err)
		}
	}
	first, _ := a.GetCertificate(hello("tinh.lan", "10.52.0.12"))
	again, _ := a.GetCertificate(hello("tinh.lan", "10.52.0.12"))
	now = now.Add(leafRenewAfter)
	later, err := a.GetCertificate(hello("tinh.lan", "10.52.0.12"))
	if err != nil || first != again || first == later || trusts(a, later, "tinh.lan", now) != nil {
		t.Error("renewed too often or not at all", err)
	}

	more := newAuthority(t, "tinh.lan", "10.52.0.11", "10.52.0.12", "moi.lan") // a host was added
	leaf, err := more.GetCertificate(hello("tinh.lan", "10.52.0.12"))
	if err != nil || trusts(a, leaf, "tinh.lan", time.Now()) != nil {
		t.Error("who installed the root before is locked out", err)
	}
	for _, hosts := range [][]string{{"tinh.lan"}, {"10.52.0.11"}, {"tinh.lan", "10.52.0.11"}} {
		root := newAuthority(t, hosts...)
		for _, host := range []string{"ngan-hang.example", "10.52.0.13", "2001:db8::1", "xtinh.lan"} {
			forged, err := root.issue(host, now)
			if err != nil {
				t.Fatal(err)
			}
			if trusts(root, forged, host, now) == nil {
				t.Errorf("the authority of %v may pose as %s", hosts, host)
			}
		}
	}
}

// certbot renews when 30 days or a third of the life are left, or half of a life under ten days, and runs twice a day.
func TestNoWarningUntilRenewalIsLate(t *testing.T) {
	for _, tt := range []struct {
		days, hoursLeft int
		want            bool
	}{
		{90, 29*24 + 18, false},
		{90, 22 * 24, false},
		{90, 20 * 24, true},
		{45, 14 * 24, false},
		{45, 10 * 24, true},
		{6, 60, false},
		{6, 24, true},
		{365, 31 * 24, false},
		{365, 29 * 24, true}, // a person renews it
	} {
		leaf := &x509.Certificate{NotBefore: day0, NotAfter: day0.AddDate(0, 0, tt.days)}
		fault := checkDates(leaf, leaf.NotAfter.Add(-time.Duration(tt.hoursLeft)*time.Hour))
		if got := fault.En != ""; got != tt.want {
			t.Errorf("%d days, %d hours left: got warning %t, want %t", tt.days, tt.hoursLeft, got, tt.want)
		}
	}
}
