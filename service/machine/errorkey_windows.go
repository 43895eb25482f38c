package machine

import (
	"syscall"

	"golang.org/x/sys/windows"
)

// Windows error codes, grouped by the message that a technician sees for them.
var (
	errnoLate        = []syscall.Errno{windows.ERROR_SEM_TIMEOUT, windows.ERROR_TIMEOUT}
	errnoNoDevice    = []syscall.Errno{windows.ERROR_DEV_NOT_EXIST, windows.ERROR_DEVICE_NOT_CONNECTED, windows.ERROR_BAD_UNIT, windows.ERROR_NOT_READY}
	errnoUnsupported = []syscall.Errno{windows.ERROR_INVALID_FUNCTION}
)
