package station

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"maps"
	"path/filepath"
	"time"

	"tramxa/appliance/lib/cryptfile"
	"tramxa/replication/spoke"
)

// What a station knows of its line is kept over restarts: else each morning on a metered
// line began with a contact for nothing, at a node that does not lead, with a full
// handshake. The file is sealed under the station's key, because with the sessions in it
// somebody could speak to the hub as this station. Lost, damaged or of another day it
// costs some kilobytes once.
const (
	lineDir     = "line"
	lineFile    = "last"
	lineVersion = 1
	maxLineFile = 256 << 10
)

// lineMemory is the content of the file.
type lineMemory struct {
	Version  int              `json:"version"`
	At       time.Time        `json:"at"`
	Leader   string           `json:"leader,omitempty"`
	Asked    map[string]asked `json:"asked,omitempty"`
	Sessions json.RawMessage  `json:"sessions,omitempty"`
}

func (n *Node) lineDrawer() (*cryptfile.Drawer, error) {
	key := n.Store().Keys().Data.Bytes
	return cryptfile.Open(filepath.Join(n.Dir, lineDir), key[:], nil)
}

// rememberLine takes in what was kept; what cannot be read is as good as nothing.
func (n *Node) rememberLine() {
	m, err := n.readLine()
	if err != nil {
		if !errors.Is(err, cryptfile.ErrNone) {
			n.log.Info("what was known of the line is forgotten", "error", err)
		}
		return
	}
	if err := n.line.sessions.Load(m.Sessions); err != nil {
		n.log.Info("the first handshake is a full one", "error", err)
	}
	s := &n.line.news
	s.mu.Lock()
	defer s.mu.Unlock()
	s.contact, s.asked = spoke.Contact{At: m.At, Leader: m.Leader}, m.Asked
}

func (n *Node) readLine() (m lineMemory, err error) {
	d, err := n.lineDrawer()
	if err != nil {
		return m, err
	}
	f, err := d.Get(lineFile)
	if err != nil {
		return m, err
	}
	defer f.Close()
	b, err := io.ReadAll(io.LimitReader(f, maxLineFile))
	if err == nil {
		err = json.Unmarshal(b, &m)
	}
	if err == nil && m.Version != lineVersion {
		err = errors.New("it is of another program")
	}
	return m, err
}

// contacted keeps what a contact has left behind.
func (n *Node) contacted(c spoke.Contact) {
	s := &n.line.news
	s.mu.Lock()
	s.contact = c
	s.mu.Unlock()
	n.keepLine()
}

// keepLine writes what is known of the line. That it cannot be written is no trouble.
func (n *Node) keepLine() {
	sessions, err := n.line.sessions.Marshal()
	if err != nil {
		n.log.Info("TLS sessions are not kept", "error", err)
	}
	s := &n.line.news
	s.mu.Lock()
	m := lineMemory{Version: lineVersion, At: s.contact.At, Leader: s.contact.Leader, Asked: maps.Clone(s.asked), Sessions: sessions}
	s.mu.Unlock()
	n.line.keeping.Lock()
	defer n.line.keeping.Unlock()
	b, err := json.Marshal(m)
	if err == nil {
		var d *cryptfile.Drawer
		if d, err = n.lineDrawer(); err == nil {
			err = d.Put(lineFile, bytes.NewReader(b), maxLineFile)
		}
	}
	if err != nil {
		n.log.Info("what is known of the line is not kept", "error", err)
	}
}

// forgetLine is for a book that woke up on another machine: its province shall hear of it
// at once.
func (n *Node) forgetLine() error {
	d, err := n.lineDrawer()
	if err != nil {
		return err
	}
	return d.Remove(lineFile)
}
