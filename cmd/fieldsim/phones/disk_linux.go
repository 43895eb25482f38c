package phones

import (
	"io/fs"
	"syscall"
)

// onDisk returns a file's allocated size. Database files are mostly sparse.
func onDisk(i fs.FileInfo) int64 {
	if st, ok := i.Sys().(*syscall.Stat_t); ok {
		return st.Blocks * 512
	}
	return i.Size()
}
