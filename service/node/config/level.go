package config

import (
	"path/filepath"

	"tramxa/service/installdir"
	"tramxa/service/update"
)

// MaxLevel returns the highest data level at which the station or hub data in dir may be
// written, so that any version this machine can roll back to can still read them. Data levels
// and the levels of package register use the same numbers.
func MaxLevel(dir string) uint8 {
	return uint8(min(update.Level(installdir.Base(filepath.Dir(dir)).App()), 255))
}

// Slots opens the update slots of the installation that holds dir. It returns nil if there
// are none.
func Slots(dir string) (*update.Store, error) {
	return update.OpenExisting(installdir.Base(filepath.Dir(dir)).App())
}
