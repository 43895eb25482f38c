package identity

import "crypto/tls"

// Vouches reports whether the authority has signed the certificate of the node at the other
// end. Dates do not count: the PC that asks has no clock to trust yet.
func (p Pin) Vouches(cs tls.ConnectionState) bool {
	if len(cs.PeerCertificates) != 1 {
		return false
	}
	_, err := p.node(cs.PeerCertificates[0])
	return err == nil
}
