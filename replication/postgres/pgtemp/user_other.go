//go:build !linux

package pgtemp

import (
	"fmt"
	"syscall"
)

func unprivileged(string) (*syscall.SysProcAttr, error) {
	return nil, fmt.Errorf("a temporary server needs Linux: %w", ErrNotInstalled)
}
