package station

import (
	"net/http"
	"path/filepath"
	"time"

	"tramxa/appliance/recovery/backups"
	"tramxa/service/machine"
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
	return n.summarizeBackups(n.backupStatus(), now)
}

// summarizeBackups is like stationbackup.Summarize, but does not count what the checks have found damaged or on the book's disk.
func (n *Node) summarizeBackups(st backups.Status, now time.Time) *stationbackup.Summary {
	b := stationbackup.Summarize(st, now)
	if b == nil {
		return nil
	}
	c, _ := n.safetyChecks().Find("copy")
	var safe backups.Status
	for _, p := range st.Places {
		found, seen := n.safety.Copy(p.Dir)
		if found.Intact && p.Dir != b.Place {
			b.Others = append(b.Others, p.Dir)
		}
		if !seen || found.Intact && found.Disk != machine.SameDisk {
			safe.Places = append(safe.Places, p)
		}
	}
	b.Copy, b.Elsewhere = c.Result, safe.VerifiedOnOtherDrive()
	return b
}

func (n *Node) backupStatus() backups.Status {
	if n.Maintenance != nil {
		return n.Maintenance.Backups.Status()
	}
	return stationbackup.StoredStatus(n.Dir, n.Store().Origin().Station)
}
