package enrolment

import (
	"context"
	"crypto/hmac"
	"crypto/tls"
	"errors"

	"tramxa/replication/identity"
)

// Keeper decides about a knock. A Refusal is told to the PC, any other error as ErrBusy.
type Keeper func(ctx context.Context, k Knock) (Admission, error)

// Admission is how a visit goes on.
type Admission struct {
	Secret []byte // that the PC must prove
	Sealed []byte // keys that it gets before, to find the secret in them
	// Do is called once the PC has proved the secret.
	Do func(load []byte) (Particulars, error)
}

// Serve answers one visit and closes the connection. The error is for the log.
func Serve(ctx context.Context, c *tls.Conn, pin identity.Pin, keep Keeper) error {
	defer c.Close()
	ctx, cancel := context.WithTimeout(ctx, visitTime)
	defer cancel()
	defer context.AfterFunc(ctx, func() { _ = c.NetConn().Close() })()
	p, err := admit(ctx, c, pin, keep)
	if err == nil {
		return write(c, message{Particulars: p})
	}
	var why Refusal
	if !errors.As(err, &why) {
		why = ErrBusy
	}
	_ = write(c, message{Refused: why}) // the first error is the one to tell
	return err
}

func admit(ctx context.Context, c *tls.Conn, pin identity.Pin, keep Keeper) (none Particulars, err error) {
	var k Knock
	if err := read(c, &k); err != nil {
		return none, err
	}
	a, err := keep(ctx, k)
	if err != nil {
		return none, err
	}
	own, wanted, err := proofs(c, a.Secret, pin)
	if err != nil {
		return none, err
	}
	if err := write(c, message{Pin: pin.String(), Proof: own, Load: a.Sealed}); err != nil {
		return none, err
	}
	var request message
	if err := read(c, &request); err != nil {
		return none, err
	}
	if len(a.Secret) == 0 || !hmac.Equal(request.Proof, wanted) {
		return none, ErrProof
	}
	return a.Do(request.Load)
}
