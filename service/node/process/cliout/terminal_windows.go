package cliout

import (
	"os"

	"golang.org/x/sys/windows"
)

func isTerminal(f *os.File) bool {
	var mode uint32
	return windows.GetConsoleMode(windows.Handle(f.Fd()), &mode) == nil
}

func disableEcho(f *os.File) (restore func(), err error) {
	console := windows.Handle(f.Fd())
	var old uint32
	if err := windows.GetConsoleMode(console, &old); err != nil {
		return nil, err
	}
	restore = func() { _ = windows.SetConsoleMode(console, old) } // fails only if the console is gone
	return restore, windows.SetConsoleMode(console, old&^windows.ENABLE_ECHO_INPUT)
}
