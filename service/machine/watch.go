package machine

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"sync"

	"tramxa/appliance/lib/crcjson"
	"tramxa/appliance/lib/vfs"
)

// A HistoryFile persists a machine's health [History]. It is safe for concurrent use.
type HistoryFile struct {
	fs   vfs.FS
	name string

	mu      sync.Mutex
	history History
	written []byte
}

// HistoryFileName is the name of the machine's health history in the installation directory.
const HistoryFileName = "machine.json"

// badExt is appended to the name of a health history file that cannot be read.
const badExt = ".bad"

// OpenHistoryFile loads the machine's health history, or starts an empty one. A damaged file must not
// stop the station, so it is renamed, and the result aside reports that. err is non-nil only for an I/O
// error.
func OpenHistoryFile(fsys vfs.FS, name string) (w *HistoryFile, aside error, err error) {
	w = &HistoryFile{fs: fsys, name: name, history: History{Version: historyVersion}}
	b, err := vfs.ReadFile(fsys, name, maxFileSize)
	if errors.Is(err, fs.ErrNotExist) {
		return w, nil, nil
	}
	if err == nil {
		var h History
		if h, err = parseHistory(b); err == nil {
			w.history, w.written = h, b
			return w, nil, nil
		}
	} else if !errors.Is(err, vfs.ErrTooLarge) {
		return nil, nil, fmt.Errorf("read the machine history: %w", err)
	}
	aside = fmt.Errorf("%s was renamed to %s, starting a new history: %w", HistoryFileName, HistoryFileName+badExt, err)
	if err := fsys.Rename(name, name+badExt); err != nil {
		return nil, nil, err
	}
	return w, aside, nil
}

// ReadHistory reads a history file without modifying it. A missing file gives an empty history.
// The error for a damaged file wraps ErrDamaged.
func ReadHistory(fsys vfs.FS, name string) (History, error) {
	b, err := vfs.ReadFile(fsys, name, maxFileSize)
	if errors.Is(err, fs.ErrNotExist) {
		return History{Version: historyVersion}, nil
	}
	if errors.Is(err, vfs.ErrTooLarge) {
		return History{}, fmt.Errorf("%w: %w", ErrDamaged, err)
	}
	if err != nil {
		return History{}, err
	}
	return parseHistory(b)
}

func parseHistory(b []byte) (History, error) {
	var h History
	if err := decodeFile(b, &h); err != nil {
		return h, err
	}
	return h, h.check()
}

// Observe applies the observations and saves the history if it changed. If saving fails, they
// are retained in memory only.
func (w *HistoryFile) Observe(obs ...Observation) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, o := range obs {
		w.history = w.history.Observe(o)
	}
	b, err := crcjson.Encode(w.history)
	if err != nil || bytes.Equal(b, w.written) {
		return err
	}
	if err := vfs.WriteFileAtomic(w.fs, w.name, b, 0o600); err != nil {
		return fmt.Errorf("save the machine history: %w", err)
	}
	w.written = b
	return nil
}

// History returns the machine's current health history.
func (w *HistoryFile) History() History {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.history
}

// Warnings returns the hardware problems that the current history shows.
func (w *HistoryFile) Warnings() []Warning { return w.History().Warnings() }
