package config

import (
	"path/filepath"

	"tramxa/service/installdir"
	"tramxa/service/update"
)

// MaxDataLevel returns the highest data level at which the station or hub in dir may write, so that
// every version that this machine can roll back to can still read the data. Package register uses the
// same level numbers.
func MaxLevel(dir string) uint8 {
	return uint8(min(update.Level(installdir.Base(filepath.Dir(dir)).App()), 255))
}

// Slots opens the update slots of the installation that holds dir. It returns nil if there
// are none.
func Slots(dir string) (*update.Store, error) {
	return update.OpenExisting(installdir.Base(filepath.Dir(dir)).App())
}
