//go:build !linux

package store

// survivesReboot is false: badger's msync and directory sync do nothing on
// Windows, and are unproven elsewhere.
const survivesReboot = false

// bootID returns "" because this system has no reliable boot id. The view is therefore never
// trusted, and every start loads the checkpoint of the last clean shutdown.
func bootID() string { return "" }
