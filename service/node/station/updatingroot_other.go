//go:build !linux

package station

import (
	"context"

	"tramxa/service/update"
)

// The image is a Linux; elsewhere the system below is not tramxa's to update.

func ImageSystem() string { return "" }

func (u *Updating) confirmRoot(context.Context) {}

func rootSystems() []string { return nil }

func hasRoot(update.Release) bool { return false }
