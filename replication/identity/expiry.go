package identity

import (
	"crypto/x509"
	"errors"
	"fmt"
	"time"
)

// ErrExpired means that a certificate has expired according to the trusted time.
var ErrExpired = errors.New("certificate has expired")

// Clock provides the time for checking certificate expiry. The zero value trusts the system clock.
type Clock struct {
	Now   func() (wall time.Time, trusted bool) // nil: time.Now, trusted
	Floor func() time.Time                      // last time known to be good; nil: none
}

// maxClockJump is how far a clock may be ahead of the last trusted time and still be trusted.
const maxClockJump = 15 * 365 * 24 * time.Hour

// check compares leaf's expiry with the latest of now, the last trusted time and NotBefore. It ignores
// a clock that is untrusted or implausibly far ahead, so that a dead clock battery does not lock a
// station out. NotBefore is never enforced, because a station's time may be behind.
func (c Clock) check(leaf *x509.Certificate) error {
	at := leaf.NotBefore
	wall, trusted := time.Now(), true
	if c.Now != nil {
		wall, trusted = c.Now()
	}
	if c.Floor != nil {
		// A mistyped year must not keep the station from the hub that would correct it.
		floor := c.Floor()
		if mistyped := wall.After(at) && floor.Sub(wall) > maxClockJump; floor.After(at) && !mistyped {
			at = floor
		}
	}
	if trusted && wall.After(at) && wall.Sub(at) < maxClockJump {
		at = wall
	}
	if at.After(leaf.NotAfter) {
		return fmt.Errorf("%w on %s", ErrExpired, leaf.NotAfter.Format(time.DateOnly))
	}
	return nil
}
