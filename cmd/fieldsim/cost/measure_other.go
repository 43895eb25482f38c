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

// HouseholdPage returns an error, because it needs Linux.
func HouseholdPage(context.Context, string, string) (float64, error) {
	return 0, errors.New("measuring a station needs Linux")
}
