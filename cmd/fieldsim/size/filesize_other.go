//go:build !unix

package size

import "io/fs"

// DiskUsage returns a file's size.
func DiskUsage(info fs.FileInfo) int64 { return info.Size() }
