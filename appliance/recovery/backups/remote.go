package backups

import (
	"context"
	"errors"
	"slices"
	"time"
)

// A Remote is a target on another machine. It gets copies of verified backups, and prunes them itself.
type Remote struct {
	Target // of kind District; Dir only identifies it
	// Send returns no error only if the machine has read the whole backup back from its disk.
	Send func(context.Context, Backup) (Receipt, error)
}

// A Receipt describes what a Remote holds after Send.
type Receipt struct {
	Copies  int
	Bytes   int64
	HasKeys bool
	Problem Problem // why Send failed, if known
}

// send copies c to the remote target, and returns the target's status.
func (n *Scheduler) send(ctx context.Context, to *Remote, c Backup, now time.Time) (TargetStatus, error) {
	st := n.lastStatus(to.Target)
	got, err := to.Send(ctx, c)
	if err != nil {
		if st.Problem, st.Error = got.Problem, err.Error(); st.Problem == NoProblem {
			st.Problem = Failed
		}
		n.o.Log.Warn("backups: backup failed", "place", to.Dir, "kind", string(to.Kind), "cause", err)
		return st, err
	}
	st.Copies, st.Bytes, st.HasKeys, st.Problem, st.Error = got.Copies, got.Bytes, got.HasKeys, NoProblem, ""
	st.Sequence, st.Made, st.Verified, st.VerifiedAt = uint64(c.Manifest.Seq), c.CreatedAt(), VerifiedByRead, now.UTC().Truncate(time.Second)
	if bad := n.o.Station.Inventory().Problems().InBackups(); len(bad) > 0 {
		st.Problem, st.Error = Incomplete, bad.Error()
	}
	return st, nil
}

// remote returns the remote target or nil, and forgets the status of any other.
func (n *Scheduler) remote() (to *Remote) {
	if n.o.Remote != nil {
		to = n.o.Remote()
	}
	former := func(p TargetStatus) bool { return p.Kind == District && (to == nil || p.Dir != to.Dir) }
	if slices.ContainsFunc(n.Status().Places, former) {
		_ = n.editPlaces(func(list []TargetStatus) []TargetStatus { return slices.DeleteFunc(list, former) }) // the next run saves it
	}
	return to
}

// RemoteChanged removes a remote target that is no longer used from the status.
func (n *Scheduler) RemoteChanged() { n.remote() }

// SendNewest copies the newest verified backup to the remote target. Unless again is set, it makes no
// contact if the target has confirmed that backup.
func (n *Scheduler) SendNewest(ctx context.Context, again bool) error {
	n.turn.Lock()
	defer n.turn.Unlock()
	to := n.remote()
	if to == nil {
		return nil
	}
	c, err := n.newest()
	if last := n.lastStatus(to.Target); err != nil || c == nil || !again && last.Made.Equal(c.CreatedAt()) && (last.Problem == NoProblem || last.Problem == Incomplete) {
		return err
	}
	n.setRunning(true)
	defer n.setRunning(false)
	now, _ := n.o.Now()
	sent, err := n.send(ctx, to, *c, now)
	if ctx.Err() != nil {
		return ctx.Err()
	}
	return errors.Join(err, n.editPlaces(func(list []TargetStatus) []TargetStatus {
		return append(slices.DeleteFunc(list, func(p TargetStatus) bool { return p.Kind == District }), sent)
	}))
}
