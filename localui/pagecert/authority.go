package pagecert

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"fmt"
	"math/big"
	"net"
	"strings"
	"sync"
	"time"

	"tramxa/appliance/lib/check"
	"tramxa/appliance/lib/i18n"
)

// Authority is a CA that issues certificates for one hub's pages. Users install its root on
// their devices. The root is name-constrained to the hub's hosts, so a stolen key cannot
// impersonate other sites. It is safe for concurrent use.
type Authority struct {
	key   *ecdsa.PrivateKey
	hosts []string
	now   func() time.Time
	root  *x509.Certificate

	mu      sync.Mutex
	leafKey *ecdsa.PrivateKey // key of the leaf certificates
	leaves  map[string]*tls.Certificate
}

const (
	rootYears      = 30
	leafLife       = 390 * 24 * time.Hour // some browsers reject longer lifetimes
	leafRenewAfter = 300 * 24 * time.Hour // age at which a leaf is reissued
	leafBackdate   = 30 * 24 * time.Hour  // for devices whose clock is behind
)

// NewAuthority returns the CA for key and hosts, the names and addresses of all hub nodes. The
// root certificate is a deterministic function of both, so it is the same on every node.
func NewAuthority(key *ecdsa.PrivateKey, hosts []string) (*Authority, error) {
	a := &Authority{key: key, hosts: hosts, now: time.Now, leaves: make(map[string]*tls.Certificate)}
	public, err := key.PublicKey.Bytes()
	if err != nil {
		return nil, err
	}
	id := sha256.Sum256(public)
	// Start in 2020 because a PC's clock may be behind.
	begin := time.Date(2020, 1, 1, 0, 0, 0, 0, time.UTC)
	tmpl := &x509.Certificate{
		SerialNumber: new(big.Int).SetBytes(id[:8]), SubjectKeyId: id[:20],
		// The subject is unique per hub and independent of hosts, so an installed root stays
		// valid for its hosts after more are added.
		Subject:   pkix.Name{CommonName: fmt.Sprintf("tramxa, trang máy chủ tỉnh %X", id[:3])},
		NotBefore: begin, NotAfter: begin.AddDate(rootYears, 0, 0),
		KeyUsage: x509.KeyUsageCertSign, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
		BasicConstraintsValid: true, IsCA: true, MaxPathLenZero: true, PermittedDNSDomainsCritical: true,
	}
	constrain(tmpl, hosts)
	der, err := x509.CreateCertificate(nil, tmpl, tmpl, key.Public(), key)
	if err == nil {
		a.root, err = x509.ParseCertificate(der)
	}
	if err == nil {
		a.leafKey, err = ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	}
	if err != nil {
		return nil, fmt.Errorf("create CA for pages: %w", err)
	}
	return a, nil
}

// constrain restricts c to hosts. If there are no DNS names or no IP addresses, it excludes
// that whole type, because an empty constraint permits everything.
func constrain(c *x509.Certificate, hosts []string) {
	for _, h := range hosts {
		ip := net.ParseIP(h)
		if ip == nil {
			c.PermittedDNSDomains = append(c.PermittedDNSDomains, h)
			continue
		}
		if v4 := ip.To4(); v4 != nil {
			ip = v4
		}
		c.PermittedIPRanges = append(c.PermittedIPRanges, &net.IPNet{IP: ip, Mask: net.CIDRMask(8*len(ip), 8*len(ip))})
	}
	if c.PermittedDNSDomains == nil {
		c.ExcludedDNSDomains = []string{""}
	}
	if c.PermittedIPRanges == nil {
		c.ExcludedIPRanges = []*net.IPNet{{IP: net.IPv4zero.To4(), Mask: net.CIDRMask(0, 32)}, {IP: net.IPv6zero, Mask: net.CIDRMask(0, 128)}}
	}
}

// Root returns the root certificate in DER form.
func (a *Authority) Root() []byte { return a.root.Raw }

// State returns the root's expiry. Leaf certificates are renewed automatically.
func (a *Authority) State() State {
	s := State{Until: a.root.NotAfter, Own: true}
	if time.Now().After(check.WarnFrom(a.root.NotBefore, s.Until)) {
		s.Fault = i18n.Sprintf("Chứng thư gốc chỉ dùng được đến ngày %s. Hãy cài chứng thư khác.", "The root certificate is valid only until %s. Install another certificate.", s.Until.Format("02/01/2006"))
	}
	return s
}

// GetCertificate implements tls.Config.GetCertificate. Each host gets its own certificate,
// because devices with an older root would reject one that also names a newer host.
func (a *Authority) GetCertificate(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
	host := a.requestedHost(hello)
	a.mu.Lock()
	defer a.mu.Unlock()
	now := a.now()
	if c := a.leaves[host]; c != nil && now.After(c.Leaf.NotBefore) && now.Before(c.Leaf.NotBefore.Add(leafRenewAfter)) {
		return c, nil
	}
	c, err := a.issue(host, now)
	if err != nil {
		return nil, err
	}
	a.leaves[host] = c
	return c, nil
}

// requestedHost returns the host that the client wants. Clients send no SNI for an IP address,
// so it falls back to the connection's local address.
func (a *Authority) requestedHost(hello *tls.ClientHelloInfo) string {
	at, _, err := net.SplitHostPort(hello.Conn.LocalAddr().String())
	if err != nil {
		at = ""
	}
	for _, h := range a.hosts {
		if strings.EqualFold(h, hello.ServerName) || hello.ServerName == "" && h == at {
			return h
		}
	}
	for _, h := range a.hosts { // behind NAT
		if hello.ServerName == "" && net.ParseIP(h) != nil {
			return h
		}
	}
	return a.hosts[0]
}

func (a *Authority) issue(host string, now time.Time) (*tls.Certificate, error) {
	serial, err := rand.Int(rand.Reader, new(big.Int).Lsh(big.NewInt(1), 120))
	if err != nil {
		return nil, err
	}
	begin := now.Add(-leafBackdate)
	tmpl := &x509.Certificate{
		SerialNumber: serial, Subject: pkix.Name{CommonName: "tramxa"}, NotBefore: begin, NotAfter: begin.Add(leafLife),
		KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}, BasicConstraintsValid: true,
	}
	if ip := net.ParseIP(host); ip != nil {
		tmpl.IPAddresses = []net.IP{ip}
	} else {
		tmpl.DNSNames = []string{host}
	}
	der, err := x509.CreateCertificate(rand.Reader, tmpl, a.root, a.leafKey.Public(), a.key)
	if err != nil {
		return nil, err
	}
	leaf, err := x509.ParseCertificate(der)
	if err != nil {
		return nil, err
	}
	return &tls.Certificate{Certificate: [][]byte{der}, PrivateKey: a.leafKey, Leaf: leaf}, nil
}
