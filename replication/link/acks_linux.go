package link

import "syscall"

// DelayACKs makes a socket send its acknowledgments together with its data. Linux otherwise starts a
// connection with bare ones, a quarter of the packets of a short contact. It is a Control function for
// net.Dialer, and never fails.
func DelayACKs(_, _ string, c syscall.RawConn) error {
	_ = c.Control(func(fd uintptr) { // a failure only costs a few bytes
		_ = syscall.SetsockoptInt(int(fd), syscall.IPPROTO_TCP, syscall.TCP_QUICKACK, 0)
	})
	return nil
}
