package identity

import "crypto/tls"

// SignedPeer reports whether the CA has signed the peer's node certificate. It ignores the
// dates, because an enrolling PC has no trusted clock yet.
func (p Pin) SignedPeer(cs tls.ConnectionState) bool {
	if len(cs.PeerCertificates) != 1 {
		return false
	}
	_, err := p.node(cs.PeerCertificates[0])
	return err == nil
}
