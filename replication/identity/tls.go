package identity

import (
	"crypto/ed25519"
	"crypto/tls"
	"errors"
	"fmt"

	"tramxa/appliance/journal"
)

// Errors of a handshake.
var (
	ErrUntrustedHub   = errors.New("certificate is not signed by the hub this station knows")
	ErrUnknownStation = errors.New("station is not known to this hub by this key")
)

// KeyChecker reports whether key is a registered key of station. It is called in every handshake,
// including resumed ones, and must not block.
type KeyChecker func(station journal.Station, key ed25519.PublicKey) bool

// ServerTLS returns a hub node's TLS configuration for links. Session state is held in this
// process, so that tickets are small. It also admits district servers, for which PeerStation fails.
func ServerTLS(node *Node, known KeyChecker) *tls.Config {
	return serverTLS(node.Cert, func(cs tls.ConnectionState) error {
		if _, _, err := node.Pin.PeerDistrict(cs); err == nil {
			return nil
		}
		station, key, err := PeerStation(cs)
		if err != nil {
			return err
		}
		if !known(station, key) {
			return fmt.Errorf("%w: station %d", ErrUnknownStation, station)
		}
		return nil
	})
}

func serverTLS(cert tls.Certificate, verify func(tls.ConnectionState) error) *tls.Config {
	sessions := newTickets(maxTickets)
	return &tls.Config{
		MinVersion:       tls.VersionTLS13,
		Certificates:     []tls.Certificate{cert},
		ClientAuth:       tls.RequireAnyClientCert,
		WrapSession:      sessions.wrap,
		UnwrapSession:    sessions.unwrap,
		VerifyConnection: verify,
	}
}

// PeerStation returns the number and key of the station at the other end of an established connection.
func PeerStation(cs tls.ConnectionState) (journal.Station, ed25519.PublicKey, error) {
	if len(cs.PeerCertificates) != 1 {
		return 0, nil, fmt.Errorf("%w: the peer must present exactly one certificate", ErrFormat)
	}
	return stationOf(cs.PeerCertificates[0])
}

// ClientOptions configure ClientTLS.
type ClientOptions struct {
	Station journal.Station
	Key     ed25519.PrivateKey
	Pin     Pin
	Clock   Clock
	// Metered omits the post-quantum key share, which saves 2.5 kB per connection. Recorded
	// traffic could then be decrypted by a future quantum computer.
	Metered  bool
	Sessions *SessionCache // nil: a cache private to the returned configuration
}

// ClientTLS returns a station's TLS configuration for links. It authenticates the server by the
// pinned CA, and neither sends nor checks a host name.
func ClientTLS(o ClientOptions) (*tls.Config, error) {
	leaf, err := StationCertificate(o.Station, o.Key)
	if err != nil {
		return nil, err
	}
	return clientTLS(leaf, o), nil
}

func clientTLS(leaf tls.Certificate, o ClientOptions) *tls.Config {
	c := &tls.Config{
		MinVersion:         tls.VersionTLS13,
		Certificates:       []tls.Certificate{leaf},
		InsecureSkipVerify: true, // names and roots are not used; VerifyConnection checks the pinned authority
		VerifyConnection: func(cs tls.ConnectionState) error {
			_, err := o.Pin.verify(cs, o.Clock)
			return err
		},
		ClientSessionCache: tls.NewLRUClientSessionCache(4),
	}
	if o.Sessions != nil {
		c.ClientSessionCache = o.Sessions
	}
	if o.Metered {
		c.CurvePreferences = []tls.CurveID{tls.X25519}
	}
	return c
}

// PeerTLS returns the TLS configuration for connections between hub nodes, as both client and
// server. allowed reports whether to accept a node ID; if nil, every node of the CA is
// accepted.
func PeerTLS(node *Node, clock Clock, allowed func(id string) bool) *tls.Config {
	return &tls.Config{
		MinVersion:             tls.VersionTLS13,
		Certificates:           []tls.Certificate{node.Cert},
		ClientAuth:             tls.RequireAnyClientCert,
		InsecureSkipVerify:     true, // VerifyConnection checks the authority
		SessionTicketsDisabled: true,
		VerifyConnection: func(cs tls.ConnectionState) error {
			id, err := node.Pin.verify(cs, clock)
			if err == nil && allowed != nil && !allowed(id) {
				err = fmt.Errorf("%w: node %s", ErrUntrustedHub, id)
			}
			return err
		},
	}
}

func (p Pin) verify(cs tls.ConnectionState, clock Clock) (string, error) {
	if len(cs.PeerCertificates) != 1 {
		return "", fmt.Errorf("%w: the peer must present exactly one certificate", ErrFormat)
	}
	leaf := cs.PeerCertificates[0]
	id, err := p.node(leaf)
	if err != nil {
		return "", err
	}
	return id, clock.check(leaf)
}

// PeerNodeID returns the ID of the node at the other end of an established connection made with
// PeerTLS or ClientTLS.
func PeerNodeID(cs tls.ConnectionState) (string, error) {
	if len(cs.PeerCertificates) == 1 {
		return nodeOf(cs.PeerCertificates[0])
	}
	return "", fmt.Errorf("%w: the peer must present exactly one certificate", ErrFormat)
}

// HasSignedPeer reports whether the CA has signed the peer's node certificate. It ignores the
// dates, because an enrolling PC has no trusted clock yet.
func (p Pin) HasSignedPeer(cs tls.ConnectionState) bool {
	if len(cs.PeerCertificates) != 1 {
		return false
	}
	_, err := p.node(cs.PeerCertificates[0])
	return err == nil
}
