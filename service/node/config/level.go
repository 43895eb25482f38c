package config

import (
	"path/filepath"

	"tramxa/service/installdir"
	"tramxa/service/update"
)

// OwnLevel is the level up to which the program of this machine may write the data in
// dir, a station's or a hub's, so that whatever program comes back reads them. A level of
// data formats and one of package register have the same number.
func OwnLevel(dir string) uint8 {
	return uint8(min(update.Level(installdir.Base(filepath.Dir(dir)).App()), 255))
}

// Slots opens the update slots of the installation that holds dir. It returns nil if there
// are none.
func Slots(dir string) (*update.Store, error) {
	return update.OpenExisting(installdir.Base(filepath.Dir(dir)).App())
}
