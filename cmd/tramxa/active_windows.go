package main

import (
	"os"
	"os/exec"
	"os/signal"
)

// execProgram runs the program and exits with its code. It returns only if the program
// does not start.
func execProgram(program string, args []string) error {
	cmd := exec.Command(program, args...)
	cmd.Stdin, cmd.Stdout, cmd.Stderr = os.Stdin, os.Stdout, os.Stderr
	if err := cmd.Start(); err != nil {
		return err
	}
	signal.Notify(make(chan os.Signal, 1), os.Interrupt) // the console sends Ctrl+C to the child too
	_ = cmd.Wait()                                       // the exit code reports a failure
	os.Exit(cmd.ProcessState.ExitCode())
	return nil
}

// owns reports whether this process runs as the owner of a directory. On Windows, users never run
// commands as the service's account.
func owns(string) bool { return false }
