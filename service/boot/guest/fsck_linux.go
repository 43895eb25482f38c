package guest

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"tramxa/appliance/lib/vfs"
)

// repairFS checks and repairs the ext4 file system on dev, and returns e2fsck's output. If the
// automatic repair is not enough, it forces a full repair and sets hard. It then saves the
// changed blocks for e2undo in files named after undo, which must be on another file system.
func repairFS(ctx context.Context, dev, undo string) (says string, hard bool, err error) {
	says, code, err := fsck(ctx, "-p", dev)
	if code&^3 == 0 || code != 4 {
		return says, false, err
	}
	if err := os.MkdirAll(filepath.Dir(undo), 0o700); err != nil {
		return says, false, err
	}
	for pass := 1; pass <= 2 && code == 4; pass++ { // some errors appear only in a second pass
		says, code, err = fsck(ctx, "-y", "-z", fmt.Sprintf("%s.%d", undo, pass), dev)
	}
	return says, true, err
}

// fsck runs e2fsck and returns an error if problems remain.
func fsck(ctx context.Context, args ...string) (says string, code int, err error) {
	out, err := exec.CommandContext(ctx, "e2fsck", args...).CombinedOutput()
	says = strings.TrimSpace(string(out))
	var exit *exec.ExitError
	if errors.As(err, &exit) {
		if code = exit.ExitCode(); code >= 0 && code&^3 == 0 {
			return says, code, nil
		}
	} else if err != nil {
		code = -1
	}
	if err != nil {
		err = fmt.Errorf("e2fsck: %w: %s", err, says[max(0, len(says)-500):])
	}
	return says, code, err
}

// keptRepairs is the number of repairs whose undo files are retained.
const keptRepairs = 3

// saveUndo moves a repair's undo files to a directory on the repaired file system, so that a
// technician can recover lost data.
func saveUndo(undo, folder string, now time.Time) error {
	from, err := filepath.Glob(undo + ".*")
	if err != nil || len(from) == 0 {
		return err
	}
	to := filepath.Join(folder, now.UTC().Format("20060102T150405"))
	if err := os.MkdirAll(to, 0o700); err != nil {
		return err
	}
	for _, name := range from {
		b, err := os.ReadFile(name)
		if err == nil {
			err = vfs.WriteFileAtomic(vfs.OS, filepath.Join(to, filepath.Base(name)), b, 0o600)
		}
		if err != nil {
			return err
		}
		if err := os.Remove(name); err != nil {
			return err
		}
	}
	all, err := os.ReadDir(folder)
	slices.Reverse(all)
	for i, e := range all {
		if i >= keptRepairs {
			err = errors.Join(err, os.RemoveAll(filepath.Join(folder, e.Name())))
		}
	}
	return err
}
