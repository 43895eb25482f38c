package hubbackup

import (
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/strictjson"
	"tramxa/replication/identity"
)

const (
	maxManifest = 2 << 20
	maxPeers    = 64
	maxText     = 256
	maxAccounts = 1 << 20
)

// Peer is a node of the hub that was backed up.
type Peer struct {
	ID   string `json:"id"`
	Raft string `json:"raft"`
	Link string `json:"link"`
}

// Manifest describes the contents of a backup. See FORMAT.md.
type Manifest struct {
	Version     int    `json:"version"`
	Made        string `json:"made"`
	Node        string `json:"node"`
	Pin         string `json:"pin"`
	Peers       []Peer `json:"peers"`
	Program     string `json:"program"`
	Index       uint64 `json:"index"`
	Term        uint64 `json:"term"`
	Fold        uint32 `json:"fold"`
	Incarnation string `json:"incarnation"`
	State       string `json:"state"`
	Stations    int    `json:"stations"`
	Records     uint64 `json:"records"`
	CutOff      bool   `json:"cut_off,omitempty"`
	Accounts    []byte `json:"accounts,omitempty"`
}

// StateHash returns the hash of the state in the backup.
func (m Manifest) StateHash() journal.Hash {
	b, _ := hex.DecodeString(m.State) // validated by check
	var h journal.Hash
	copy(h[:], b)
	return h
}

func (m Manifest) check() error {
	state, err1 := hex.DecodeString(m.State)
	incarnation, err2 := hex.DecodeString(m.Incarnation)
	_, err3 := identity.ParsePin(m.Pin)
	_, err4 := time.Parse(time.RFC3339, m.Made)
	if err := errors.Join(err1, err2, err3, err4); err != nil {
		return err
	}
	if m.Version != version || len(state) != len(journal.Hash{}) || len(incarnation) != 8 || m.Index == 0 || m.Term == 0 || m.Fold == 0 || m.Stations < 0 {
		return errors.New("a manifest field is out of range")
	}
	if len(m.Peers) == 0 || len(m.Peers) > maxPeers || len(m.Accounts) > maxAccounts || len(m.Program) > maxText || len(m.Node) > maxText {
		return errors.New("a manifest field is empty or too long")
	}
	for _, p := range m.Peers {
		if p.ID == "" || max(len(p.ID), len(p.Raft), len(p.Link)) > maxText {
			return errors.New("a node in the manifest has an invalid ID or address")
		}
	}
	return nil
}

func (m Manifest) marshal() ([]byte, error) {
	if err := m.check(); err != nil {
		return nil, fmt.Errorf("backup manifest: %w", err)
	}
	return json.Marshal(m)
}

// parseManifest decodes a manifest. The error is ErrDamaged.
func parseManifest(b []byte) (m Manifest, err error) {
	if err = strictjson.Unmarshal(b, &m); err == nil {
		err = m.check()
	}
	if err != nil {
		return m, fmt.Errorf("%w: manifest: %w", ErrDamaged, err)
	}
	return m, nil
}
