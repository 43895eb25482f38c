package stationbackup

import (
	"context"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"tramxa/appliance/recovery/backups"
	"tramxa/appliance/recovery/rescue"
	"tramxa/appliance/store"
)

func originPath(dir string) string { return filepath.Join(dir, "backups", "origin.json") }

// WriteOrigin records that the station in dir was restored from a backup of the given kind and time.
func WriteOrigin(dir string, kind backups.TargetKind, made time.Time) error {
	return write(originPath(dir), backups.TargetStatus{Kind: kind, Made: made, Verified: backups.VerifiedByRestore})
}

// Origin returns the backup from which the station in dir was restored, or the zero value.
func Origin(dir string) (st backups.TargetStatus) {
	read(originPath(dir), &st)
	return st
}

// Restore is like rescue.Restore, but records f as the station's Origin. t.Finish must not be nil.
// A backup outside a USB drive's backup folder counts as local, because it may be on the same disk.
func Restore(ctx context.Context, f rescue.Found, keys store.Keys, t rescue.Target) (rescue.Result, error) {
	kind, finish := backups.Local, t.Finish
	if slices.Contains(strings.Split(filepath.ToSlash(f.Path), "/"), backups.USBFolder) {
		kind = backups.USB
	}
	t.Finish = func(dir string) error {
		if err := WriteOrigin(dir, kind, f.Backup.CreatedAt()); err != nil {
			return err
		}
		return finish(dir)
	}
	return rescue.Restore(ctx, f, keys, t)
}
