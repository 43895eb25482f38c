package fsm

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/cespare/xxhash/v2"

	"tramxa/appliance/lib/badblocks"
	"tramxa/appliance/lib/stall"
	"tramxa/appliance/lib/vfs"
)

// cleanFile exists in the directory of a database that was closed with no sign of damage. It holds the
// result of fingerprint, and saves the next start the scan of all rows.
const cleanFile = "CLEAN"

// recordCleanStop writes cleanFile for the closed database db, unless its health is in doubt.
func (f *FSM) recordCleanStop(db *database) error {
	f.verifying.Lock()
	defer f.verifying.Unlock()
	if db.closeErr != nil || f.Err() != nil || f.Diverged() != nil || badblocks.Count() != f.cleared {
		return nil
	}
	sum, err := fingerprint(db.dir, f.o)
	if err != nil {
		return err
	}
	return vfs.WriteFileAtomic(vfs.OS, filepath.Join(db.dir, cleanFile), sum, 0o600)
}

// consumeCleanStop reports whether the database in dir is unchanged since this program closed it cleanly.
// It removes cleanFile, so that the start after a crash does not find it.
func consumeCleanStop(dir string, o Options) bool {
	name := filepath.Join(dir, cleanFile)
	want, err := vfs.ReadFile(vfs.OS, name, 64)
	if vfs.OS.Remove(name) != nil || vfs.OS.SyncDir(dir) != nil || err != nil {
		return false
	}
	got, err := fingerprint(dir, o)
	return err == nil && bytes.Equal(got, want)
}

// fingerprint returns a checksum of o.Program and of the names, sizes and contents of the files in dir.
// It omits the contents of tables, which would delay a stop and which verifyTables checks at every start.
func fingerprint(dir string, o Options) ([]byte, error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	sum := xxhash.New()
	fmt.Fprintf(sum, "%q\n", o.Program)
	for _, entry := range entries {
		info, err := entry.Info()
		if err != nil {
			return nil, err
		}
		fmt.Fprintf(sum, "%q %d\n", entry.Name(), info.Size())
		if filepath.Ext(entry.Name()) == ".sst" {
			continue
		}
		file, err := os.Open(filepath.Join(dir, entry.Name()))
		if err != nil {
			return nil, err
		}
		_, err = io.Copy(sum, stall.Reader(file, o.Progress.Step))
		if err := errors.Join(err, file.Close()); err != nil {
			return nil, err
		}
	}
	return fmt.Appendf(nil, "1 %016x\n", sum.Sum64()), nil
}
