//go:build unix

package size

import (
	"io/fs"
	"syscall"
)

// taken is the room of a file without its holes.
func taken(info fs.FileInfo) int64 { return info.Sys().(*syscall.Stat_t).Blocks * 512 }
