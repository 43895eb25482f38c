package identity

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/base32"
	"encoding/pem"
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"tramxa/appliance/lib/vfs"
)

// Pin is the public key of a hub's CA. Stations use it to authenticate the hub.
type Pin [ed25519.PublicKeySize]byte

const pinPrefix = "txhub1-"

func pinText() *base32.Encoding { return base32.StdEncoding.WithPadding(base32.NoPadding) }

// String returns the pin as written in configuration files: "txhub1-" and 52 lower-case letters
// and digits.
func (p Pin) String() string { return pinPrefix + strings.ToLower(pinText().EncodeToString(p[:])) }

// ParsePin parses the output of Pin.String.
func ParsePin(s string) (Pin, error) {
	var p Pin
	text, ok := strings.CutPrefix(s, pinPrefix)
	b, err := pinText().DecodeString(strings.ToUpper(text))
	if !ok || err != nil || len(b) != len(p) || Pin(b).String() != s {
		return Pin{}, fmt.Errorf("%w: a hub pin is %q and 52 letters and digits", ErrFormat, pinPrefix)
	}
	return Pin(b), nil
}

// CA is the certificate authority of one hub. It signs node certificates, and documents that
// stations verify with the pin.
type CA struct {
	key     ed25519.PrivateKey
	revoked Revocations
}

// CreateCA generates a CA and saves its key in a new file.
func CreateCA(path string) (*CA, error) {
	key, err := CreateKey(path)
	if err != nil {
		return nil, err
	}
	return NewCA(key), nil
}

// LoadCA loads a CA from a file written by CreateCA, and the revocations next to it.
func LoadCA(path string) (*CA, error) {
	key, err := LoadKey(path)
	if err != nil {
		return nil, err
	}
	c := NewCA(key)
	if c.revoked, err = c.Pin().ReadRevocations(vfs.OS, path+RevokedSuffix); err != nil {
		return nil, fmt.Errorf("%w; replace the file with a node's %s, or remove it", err, RevokedFile)
	}
	return c, nil
}

// NewCA returns the CA with the given key, for example one from a backup.
func NewCA(key ed25519.PrivateKey) *CA { return &CA{key: key} }

// Pin returns the CA's public key.
func (c *CA) Pin() Pin { return Pin(c.key.Public().(ed25519.PublicKey)) }

// Sign signs text, which must begin with a label for its purpose so that it cannot be mistaken
// for a certificate.
func (c *CA) Sign(text []byte) []byte { return ed25519.Sign(c.key, text) }

// Node is one server of a hub with its certificate.
type Node struct {
	ID   string
	Pin  Pin
	Cert tls.Certificate
}

const (
	nodeKeyFile  = "node.key"
	nodeCertFile = "node.crt"
	pinFile      = "hub.pin"
)

var nodeIDs = regexp.MustCompile(`^[a-z0-9][a-z0-9.-]{0,31}$`)

func validNodeID(id string) bool { return nodeIDs.MatchString(id) }

// CreateNode writes the key and certificate of node id, the CA's public key and the PageKey to dir,
// which must exist. now is the certificate's NotBefore.
func (c *CA) CreateNode(dir, id string, now time.Time) (*Node, error) {
	if err := c.CheckNodeID(id); err != nil {
		return nil, err
	}
	pub, key, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		return nil, err
	}
	der, err := sign(nodePrefix+id, pub, c.key, now.UTC())
	if err != nil {
		return nil, fmt.Errorf("node %s: %w", id, err)
	}
	if err := SaveKey(filepath.Join(dir, nodeKeyFile), key); err != nil {
		return nil, err
	}
	text := pem.EncodeToMemory(&pem.Block{Type: pemCert, Bytes: der})
	if err := writeNew(filepath.Join(dir, nodeCertFile), text, 0o644); err != nil {
		return nil, err
	}
	if err := writeNew(filepath.Join(dir, pinFile), []byte(c.Pin().String()+"\n"), 0o644); err != nil {
		return nil, err
	}
	if len(c.revoked) > 0 {
		if err := c.revoked.Write(vfs.OS, filepath.Join(dir, RevokedFile)); err != nil {
			return nil, err
		}
	}
	if err := c.SavePageKey(dir); err != nil {
		return nil, err
	}
	return LoadNode(dir)
}

// LoadNode loads the files written by CreateNode and checks that they match each other.
func LoadNode(dir string) (*Node, error) {
	key, err := LoadKey(filepath.Join(dir, nodeKeyFile))
	if err != nil {
		return nil, err
	}
	der, err := readPEM(filepath.Join(dir, nodeCertFile), pemCert)
	if err != nil {
		return nil, err
	}
	text, err := vfs.ReadFile(vfs.OS, filepath.Join(dir, pinFile), maxFile)
	if err != nil {
		return nil, err
	}
	pin, err := ParsePin(strings.TrimSpace(string(text)))
	if err != nil {
		return nil, err
	}
	cert, err := certificate(der, key)
	if err != nil {
		return nil, err
	}
	id, err := pin.issued(cert.Leaf)
	if err != nil {
		return nil, err
	}
	if !key.Public().(ed25519.PublicKey).Equal(cert.Leaf.PublicKey) {
		return nil, fmt.Errorf("%w: %s and %s do not match", ErrFormat, nodeKeyFile, nodeCertFile)
	}
	return &Node{ID: id, Pin: pin, Cert: cert}, nil
}

// node checks that leaf is signed by the CA and not revoked, and returns the node's ID.
func (p Pin) node(leaf *x509.Certificate) (string, error) {
	id, err := p.issued(leaf)
	if err == nil && p.refuses(id, nil) {
		return "", ErrRevoked
	}
	return id, err
}

// issued is like node, but ignores revocations.
func (p Pin) issued(leaf *x509.Certificate) (string, error) {
	if leaf.SignatureAlgorithm != x509.PureEd25519 || !ed25519.Verify(p[:], leaf.RawTBSCertificate, leaf.Signature) {
		return "", ErrUntrustedHub
	}
	return nodeOf(leaf)
}
