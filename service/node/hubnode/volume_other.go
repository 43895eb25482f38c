//go:build !linux && !windows

package hubnode

// VolumeOf returns VolumeUnknown on this operating system.
func VolumeOf(string) VolumeEncryption { return VolumeUnknown }
