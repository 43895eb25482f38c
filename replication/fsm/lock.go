package fsm

import (
	"errors"
	"fmt"
	"os"
	"runtime"

	"tramxa/appliance/lib/filelock"
	"tramxa/appliance/lib/vfs"
)

// ownLock is true where lockDatabase replaces badger's lock.
//
// On Unix, badger releases its lock only by closing the descriptor. A child that another goroutine has forked
// holds a copy until it calls exec, so a database that was just closed can seem in use.
// On Windows, children do not inherit the lock.
const ownLock = runtime.GOOS != "windows"

// lockDatabase creates dir and locks it, or returns ErrInUse. It locks the directory itself, as badger does,
// so that it also excludes the releases that use badger's lock.
func lockDatabase(dir string) (unlock func() error, err error) {
	if !ownLock {
		return func() error { return nil }, nil
	}
	if err := vfs.OS.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	f, err := os.Open(dir)
	if err != nil {
		return nil, err
	}
	if err := filelock.TryLock(f, 0); err != nil {
		// Open would take any other error for damage, and set aside a database that may be open.
		return nil, errors.Join(fmt.Errorf("%w: %s: %w", ErrInUse, dir, err), f.Close())
	}
	return func() error { return filelock.Close(f) }, nil
}
