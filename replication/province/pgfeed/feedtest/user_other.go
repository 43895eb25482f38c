//go:build !linux

package feedtest

import "syscall"

func unprivileged(string) (*syscall.SysProcAttr, error) { return nil, ErrNotInstalled }
