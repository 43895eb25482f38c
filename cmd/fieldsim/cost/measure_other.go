//go:build !linux

package cost

import (
	"context"
	"errors"
	"io"
)

// Measure returns an error, because it needs Linux.
func Measure(context.Context, Options, []string, io.Writer) error {
	return errors.New("fieldsim cost needs Linux")
}
