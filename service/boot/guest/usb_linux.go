package guest

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"

	"tramxa/appliance/recovery/backups"
)

var deviceName = regexp.MustCompile(`^[a-z]+[a-z0-9]{1,30}$`)

// MountUSB mounts the USB partition name, such as sdb1, for the station and the browser. It
// does nothing for a partition of the boot disk. It mounts another tramxa drive's data only for
// the setup, which offers to restore it.
func MountUSB(name string) error {
	if !deviceName.MatchString(name) {
		return fmt.Errorf("%q is not a device name", name)
	}
	s, err := ReadState()
	if err != nil {
		return err
	}
	dev := "/dev/" + name
	if strings.HasPrefix(dev, s.Disk) || udevProperty(name, "ID_FS_LABEL") == "TRAMDATA" && HasStation() {
		return nil
	}
	dir := filepath.Join(USBMounts, name)
	flags := uintptr(unix.MS_NOSUID | unix.MS_NODEV | unix.MS_NOEXEC)
	kind := udevProperty(name, "ID_FS_TYPE")
	owned := fmt.Sprintf("uid=%d,gid=%d,umask=007", user, desk)
	switch kind {
	case "vfat":
		// flush writes data early, because users do not eject the drive.
		return mount(dev, dir, kind, flags, owned+",flush,shortname=mixed,utf8=1")
	case "exfat":
		return mount(dev, dir, kind, flags|unix.MS_DIRSYNC, owned)
	case "ntfs":
		if err := mount(dev, dir, "ntfs3", flags, owned); err == nil {
			return nil
		}
		// A hibernated Windows locks its disks, but they can still be read.
		return mount(dev, dir, "ntfs3", flags|unix.MS_RDONLY, owned)
	case "ext4":
		if err := mount(dev, dir, kind, flags|unix.MS_NOATIME, ""); err != nil {
			return err
		}
		return grantExt4(dir)
	}
	return fmt.Errorf("%s has the unsupported file system %q", dev, kind)
}

// grantExt4 gives the station its directories on the ext4 drive mounted at dir: tramxa, which it
// creates, and the backup folder, if the user created one. It does not follow symbolic links.
func grantExt4(dir string) error {
	drive, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer drive.Close()
	// A full drive has no space for the directory, but its backups must still be readable.
	if err = drive.Mkdir("tramxa", 0o700); err == nil || errors.Is(err, os.ErrExist) {
		err = drive.Lchown("tramxa", user, user)
	}
	return errors.Join(err, grantBackups(drive))
}

// grantBackups makes the station the owner of the drive's backup folder and its contents, which
// another machine may have written under another UID.
func grantBackups(drive *os.Root) error {
	info, err := drive.Lstat(backups.USBFolder)
	if errors.Is(err, os.ErrNotExist) || err == nil && !info.IsDir() {
		return nil
	}
	if err != nil {
		return err
	}
	var errs []error
	// Desktop tools format a drive with mode 0700, which would keep the station out of the folder.
	if top, err := drive.Stat("."); err == nil && top.Mode()&0o077 == 0 {
		errs = append(errs, drive.Lchown(".", -1, user), drive.Chmod(".", top.Mode()|0o010))
	}
	err = fs.WalkDir(drive.FS(), backups.USBFolder, func(name string, _ fs.DirEntry, err error) error {
		if err == nil {
			err = grantFile(drive, name)
		}
		errs = append(errs, err) // one damaged file must not block the rest
		return nil
	})
	return errors.Join(append(errs, err)...)
}

// grantFile makes the station the owner of a directory or regular file. It skips a file with
// several hard links, because one of them may be outside the backup folder.
func grantFile(drive *os.Root, name string) error {
	info, err := drive.Lstat(name)
	if err != nil {
		return err
	}
	st := info.Sys().(*syscall.Stat_t)
	if st.Uid != user && (info.IsDir() || info.Mode().IsRegular() && st.Nlink == 1) {
		return drive.Lchown(name, user, user)
	}
	return nil
}
