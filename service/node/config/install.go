package config

import (
	"crypto/rand"
	"os"
	"path/filepath"

	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/recovery/backups"
	"tramxa/appliance/store"
)

// NewInstall gives a station's directory another installation number: from now
// on the hub knows it from its copy.
func NewInstall(dir string) error {
	id := make([]byte, 16)
	if _, err := rand.Read(id); err != nil {
		return err
	}
	return vfs.WriteFileAtomic(vfs.OS, filepath.Join(dir, InstallFile), id, 0o600)
}

// KeptInstall is the number of an installation that is not there yet: the province
// may have to let it in by hand, so the next attempt comes with the same.
func KeptInstall(name string) ([]byte, error) {
	b, err := ReadIfThere(name, 16)
	if err != nil || len(b) == 16 {
		return b, err
	}
	b = make([]byte, 16)
	if _, err := rand.Read(b); err != nil {
		return nil, err
	}
	if err := os.MkdirAll(filepath.Dir(name), 0o700); err != nil {
		return nil, err
	}
	return b, vfs.WriteFileAtomic(vfs.OS, name, b, 0o600)
}

// From is the configuration of a restored station: pages on this machine,
// and what the copy's particulars say.
func From(info backups.Info, key string) Station {
	return Station{Key: key, Listen: DefaultPage, Name: info.Name, Hub: info.Hub, HubPin: info.HubPin, Metered: info.Metered}
}

// Furnisher writes what belongs to a directory and not to the book. install nil:
// a new number.
func Furnisher(c Station, keys store.Keys, install []byte) func(dir string) error {
	return func(dir string) error {
		g, err := store.Genesis(vfs.OS, dir, keys.Epoch)
		if err != nil {
			return err
		}
		if _, err := Furnish(dir, c, g, keys); err != nil || install == nil {
			return err
		}
		return vfs.WriteFileAtomic(vfs.OS, filepath.Join(dir, InstallFile), install, 0o600)
	}
}
