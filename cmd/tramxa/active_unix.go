//go:build unix

package main

import (
	"os"
	"syscall"
)

// execProgram replaces this process. It returns only on failure.
func execProgram(program string, args []string) error {
	return syscall.Exec(program, append([]string{program}, args...), os.Environ())
}

func owns(dir string) bool {
	info, err := os.Stat(dir)
	if err != nil {
		return false
	}
	st, ok := info.Sys().(*syscall.Stat_t)
	return ok && int(st.Uid) == os.Geteuid()
}
