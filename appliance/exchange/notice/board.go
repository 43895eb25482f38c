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

// Name is the file of a board in a station's directory.
const Name = "notices.json"

const (
	version = 1
	maxKept = 50
	maxFile = 2 << 20
)

// Kept is a notice on the board.
type Kept struct {
	ID   string    `json:"id"`
	At   time.Time `json:"at"` // when the hub took it
	Read bool      `json:"read,omitempty"`
	Notice
}

// file is the JSON of notices.json, version 1, frozen.
type file struct {
	Version int    `json:"version"`
	Notices []Kept `json:"notices"`
}

// Board keeps the newest notices. It may be used from several goroutines; what its
// methods did is durable when they return nil.
type Board struct {
	// Update, if not nil, is called to run each write of the file; see inventory.Inventory.Update.
	Update func(name string, write func() error) error

	name string

	mu   sync.Mutex
	list []Kept // oldest first
}

// Open reads the board in a station's directory. A file that does not hold together is an
// empty board.
func Open(dir string) (*Board, error) {
	b := &Board{name: filepath.Join(dir, Name)}
	if err := b.Reload(); err != nil {
		return nil, err
	}
	return b, nil
}

// Reload reads the file again, after it was restored.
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

// Take puts a letter of the hub on the board. One that is there already, or that this
// program does not understand, changes nothing. What was read and is said again later is
// shown again.
func (b *Board) Take(at time.Time, letter []byte) error {
	n, err := Parse(letter)
	if err != nil {
		return nil
	}
	sum := sha256.Sum256(fmt.Appendf(nil, "%d %s", at.Unix(), letter))
	id := hex.EncodeToString(sum[:8])
	b.mu.Lock()
	defer b.mu.Unlock()
	if slices.ContainsFunc(b.list, func(k Kept) bool { return k.ID == id || k.Notice == n && !k.Read }) {
		return nil
	}
	list := append(slices.Clone(b.list), Kept{ID: id, At: at.UTC().Truncate(time.Second), Notice: n})
	return b.keep(list[max(0, len(list)-maxKept):])
}

// Shown returns what is to be shown on a day, newest first.
func (b *Board) Shown(today string) (list []Kept) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, k := range slices.Backward(b.list) {
		if !k.Read && (k.Until == "" || today <= k.Until) {
			list = append(list, k)
		}
	}
	return list
}

// Read takes a notice off the board. One that is not there is no error.
func (b *Board) Read(id string) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	i := slices.IndexFunc(b.list, func(k Kept) bool { return k.ID == id && !k.Read })
	if i < 0 {
		return nil
	}
	list := slices.Clone(b.list)
	list[i].Read = true
	return b.keep(list)
}

// keep writes the file, then believes it.
func (b *Board) keep(list []Kept) error {
	raw, err := crcjson.Encode(file{Version: version, Notices: list})
	write := func() error { return vfs.WriteFileAtomic(vfs.OS, b.name, raw, 0o600) }
	if err == nil && b.Update != nil {
		err = b.Update(Name, write)
	} else if err == nil {
		err = write()
	}
	if err != nil {
		return fmt.Errorf("write notices: %w", err)
	}
	b.list = list
	return nil
}
