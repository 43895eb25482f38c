//go:build unix

package service

import (
	"os"
	"syscall"
)

// brokenPipe lists the signals to ignore, so that writing to a dead launcher does not kill the
// program before it stops cleanly.
var brokenPipe = []os.Signal{syscall.SIGPIPE}
