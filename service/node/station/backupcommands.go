package station

import (
	"net/http"
	"path/filepath"
	"time"

	"tramxa/appliance/recovery/backups"
	"tramxa/service/node/cliout"
	"tramxa/service/node/stationbackup"
)

func (n *Node) handleBackup(w http.ResponseWriter, r *http.Request) error {
	to := r.URL.Query().Get("to")
	if !filepath.IsAbs(to) {
		return cliout.Usagef("the backup folder must be an absolute path")
	}
	result, err := stationbackup.Write(r.Context(), n.Store(), n.Dir, n.Config.Key, n.BackupInfo(), to)
	if err != nil {
		return err
	}
	return cliout.WriteJSON(w, result)
}

// backupState summarizes the nightly backups, whether or not the station is running.
func (n *Node) backupState(now time.Time) *stationbackup.Summary {
	return stationbackup.Summarize(n.backupStatus(), now)
}

func (n *Node) backupStatus() backups.Status {
	if n.Maintenance != nil {
		return n.Maintenance.Backups.Status()
	}
	return stationbackup.StoredStatus(n.Dir, n.Store().Origin().Station)
}
