//go:build e2e

package browsertest

import (
	"bytes"
	"compress/gzip"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	_ "embed"
	"encoding/pem"
	"io"
	"math/big"
	"net"
	"os"
	"path/filepath"
	"testing"
	"time"

	"tramxa/localui/pagecert"
	"tramxa/replication/identity"
)

// TrustedHosts lists the names for which the test root certificate is valid: the
// example domain and loopback.
var TrustedHosts = []string{"example", "127.0.0.1"}

// HubKey returns the publicly known CA key of a test hub. A browser started with
// Options.TrustHubRoot trusts that hub's page certificates.
func HubKey() ed25519.PrivateKey {
	return ed25519.NewKeyFromSeed(bytes.Repeat([]byte("tramxa!!"), 4))
}

// nssDatabase is Chromium's store of user-installed certificates,
// ~/.pki/nssdb/cert9.db, gzipped. It holds the root for TrustedHosts and was made with:
//
//	certutil -d sql:DIR -N --empty-password
//	certutil -d sql:DIR -A -t C,, -n tramxa -i root.crt
//
//go:embed testdata/cert9.db.gz
var nssDatabase []byte

func installRoot(home string) error {
	r, err := gzip.NewReader(bytes.NewReader(nssDatabase))
	if err != nil {
		return err
	}
	b, err := io.ReadAll(r)
	if err != nil {
		return err
	}
	dir := filepath.Join(home, ".pki", "nssdb")
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(dir, "cert9.db"), b, 0o600)
}

// authority returns the key and root certificate that sign the test hub's page certificates.
func authority(t testing.TB) (*ecdsa.PrivateKey, *x509.Certificate) {
	t.Helper()
	key, err := identity.NewCA(HubKey()).PageKey()
	if err != nil {
		t.Fatal(err)
	}
	a, err := pagecert.NewAuthority(key, TrustedHosts)
	if err != nil {
		t.Fatal(err)
	}
	root, err := x509.ParseCertificate(a.Root())
	if err != nil {
		t.Fatal(err)
	}
	return key, root
}

// RootCertPool returns a pool with the test root certificate, for Go clients.
func RootCertPool(t testing.TB) *x509.CertPool {
	t.Helper()
	_, root := authority(t)
	pool := x509.NewCertPool()
	pool.AddCert(root)
	return pool
}

// IssueCertificate returns a PEM certificate chain and key that the test browser trusts. hosts
// must be within [TrustedHosts].
func IssueCertificate(t testing.TB, days int, hosts ...string) (cert, key []byte) {
	t.Helper()
	ca, root := authority(t)
	own, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	now := time.Now()
	tmpl := &x509.Certificate{SerialNumber: big.NewInt(now.UnixNano()), NotBefore: now.Add(-time.Hour), NotAfter: now.AddDate(0, 0, days),
		KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}}
	for _, h := range hosts {
		if ip := net.ParseIP(h); ip != nil {
			tmpl.IPAddresses = append(tmpl.IPAddresses, ip)
		} else {
			tmpl.DNSNames = append(tmpl.DNSNames, h)
		}
	}
	der, err := x509.CreateCertificate(rand.Reader, tmpl, root, own.Public(), ca)
	if err != nil {
		t.Fatal(err)
	}
	priv, err := x509.MarshalPKCS8PrivateKey(own)
	if err != nil {
		t.Fatal(err)
	}
	// Include the root so that a server has the complete chain.
	cert = append(pemOf("CERTIFICATE", der), pemOf("CERTIFICATE", root.Raw)...)
	return cert, pemOf("PRIVATE KEY", priv)
}

func pemOf(kind string, der []byte) []byte {
	return pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der})
}
