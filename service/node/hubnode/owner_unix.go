//go:build unix

package hubnode

import (
	"fmt"
	"os"
	"syscall"
)

// BecomeOwner switches the process from root to the owner of dir, so that files changed with
// sudo still belong to the service. It does nothing for other users.
func BecomeOwner(dir string) error {
	if os.Geteuid() != 0 {
		return nil
	}
	info, err := os.Stat(dir)
	if err != nil {
		return err
	}
	st, ok := info.Sys().(*syscall.Stat_t)
	if !ok || st.Uid == 0 {
		return nil
	}
	for _, step := range []func() error{
		func() error { return syscall.Setgroups([]int{int(st.Gid)}) },
		func() error { return syscall.Setgid(int(st.Gid)) },
		func() error { return syscall.Setuid(int(st.Uid)) },
	} {
		if err := step(); err != nil {
			return fmt.Errorf("act as the owner of %s: %w", dir, err)
		}
	}
	return nil
}
