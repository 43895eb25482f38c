//go:build !unix

package size

import "io/fs"

// Allocated returns a file's size.
func Allocated(info fs.FileInfo) int64 { return info.Size() }
