//go:build !linux && !windows

package hubnode

// VolumeOf cannot tell on this system.
func VolumeOf(string) AtRest { return VolumeUnknown }
