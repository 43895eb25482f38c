package installdir

import (
	"os"
	"path/filepath"
	"runtime"
)

// Names under which the services are registered.
const (
	StationService = "tramxa"
	HubService     = "tramxa-hub"
)

// Base is the directory that holds everything an installed tramxa writes except its keys. The
// zero value is not valid; use [Default] or an absolute path.
type Base string

// Default returns the default base directory: /var/lib/tramxa, or tramxa under %ProgramData% on
// Windows.
func Default() Base {
	if runtime.GOOS == "windows" {
		return Base(filepath.Join(programData(), "tramxa"))
	}
	return "/var/lib/tramxa"
}

func programData() string {
	if d := os.Getenv("ProgramData"); d != "" {
		return d
	}
	return `C:\ProgramData`
}

// Station returns the station's data directory.
func (b Base) Station() string { return filepath.Join(string(b), "station") }

// Hub returns the hub node's data directory.
func (b Base) Hub() string { return filepath.Join(string(b), "hub") }

// App returns the directory of the update slots and their state.
func (b Base) App() string { return filepath.Join(string(b), "app") }

// Backups returns the directory of the nightly backups on the local disk.
func (b Base) Backups() string { return filepath.Join(string(b), "backups") }

// Logs returns the directory of the launcher's log on systems without journald.
func (b Base) Logs() string { return filepath.Join(string(b), "log") }

// Seed returns the path of the seed file, which prefills the setup pages; see package seed.
func (b Base) Seed() string { return filepath.Join(string(b), "seed.toml") }

// Setup returns the path of the file that records the progress of the initial setup.
func (b Base) Setup() string { return filepath.Join(string(b), "setup.json") }

// Keys returns the directory of the key files, which is a sibling of the base directory.
func (b Base) Keys() string { return string(b) + "-keys" }

// StationKey returns the path of the station's key file.
func (b Base) StationKey() string { return filepath.Join(b.Keys(), "station.key") }

// Program returns the path at which the OS package installs the binary. That binary is the
// launcher and the fallback version.
func Program() string {
	if runtime.GOOS == "windows" {
		dir := os.Getenv("ProgramFiles")
		if dir == "" {
			dir = `C:\Program Files`
		}
		return filepath.Join(dir, "tramxa", "tramxa.exe")
	}
	return "/usr/lib/tramxa/tramxa"
}
