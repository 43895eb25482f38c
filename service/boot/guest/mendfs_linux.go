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

// mendFS checks the ext4 file system on dev. What needs no decision is mended in
// place. Where e2fsck wants a person, all is mended too, but the blocks that change
// are saved in the file undo first, which must lie elsewhere: 'e2undo' puts them
// back. hard says that this was so. says is what e2fsck wrote.
func mendFS(ctx context.Context, dev, undo string) (says string, hard bool, err error) {
	says, code, err := fsck(ctx, "-p", dev)
	if code&^3 == 0 || code != 4 {
		return says, false, err
	}
	if err := os.MkdirAll(filepath.Dir(undo), 0o700); err != nil {
		return says, false, err
	}
	for pass := 1; pass <= 2 && code == 4; pass++ { // a first pass can leave what only a second one sees
		says, code, err = fsck(ctx, "-y", "-z", fmt.Sprintf("%s.%d", undo, pass), dev)
	}
	return says, true, err
}

// fsck runs e2fsck; an error is what is not mended.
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

// keptRepairs is of how many repairs the undo files are kept.
const keptRepairs = 3

// keepUndo moves the undo files of a repair into a folder of the file system that
// was mended, for who looks for what it took away.
func keepUndo(undo, folder string, now time.Time) error {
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
