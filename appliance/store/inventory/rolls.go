package inventory

import (
	"errors"
	"os"
	"path/filepath"

	"tramxa/appliance/lib/vfs"
)

// RemoveRolls removes the stored rolls of the station in dir. They may come from damaged rows, and unlike the facts
// and the work lists, no regular check compares them with the register.
func RemoveRolls(dir string) error {
	files, err := vfs.Glob(filepath.Join(dir, FactsDir), RollPrefix+"*")
	for _, name := range files {
		err = errors.Join(err, os.Remove(name))
	}
	return err
}
