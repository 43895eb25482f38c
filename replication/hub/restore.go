package hub

import (
	"cmp"
	"encoding/hex"
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"time"

	"tramxa/replication/docstore"
	"tramxa/replication/fsm"
)

// BackupID names a backup of the hub.
type BackupID struct {
	Node   string    `json:"node"` // that took it
	Number uint64    `json:"number"`
	Made   time.Time `json:"made"`
}

// Restore records that the hub was restored and has lost its changes since the backup. SeedNode
// writes it into the first snapshot, so every node has it from its first start, at any fold
// version.
type Restore struct {
	Backup   BackupID  `json:"backup,omitzero"`
	Lineage  string    `json:"lineage,omitempty"`  // hex
	Started  time.Time `json:"started,omitzero"`   // the time of the restore's audit log entry; zero until the document store is writable
	Reviewed []string  `json:"reviewed,omitempty"` // see package access
}

// Restores is the document collection that records the hub's latest restore from a backup, if any.
const Restores docstore.Collection[Restore] = "restore"

// RestoreKey is the key of the only document in Restores.
const RestoreKey = "latest"

// Collections whose documents grant access and may have been revoked after a backup. SeedNode
// adds "suspended":true to each document, and the collection's package rejects it until that is
// cleared. Changing this list changes the restored state, so it needs a new hubbackup.Backup.Lineage.
const (
	AccountCollection    = "staff-account"
	TokenCollection      = "agency-token"
	InvitationCollection = "invitations"
	OpenDataCollection   = "open-data"
)

// restoreChanges returns the document changes that record a restore and suspend credentials. They
// depend only on the backup and the peers, because all nodes must start with the same state.
func restoreChanges(o SeedOptions) (fsm.DocumentChanges, error) {
	record, err := json.Marshal(Restore{Backup: o.Backup, Lineage: hex.EncodeToString(o.Lineage[:])})
	return fsm.DocumentChanges{Edit: suspend, Put: fsm.Document{Name: string(Restores) + "/" + RestoreKey, Version: 1, Body: record}}, err
}

func suspend(d fsm.Document) ([]byte, error) {
	shelf, _, _ := strings.Cut(d.Name, "/")
	if !slices.Contains([]string{AccountCollection, TokenCollection, InvitationCollection, OpenDataCollection}, shelf) {
		return d.Body, nil
	}
	var fields map[string]json.RawMessage
	if err := json.Unmarshal(d.Body, &fields); err != nil || fields == nil {
		return nil, cmp.Or(err, errors.New("document is not a JSON object"))
	}
	fields["suspended"] = json.RawMessage("true")
	return json.Marshal(fields)
}
