package unmatched

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"tramxa/appliance/lib/bounded"
	"tramxa/appliance/lib/cryptfile"
	"tramxa/appliance/lib/smallsort"
	"tramxa/appliance/register/communepart"
)

// The list is stored in the station's directory as one encrypted message. Backups omit it,
// because the hub resends the whole list to a new installation.
const (
	folder = "suspense"
	file   = "list"
)

// List stores the unmatched moves that a station has received from the hub. It is safe for concurrent use.
type List struct {
	dir string
	key []byte

	mu   sync.Mutex
	kept Message
}

// Open loads and decrypts a station's list of unmatched moves. An unreadable file yields an empty list.
func Open(dir string, key []byte) *List {
	l := &List{dir: filepath.Join(dir, folder), key: key}
	l.kept, _ = l.read()
	return l
}

func (l *List) read() (Message, error) {
	if _, err := os.Stat(l.dir); err != nil {
		return Message{}, err
	}
	d, err := cryptfile.Open(l.dir, l.key, nil)
	if err != nil {
		return Message{}, err
	}
	r, err := d.Get(file)
	if err != nil {
		return Message{}, err
	}
	defer r.Close()
	b, err := bounded.ReadAll(r, maxJSON, ErrFormat)
	if err != nil {
		return Message{}, err
	}
	return Parse(b)
}

// Apply merges an encoded Message into the list and saves the list durably. It ignores data
// that Parse rejects.
func (l *List) Apply(msg []byte) error {
	news, err := Parse(msg)
	if err != nil {
		return nil
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	all := Message{Pages: make(map[int][]Item), More: news.More}
	maps.Copy(all.Pages, l.kept.Pages)
	maps.Copy(all.Pages, news.Pages)
	b, err := all.Marshal()
	if err != nil {
		return err
	}
	d, err := cryptfile.Open(l.dir, l.key, nil)
	if err == nil {
		err = d.Put(file, bytes.NewReader(b), maxJSON)
	}
	if err != nil {
		return fmt.Errorf("save unmatched moves: %w", err)
	}
	l.kept = all
	return nil
}

// Items returns the unmatched moves, newest first, and reports whether the hub has more than it sent.
func (l *List) Items() (items []Item, more bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	items = slices.DeleteFunc(l.all(), func(it Item) bool { return it.Kind == SlipMet || it.Kind == Part })
	smallsort.Func(items, func(a, b Item) int {
		return cmp.Or(cmp.Compare(b.Date.String(), a.Date.String()), slices.Compare(a.Ours, b.Ours), cmp.Compare(a.Number, b.Number))
	})
	return items, l.kept.More
}

// Received reports whether the hub has sent any part of the list.
func (l *List) Received() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return len(l.kept.Pages) > 0
}

// Slips returns an item for each accepted moving slip whose issuer's record the hub or the nation has
// found. Its Slip and Digest are those of the HandoverTaken entry. The slip is confirmed unless Altered
// is set. Only the newest MaxSlips are listed.
func (l *List) Slips() []Item {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.DeleteFunc(l.all(), func(it Item) bool { return it.Kind != SlipMet })
}

// PartNames returns the names of the commune if the station shares it. known is false until the hub has sent their page.
func (l *List) PartNames() (names communepart.Names, known bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	page, known := l.kept.Pages[PartNumber%Pages]
	if i := slices.IndexFunc(page, func(it Item) bool { return it.Kind == Part }); i >= 0 {
		names = page[i].Names
	}
	return names, known
}

func (l *List) all() []Item { return slices.Concat(slices.Collect(maps.Values(l.kept.Pages))...) }
