//go:build unix

package size

import (
	"io/fs"
	"syscall"
)

// DiskUsage returns a file's size on disk, excluding holes.
func DiskUsage(info fs.FileInfo) int64 { return info.Sys().(*syscall.Stat_t).Blocks * 512 }
