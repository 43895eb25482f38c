//go:build unix

package restoresource

import (
	"os"
	"syscall"
)

// isMine reports whether the file belongs to the current user.
func isMine(info os.FileInfo) bool {
	st, ok := info.Sys().(*syscall.Stat_t)
	return ok && int(st.Uid) == os.Geteuid()
}
