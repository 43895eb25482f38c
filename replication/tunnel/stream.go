package tunnel

import (
	"context"
	"errors"
	"io"
	"net"
	"sync"
	"time"
)

// drainTimeout is how long Pipe still delivers what a connection sent before it stopped accepting data.
const drainTimeout = 5 * time.Second

// Pipe copies between a and b until either ends or ctx is done, and closes both. It first delivers what
// the ending side has sent, such as a TLS alert.
func Pipe(ctx context.Context, a, b net.Conn) {
	closeBoth := func() { a.Close(); b.Close() }
	defer closeBoth()
	defer context.AfterFunc(ctx, closeBoth)()
	forward := func(dst, src net.Conn) {
		for buf := make([]byte, 17<<10); ; { // a TLS record fits
			n, err := src.Read(buf)
			if n > 0 {
				if _, err := dst.Write(buf[:n]); err != nil {
					time.AfterFunc(drainTimeout, closeBoth)
					return
				}
			}
			if err != nil {
				closeBoth()
				return
			}
		}
	}
	var wg sync.WaitGroup
	wg.Go(func() { forward(a, b) })
	forward(b, a)
	wg.Wait()
}

// A stream is the user's end of a wrapped connection. It is a net.Pipe, because net/http and crypto/tls
// need deadlines that leave the connection usable.
type stream struct {
	net.Conn
	remote address
}

// newStream returns a stream, and the end that the wrapping reads and writes.
func newStream(remote string) (user, carrier net.Conn) {
	user, carrier = net.Pipe()
	return stream{user, address(remote)}, carrier
}

func (s stream) RemoteAddr() net.Addr { return s.remote }

func (s stream) Read(b []byte) (int, error) {
	n, err := s.Conn.Read(b)
	return n, closedError("read", err)
}

func (s stream) Write(b []byte) (int, error) {
	n, err := s.Conn.Write(b)
	return n, closedError("write", err)
}

// closedError turns the error of a closed pipe into that of a closed socket.
func closedError(op string, err error) error {
	if errors.Is(err, io.ErrClosedPipe) {
		return &net.OpError{Op: op, Net: "tunnel", Err: net.ErrClosed}
	}
	return err
}

type address string

func (address) Network() string  { return "tunnel" }
func (a address) String() string { return string(a) }
