//go:build !windows

package service

import (
	"context"

	"tramxa/appliance/lib/hint"
)

// runManaged always fails, because --service is only for Windows.
func runManaged(context.Context, string, func(context.Context) error) error {
	return hint.New("--service is for the service manager of Windows", "leave it out here")
}
