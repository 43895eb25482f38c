//go:build unix

package restoresource

import (
	"os"
	"syscall"
)

// isMine reports whether what info tells of belongs to this process's user.
func isMine(info os.FileInfo) bool {
	st, ok := info.Sys().(*syscall.Stat_t)
	return ok && int(st.Uid) == os.Geteuid()
}
