package hubnode

import (
	"context"
	"os/exec"
	"path/filepath"
	"strings"
	"time"
)

// DetectEncryption reports whether BitLocker protects the drive that holds dir. It avoids manage-bde,
// which has localized output and requires an administrator.
func DetectEncryption(dir string) VolumeEncryption {
	whole, err := filepath.Abs(dir)
	drive := filepath.VolumeName(whole)
	if err != nil || len(drive) != 2 || drive[1] != ':' {
		return VolumeUnknown
	}
	ctx, cancel := context.WithTimeout(context.Background(), 20*time.Second)
	defer cancel()
	out, err := exec.CommandContext(ctx, "powershell", "-NoProfile", "-NonInteractive", "-Command",
		"(New-Object -ComObject Shell.Application).NameSpace('"+drive+"').Self.ExtendedProperty('System.Volume.BitLockerProtection')").Output()
	if err != nil {
		return VolumeUnknown
	}
	switch strings.TrimSpace(string(out)) {
	case "1":
		return VolumeEncrypted
	case "2":
		return VolumeClear
	}
	return VolumeUnknown // encryption is in progress, suspended or unreported
}
