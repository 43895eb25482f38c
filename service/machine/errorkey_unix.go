//go:build !windows

package machine

import "syscall"

// Unix error numbers, grouped by the message that a technician sees for them.
var (
	errnoLate        = []syscall.Errno{syscall.ETIMEDOUT}
	errnoNoDevice    = []syscall.Errno{syscall.ENXIO, syscall.ENODEV}
	errnoUnsupported = []syscall.Errno{syscall.ENOTTY}
)
