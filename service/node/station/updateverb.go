package station

import (
	"os"

	"tramxa/service/installdir"
	"tramxa/service/node/config"
	"tramxa/service/update"
)

// LauncherFiles are what the launcher copies before a new version is tried.
func LauncherFiles(base installdir.Base) []string {
	names := []string{base.Setup()}
	for _, name := range []string{config.Name, config.AccountsFile, config.InstallFile, config.RegistrationFile, "cursor.json"} {
		names = append(names, base.Station()+string(os.PathSeparator)+name)
	}
	return names
}

// OpenSlots opens the slots of an installed tramxa as any process but the
// launcher does.
func OpenSlots(base installdir.Base) (*update.Store, error) {
	return update.Open(update.Options{Dir: base.App(), Small: LauncherFiles(base)})
}
