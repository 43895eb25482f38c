// Package pagecache evicts files from the system's page cache, so that the next read comes from the disk.
package pagecache

import "io"

// Drop evicts the synced pages of f, and reports whether it could. It needs Linux and a file of the system.
func Drop(f io.Reader) bool {
	file, ok := f.(interface{ Fd() uintptr })
	return ok && drop(file.Fd())
}
