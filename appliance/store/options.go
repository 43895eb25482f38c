package store

import (
	"cmp"
	"errors"
	"log/slog"
	"path/filepath"
	"strconv"
	"time"

	"tramxa/appliance/lib/hint"
	"tramxa/appliance/lib/vfs"
)

// Options configure a Store. Dir and KeyFile are required.
type Options struct {
	Dir     string
	KeyFile string // outside Dir
	FS      vfs.FS // nil: vfs.OS; any other value disables the lock and the ballast
	ViewDir string // always on the real file system; "": Dir/view
	Log     *slog.Logger
	Now     func() time.Time // for the names of files set aside; nil: time.Now

	Reserve         uint64 // disk space to leave free, in bytes; 0: max(512 MiB, min(5%, 2 GiB))
	Ballast         int64  // size of a file that is deleted to free space at startup; 0: 64 MiB, negative: none
	CheckpointEvery int    // records between checkpoints, more for a large register; 0: 5,000
	SegmentSize     int64  // see journal.Options

	// Level raises the data level at startup; see Store.RaiseLevel. 0 leaves it unchanged.
	Level uint8

	View ViewOptions // memory limits of the view

	Progress func(Progress) // called during Open and view rebuilds; may be nil
}

// Progress reports how far a startup, rebuild or verification has come.
type Progress struct {
	Stage string // one of the Stage constants
	Done  int64  // of Total; records, bytes or rows
	Total int64  // 0: not known
}

// The stages of Open, in order.
const (
	StageJournal    = "journal"    // segments are verified
	StageView       = "view"       // files of a cleanly closed view are verified: bytes
	StageCheckpoint = "checkpoint" // a checkpoint is loaded: rows
	StageReplay     = "replay"     // later records are replayed
	StageReady      = "ready"
)

// Errors returned by a Store, in addition to those of package journal.
var (
	ErrNoStation  = errors.New("there is no station in this directory")
	ErrClosed     = errors.New("store is closed")
	ErrTooLarge   = errors.New("command is too large")
	ErrRebuilding = errors.New("the register is being rebuilt from the journal, try again in a moment")
	ErrNotFolded  = errors.New("entry cannot be applied to the register")
	Err32Bit      = hint.New("this is a 32-bit program, and the badger database corrupts its files in 32-bit builds", "install the 64-bit build")
	errBadView    = errors.New("the view is damaged")
	errNotTrusted = errors.New("the view is not trusted")
)

func (o Options) defaults() (Options, error) {
	if strconv.IntSize < 64 {
		return o, Err32Bit
	}
	if o.Dir == "" || o.KeyFile == "" {
		return o, errors.New("store needs a directory and a key file")
	}
	o.ViewDir = cmp.Or(o.ViewDir, filepath.Join(o.Dir, viewName))
	o.Log = cmp.Or(o.Log, slog.New(slog.DiscardHandler))
	if o.Now == nil {
		o.Now = time.Now
	}
	var err error
	if o.View, err = o.View.defaults(); err != nil {
		return o, err
	}
	if o.CheckpointEvery <= 0 {
		o.CheckpointEvery = defaultCheckpointEvery
	}
	if o.Progress == nil {
		o.Progress = func(Progress) {}
	}
	switch {
	case o.FS != nil || o.Ballast < 0:
		o.Ballast = 0
	case o.Ballast == 0:
		o.Ballast = defaultBallast
	}
	o.Reserve = reserve(o)
	o.FS = cmp.Or(o.FS, vfs.OS)
	return o, nil
}
