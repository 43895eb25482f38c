package hubnode

import (
	"context"
	"crypto/sha256"
	"crypto/tls"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"strings"
	"time"

	"tramxa/appliance/lib/vfs"
	"tramxa/replication/enrolment"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
	"tramxa/replication/hubbackup"
	"tramxa/replication/link"
	"tramxa/replication/province/movers"
	"tramxa/replication/province/staff"
	"tramxa/replication/province/stations"
)

// auditQueue is the folder of audit entries that are not in the replicated state yet. Each
// file is one entry as JSON, named by its checksum.
const auditQueue = "audit-queue"

// auditTimeout bounds the wait for the leader when queued entries are written.
const auditTimeout = 3 * time.Second

// QueueAudit stores an entry on the disk of the node in dir, which need not be running. The
// node moves it to the audit log as soon as the hub has a leader.
func QueueAudit(dir string, e staff.Entry) error {
	b, err := json.Marshal(e)
	if err == nil {
		err = vfs.OS.MkdirAll(filepath.Join(dir, auditQueue), 0o700)
	}
	if err == nil {
		err = vfs.WriteFileAtomic(vfs.OS, filepath.Join(dir, auditQueue, auditID(b)+".json"), b, 0o600)
	}
	if err != nil {
		return fmt.Errorf("queue an entry for the audit log: %w", err)
	}
	return nil
}

// console returns the actor of a command.
func (n *Node) console() staff.Actor {
	return staff.Actor{Login: staff.Console, From: n.Config.ID, Log: n.logEntry}
}

// audit records a change that the node has made. If the hub cannot write now, the entry is queued.
func (n *Node) audit(ctx context.Context, by staff.Actor, what, about string) error {
	return n.logEntry(ctx, by.Entry(n.Hub.Now(), what, about))
}

// logEntry implements staff.Actor.Log.
func (n *Node) logEntry(ctx context.Context, e staff.Entry) error {
	if _, led := n.Leader(); led && n.HasDocuments() {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), auditTimeout)
		defer cancel()
		// The queue uses the same id, so an entry is stored once even if this write only seems to fail.
		if b, err := json.Marshal(e); err == nil && staff.RecordOnce(ctx, n.Hub, e, auditID(b)) == nil {
			return nil
		}
	}
	return QueueAudit(n.components.dir, e)
}

func auditID(entry []byte) string {
	sum := sha256.Sum256(entry)
	return hex.EncodeToString(sum[:8])
}

// writeQueuedAudit writes this node's queued entries, and any restore of the hub, to the audit log.
func (n *Node) writeQueuedAudit(ctx context.Context) error {
	if _, led := n.Leader(); !led || n.AllowedLevel() < fsm.DocumentsFold {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, auditTimeout)
	defer cancel()
	if err := n.components.pages.Staff.Access.AuditRestore(ctx); err != nil {
		return err
	}
	dir := filepath.Join(n.components.dir, auditQueue)
	files, err := os.ReadDir(dir)
	for _, f := range files {
		if id, ok := strings.CutSuffix(f.Name(), ".json"); ok {
			if err := n.moveToAudit(ctx, filepath.Join(dir, f.Name()), id); err != nil && !errors.Is(err, fs.ErrNotExist) { // another call was first
				return err
			}
		}
	}
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

func (n *Node) moveToAudit(ctx context.Context, name, id string) error {
	b, err1 := os.ReadFile(name)
	info, err2 := os.Stat(name)
	if err := errors.Join(err1, err2); err != nil {
		return err
	}
	var e staff.Entry
	if auditID(b) != id || json.Unmarshal(b, &e) != nil {
		e = staff.Entry{At: info.ModTime(), Who: staff.Console, What: "entry.damaged", From: n.Config.ID}
	}
	if err := staff.RecordOnce(ctx, n.Hub, e, id); err != nil {
		return err
	}
	return os.Remove(name)
}

// flushAudit tries to write this node's pending audit entries. Those that the hub does not
// accept stay queued.
func (n *Node) flushAudit(ctx context.Context) {
	_ = n.writeQueuedAudit(ctx)
	if o, err := n.accounts(); err == nil {
		_ = o.Flush(ctx)
	}
}

func (n *Node) refused(e staff.Entry) {
	if o, err := n.accounts(); err == nil {
		o.LogDenied(e)
	}
}

// audit queues an audit log entry for a backup or a failed backup.
func (h *backupRunner) audit(place string, c *hubbackup.Backup, failure error) {
	e := staff.Entry{At: time.Now(), Who: staff.Console, What: "hub.backup.failed", About: place, From: h.Config.ID}
	if c != nil {
		e.What, e.About = "hub.backup", c.Path()
	}
	if failure != nil {
		e.Why = failure.Error()
	}
	if err := QueueAudit(h.dir, e); err != nil {
		h.log.For("copies", h.Config.ID).Error("the backup is missing from the audit log", "error", err)
	}
}

// auditedLink wraps the hub to write an audit log entry when a station or installation is rejected.
type auditedLink struct {
	*hub.Hub
	refused func(staff.Entry)
	movers  func() *movers.Matcher
}

func (a auditedLink) Hello(ctx context.Context, hello link.Hello) (link.Welcome, error) {
	w, err := a.Hub.Hello(ctx, hello)
	if err == nil && w.Status == link.StatusFenced {
		a.refused(staff.Entry{Who: fmt.Sprintf("station:%d", uint32(hello.Station)), What: "station.refused"})
	}
	return w, err
}

func (a auditedLink) gate(o *stations.Service) func(context.Context, *tls.Conn) error {
	return func(ctx context.Context, c *tls.Conn) error {
		err := o.ServeEnrollment(ctx, c)
		if why, ok := errors.AsType[enrolment.Error](err); ok && why != enrolment.ErrBusy {
			from, _, _ := net.SplitHostPort(c.RemoteAddr().String())
			a.refused(staff.Entry{Who: staff.Unknown, What: "gate.refused", About: string(why), From: from})
		}
		return err
	}
}
