package station

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"tramxa/appliance/recovery/backups"
	"tramxa/appliance/store/inventory"
	"tramxa/localui/stationpages/adminpages"
	"tramxa/replication/fsm"
	"tramxa/replication/spoke"
	"tramxa/replication/stationfiles/mirror"
	"tramxa/service/node/cliout"
	"tramxa/service/node/config"
)

// lazyMirror holds the uploader of a station's files. It opens on first use; most commands do not need it.
type lazyMirror struct {
	once sync.Once
	m    *mirror.Mirror
	err  error
}

// mirror returns the Mirror that uploads the station's files and access log to the hub.
func (n *Node) mirror() (*mirror.Mirror, error) {
	l := &n.conn.files
	l.once.Do(func() {
		key := n.Store().Keys().Data.Bytes
		o := mirror.Options{Key: key[:], Store: mirror.InventoryStore(n.Store().Inventory(), n.Dir), AccessLog: n.Store().AccessLog(),
			StateFile: filepath.Join(n.Dir, mirror.StateFileName), Metered: n.Metered, OnChange: n.Store().Notify, Log: n.log.For("files", n.Dir)}
		o.Now = func() time.Time { now, _ := n.Clock().Now(); return now }
		o.SendAt = func(since time.Time) time.Time {
			return newSchedule(n.Store().Origin().Station, n.Metered(), n.Config.Gather, n.Clock()).filesSendAt(since)
		}
		if info, err := os.Stat(filepath.Join(n.Dir, config.InstallFile)); err == nil {
			o.Installed = info.ModTime()
		}
		l.m, l.err = mirror.New(o)
	})
	return l.m, l.err
}

// filesSendAt returns when to send files that have been waiting since the given time. A metered
// station sends them once a day, in the evening.
func (s schedule) filesSendAt(since time.Time) time.Time {
	if s.gather == 0 {
		return since
	}
	if end, known := s.evening(since); known && s.metered && s.gather < 0 {
		return end
	}
	return s.sendAt(since)
}

// hubLacksFiles reports whether the hub is known to store no files, because it is not
// updated or not finalized.
func (n *Node) hubLacksFiles() bool {
	hub, _ := n.hubLevel()
	return hub.Level > 0 && hub.Level < fsm.FilesFold
}

// fileStatus reports which of the station's files the hub has stored.
func (n *Node) fileStatus(ctx context.Context, withLog bool) (adminpages.FileStatus, error) {
	m, err := n.mirror()
	if err != nil {
		return adminpages.FileStatus{}, err
	}
	st, err := m.Status(ctx, withLog)
	return adminpages.FileStatus{Status: st, HubTooOld: n.hubLacksFiles()}, err
}

// filesWaiting returns the number of files whose content the hub has not confirmed. If that
// is unknown it returns 1, so that no page says that the hub has everything.
func (n *Node) filesWaiting() int {
	if n.Practice {
		return 0
	}
	m, err := n.mirror()
	if err != nil {
		return 1
	}
	unsent, err := m.Unsent(context.Background())
	if err != nil {
		return 1
	}
	return unsent
}

// fileSummary returns the files' part of 'station status', or nil if there are none.
func (n *Node) fileSummary() *adminpages.FileStatus {
	st, err := n.fileStatus(context.Background(), false)
	if err != nil || st.Stored == 0 && len(st.Items) == 0 {
		return nil
	}
	return &st
}

// stationFiles gives the admin pages the upload status of the station's files (adminpages.FileReplication).
type stationFiles struct{ n *Node }

func (f stationFiles) Status(ctx context.Context) (adminpages.FileStatus, error) {
	return f.n.fileStatus(ctx, true)
}

func (f stationFiles) Resolve(key string, use bool) error {
	m, err := f.n.mirror()
	if err != nil {
		return err
	}
	return m.ResolveConflict(key, use)
}

// flushFiles starts uploading pending files to the hub. The returned channel is closed afterwards.
func (n *Node) flushFiles() <-chan struct{} {
	m, err := n.mirror()
	if err != nil {
		return nil
	}
	return m.Flush()
}

// awaitFiles waits for the upload that flushFiles started, and for one more if files have changed
// since. It returns the number of files that the hub still lacks.
func (n *Node) awaitFiles(ctx context.Context, sp *spoke.Spoke, flushed <-chan struct{}) (int, error) {
	sendable := func() bool {
		st, err := n.fileStatus(ctx, false)
		return err == nil && !st.HubTooOld && slices.ContainsFunc(st.Items, func(it mirror.Item) bool { return it.State == mirror.Waiting })
	}
	tick := time.NewTicker(50 * time.Millisecond)
	defer tick.Stop()
	for connected, repeated := time.Now(), false; ; {
		select {
		case <-flushed:
			if repeated || !sendable() {
				return n.filesWaiting(), nil
			}
			flushed, repeated = n.flushFiles(), true
		case <-ctx.Done():
			return 0, ctx.Err()
		case <-tick.C:
		}
		switch line := sp.Status(); {
		case line.Connected:
			connected = time.Now()
		case line.LastError == nil && time.Since(connected) <= syncTimeout:
		case !sendable():
			return n.filesWaiting(), nil
		case line.Stage == spoke.StageStopped:
			return 0, &cliout.ExitError{Err: line.LastError, Code: cliout.ExitFailed}
		case time.Since(connected) > syncTimeout:
			return 0, cliout.UnreachableError(fmt.Errorf("%d files have not reached the hub: %w", n.filesWaiting(), lineProblem(line.LastError)),
				"nothing is lost; they are sent when the connection is back")
		}
	}
}

// fetchFiles downloads from the hub every file that is missing, damaged or outdated here, and
// returns their names. The error wraps spoke.ErrNoFiles if the hub stores none.
func (n *Node) fetchFiles(ctx context.Context) (names []string, err error) {
	m, err := n.mirror()
	if err != nil {
		return nil, err
	}
	f := &spoke.Fetcher{Addresses: n.Config.Hub, Origin: n.Store().Origin(), App: cliout.ReadVersion().Version, Metered: n.Metered(),
		Clock: n.Clock().Now, MaxBackoff: 2 * time.Second}
	rand.Read(f.Boot[:])
	id, err := os.ReadFile(filepath.Join(n.Dir, config.InstallFile))
	if err != nil {
		return nil, err
	}
	copy(f.Install[:], id)
	if f.Dialer, err = n.dialer(); err != nil {
		return nil, err
	}
	err = f.Files(func(call spoke.FileCaller) (err error) {
		names, err = m.Restore(ctx, call)
		return err
	})
	slices.Sort(names)
	return slices.Compact(names), err
}

// repairFromHub downloads the damaged files that no backup could repair, and adds the results to done.
func (n *Node) repairFromHub(ctx context.Context, done []backups.RepairResult) []backups.RepairResult {
	inv := n.Store().Inventory()
	if len(n.Config.Hub) == 0 || !slices.ContainsFunc(inv.Problems(), func(p inventory.Problem) bool { return inventory.KindOf(p.Name).Replicated }) {
		return done
	}
	names, err := n.fetchFiles(ctx)
	if err != nil {
		n.log.Warn("cannot restore damaged files from the hub", "error", err)
	}
	for _, name := range slices.DeleteFunc(names, mirror.IsAccessLog) {
		r := backups.RepairResult{Name: name, Outcome: inventory.Restored}
		if slices.ContainsFunc(inv.Problems(), func(p inventory.Problem) bool { return p.Name == name }) {
			r.Outcome = inventory.Partial
		}
		done = append(slices.DeleteFunc(done, func(old backups.RepairResult) bool { return old.Name == name }), r)
	}
	return done
}

// RestoredFiles summarizes the files that were fetched for a station restored from the hub.
type RestoredFiles struct {
	Fetched  int      `json:"fetched"`           // files, without the access log
	Accesses uint64   `json:"accesses"`          // records of the access log
	Missing  []string `json:"missing,omitempty"` // files that are known to have existed and were not restored
	Problem  string   `json:"problem,omitempty"` // why further files may be missing
}

// FetchFiles downloads the files of the stopped station in dir from the hub. If it fails, the
// station fetches them when it next runs.
func FetchFiles(ctx context.Context, dir string, log cliout.Logger) (r RestoredFiles) {
	n, err := Open(ctx, dir, log, nil)
	if err == nil {
		r, err = n.restoreFiles(ctx)
		err = errors.Join(err, n.Close())
	}
	if errors.Is(err, spoke.ErrNoFiles) {
		r.Problem = "the province keeps no slips, signed reports, letters, notices, hamlet points or access log until its hub is updated and finalized; " +
			"only a backup has them ('tramxa doctor --heal --from BACKUP')"
	} else if err != nil {
		r.Problem = fmt.Sprintf("slips, signed reports and other files are not all back (%v); the station fetches them when it runs", err)
	}
	return r
}

func (n *Node) restoreFiles(ctx context.Context) (r RestoredFiles, err error) {
	names, fetchErr := n.fetchFiles(ctx)
	r.Fetched, r.Accesses = len(slices.DeleteFunc(names, mirror.IsAccessLog)), uint64(n.Status().AccessHead)
	problems, checkErr := n.Store().CheckItems(ctx)
	for _, p := range problems {
		r.Missing = append(r.Missing, p.Name)
	}
	st, err := n.fileStatus(ctx, true)
	for _, it := range st.Items {
		switch {
		case it.State != mirror.AtHub && it.State != mirror.Lost:
		case it.Name == "":
			r.Missing = append(r.Missing, fmt.Sprintf("a file of %d bytes at the hub", it.Size))
		default:
			r.Missing = append(r.Missing, it.Name)
		}
	}
	slices.Sort(r.Missing)
	r.Missing = slices.Compact(r.Missing)
	return r, errors.Join(fetchErr, checkErr, err)
}

// Show writes r to w as text.
func (r RestoredFiles) Show(w io.Writer) {
	fmt.Fprintf(w, "files from the province: %d, and %d records of the access log\n", r.Fetched, r.Accesses)
	for _, name := range r.Missing {
		fmt.Fprintf(w, "không lấy lại được / not back: %s\n", name)
	}
	if r.Problem != "" {
		fmt.Fprintf(w, "CHÚ Ý: phiếu thu tin, bản ký và các tệp khác chưa về đủ.\nATTENTION: %s\n", r.Problem)
	}
}
