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

// BackupAnswer is what a backup says.
type BackupAnswer struct {
	Files    int    `json:"files"`
	Sequence uint64 `json:"sequence"`
	Key      string `json:"key"`              // where the key file lies, which is not in the backup
	Sealed   bool   `json:"sealed,omitempty"` // the keys are in it, sealed with the recovery code

	Items inventory.Problems `json:"damaged_items,omitempty"` // that the backup lacks
}

func (n *Node) handleBackup(w http.ResponseWriter, r *http.Request) error {
	to := r.URL.Query().Get("to")
	if !filepath.IsAbs(to) {
		return cliout.Usagef("a backup wants the whole path of where it goes")
	}
	m, err := n.Store().Backup(r.Context(), to)
	if err != nil {
		return err
	}
	sealed, err := n.besideBackup(to)
	if err != nil {
		return err
	}
	return cliout.WriteJSON(w, BackupAnswer{Files: len(m.Files), Sequence: uint64(m.Seq), Key: n.Config.Key, Sealed: sealed,
		Items: n.Store().Inventory().Problems().InBackups()})
}

// besideBackup puts into a backup's folder what a restore needs beside the book:
// particulars, and the sealed keys when there are any.
func (n *Node) besideBackup(to string) (sealed bool, err error) {
	info, g := n.BackupInfo(), n.Store().Genesis()
	info.Genesis = g.Marshal()
	b, err := info.Marshal()
	if err != nil {
		return false, err
	}
	if err := vfs.WriteFileAtomic(vfs.OS, filepath.Join(to, backups.InfoName), b, 0o600); err != nil {
		return false, err
	}
	b, err = config.ReadIfThere(filepath.Join(n.Dir, backups.SealedName), backups.SealedSize)
	if err != nil || b == nil {
		return false, err
	}
	if _, err := backups.ReadSealed(b); err != nil {
		return false, hint.Wrap(err, "the backup opens only with the key file; 'tramxa backup code' makes a new recovery code")
	}
	return true, vfs.WriteFileAtomic(vfs.OS, filepath.Join(to, backups.SealedName), b, 0o600)
}
