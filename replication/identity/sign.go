package identity

import (
	"crypto/ed25519"
	"crypto/x509"
	"fmt"
)

// signContext separates the signatures of Node.Sign from those of TLS handshakes.
const signContext = "tramxa node statement v1\x00"

// Sign returns the node's signature of text, followed by its certificate.
func (n *Node) Sign(text []byte) ([]byte, error) {
	key, ok := n.Cert.PrivateKey.(ed25519.PrivateKey)
	if !ok || len(n.Cert.Certificate) == 0 {
		return nil, fmt.Errorf("%w: the node has no Ed25519 certificate", ErrFormat)
	}
	return append(ed25519.Sign(key, append([]byte(signContext), text...)), n.Cert.Certificate[0]...), nil
}

// VerifySignature reports whether signature is the result of Node.Sign for text on a node of
// this CA. It ignores the certificate's dates.
func (p Pin) VerifySignature(text, signature []byte) bool {
	if len(signature) <= ed25519.SignatureSize || len(signature) > maxFile {
		return false
	}
	leaf, err := x509.ParseCertificate(signature[ed25519.SignatureSize:])
	if err != nil {
		return false
	}
	key, ok := leaf.PublicKey.(ed25519.PublicKey)
	_, err = p.node(leaf)
	return ok && err == nil && ed25519.Verify(key, append([]byte(signContext), text...), signature[:ed25519.SignatureSize])
}
