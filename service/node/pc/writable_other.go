//go:build !unix

package pc

import "os"

// syncFlag is the access that a file needs for Sync.
const syncFlag = os.O_RDWR

// writable returns nil, because only a write shows what an access control list allows.
func writable(string) error { return nil }
