package staff

import (
	"context"
	"crypto/rand"
	"encoding/base32"
	"errors"
	"fmt"
	"net/url"
	"strings"
	"time"

	"github.com/pquerna/otp/hotp"

	"tramxa/appliance/auth"
	"tramxa/replication/docstore"
)

// The second factor is TOTP (RFC 6238) with the usual parameters: SHA-1, six digits, 30 seconds.
const (
	keySize     = 20
	stepSeconds = 30
)

// ErrCodeUsed means that a valid TOTP code has already been used. It wraps auth.ErrBadCredentials.
var ErrCodeUsed = fmt.Errorf("%w: the one-time code was used before", auth.ErrBadCredentials)

// NewTOTPKey returns a random TOTP key in base32.
func NewTOTPKey() string {
	key := make([]byte, keySize)
	_, _ = rand.Read(key) // never fails
	return base32.StdEncoding.EncodeToString(key)
}

// IsTOTPKey reports whether key has the format that NewTOTPKey produces.
func IsTOTPKey(key string) bool {
	b, err := base32.StdEncoding.DecodeString(key)
	return err == nil && len(b) == keySize && base32.StdEncoding.EncodeToString(b) == key
}

// TOTPKeyURL returns the otpauth URL that an authenticator app reads from a QR code.
func TOTPKeyURL(login, key string) string {
	return "otpauth://totp/tramxa:" + url.PathEscape(login) + "?secret=" + key + "&issuer=tramxa"
}

// stepOf returns the 30-second step for which a TOTP code is valid. The phone's clock may be a step off.
func stepOf(key, code string, now time.Time) (int64, bool) {
	code = strings.Join(strings.Fields(code), "")
	at := now.Unix() / stepSeconds
	for step := at + 1; step >= at-1; step-- {
		if hotp.Validate(code, uint64(step), key) {
			return step, true
		}
	}
	return 0, false
}

// stepOf checks a TOTP code against the hub's time and against the system clock. They differ while the
// node distrusts its clock, and the operator must be able to log in whichever is right.
func (o *Service) stepOf(key, code string) (int64, bool) {
	if step, ok := stepOf(key, code, o.now()); ok {
		return step, true
	}
	return stepOf(key, code, time.Now())
}

// EnrollTOTP sets the actor's own TOTP key after verifying the password and a code. It ends the actor's
// sessions and returns a new session token. Only ResetCredentials removes a key, and the user must then
// enroll again.
func (o *Service) EnrollTOTP(ctx context.Context, by Actor, password, key, code string) (token string, err error) {
	step, ok := o.stepOf(key, code)
	if !ok || !IsTOTPKey(key) {
		return "", ErrCode
	}
	return o.changeOwn(ctx, by, password, func(a *Account) (string, error) {
		if a.Factor != "" {
			return "", ErrSelf
		}
		a.Factor, a.MustFactor = key, true
		return "operator.factor", nil
	}, usedCodes.Set(by.Login, step))
}

// consumeCode verifies a TOTP code and marks it as used on all nodes. narrow is true if it
// could be marked only on this node.
func (o *Service) consumeCode(ctx context.Context, a Account, code string) (narrow bool, err error) {
	step, ok := o.stepOf(a.Factor, code)
	if !ok {
		return false, auth.ErrBadCredentials
	}
	decide := func(v docstore.Reader) ([]docstore.Edit, error) {
		d, err := usedCodes.Get(v, a.Login)
		if err == nil && step <= d.Value {
			err = ErrCodeUsed
		}
		d.Value = step
		return []docstore.Edit{usedCodes.Put(d)}, err
	}
	if err := o.store.ViewDocuments(func(v docstore.Reader) error { _, err := decide(v); return err }); err != nil {
		return false, err
	}
	if !o.firstHere(a.Factor, step) {
		return false, ErrCodeUsed
	}
	if !o.hasLeader() {
		return true, nil
	}
	ctx, cancel := context.WithTimeout(ctx, 2*logTimeout) // other logins wait meanwhile
	defer cancel()
	if err = docstore.Update(ctx, o.store, decide); errors.Is(err, ErrCodeUsed) {
		return false, err
	}
	return err != nil, nil
}

func (o *Service) firstHere(key string, step int64) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	last := o.steps[key]
	o.steps[key] = max(last, step)
	return step > last
}
