package newer

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/runner"
	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/recovery/backups"
	"tramxa/appliance/store"
	"tramxa/appliance/store/inventory"
	"tramxa/service/node/recovery/stationbackup"
)

// downloadDir holds the parts of the district's backups that differ from the book.
func (j *Judge) downloadDir() string { return filepath.Join(j.Dir, "backups", "at-district") }

// ForksDir returns the folder in which a recovery leaves a backup of each copy that the station in dir would not find, such as
// an old disk with another history.
func ForksDir(dir string) string { return filepath.Join(dir, "backups", "forks") }

// roots returns the folders in which a user may have put the result of 'tramxa backup'.
func (j *Judge) roots(ctx context.Context) (dirs []string) {
	for _, t := range j.Places() {
		if t.Kind != backups.Local {
			dirs = append(dirs, t.Dir)
		}
	}
	if j.NoDrives() {
		return dirs
	}
	volumes, _ := stationbackup.Volumes(ctx) // Places logs the error
	for _, v := range volumes {
		dirs = append(dirs, v.Dir)
	}
	return dirs
}

// list returns the station's backups in all places, newest first.
func (j *Judge) list(ctx context.Context) []backups.Backup {
	g := j.store.Genesis()
	list, _, _ := backups.List(nil, j.downloadDir()) // an unreadable download is repeated
	list = append(list, stationbackup.Own(g, j.Places(), j.Log)...)
	for _, root := range append(j.roots(ctx), ForksDir(j.Dir)) {
		found := make(chan []backups.Backup, 1)
		runner.Go(func() { found <- standalone(root, g) })
		select {
		case some := <-found:
			list = append(list, some...)
		case <-time.After(rootTimeout):
			j.Log.Warn("a backup folder does not respond", "place", root)
		}
	}
	slices.Reverse(list) // numbers order the backups of one second
	slices.SortStableFunc(list, func(a, b backups.Backup) int { return b.CreatedAt().Compare(a.CreatedAt()) })
	return list
}

// rootTimeout keeps a network drive that hangs from hiding the other places.
const rootTimeout = 10 * time.Second

// standalone returns the results of 'tramxa backup' in root and its subfolders that belong to the station with genesis g.
func standalone(root string, g journal.Genesis) (list []backups.Backup) {
	dirs := []string{root}
	entries, _ := os.ReadDir(root) // the check "backup" reports an unreadable target
	for _, e := range entries {
		if e.IsDir() {
			dirs = append(dirs, filepath.Join(root, e.Name()))
		}
	}
	for _, dir := range dirs {
		b, err := backups.OpenFolder(nil, dir)
		if err != nil {
			continue
		}
		if other, err := store.ReadGenesis(vfs.OS, dir, g.Origin.Epoch); err == nil && other.Key.Equal(g.Key) {
			list = append(list, b)
		}
	}
	return list
}

// ScanDistrict is like Scan, but first downloads what the district's backups have that differs from the book.
// It fails if the district says that it hides some.
func (j *Judge) ScanDistrict(ctx context.Context) error {
	c, err := j.District()
	if err != nil {
		return err
	}
	defer c.Close()
	select {
	case j.downloading <- struct{}{}:
		defer func() { <-j.downloading }()
	case <-ctx.Done():
		return ctx.Err()
	}
	listed, err := c.List(ctx)
	if err != nil {
		return err
	}
	if err := j.Scan(ctx); err != nil { // most of them are on a drive too
		return err
	}
	have := make(map[string]bool)
	downloaded, _, _ := backups.List(nil, j.downloadDir())
	for _, b := range downloaded {
		have[b.Mark().ID] = true
	}
	for _, f := range j.Findings() {
		have[f.ID] = f.Attached && !f.Unreadable
	}
	for _, l := range slices.Backward(listed.Backups) {
		if have[l.ID] || j.MayPrune(l.Mark) {
			continue
		}
		beyond := l.Beyond(j.store)
		err := c.FetchListed(ctx, l, j.downloadDir(), func(f store.ManifestFile) bool {
			if strings.HasPrefix(f.Name, "journal/") {
				return beyond
			}
			return j.store.Inventory().Compare(f.Name, f.SHA256, func() []byte { return nil }).Relation != inventory.Contained
		})
		if err != nil {
			return err
		}
		have[l.ID] = true
	}
	err = j.inTurn(ctx, func() error {
		if err := j.scan(ctx); err != nil || len(j.Findings()) > 0 || len(j.tails) > 0 {
			return err
		}
		return os.RemoveAll(j.downloadDir())
	})
	if err == nil && listed.Hidden > 0 {
		return errors.New("the district does not show the former PC's backups yet")
	}
	return err
}
