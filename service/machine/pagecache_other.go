//go:build !linux

package machine

import "errors"

// dropPageCache is not supported on this system, so the read speed is not measured.
func dropPageCache(string) error { return errors.ErrUnsupported }
