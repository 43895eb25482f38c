package enrolment

import (
	"context"
	"crypto/hmac"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"slices"

	"tramxa/appliance/journal"
	"tramxa/replication/identity"
	"tramxa/replication/link"
)

// Lookup returns the details of the invitation's station without using the invitation.
func (i Invitation) Look(ctx context.Context) (Particulars, error) { return i.visit(ctx, Look, nil) }

// Join uses the invitation to register a station. The same station may repeat the call.
func (i Invitation) Join(ctx context.Context, r identity.Registration) (Particulars, error) {
	b, err := r.Marshal()
	if err != nil {
		return Particulars{}, err
	}
	return i.visit(ctx, Join, b)
}

func (i Invitation) visit(ctx context.Context, e Errand, load []byte) (Particulars, error) {
	pc := PC{Hub: i.Hub, Pin: i.Pin, Station: i.Station}
	return pc.visit(ctx, e, load, func(pin identity.Pin, _ []byte) ([]byte, error) { return i.Key(pin) })
}

// Client makes enrollment requests for an existing station.
type PC struct {
	Hub     []string
	Pin     string // "": not known
	Station journal.Station
	Install []byte
	NetDial func(ctx context.Context, network, addr string) (net.Conn, error) // nil: net.Dialer
}

// StoreKeys uploads the station's encrypted keys, replacing any earlier ones.
func (pc PC) Deposit(ctx context.Context, secret journal.Secret, sealed []byte) error {
	_, err := pc.visit(ctx, Deposit, sealed, func(identity.Pin, []byte) ([]byte, error) { return secret[:], nil })
	return err
}

// Recover downloads the station's encrypted keys and passes them to open, which must return the
// epoch's secret. An error from open is wrapped in ErrProof.
func (pc PC) Return(ctx context.Context, open func(sealed []byte) (journal.Secret, error)) (Particulars, error) {
	return pc.visit(ctx, Return, nil, func(_ identity.Pin, sealed []byte) ([]byte, error) {
		secret, err := open(sealed)
		return secret[:], err
	})
}

// secretFunc derives the shared secret from the hub's greeting.
type secretOf func(pin identity.Pin, sealed []byte) ([]byte, error)

// request tries each node in turn, because a lagging node may refuse what another allows. It
// returns the most informative Error. The address that succeeded comes first in
// StationInfo.Hub.
func (pc PC) visit(ctx context.Context, e Errand, load []byte, secret secretOf) (Particulars, error) {
	var failed error = ErrAddress
	for _, addr := range pc.Hub {
		p, err := pc.visitNode(ctx, addr, e, load, secret)
		if err == nil {
			p.Hub = append([]string{addr}, slices.DeleteFunc(p.Hub, func(a string) bool { return a == addr })...)
			return p, nil
		}
		if !errors.As(err, new(Refusal)) {
			err = fmt.Errorf("%w: %w", ErrNobody, err)
		}
		if errors.Is(failed, ErrAddress) || errors.Is(failed, ErrNobody) || errors.Is(err, ErrBusy) {
			failed = err
		}
	}
	return Particulars{}, failed
}

func (pc PC) visitNode(ctx context.Context, addr string, e Errand, load []byte, secret secretOf) (none Particulars, err error) {
	ctx, cancel := context.WithTimeout(ctx, visitTime)
	defer cancel()
	c, err := link.DialGate(ctx, pc.NetDial, addr)
	if err != nil {
		return none, err
	}
	defer c.Close()
	defer context.AfterFunc(ctx, func() { _ = c.NetConn().Close() })()
	if c.ConnectionState().NegotiatedProtocol != link.GateProtocol {
		return none, ErrOld
	}
	k := Knock{Errand: e, Station: pc.Station}
	if pc.Install != nil {
		k.Install = installMark(pc.Install)
	}
	greeting, err := ask(c, k)
	if err != nil {
		return none, err
	}
	proof, err := pc.believe(c, greeting, secret)
	if err != nil {
		return none, err
	}
	answer, err := ask(c, message{Proof: proof, Load: load})
	answer.Particulars.Pin = greeting.Pin
	return answer.Particulars, err
}

// verifyHub verifies the hub's greeting and returns the client's own proof.
func (pc PC) believe(c *tls.Conn, greeting message, secret secretOf) ([]byte, error) {
	pin, err := identity.ParsePin(greeting.Pin)
	if err != nil || pc.Pin != "" && pc.Pin != greeting.Pin || !pin.Vouches(c.ConnectionState()) {
		return nil, ErrProof
	}
	key, err := secret(pin, greeting.Load)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrProof, err)
	}
	wanted, own, err := proofs(c, key, pin)
	if err != nil || !hmac.Equal(greeting.Proof, wanted) {
		return nil, ErrProof
	}
	return own, nil
}

func ask(c *tls.Conn, v any) (m message, err error) {
	if err = write(c, v); err == nil {
		err = read(c, &m)
	}
	if err == nil && m.Refused != "" {
		err = m.Refused
	}
	return m, err
}
