package identity

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"fmt"
	"math/big"
	"strconv"
	"strings"
	"time"

	"tramxa/appliance/journal"
)

// Certificates contain only a common name, which keeps them to about 240 bytes in every full handshake.

// certLifetime is the nominal validity of certificates. The hub revokes a station's or district's
// key in its state. Stations trust a node's certificate for this long, unless the CA revokes the node.
const certLifetime = 20 * 365 * 24 * time.Hour

// nodePrefix starts the common name in a hub node's certificate. A station's common name is its number.
const nodePrefix = "hub/"

// StationCertificate returns a station's self-signed client certificate; the hub checks the key
// against its state. The dates are fixed and not checked, because a station's clock may be
// wrong.
func StationCertificate(station journal.Station, key ed25519.PrivateKey) (tls.Certificate, error) {
	if station == 0 {
		return tls.Certificate{}, fmt.Errorf("%w: station numbers start at 1", ErrFormat)
	}
	if err := checkKey(key); err != nil {
		return tls.Certificate{}, err
	}
	from := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	name := strconv.FormatUint(uint64(station), 10)
	der, err := sign(name, key.Public().(ed25519.PublicKey), key, from)
	if err != nil {
		return tls.Certificate{}, err
	}
	return certificate(der, key)
}

func sign(name string, pub ed25519.PublicKey, by ed25519.PrivateKey, from time.Time) ([]byte, error) {
	subject := &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: name},
		NotBefore: from, NotAfter: from.Add(certLifetime),
	}
	issuer := subject
	if !pub.Equal(by.Public()) {
		issuer = &x509.Certificate{SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "ca"}}
	}
	return x509.CreateCertificate(rand.Reader, subject, issuer, pub, by)
}

func certificate(der []byte, key ed25519.PrivateKey) (tls.Certificate, error) {
	leaf, err := x509.ParseCertificate(der)
	if err != nil {
		return tls.Certificate{}, fmt.Errorf("%w: %w", ErrFormat, err)
	}
	return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key, Leaf: leaf}, nil
}

func stationOf(leaf *x509.Certificate) (journal.Station, ed25519.PublicKey, error) {
	key, ok := leaf.PublicKey.(ed25519.PublicKey)
	n, err := strconv.ParseUint(leaf.Subject.CommonName, 10, 32)
	if !ok || err != nil || n == 0 || strconv.FormatUint(n, 10) != leaf.Subject.CommonName {
		return 0, nil, fmt.Errorf("%w: not a station's certificate", ErrFormat)
	}
	return journal.Station(n), key, nil
}

func nodeOf(leaf *x509.Certificate) (string, error) {
	id, ok := strings.CutPrefix(leaf.Subject.CommonName, nodePrefix)
	if !ok || !validNodeID(id) {
		return "", fmt.Errorf("%w: not a hub's certificate", ErrFormat)
	}
	return id, nil
}
