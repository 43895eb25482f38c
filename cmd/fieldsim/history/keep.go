package history

import (
	"context"
	"fmt"
	"os"
	"os/exec"
)

// Keep makes dir with fill, unless an earlier run has. The directory gets its name only when it is complete.
func Keep(dir string, fill func(temporary string) error) error {
	if _, err := os.Stat(dir); err == nil {
		return nil
	}
	temporary := dir + ".partial"
	if err := os.RemoveAll(temporary); err != nil {
		return err
	}
	if err := os.MkdirAll(temporary, 0o700); err != nil {
		return err
	}
	if err := fill(temporary); err != nil {
		return err
	}
	return os.Rename(temporary, dir)
}

// Copy copies a kept directory, so that a measurement does not change it. Unlike os.CopyFS, it keeps the
// keys' permissions and the holes in the databases' files.
func Copy(ctx context.Context, from, to string) error {
	if out, err := exec.CommandContext(ctx, "cp", "-a", from+"/.", to).CombinedOutput(); err != nil {
		return fmt.Errorf("copy %s: %w: %s", from, err, out)
	}
	return nil
}
