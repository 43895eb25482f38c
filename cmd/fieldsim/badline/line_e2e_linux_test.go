//go:build e2e

package badline

import (
	"errors"
	"net"
	"os"
	"syscall"
	"testing"
	"time"
)

func TestSilentAndResetCuts(t *testing.T) {
	for _, silent := range []bool{false, true} {
		l := open(t, Quality{Up: 300 * time.Millisecond, Dark: 100 * time.Millisecond, Silent: silent})
		address := echo(t, l)
		c := between(t, l, address)
		defer c.Close()
		want, wait := error(syscall.ECONNRESET), time.Minute
		if silent {
			want, wait = os.ErrDeadlineExceeded, time.Second
		}
		if err := c.SetReadDeadline(time.Now().Add(wait)); err != nil {
			t.Fatal(err)
		}
		if _, err := c.Read(make([]byte, 1)); !errors.Is(err, want) {
			t.Errorf("silent %v: %v", silent, err)
		}
		between(t, l, address).Close()
	}
}

// between dials until a connection succeeds between two cuts.
func between(t *testing.T, l *Line, address string) net.Conn {
	t.Helper()
	for try := 1; ; try++ {
		c, err := l.Station.Dial(t.Context(), "tcp", address)
		if err == nil {
			return c
		}
		if try == 20 {
			t.Fatal(err)
		}
	}
}
