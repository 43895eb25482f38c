//go:build !linux

package main

import (
	"context"
	"errors"
)

func measureProcesses(context.Context, wireOptions, func(row) error) error {
	return errors.New("--processes needs Linux network namespaces")
}
