package enrolment

import (
	"context"
	"crypto/hmac"
	"crypto/tls"
	"errors"

	"tramxa/appliance/lib/runner"
	"tramxa/replication/identity"
)

// An Authorizer decides whether to allow an enrollment request. An Error is sent to the client as is,
// and any other error as ErrBusy.
type Authorizer func(ctx context.Context, k Hello) (Admission, error)

// An Admission holds the shared secret and the action for an enrollment request that was allowed.
type Admission struct {
	Secret        []byte // the shared secret that the client must prove
	EncryptedKeys []byte // sent before the client's proof, so that it can extract the secret
	// Do performs the operation after the client has proved the secret.
	Do func(load []byte) (StationInfo, error)
}

// Serve handles one enrollment request and closes the connection. The error is for logging.
func Serve(ctx context.Context, c *tls.Conn, pin identity.Pin, keep Authorizer) error {
	defer c.Close()
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	defer runner.OnDone(ctx, func() { _ = c.NetConn().Close() })()
	p, err := admit(ctx, c, pin, keep)
	if err == nil {
		return write(c, message{Info: p})
	}
	var why Error
	if !errors.As(err, &why) {
		why = ErrBusy
	}
	_ = write(c, message{Refused: why}) // err is the more useful error
	return err
}

func admit(ctx context.Context, c *tls.Conn, pin identity.Pin, keep Authorizer) (none StationInfo, err error) {
	var k Hello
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
	if err := write(c, message{Pin: pin.String(), Proof: own, Payload: a.EncryptedKeys}); err != nil {
		return none, err
	}
	var request message
	if err := read(c, &request); err != nil {
		return none, err
	}
	if len(a.Secret) == 0 || !hmac.Equal(request.Proof, wanted) {
		return none, ErrProof
	}
	return a.Do(request.Payload)
}
