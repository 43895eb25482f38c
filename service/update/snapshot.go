package update

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/pelletier/go-toml/v2"

	"tramxa/appliance/lib/crcjson"
	"tramxa/appliance/lib/textenc"
	"tramxa/appliance/lib/vfs"
)

// The small data files (configuration, accounts, cursor and so on) are copied before a trial. A
// rollback restores only those that the trial lost or damaged: a readable file is newer than
// its copy and may hold an account created during the trial. The journal is never copied or
// restored, so a rollback loses no entry.

const (
	maxSmall     = 8 << 20
	beforePrefix = "before-"
	keptBefore   = 2
	damagedName  = ".damaged"
)

func (s *Store) before(sequence uint64, elem ...string) string {
	return s.path(append([]string{beforePrefix + strconv.FormatUint(sequence, 10)}, elem...)...)
}

// snapshot copies the configuration and other files in Options.Small. The station is stopped meanwhile.
func (s *Store) snapshot(sequence uint64) error {
	if err := s.fs.MkdirAll(s.before(sequence), 0o700); err != nil {
		return err
	}
	for _, name := range s.o.Small {
		b, err := vfs.ReadFile(s.fs, name, maxSmall)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err == nil {
			err = vfs.WriteFileAtomic(s.fs, s.before(sequence, filepath.Base(name)), b, 0o600)
		}
		if err != nil {
			return fmt.Errorf("copy %s before the trial: %w", filepath.Base(name), err)
		}
	}
	s.dropOldSnapshots(sequence)
	return nil
}

// restoreSnapshot restores the files in Options.Small that a trial lost or damaged, and keeps the damaged ones.
func (s *Store) restoreSnapshot(sequence uint64) error {
	var errs []error
	for _, name := range s.o.Small {
		copied := s.before(sequence, filepath.Base(name))
		old, err := vfs.ReadFile(s.fs, copied, maxSmall)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil {
			errs = append(errs, err)
			continue
		}
		now, err := vfs.ReadFile(s.fs, name, maxSmall)
		missing := errors.Is(err, fs.ErrNotExist)
		if err != nil && !missing {
			errs = append(errs, err)
			continue
		}
		if !missing && (readable(name, now) || !readable(name, old)) {
			continue
		}
		s.o.Log.Warn("restoring a small file damaged during the trial", "file", filepath.Base(name))
		if !missing {
			if err := vfs.WriteFileAtomic(s.fs, copied+damagedName, now, 0o600); err != nil {
				errs = append(errs, err)
				continue
			}
		}
		if err := vfs.WriteFileAtomic(s.fs, name, old, 0o600); err != nil {
			errs = append(errs, err)
		}
	}
	return errors.Join(errs...)
}

// readable reports whether a configuration or state file is intact, as far as its format allows checking.
func readable(name string, b []byte) bool {
	if len(bytes.TrimSpace(b)) == 0 {
		return false
	}
	switch filepath.Ext(name) {
	case ".json":
		_, err := crcjson.Body(b)
		return err == nil || json.Valid(b)
	case ".toml":
		return toml.Unmarshal(textenc.UTF8(b), new(map[string]any)) == nil
	}
	return true
}

// dropOldSnapshots removes the pre-trial file copies of all releases but the given one and the newest other.
func (s *Store) dropOldSnapshots(sequence uint64) {
	names, err := s.fs.ReadDir(s.o.Dir)
	if err != nil {
		return
	}
	var older []uint64
	for _, name := range names {
		rest, ok := strings.CutPrefix(name, beforePrefix)
		if n, err := strconv.ParseUint(rest, 10, 64); ok && err == nil && n != sequence {
			older = append(older, n)
		}
	}
	for len(older) >= keptBefore {
		least := 0
		for i := range older {
			if older[i] < older[least] {
				least = i
			}
		}
		s.sweep(filepath.Base(s.before(older[least])), func(string) bool { return true })
		_ = s.fs.Remove(s.before(older[least])) // a failure only leaves an empty directory
		older = append(older[:least], older[least+1:]...)
	}
}
