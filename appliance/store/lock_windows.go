package store

import (
	"os"

	"golang.org/x/sys/windows"
)

const errWouldBlock = windows.ERROR_LOCK_VIOLATION

// lockExclusive locks one byte far beyond the contents, so that other processes can still read
// the holder.
func lockExclusive(f *os.File) error {
	at := windows.Overlapped{OffsetHigh: 1}
	return windows.LockFileEx(windows.Handle(f.Fd()),
		windows.LOCKFILE_EXCLUSIVE_LOCK|windows.LOCKFILE_FAIL_IMMEDIATELY, 0, 1, 0, &at)
}

// unlockAndClose closes f, which releases its lock. Child processes do not inherit the handle.
func unlockAndClose(f *os.File) error { return f.Close() }
