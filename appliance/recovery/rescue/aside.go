package rescue

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"tramxa/appliance/lib/hint"
	"tramxa/appliance/lib/spare"
	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/store"
)

// networkFiles say how this PC reaches the hub. A user may need them before the PC has a station.
var networkFiles = []string{"proxy.txt", "proxy.txt" + spare.Suffix, "routes.json"}

// keepNetworkFiles copies the networkFiles of t.Dir to dir.
func (t Target) keepNetworkFiles(dir string) error {
	for _, name := range networkFiles {
		if b, err := vfs.ReadFile(vfs.OS, filepath.Join(t.Dir, name), 64<<10); err == nil { // a failing disk must not stop the restore
			if err := vfs.WriteFileAtomic(vfs.OS, filepath.Join(dir, name), b, 0o600); err != nil {
				return err
			}
		}
	}
	return nil
}

// occupied reports whether dir exists and has an entry other than the ignored ones.
func occupied(dir string, ignored ...string) (bool, error) {
	names, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	return slices.ContainsFunc(names, func(e fs.DirEntry) bool { return !slices.Contains(ignored, e.Name()) }), err
}

// setAside renames an existing data directory, and the key file if it belongs to another station.
func (t Target) setAside(keys store.Keys) (aside []string, err error) {
	full, err := occupied(t.Dir)
	if err != nil {
		return nil, err
	}
	var names []string
	if full {
		names = append(names, t.Dir)
	} else if err := os.Remove(t.Dir); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err // an empty directory would block the rename
	}
	if t.foreignKey(keys) {
		names = append(names, t.KeyFile)
	}
	for _, name := range names {
		to := freeName(name + ".aside-" + t.Now().UTC().Format("20060102T150405"))
		if err := vfs.OS.Rename(name, to); err != nil {
			return aside, hint.Wrap(fmt.Errorf("set aside %s: %w", name, err), "stop the service first")
		}
		t.Log.addf(sayAside, name, to)
		aside = append(aside, to)
	}
	return aside, nil
}

// abort cleans up after an installation that a retry would not fix, and returns err. Data copied off a
// disk is kept where Find can locate it, because the disk may not be readable again.
func (t Target) abort(f Found, temp string, err error) error {
	if f.Kind != Station {
		return errors.Join(err, os.RemoveAll(temp))
	}
	if full, ferr := occupied(temp); ferr != nil || !full {
		return err
	}
	kept := freeName(t.Dir + ".kept-" + t.Now().UTC().Format("20060102T150405"))
	if rerr := vfs.OS.Rename(temp, kept); rerr != nil {
		return errors.Join(err, rerr)
	}
	t.Log.addf(sayKept, kept)
	return fmt.Errorf("%w; the copied data is kept in %s", err, kept)
}

func freeName(name string) string {
	for _, err := os.Lstat(name); err == nil; _, err = os.Lstat(name) {
		name += "x"
	}
	return name
}
