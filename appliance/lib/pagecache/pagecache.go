// Package pagecache tells the system which pages of files it need not keep in memory.
package pagecache

import "io"

// Drop evicts the synced pages of f, so that the next read comes from the disk, and reports whether it could.
// It needs Linux and a file of the system.
func Drop(f io.Reader) bool {
	file, ok := f.(interface{ Fd() uintptr })
	return ok && drop(file.Fd())
}

// Release removes the pages of b from the process's resident memory, but not from the page cache. b must be a
// shared mapping of a file, and stays valid. Release does nothing except on Linux.
func Release(b []byte) { release(b) }
