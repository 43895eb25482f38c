//go:build unix

package cliout

import (
	"os"

	"golang.org/x/sys/unix"
)

func isTerminal(f *os.File) bool {
	_, err := unix.IoctlGetTermios(int(f.Fd()), getTermios)
	return err == nil
}

func disableEcho(f *os.File) (restore func(), err error) {
	fd := int(f.Fd())
	old, err := unix.IoctlGetTermios(fd, getTermios)
	if err != nil {
		return nil, err
	}
	hidden := *old
	hidden.Lflag &^= unix.ECHO
	restore = func() { _ = unix.IoctlSetTermios(fd, setTermios, old) } // fails only if the terminal is gone
	return restore, unix.IoctlSetTermios(fd, setTermios, &hidden)
}
