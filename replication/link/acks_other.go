//go:build !linux

package link

import "syscall"

// DelayACKs does nothing. It changes a default of Linux.
func DelayACKs(_, _ string, _ syscall.RawConn) error { return nil }
