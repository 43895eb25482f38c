//go:build unix

package size

import (
	"io/fs"
	"syscall"
)

// Allocated returns a file's size on disk, excluding holes.
func Allocated(info fs.FileInfo) int64 { return info.Sys().(*syscall.Stat_t).Blocks * 512 }
