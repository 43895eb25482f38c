package notice

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"tramxa/appliance/lib/crcjson"
	"tramxa/appliance/lib/vfs"
)

// FileName is the name of the notice file in a station's directory.
const FileName = "notices.json"

const (
	version = 1
	maxKept = 50
	maxFile = 2 << 20
)

// Stored is a notice on a Board, with its ID and read status.
type Stored struct {
	ID   string    `json:"id"`
	At   time.Time `json:"at"` // when the hub accepted it
	Read bool      `json:"read,omitempty"`
	Notice
}

// file is the JSON format of notices.json, version 1. It must not change.
type file struct {
	Version int      `json:"version"`
	Notices []Stored `json:"notices"`
}

// Board stores a station's most recent notices in a file. It is safe for concurrent use, and
// changes are durable when a method returns nil.
type Board struct {
	// Update, if not nil, is called to run each write of the file; see inventory.Inventory.Update.
	Update func(name string, write func() error) error

	name string

	mu   sync.Mutex
	list []Stored // oldest first
}

// Open loads the board from a station's directory. A damaged file yields an empty board.
func Open(dir string) (*Board, error) {
	b := &Board{name: filepath.Join(dir, FileName)}
	if err := b.Reload(); err != nil {
		return nil, err
	}
	return b, nil
}

// Reload reads the file again. Call it after the file was restored from a backup.
func (b *Board) Reload() error {
	b.mu.Lock()
	defer b.mu.Unlock()
	raw, err := vfs.ReadFile(vfs.OS, b.name, maxFile)
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, vfs.ErrTooLarge) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("read notices: %w", err)
	}
	var f file
	if crcjson.Decode(raw, &f) == nil && f.Version == version {
		b.list = f.Notices
	}
	return nil
}

// Add decodes a message from the hub and adds its notice to the board. It ignores duplicates
// and messages that it cannot parse. A notice that was marked as read is shown again if the hub
// sends the same text with a new time.
func (b *Board) Add(at time.Time, msg []byte) error {
	n, err := Parse(msg)
	if err != nil {
		return nil
	}
	sum := sha256.Sum256(fmt.Appendf(nil, "%d %s", at.Unix(), msg))
	id := hex.EncodeToString(sum[:8])
	b.mu.Lock()
	defer b.mu.Unlock()
	if slices.ContainsFunc(b.list, func(k Stored) bool { return k.ID == id || k.Notice == n && !k.Read }) {
		return nil
	}
	list := append(slices.Clone(b.list), Stored{ID: id, At: at.UTC().Truncate(time.Second), Notice: n})
	return b.save(list[max(0, len(list)-maxKept):])
}

// Unread returns the unread notices that have not expired by today (YYYY-MM-DD), newest first.
func (b *Board) Unread(today string) (list []Stored) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, k := range slices.Backward(b.list) {
		if !k.Read && (k.Until == "" || today <= k.Until) {
			list = append(list, k)
		}
	}
	return list
}

// MarkRead marks a notice as read. An unknown id is not an error.
func (b *Board) MarkRead(id string) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	i := slices.IndexFunc(b.list, func(k Stored) bool { return k.ID == id && !k.Read })
	if i < 0 {
		return nil
	}
	list := slices.Clone(b.list)
	list[i].Read = true
	return b.save(list)
}

func (b *Board) save(list []Stored) error {
	raw, err := crcjson.Encode(file{Version: version, Notices: list})
	write := func() error { return vfs.WriteFileAtomic(vfs.OS, b.name, raw, 0o600) }
	if err == nil && b.Update != nil {
		err = b.Update(FileName, write)
	} else if err == nil {
		err = write()
	}
	if err != nil {
		return fmt.Errorf("write notices: %w", err)
	}
	b.list = list
	return nil
}
