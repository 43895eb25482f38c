//go:build !linux

package setup

import (
	"context"
	"time"

	"tramxa/service/installdir"
)

// clockSetter: the clock is the system's own.
func clockSetter(installdir.Base) func(context.Context, time.Time) error { return nil }
