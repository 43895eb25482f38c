//go:build !linux && !windows

package hubnode

// DetectEncryption returns VolumeUnknown on this operating system.
func DetectEncryption(string) VolumeEncryption { return VolumeUnknown }
