package station

import (
	"archive/zip"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"sync"

	"tramxa/appliance/journal"
	"tramxa/appliance/store/inventory"
	"tramxa/service/node/cliout"
	"tramxa/service/node/config"
)

// RecentLog is an io.Writer that retains the most recent log output for the diagnosis bundle,
// because users of the pages cannot read the service manager's log.
type RecentLog struct {
	mu   sync.Mutex
	old  []byte // the previous half
	now  []byte
	tail int // size of each half
}

const recentBytes = 128 << 10 // a RecentLog holds at most twice this

// NewRecentLog returns an empty RecentLog.
func NewRecentLog() *RecentLog { return &RecentLog{tail: recentBytes} }

func (l *RecentLog) Write(b []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.now)+len(b) > l.tail {
		l.old, l.now = l.now, nil
	}
	l.now = append(l.now, b[max(0, len(b)-l.tail):]...)
	return len(b), nil
}

// WriteTo writes the retained output to w, oldest first.
func (l *RecentLog) WriteTo(w io.Writer) (int64, error) {
	l.mu.Lock()
	b := append(append([]byte(nil), l.old...), l.now...)
	l.mu.Unlock()
	n, err := w.Write(b)
	return int64(n), err
}

// diagnosis writes a ZIP file for remote support: the status of the station, machine, backups
// and software, the configuration, and the recent log. It holds no personal data: the log never
// contains names, and the register is not read.
func (n *Node) diagnosis(_ context.Context, w io.Writer) error {
	z := zip.NewWriter(w)
	part := func(name string, v any) error {
		f, err := z.Create(name)
		if err != nil {
			return err
		}
		enc := json.NewEncoder(f)
		enc.SetIndent("", "  ")
		return enc.Encode(v)
	}
	for _, p := range []struct {
		name string
		v    any
	}{{"version.json", cliout.ReadVersion()}, {"status.json", n.Summary()}, {"care.json", n.Maintenance.report()}} {
		if err := part(p.name, p.v); err != nil {
			return err
		}
	}
	f, err := z.Create(config.FileName)
	if err != nil {
		return err
	}
	b, err := os.ReadFile(filepath.Join(n.Dir, config.FileName))
	if err != nil {
		return err
	}
	if _, err := f.Write(b); err != nil {
		return err
	}
	if f, err = z.Create("log.txt"); err != nil {
		return err
	}
	if n.recent != nil {
		if _, err := n.recent.WriteTo(f); err != nil {
			return err
		}
	}
	return z.Close()
}

// Diagnosis is the output of 'tramxa doctor'.
type Diagnosis struct {
	Whole       bool            `json:"whole"`
	Records     uint64          `json:"records"`
	Sequence    journal.Seq     `json:"sequence"` // the view was compared with a fresh fold of the journal up to here
	ViewAgrees  bool            `json:"view_agrees"`
	Checkpoints int             `json:"checkpoints"`
	Bad         []journal.Seq   `json:"bad_checkpoints,omitempty"`
	Damage      []DamagedRange  `json:"damage,omitempty"`
	Lanes       []LaneDiagnosis `json:"lanes,omitempty"`

	Items inventory.Problems `json:"damaged_items,omitempty"`
}

// LaneDiagnosis holds the number of records in one lane of the journal.
type LaneDiagnosis struct {
	Lane    journal.Lane `json:"lane"`
	Records uint64       `json:"records"`
}

// DamagedRange is an unreadable range of a journal segment.
type DamagedRange struct {
	Segment string      `json:"segment"`
	From    journal.Seq `json:"from"`
	To      journal.Seq `json:"to"`
	Offset  int64       `json:"offset"`
	Length  int64       `json:"length"`
	What    string      `json:"what,omitempty"`
}

func (n *Node) handleVerify(w http.ResponseWriter, r *http.Request) error {
	v, err := n.Store().Verify(r.Context(), nil)
	if err != nil && !errors.As(err, new(inventory.Problems)) && len(v.Lanes[0].Damage)+len(v.Lanes[1].Damage)+len(v.Bad) == 0 {
		return err
	}
	d := Diagnosis{Sequence: v.Seq, ViewAgrees: v.View == v.Fold, Checkpoints: len(v.Checkpoints), Bad: v.Bad, Items: v.Items}
	d.AddLanes(v.Lanes[:])
	d.Whole = d.ViewAgrees && len(d.Damage) == 0 && len(d.Bad) == 0 && len(d.Items) == 0
	return cliout.WriteJSON(w, d)
}

// AddLanes adds the verification reports of the journal's lanes, given in lane order.
func (d *Diagnosis) AddLanes(reports []journal.VerifyReport) {
	for lane, rep := range reports {
		d.Records += uint64(rep.Records)
		d.Lanes = append(d.Lanes, LaneDiagnosis{Lane: journal.Lane(lane), Records: uint64(rep.Records)})
		for _, bad := range rep.Damage {
			d.Damage = append(d.Damage, DamagedRange{Segment: bad.Segment, From: bad.From, To: bad.To, Offset: bad.Offset, Length: bad.Length})
		}
	}
}
