package hubnode

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"tramxa/appliance/lib/hint"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/lib/runner"
	"tramxa/appliance/lib/schedule"
	"tramxa/appliance/lib/vfs"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
	"tramxa/replication/hubbackup"
	"tramxa/replication/identity"
	"tramxa/replication/province/setup"
	"tramxa/service/node/process/cliout"
	"tramxa/service/node/process/config"
	"tramxa/service/node/process/control"
	"tramxa/service/node/process/op"
)

// backupRunner makes the backups of one node, one at a time. The node need not be running.
type backupRunner struct {
	dir          string
	Config       config.Hub
	pin          identity.Pin
	hub          hubbackup.Source
	Peers        func() []hub.Peer // if nil, the configured peers are used
	leader       func() (hub.Peer, bool)
	diverged     func() error
	StateProblem func() string // why else the state must not be backed up; "" if it may be
	restored     func() bool   // whether the hub was ever restored; nil for a stopped node
	log          cliout.Logger

	recordNode func(context.Context) error // puts the node's configuration in the state; nil if the node is not running

	SameDisk func(a, b string) bool // if nil, sameDevice is used

	changedFolders atomic.Pointer[[]string]           // nil until setFolders
	onlyDataDisk   atomic.Bool                        // every nightly folder is on the disk of the data
	jobs           atomic.Pointer[schedule.Scheduler] // nil until RunJobs

	running      sync.Mutex
	mu           sync.Mutex
	failed       map[string]string       // why the last backup failed, by cleaned path
	seen         map[string]folderStatus // the last result of reading each folder, by cleaned path
	readingSince map[string]time.Time    // start of the read in progress, by cleaned path
	readers      sync.Map                // a *sync.Mutex by cleaned path, held while the folder is read
	due          dueDates
}

// backupWorkDir is the subdirectory of the node's directory in which backups are verified. Its
// content is not encrypted.
const backupWorkDir = "copies-work"

// BackupResponse describes a hub backup in command output.
type BackupResponse struct {
	File      string    `json:"file"`
	Number    uint64    `json:"number"`
	Made      time.Time `json:"made"`
	Bytes     int64     `json:"bytes"`
	Index     uint64    `json:"index"`
	Stations  int       `json:"stations"`
	Records   uint64    `json:"records"`
	State     string    `json:"state"`
	CutOff    bool      `json:"cut_off,omitempty"`   // the node knew of no leader
	Authority bool      `json:"authority,omitempty"` // the backup is known to contain the hub's CA key
	Verified  bool      `json:"proven"`
	SameDisk  bool      `json:"same_disk,omitempty"` // the backup is on the same disk as the hub's data
}

// DescribeBackup returns the command output for a backup. The caller sets Verified and SameDisk.
func DescribeBackup(c *hubbackup.Backup) BackupResponse {
	m := c.Manifest
	return BackupResponse{File: c.Path(), Number: c.Header.Number, Made: c.Header.Made, Bytes: c.Size(), Index: m.Index, Stations: m.Stations,
		Records: m.Records, State: m.State, CutOff: m.CutOff, Authority: c.CA != nil}
}

// BackUp is the action of 'hub backup', which defines the flags.
var BackUp = op.Op{Route: "POST /v1/backup", Action: op.Do((*backupRunner).backUpAtConsole, func(w io.Writer, a BackupResponse) error {
	fmt.Fprintf(w, "copied and restored to prove it: %s\n", a.File)
	return a.Show(w)
})}

func (h *backupRunner) backUpAtConsole(ctx context.Context, q struct {
	To string `name:"to" abs:"" help:""`
}) (a BackupResponse, _ error) {
	if !filepath.IsAbs(q.To) {
		return a, cliout.Usagef("the backup folder must be an absolute path")
	}
	c, err := h.backup(ctx, q.To)
	if err != nil {
		return a, err
	}
	a = DescribeBackup(c)
	a.Verified, a.SameDisk = true, h.onDataDisk(q.To)
	return a, nil
}

// Show prints the backup's contents and warnings.
func (a BackupResponse) Show(w io.Writer) error {
	_, err := fmt.Fprintf(w, "copy %d of %s: %d stations, %d records, command %d, state %.16s, %d kB\n", a.Number, cliout.ShortTime(a.Made), a.Stations, a.Records, a.Index, a.State, (a.Bytes+1023)>>10)
	if a.SameDisk && err == nil {
		_, err = fmt.Fprintln(w, "hint: it lies on the disk of the hub's own data and is lost with them: copy it to another one")
	}
	if a.CutOff && err == nil {
		_, err = fmt.Fprintln(w, "hint: this node was cut off from the others or not running: the copy is as new as this node was; stations send again what is newer")
	}
	return err
}

// onDataDisk reports whether a folder is on the same disk as the node's data, so that both
// would be lost together.
func (h *backupRunner) onDataDisk(place string) bool { return h.sameDisk(place, h.dir) }

func (h *backupRunner) sameDisk(a, b string) bool {
	if h.SameDisk != nil {
		return h.SameDisk(a, b)
	}
	return sameDevice(a, b)
}

// folders returns the folders of the nightly backups.
func (h *backupRunner) folders() []string {
	if changed := h.changedFolders.Load(); changed != nil {
		return *changed
	}
	return h.Config.Backup
}

// folderName returns what stands for this node in the name of its own folder; see setup.Restored.
func (h *backupRunner) folderName() string {
	if state, _, _ := setup.ReadState(h.dir); state.Restored != nil { // the check of the node's files reports an error
		return h.Config.ID + state.Restored.FolderSuffix
	}
	return h.Config.ID
}

// setFolders replaces the configured folders of a running node.
func (h *backupRunner) setFolders(list []string) {
	h.changedFolders.Store(&list)
	h.compareDisks()
	h.refresh()
}

func (h *backupRunner) isNightly(place string) bool {
	return slices.ContainsFunc(h.folders(), func(p string) bool { return filepath.Clean(p) == filepath.Clean(place) })
}

// compareDisks sets onlyDataDisk. The checks cannot look themselves, because a network folder may hang.
func (h *backupRunner) compareDisks() {
	h.onlyDataDisk.Store(len(h.folders()) > 0 && !slices.ContainsFunc(h.folders(), func(place string) bool { return !h.onDataDisk(place) }))
}

func (h *backupRunner) backup(ctx context.Context, place string) (*hubbackup.Backup, error) {
	if h.isNightly(place) {
		defer h.compareDisks() // the first backup creates the folder
	}
	c, err := h.track(place, func() (*hubbackup.Backup, error) { return h.create(ctx, place) })
	if jobs := h.jobs.Load(); err == nil && jobs != nil && h.isNightly(place) && h.failure() == nil {
		jobs.Succeeded("backup")
	}
	return c, err
}

// track calls do and records its result in the audit log and the folder's status. It fails if
// another backup is running.
func (h *backupRunner) track(place string, do func() (*hubbackup.Backup, error)) (*hubbackup.Backup, error) {
	if !h.running.TryLock() {
		return nil, hint.New("a backup is already running", "wait until it is finished")
	}
	defer h.running.Unlock()
	var c *hubbackup.Backup
	err := runner.Do(func() (err error) {
		c, err = do()
		return err
	})
	h.audit(place, c, err)
	h.mu.Lock()
	if h.failed == nil {
		h.failed = map[string]string{}
	}
	key := filepath.Clean(place)
	delete(h.failed, key)
	if err != nil {
		h.failed[key] = err.Error()
	}
	h.mu.Unlock()
	if h.isNightly(place) {
		h.read(place)
	}
	return c, err
}

// divergedHint is the remedy for a diverged node. A restart keeps the state, so it repairs nothing.
const divergedHint = "các bản sao cũ vẫn còn; hãy sao lưu máy khác, rồi tắt và thay máy này; nếu hai máy cùng báo lỗi này, hãy gọi kỹ thuật viên trước khi thay / " +
	"earlier backups are kept; back up another node, then stop this one, " + replaceNode + "; if two nodes report this, the third may be the wrong one"

func (h *backupRunner) create(ctx context.Context, place string) (*hubbackup.Backup, error) {
	if err := h.diverged(); err != nil {
		return nil, hint.Wrap(fmt.Errorf("cannot back up this node because its state is unreliable: %w", err), divergedHint)
	}
	if why := h.StateProblem(); why != "" { // this also keeps older backups from being pruned
		return nil, hint.Wrap(fmt.Errorf("cannot back up this node because its state is unreliable: %s", why),
			"earlier backups are kept; back up another node, and restart this one")
	}
	k, err := hubbackup.LoadKeys(filepath.Join(h.dir, hubbackup.KeyName))
	if errors.Is(err, os.ErrNotExist) {
		return nil, hint.New("this node has no backup key yet", "create it once with 'tramxa hub backup code --dir "+h.dir+" --ca FILE', and lock the printout away")
	}
	if err != nil {
		return nil, err
	}
	if k.Pin != h.pin {
		return nil, hint.Wrap(fmt.Errorf("%s belongs to another hub", hubbackup.KeyName), "create a new one with 'tramxa hub backup code --dir "+h.dir+"'")
	}
	accounts, err := usableAccounts(h.dir, h.hub)
	if err != nil {
		return nil, err
	}
	if h.recordNode != nil {
		if err := h.recordNode(ctx); err != nil {
			h.log.For("copies", h.Config.ID).Warn("this backup lacks the latest changes to the node's sites", "error", err)
		}
	}
	_, led := h.leader()
	work := filepath.Join(h.dir, backupWorkDir)
	o := hubbackup.CreateOptions{Hub: h.hub, Keys: k, Dest: place, WorkDir: work, Node: h.Config.ID, Folder: h.folderName(), Program: cliout.ReadVersion().Version,
		Accounts: accounts, CutOff: !led, Log: h.log.For("copies", h.Config.ID)}
	for _, p := range h.members() {
		o.Peers = append(o.Peers, hubbackup.Peer(p))
	}
	began := time.Now()
	c, err := hubbackup.Create(ctx, o)
	if err != nil {
		return nil, ExplainBackupError(err)
	}
	h.log.For("copies", h.Config.ID).Info("copy made and proven", "file", c.Path(), "bytes", c.Size(), "index", c.Manifest.Index, "took", time.Since(began).Round(time.Millisecond))
	return c, os.RemoveAll(work)
}

// ExplainBackupError adds a hint to known backup and restore errors. It returns other errors unchanged.
func ExplainBackupError(err error) error {
	switch {
	case errors.Is(err, fsm.ErrDamaged):
		return hint.Wrap(err, "nothing was backed up; restart this node to rebuild it from its snapshot and the other nodes; meanwhile back up another node")
	case errors.Is(err, fsm.ErrNewer):
		return hint.Wrap(err, "a newer tramxa made this backup: restore it with that version or a later one; nothing was changed")
	case vfs.IsProtected(err):
		return hint.Wrap(err, "the service may write below /mnt, /media and its own directory; mount the disk there, writable for its user")
	case errors.Is(err, hubbackup.ErrDamaged), errors.Is(err, hubbackup.ErrMismatch):
		return hint.Wrap(err, "this backup cannot be relied on; make a new one on another disk, and try the older ones")
	}
	return err
}

// Nightly backups start at backupHour, an hour after the nodes have written snapshots and
// compared their states. The nodes start backupStagger apart, because they may share a disk.
const (
	backupHour    = 3
	backupStagger = 40 * time.Minute
)

// Job returns the job that backs up to each configured folder. A failed backup raises an alert, and
// waits for the next night.
func (h *backupRunner) Job() schedule.Job {
	turn := h.StartOffset()
	return schedule.Job{Name: "backup", At: backupHour*time.Hour + turn, Delay: turn, Retry: 24 * time.Hour, Title: i18n.Text{Vi: "Sao lưu hằng đêm", En: "Nightly backup"}, Run: func(ctx context.Context) error {
		h.BackUpStale(ctx, time.Now(), time.Hour)
		return h.failure()
	}}
}

// failure returns why the last backups to the configured folders failed, or nil.
func (h *backupRunner) failure() (err error) {
	for _, p := range h.Status() {
		if p.failed {
			err = errors.Join(err, fmt.Errorf("%s: %s", p.Place, p.Problem))
		}
	}
	return err
}

// RunJobs runs the node's nightly check and backup until ctx is done.
func (n *Node) RunJobs(ctx context.Context) {
	h := n.Backups
	s := schedule.Scheduler{Dir: h.dir, Now: func() (time.Time, bool) { return n.Hub.Now(), true }, Log: h.log.For("schedule", h.Config.ID),
		Jobs: []schedule.Job{n.Hub.NightlyJob()}}
	if len(h.folders()) > 0 || n.setup.Guided() { // the setup may add a folder
		s.Jobs = append(s.Jobs, h.Job())
	}
	runner.Go(h.compareDisks)
	h.jobs.Store(&s)
	defer runner.Start(ctx, h.watch)()
	_ = s.Run(ctx) // only returns ctx's error
}

func (h *backupRunner) members() (all []hub.Peer) {
	if h.Peers != nil {
		return h.Peers()
	}
	for _, p := range h.Config.Peers {
		all = append(all, hub.Peer(p))
	}
	return all
}

// StartOffset returns how long after the first node this node starts its nightly backup.
func (h *backupRunner) StartOffset() (after time.Duration) {
	for _, p := range h.members() {
		if p.ID < h.Config.ID {
			after += backupStagger
		}
	}
	return after
}

// BackUpStale backs up to each configured folder that has a problem or whose newest backup is
// older than age.
func (h *backupRunner) BackUpStale(ctx context.Context, now time.Time, age time.Duration) {
	h.refresh()
	for _, c := range h.Status() {
		if c.Problem == "" && now.Sub(c.Made) < age && !c.Made.After(now) {
			continue
		}
		_, err := h.track(c.Place, func() (*hubbackup.Backup, error) {
			if err := h.checkMounted(c.Place); err != nil {
				return nil, err
			}
			return h.create(ctx, c.Place)
		})
		if err != nil {
			h.log.For("copies", h.Config.ID).Error("nightly hub backup failed", "place", c.Place, "error", err)
		}
	}
}

// checkMounted verifies that a nightly backup folder exists and is not on the data disk.
// Otherwise a backup to an unmounted disk would end up on the system disk.
func (h *backupRunner) checkMounted(place string) error {
	if _, err := vfs.OS.ReadDir(place); err != nil {
		return hint.Wrap(fmt.Errorf("the backup folder is not there: %w", err), "is the disk mounted? create the folder on it once; it is not created automatically")
	}
	if h.onDataDisk(place) {
		return hint.Wrap(fmt.Errorf("%s is on the disk of the hub's own data", place), "is the other disk mounted? a backup here would be lost with the data")
	}
	return nil
}

// OfflineBackupOpener returns an Opener that opens the state of a stopped node and serves
// backup requests.
func OfflineBackupOpener(dir string, log cliout.Logger) control.Opener {
	return func(context.Context) (http.Handler, func() error, error) {
		c, err := config.ReadHub(dir)
		if err != nil {
			return nil, nil, err
		}
		if err := BecomeOwner(dir); err != nil {
			return nil, nil, err
		}
		node, err := identity.LoadNode(dir)
		if err != nil {
			return nil, nil, fmt.Errorf("node certificate: %w", err)
		}
		state := filepath.Join(dir, "data", "state")
		if _, err := vfs.OS.ReadDir(state); err != nil {
			return nil, nil, hint.Wrap(fmt.Errorf("this node has no state yet: %w", err), "start it once with 'tramxa hub run --dir "+dir+"'")
		}
		f, err := fsm.Open(fsm.Options{Dir: state, BlockCache: 16 << 20, IndexCache: 16 << 20, Log: log.For("state", c.ID)})
		if err != nil {
			return nil, nil, err
		}
		if why := f.Damage(); why != nil {
			return nil, nil, hint.Wrap(errors.Join(why, f.Close()), "start the node to rebuild it from its snapshot and the other nodes, or back up another node")
		}
		copies := &backupRunner{dir: dir, Config: c, pin: node.Pin, hub: f, leader: func() (hub.Peer, bool) { return hub.Peer{}, false }, log: log,
			diverged: f.Diverged, StateProblem: func() string { return "" }} // fsm.Open has verified the state
		var handler control.HandlerFunc
		op.Server{Node: copies, Handle: func(_ string, h control.HandlerFunc) { handler = h }}.Register(BackUp)
		return handler, f.Close, nil
	}
}
