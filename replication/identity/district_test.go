package identity

import (
	"crypto/ed25519"
	"crypto/tls"
	"crypto/x509"
	"path/filepath"
	"testing"
	"time"
)

// TestDistrictIsNoHub presents a district's certificates, together and alone, to every check of a hub node
// or a station. A district has no key for its node's certificate.
func TestDistrictIsNoHub(t *testing.T) {
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	newNode := func() *Node {
		dir := t.TempDir()
		ca, err := CreateCA(filepath.Join(dir, "ca.key"))
		check(err)
		node, err := ca.CreateNode(dir, "n1", time.Now())
		check(err)
		return node
	}
	peer := func(chain ...[]byte) (cs tls.ConnectionState) {
		for _, der := range chain {
			c, err := x509.ParseCertificate(der)
			check(err)
			cs.PeerCertificates = append(cs.PeerCertificates, c)
		}
		return cs
	}
	node, other := newNode(), newNode()
	public, key, err := ed25519.GenerateKey(nil)
	check(err)
	chain, err := node.CertifyDistrict(3, public, time.Now())
	check(err)
	cert, id, err := node.Pin.DistrictCertificate(chain, key)
	if err != nil || id != 3 || cert.Leaf.Subject.CommonName != "district/3" {
		t.Fatal(id, err)
	}

	station, err := ClientTLS(ClientOptions{Station: 7, Key: key, Pin: node.Pin})
	check(err)
	for _, cs := range []tls.ConnectionState{peer(chain...), peer(chain[0])} {
		_, _, notStation := PeerStation(cs)
		if station.VerifyConnection(cs) == nil || PeerTLS(node, Clock{}, nil).VerifyConnection(cs) == nil || node.Pin.HasSignedPeer(cs) || notStation == nil {
			t.Errorf("%d of a district's certificates pass for a node or a station", len(cs.PeerCertificates))
		}
	}
	signature, err := (&Node{Cert: cert}).Sign([]byte("notice"))
	if err != nil || node.Pin.VerifySignature([]byte("notice"), signature) {
		t.Errorf("a district signs as a node (%v)", err)
	}

	minted, err := sign(districtPrefix+"4", other.Cert.Leaf.PublicKey.(ed25519.PublicKey), key, time.Now())
	check(err)
	foreign, err := other.CertifyDistrict(3, public, time.Now())
	check(err)
	for name, cs := range map[string]tls.ConnectionState{"a district's issue": peer(minted, chain[0]), "another hub's district": peer(foreign...),
		"another node's signature": peer(foreign[0], chain[1]), "a node": peer(chain[1]), "a node twice": peer(chain[1], chain[1])} {
		if _, _, err := node.Pin.PeerDistrict(cs); err == nil {
			t.Errorf("%s passes for a district", name)
		}
	}
}
