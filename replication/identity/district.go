package identity

import (
	"crypto/ed25519"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"
)

// A district server presents two certificates: its own, with the common name "district/<id>", and that of
// the hub node that signed it. A node signs because the CA's key is stored offline. No version accepts
// such a chain as a hub node, which must present one certificate, signed by the CA and named "hub/<id>".
const districtPrefix = "district/"

// District is the number of a district server in its province. Numbers start at 1.
type District uint32

// ErrUntrustedDistrict means that a peer is not a district server of the pinned hub.
var ErrUntrustedDistrict = errors.New("certificate is not that of a district server of this province")

// CertifyDistrict returns the certificate chain for a district's key.
func (n *Node) CertifyDistrict(id District, key ed25519.PublicKey, now time.Time) ([][]byte, error) {
	signer, ok := n.Cert.PrivateKey.(ed25519.PrivateKey)
	if !ok || id == 0 || len(key) != ed25519.PublicKeySize {
		return nil, fmt.Errorf("%w: a district needs a number and an Ed25519 key", ErrFormat)
	}
	der, err := sign(districtPrefix+strconv.FormatUint(uint64(id), 10), key, signer, now.UTC())
	return [][]byte{der, n.Cert.Certificate[0]}, err
}

// DistrictCertificate verifies the result of CertifyDistrict and combines it with the district's key.
func (p Pin) DistrictCertificate(chain [][]byte, key ed25519.PrivateKey) (tls.Certificate, District, error) {
	if err := checkKey(key); err != nil {
		return tls.Certificate{}, 0, err
	}
	var cs tls.ConnectionState
	for _, der := range chain {
		c, err := x509.ParseCertificate(der)
		if err != nil {
			return tls.Certificate{}, 0, fmt.Errorf("%w: %w", ErrFormat, err)
		}
		cs.PeerCertificates = append(cs.PeerCertificates, c)
	}
	id, public, err := p.PeerDistrict(cs)
	if err != nil {
		return tls.Certificate{}, 0, err
	}
	if !public.Equal(key.Public()) {
		return tls.Certificate{}, 0, fmt.Errorf("%w: the district's key and certificate do not match", ErrFormat)
	}
	return tls.Certificate{Certificate: chain, PrivateKey: key, Leaf: cs.PeerCertificates[0]}, id, nil
}

// PeerDistrict returns the number and key of the district server at the other end of a connection. It
// ignores the certificates' dates. The hub revokes a district by removing its key from the state.
func (p Pin) PeerDistrict(cs tls.ConnectionState) (District, ed25519.PublicKey, error) {
	if len(cs.PeerCertificates) != 2 {
		return 0, nil, ErrUntrustedDistrict
	}
	leaf, node := cs.PeerCertificates[0], cs.PeerCertificates[1]
	signer, ok := node.PublicKey.(ed25519.PublicKey)
	name, err := p.issued(node)
	if err != nil || !ok || !ed25519.Verify(signer, leaf.RawTBSCertificate, leaf.Signature) {
		return 0, nil, ErrUntrustedDistrict
	}
	key, ok := leaf.PublicKey.(ed25519.PublicKey)
	id := ClaimedDistrict(cs)
	if !ok || id == 0 || p.refuses(name, key) {
		return 0, nil, ErrUntrustedDistrict
	}
	return id, key, nil
}

// ClaimedDistrict returns the number in the peer's certificate if that names a district, and otherwise 0.
// It verifies nothing.
func ClaimedDistrict(cs tls.ConnectionState) District {
	if len(cs.PeerCertificates) == 0 {
		return 0
	}
	number, named := strings.CutPrefix(cs.PeerCertificates[0].Subject.CommonName, districtPrefix)
	id, err := strconv.ParseUint(number, 10, 32)
	if !named || err != nil {
		return 0
	}
	return District(id)
}

// DistrictServerTLS returns a district server's TLS configuration for its stations. It accepts any
// station's certificate, so that a stranger can be told why it is refused. The server must check the
// result of PeerStation in every request.
func DistrictServerTLS(cert tls.Certificate) *tls.Config {
	return serverTLS(cert, func(cs tls.ConnectionState) error {
		_, _, err := PeerStation(cs)
		return err
	})
}

// DistrictClientTLS is like ClientTLS for a station's connections to a district server of the pinned hub.
func DistrictClientTLS(o ClientOptions) (*tls.Config, error) {
	c, err := ClientTLS(o)
	if err != nil {
		return nil, err
	}
	c.VerifyConnection = func(cs tls.ConnectionState) error {
		_, _, err := o.Pin.PeerDistrict(cs)
		return err
	}
	return c, nil
}

// UplinkTLS is like ClientTLS for a district server's connections to the hub. It ignores o.Station and o.Key.
func UplinkTLS(cert tls.Certificate, o ClientOptions) *tls.Config { return clientTLS(cert, o) }
