package service

import (
	"os"
	"syscall"
)

// brokenPipe holds a signal that Windows never sends. An empty list would mean all signals.
var brokenPipe = []os.Signal{syscall.SIGPIPE}
