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

// RecentLog keeps the newest bytes written to it, for the diagnosis bundle: the
// service manager's own log is out of reach for whoever sits at the page.
type RecentLog struct {
	mu   sync.Mutex
	old  []byte // the half filled before now
	now  []byte
	tail int // bytes of each half
}

const recentBytes = 128 << 10 // twice this at most

// NewRecentLog keeps nothing yet.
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

// WriteTo writes what is kept, the oldest first.
func (l *RecentLog) WriteTo(w io.Writer) (int64, error) {
	l.mu.Lock()
	b := append(append([]byte(nil), l.old...), l.now...)
	l.mu.Unlock()
	n, err := w.Write(b)
	return int64(n), err
}

// diagnosis writes what a technician elsewhere wants to see: state of station,
// machine, copies and program, configuration, the newest lines of the log.
// Nothing in it is of a person: the log never has names, and the book is not
// opened.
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
	}{{"version.json", cliout.ReadVersion()}, {"status.json", n.Summary()}, {"care.json", n.Care.report()}} {
		if err := part(p.name, p.v); err != nil {
			return err
		}
	}
	f, err := z.Create(config.Name)
	if err != nil {
		return err
	}
	b, err := os.ReadFile(filepath.Join(n.Dir, config.Name))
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

// Diagnosis is what the doctor found.
type Diagnosis struct {
	Whole       bool            `json:"whole"`
	Records     uint64          `json:"records"`
	Sequence    journal.Seq     `json:"sequence"` // the view was compared with the journal folded anew up to here
	ViewAgrees  bool            `json:"view_agrees"`
	Checkpoints int             `json:"checkpoints"`
	Bad         []journal.Seq   `json:"bad_checkpoints,omitempty"`
	Damage      []DamagedRange  `json:"damage,omitempty"`
	Lanes       []LaneDiagnosis `json:"lanes,omitempty"`

	Items inventory.Problems `json:"damaged_items,omitempty"`
}

// LaneDiagnosis is how much one lane of the journal holds.
type LaneDiagnosis struct {
	Lane    journal.Lane `json:"lane"`
	Records uint64       `json:"records"`
}

// DamagedRange is where a lane of the journal cannot be read.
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

// AddLanes adds what was found in the lanes of the journal, in their order.
func (d *Diagnosis) AddLanes(reports []journal.VerifyReport) {
	for lane, rep := range reports {
		d.Records += uint64(rep.Records)
		d.Lanes = append(d.Lanes, LaneDiagnosis{Lane: journal.Lane(lane), Records: uint64(rep.Records)})
		for _, bad := range rep.Damage {
			d.Damage = append(d.Damage, DamagedRange{Segment: bad.Segment, From: bad.From, To: bad.To, Offset: bad.Offset, Length: bad.Length})
		}
	}
}
