package volatile

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"
)

// owner returns the user whose secrets include that of path. Root acts for the owner of the file's
// directory, so that the service finds what an administrator's command has stored.
func owner(path string) int {
	var st unix.Stat_t
	if os.Geteuid() == 0 && unix.Stat(filepath.Dir(path), &st) == nil {
		return int(st.Uid)
	}
	return os.Geteuid()
}

// directories returns where the secrets of a user may be. The systemd unit provides the first. The second
// serves a station that was started by hand or by an older unit.
func directories(uid int) []string {
	return []string{"/run/tramxa-keys", fmt.Sprintf("/dev/shm/tramxa-keys-%d", uid)}
}

// open opens dir if it is in memory and private to the user. Anybody may create a name in /dev/shm.
func open(dir string, uid int) (*os.File, error) {
	f, err := os.OpenFile(dir, os.O_RDONLY|unix.O_DIRECTORY|unix.O_NOFOLLOW, 0)
	if err != nil {
		return nil, err
	}
	var st unix.Stat_t
	var fs unix.Statfs_t
	err = errors.Join(unix.Fstat(int(f.Fd()), &st), unix.Fstatfs(int(f.Fd()), &fs))
	if err != nil || int(st.Uid) != uid || st.Mode&0o077 != 0 || fs.Type != unix.TMPFS_MAGIC {
		return nil, errors.Join(fmt.Errorf("%s is not a private directory of user %d on a tmpfs", dir, uid), err, f.Close())
	}
	return f, nil
}

func put(path string, secret []byte) error {
	uid := owner(path)
	dirs := directories(uid)
	dir, err := open(dirs[0], uid)
	if err != nil {
		if os.Mkdir(dirs[1], 0o700) == nil && uid != os.Geteuid() {
			_ = os.Lchown(dirs[1], uid, -1) // open checks the owner
		}
		if dir, err = open(dirs[1], uid); err != nil {
			return err
		}
	}
	defer dir.Close()
	at, temp := int(dir.Fd()), rand.Text()
	fd, err := unix.Openat(at, temp, unix.O_WRONLY|unix.O_CREAT|unix.O_EXCL|unix.O_CLOEXEC, 0o600)
	if err != nil {
		return err
	}
	f := os.NewFile(uintptr(fd), temp)
	if _, err = f.Write(secret); err == nil && uid != os.Geteuid() { // the unit forbids the service this call
		err = f.Chown(uid, -1)
	}
	if err = errors.Join(err, f.Close()); err != nil {
		return errors.Join(err, unix.Unlinkat(at, temp, 0))
	}
	return unix.Renameat(at, temp, at, id(path))
}

// eachDirectory calls fn with the descriptor of each usable directory for the secret of path.
func eachDirectory(path string, fn func(at int)) {
	uid := owner(path)
	for _, name := range directories(uid) {
		if dir, err := open(name, uid); err == nil {
			fn(int(dir.Fd()))
			dir.Close()
		}
	}
}

func get(path string) (secret []byte) {
	eachDirectory(path, func(at int) {
		if secret != nil {
			return
		}
		if fd, err := unix.Openat(at, id(path), unix.O_RDONLY|unix.O_NOFOLLOW|unix.O_CLOEXEC, 0); err == nil {
			f := os.NewFile(uintptr(fd), path)
			defer f.Close()
			secret, _ = io.ReadAll(io.LimitReader(f, maxSize)) // a part of a secret opens nothing
		}
	})
	return secret
}

func remove(path string) {
	eachDirectory(path, func(at int) { _ = unix.Unlinkat(at, id(path), 0) })
}

// Hibernates reports whether switching the machine off may save its memory to the disk.
func Hibernates() bool { return false }
