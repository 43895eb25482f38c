//go:build unix

package pc

import (
	"os"

	"golang.org/x/sys/unix"
)

// syncFlag is the access that a file needs for Sync.
const syncFlag = os.O_RDONLY

// writable returns an error if the permissions or the mount forbid writing in dir.
func writable(dir string) error { return unix.Access(dir, unix.W_OK) }
