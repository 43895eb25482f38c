package fsm

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/dgraph-io/badger/v4"
	"github.com/dgraph-io/badger/v4/table"
)

// verifyTables verifies every table of the closed database in dir. Badger opens and compacts
// tables in its own goroutines and panics there on a corrupt block. Such a panic cannot be
// recovered, so the node would crash at every start.
func verifyTables(dir string, o Options) error {
	options := badgerOptions(dir, o, true)
	f, err := os.Open(filepath.Join(dir, badger.ManifestFilename))
	if errors.Is(err, fs.ErrNotExist) {
		return nil // badger creates it
	}
	if err != nil {
		return err
	}
	defer f.Close()
	manifest, _, err := badger.ReplayManifestFile(f, 0, options)
	if err != nil {
		return err
	}
	for id, entry := range manifest.Tables {
		how := table.Options{BlockSize: options.BlockSize, Compression: entry.Compression, ChkMode: options.ChecksumVerificationMode}
		if err := verifyTable(dir, id, how); err != nil {
			return fmt.Errorf("%w: table %d: %w", ErrDamaged, id, err)
		}
		o.Progress.Step()
	}
	return nil
}

func verifyTable(dir string, id uint64, o table.Options) (err error) {
	defer recoverDamage(&err)
	b, err := os.ReadFile(table.NewFilename(id, dir))
	if errors.Is(err, fs.ErrNotExist) {
		return nil // badger reports it, or another process is compacting
	}
	if err != nil {
		return err
	}
	t, err := table.OpenInMemoryTable(b, id, &o)
	if err != nil {
		return err
	}
	return t.VerifyChecksum()
}
