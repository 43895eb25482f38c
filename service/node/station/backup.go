package station

import (
	"net/http"
	"path/filepath"

	"tramxa/appliance/lib/hint"
	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/recovery/backups"
	"tramxa/appliance/store/inventory"
	"tramxa/service/node/cliout"
	"tramxa/service/node/config"
)

// BackupResponse is the output of a station backup.
type BackupResponse struct {
	Files    int    `json:"files"`
	Sequence uint64 `json:"sequence"`
	Key      string `json:"key"`              // path of the key file, which is not in the backup
	Sealed   bool   `json:"sealed,omitempty"` // the backup holds the keys, encrypted with the recovery code

	Items inventory.Problems `json:"damaged_items,omitempty"` // items missing from the backup
}

func (n *Node) handleBackup(w http.ResponseWriter, r *http.Request) error {
	to := r.URL.Query().Get("to")
	if !filepath.IsAbs(to) {
		return cliout.Usagef("the backup folder must be an absolute path")
	}
	m, err := n.Store().Backup(r.Context(), to)
	if err != nil {
		return err
	}
	sealed, err := n.writeBackupMetadata(to)
	if err != nil {
		return err
	}
	return cliout.WriteJSON(w, BackupResponse{Files: len(m.Files), Sequence: uint64(m.Seq), Key: n.Config.Key, Sealed: sealed,
		Items: n.Store().Inventory().Problems().InBackups()})
}

// writeBackupMetadata adds the station's metadata and, if they exist, its encrypted keys to a
// backup's folder.
func (n *Node) writeBackupMetadata(to string) (sealed bool, err error) {
	info, g := n.BackupInfo(), n.Store().Genesis()
	info.Genesis = g.Marshal()
	b, err := info.Marshal()
	if err != nil {
		return false, err
	}
	if err := vfs.WriteFileAtomic(vfs.OS, filepath.Join(to, backups.InfoName), b, 0o600); err != nil {
		return false, err
	}
	b, err = config.ReadIfExists(filepath.Join(n.Dir, backups.KeysFileName), backups.KeysFileSize)
	if err != nil || b == nil {
		return false, err
	}
	if _, err := backups.ParseKeysInfo(b); err != nil {
		return false, hint.Wrap(err, "the backup opens only with the key file; 'tramxa backup code' creates a new recovery code")
	}
	return true, vfs.WriteFileAtomic(vfs.OS, filepath.Join(to, backups.KeysFileName), b, 0o600)
}
