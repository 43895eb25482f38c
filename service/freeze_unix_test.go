//go:build unix

package service_test

import "syscall"

// freeze suspends this process to simulate a hang.
func freeze() { _ = syscall.Kill(syscall.Getpid(), syscall.SIGSTOP) }

// lives reports whether the process exists.
func lives(pid int) bool { return syscall.Kill(pid, 0) == nil }
