//go:build unix

package cliout

import (
	"os"

	"golang.org/x/sys/unix"
)

// isTerminal asks for the window size, because that request has one name on every Unix.
func isTerminal(f *os.File) bool {
	_, err := unix.IoctlGetWinsize(int(f.Fd()), unix.TIOCGWINSZ)
	return err == nil
}
