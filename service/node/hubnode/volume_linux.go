package hubnode

import (
	"bufio"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/sys/unix"
)

// DetectEncryption reports whether the disk that holds dir is encrypted, according to the device mapper.
func DetectEncryption(dir string) VolumeEncryption {
	var st unix.Stat_t
	if err := unix.Stat(dir, &st); err != nil {
		return VolumeUnknown
	}
	dev := uint64(st.Dev)
	if unix.Major(dev) == 0 { // btrfs and others use anonymous device numbers
		source := mountedFrom(fmt.Sprintf("%d:%d", unix.Major(dev), unix.Minor(dev)))
		if unix.Stat(source, &st) != nil || st.Mode&unix.S_IFMT != unix.S_IFBLK {
			return VolumeUnknown
		}
		dev = uint64(st.Rdev)
	}
	return deviceVolume(fmt.Sprintf("/sys/dev/block/%d:%d", unix.Major(dev), unix.Minor(dev)), 0)
}

// deviceVolume checks a block device and its underlying devices, because LUKS may be below LVM or RAID.
func deviceVolume(sys string, depth int) VolumeEncryption {
	if _, err := os.Stat(sys); err != nil || depth > 8 {
		return VolumeUnknown
	}
	if uuid, err := os.ReadFile(filepath.Join(sys, "dm", "uuid")); err == nil && strings.HasPrefix(string(uuid), "CRYPT-") {
		return VolumeEncrypted
	}
	below, err := os.ReadDir(filepath.Join(sys, "slaves"))
	if err != nil || len(below) == 0 {
		return VolumeClear
	}
	all := VolumeEncrypted
	for _, b := range below {
		switch deviceVolume(filepath.Join(sys, "slaves", b.Name()), depth+1) {
		case VolumeClear:
			return VolumeClear
		case VolumeUnknown:
			all = VolumeUnknown
		}
	}
	return all
}

// mountedFrom returns the source of the mount with the given device number.
func mountedFrom(number string) string {
	f, err := os.Open("/proc/self/mountinfo")
	if err != nil {
		return ""
	}
	defer f.Close()
	for lines := bufio.NewScanner(f); lines.Scan(); {
		before, after, ok := strings.Cut(lines.Text(), " - ")
		head, tail := strings.Fields(before), strings.Fields(after)
		if ok && len(head) > 2 && head[2] == number && len(tail) > 1 {
			return tail[1]
		}
	}
	return ""
}
