package rescue

import (
	"errors"
	"fmt"
	"io/fs"
	"os"

	"tramxa/appliance/lib/hint"
	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/store"
)

// occupied reports whether dir exists and is not empty.

func occupied(dir string) (bool, error) {
	names, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	return len(names) > 0, err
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
