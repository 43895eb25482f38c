package vfs

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"
)

func TestRetry(t *testing.T) {
	errHeld, errOther := errors.New("sharing violation"), errors.New("no such file")
	held := func(err error) bool { return errors.Is(err, errHeld) }
	for _, c := range []struct {
		name    string
		free    time.Duration // when the file is released
		then    error         // the result after that
		want    error
		atLeast time.Duration
		atMost  time.Duration
	}{
		{"free", 0, nil, nil, 0, 0},
		{"held a moment", 20 * time.Millisecond, nil, nil, 20 * time.Millisecond, 100 * time.Millisecond},
		{"held for seconds", 3 * time.Second, nil, nil, 3 * time.Second, 3300 * time.Millisecond},
		{"held for ever", time.Hour, nil, errHeld, retryTimeout, retryTimeout + time.Second},
		{"another error", 0, errOther, errOther, 0, 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			err := retry(held, func() error {
				if time.Since(began) < c.free {
					return errHeld
				}
				return c.then
			})
			if took := time.Since(began); !errors.Is(err, c.want) || (err == nil) != (c.want == nil) || took < c.atLeast || took > c.atMost {
				t.Errorf("%s: %v after %v", c.name, err, took)
			}
		})
	}
}
