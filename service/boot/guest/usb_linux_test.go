package guest

import (
	"errors"
	"os"
	"testing"

	"golang.org/x/sys/unix"
)

func TestGrantExt4(t *testing.T) {
	if os.Getuid() != 0 {
		t.Skip("skipped: changing owners needs root")
	}
	check := func(t *testing.T, errs ...error) {
		t.Helper()
		if err := errors.Join(errs...); err != nil {
			t.Fatalf("got %v, want no error", err)
		}
	}
	wantOwner := func(t *testing.T, want uint32, names ...string) {
		t.Helper()
		for _, name := range names {
			var st unix.Stat_t
			if err := unix.Stat(name, &st); err != nil || st.Uid != want {
				t.Errorf("owner of %s: got %d, %v, want %d", name, st.Uid, err, want)
			}
		}
	}
	t.Run("backup folder", func(t *testing.T) {
		outside := t.TempDir()
		t.Chdir(t.TempDir())
		check(t, os.Chmod(".", 0o700), os.MkdirAll("tramxa-backup/old", 0o700), os.WriteFile("tramxa-backup/old/file", nil, 0o600),
			os.WriteFile("other", nil, 0o600), os.Link("other", "tramxa-backup/hard"), os.Symlink(outside, "tramxa-backup/soft"))
		check(t, grantExt4("."))
		wantOwner(t, user, "tramxa", "tramxa-backup", "tramxa-backup/old", "tramxa-backup/old/file")
		wantOwner(t, 0, ".", "other", outside)
		var st unix.Stat_t
		if err := unix.Stat(".", &st); err != nil || st.Gid != user || st.Mode&0o777 != 0o710 {
			t.Errorf("drive: got group %d, mode %o, %v, want group %d, mode 710", st.Gid, st.Mode&0o777, err, user)
		}
	})
	t.Run("no backup folder", func(t *testing.T) {
		t.Chdir(t.TempDir())
		check(t, grantExt4("."))
		if _, err := os.Lstat("tramxa-backup"); !errors.Is(err, os.ErrNotExist) {
			t.Errorf("got %v, want ErrNotExist", err)
		}
	})
	t.Run("symbolic links", func(t *testing.T) {
		outside := t.TempDir()
		t.Chdir(t.TempDir())
		check(t, os.Mkdir("other", 0o700), os.Symlink(outside, "tramxa"), os.Symlink("other", "tramxa-backup"))
		check(t, grantExt4("."))
		wantOwner(t, 0, "other", outside)
	})
}
