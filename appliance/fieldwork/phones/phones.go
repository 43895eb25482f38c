package phones

import (
	"bytes"
	"cmp"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"tramxa/appliance/fieldwork/phonemsg"
	"tramxa/appliance/journal"
	"tramxa/appliance/lib/cryptfile"
)

// Dir is the folder of the phones in a station's directory.
const Dir = "phones"

const (
	version  = 1
	ext      = ".txd"
	postName = "post" + ext
	maxFile  = 4 << 20
)

// Errors a caller decides on.
var (
	ErrNone = errors.New("there is no such phone")
	// ErrDamaged is of single files: the other phones work.
	ErrDamaged = errors.New("the file of a phone cannot be read")
)

// Post is how far the station's own mailbox is read.
type Post struct {
	Version int    `json:"version"`
	After   uint64 `json:"after,omitempty"` // newest letter that is taken for good
	Odd     []Odd  `json:"odd,omitempty"`   // newest last
	Site    string `json:"site,omitempty"`  // address of the phones' site, as the province said last
}

// Odd is a letter that nobody could take.
type Odd struct {
	At   time.Time `json:"at"`
	Why  string    `json:"why"`
	From string    `json:"from,omitempty"` // whom it names
}

const maxOdd = 20

// Phones are the phones of a station. Methods may be called from any goroutine; what
// they return is durable, and not to be changed.
type Phones struct {
	drawer *cryptfile.Drawer

	mu   sync.Mutex
	all  map[phonemsg.BoxID]Phone
	post Post
}

// Open reads the phones in a station's directory; key is its data key. An error that
// wraps ErrDamaged comes with the phones that can be read.
func Open(dir string, key []byte) (*Phones, error) {
	d, err := cryptfile.Open(filepath.Join(dir, Dir), key, nil)
	if err != nil {
		return nil, err
	}
	names, err := d.Names()
	if err != nil {
		return nil, err
	}
	p := &Phones{drawer: d, all: make(map[phonemsg.BoxID]Phone)}
	var damaged []error
	for _, name := range names {
		if err := p.read(name); errors.Is(err, journal.ErrNewer) {
			return nil, err
		} else if err != nil {
			damaged = append(damaged, fmt.Errorf("%w: %s: %w", ErrDamaged, name, err))
		}
	}
	return p, errors.Join(damaged...)
}

// Track records every save and removal in l. It must be called before p is used.
func (p *Phones) Track(l cryptfile.Ledger) { p.drawer.Track(l) }

// Reload reads a file again after it was restored. name is relative to the station's
// directory; files of other folders are ignored.
func (p *Phones) Reload(name string) error {
	base, ok := strings.CutPrefix(name, Dir+"/")
	if !ok {
		return nil
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.read(base)
}

func (p *Phones) read(name string) error {
	if name == postName {
		return p.load(name, &p.post, func() int { return p.post.Version })
	}
	id, err := hex.DecodeString(strings.TrimSuffix(name, ext))
	if err != nil || len(id) != len(phonemsg.BoxID{}) || filepath.Ext(name) != ext {
		return nil // not ours
	}
	var one Phone
	if err := p.load(name, &one, func() int { return one.Version }); err != nil {
		return err
	}
	if !bytes.Equal(one.Box, id) {
		return errors.New("it is another's")
	}
	p.all[one.ID()] = one
	return nil
}

func (p *Phones) load(name string, into any, has func() int) error {
	r, err := p.drawer.Get(name)
	if err != nil {
		return err
	}
	defer r.Close()
	b, err := io.ReadAll(io.LimitReader(r, maxFile+1))
	if err != nil {
		return err
	}
	if err := json.Unmarshal(b, into); err != nil {
		return err
	}
	if has() > version {
		return fmt.Errorf("%w: phones, version %d", journal.ErrNewer, has())
	}
	return nil
}

func (p *Phones) save(name string, v any) error {
	b, err := json.Marshal(v)
	if err != nil {
		return err
	}
	return p.drawer.Put(name, bytes.NewReader(b), maxFile)
}

// List returns all phones, the newest invitation first.
func (p *Phones) List() []Phone {
	p.mu.Lock()
	defer p.mu.Unlock()
	list := make([]Phone, 0, len(p.all))
	for _, one := range p.all {
		list = append(list, one)
	}
	slices.SortFunc(list, func(a, b Phone) int {
		return cmp.Or(b.Invited.Compare(a.Invited), bytes.Compare(a.Box, b.Box))
	})
	return list
}

// Get returns a phone.
func (p *Phones) Get(id phonemsg.BoxID) (Phone, bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	one, ok := p.all[id]
	return one, ok
}

// Add keeps a phone that is new.
func (p *Phones) Add(one Phone) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if _, there := p.all[one.ID()]; there {
		return fmt.Errorf("phone %x is there already", one.Box)
	}
	return p.put(one)
}

// Change gives a phone to fn and keeps what it makes of it. Nobody else changes it
// meanwhile. An error of fn changes nothing.
func (p *Phones) Change(id phonemsg.BoxID, fn func(*Phone) error) (Phone, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	one, ok := p.all[id]
	if !ok {
		return one, ErrNone
	}
	if err := fn(&one); err != nil {
		return p.all[id], err
	}
	if err := p.put(one); err != nil {
		return p.all[id], err
	}
	return one, nil
}

func (p *Phones) put(one Phone) error {
	one.Version = version
	id := one.ID()
	if err := p.save(hex.EncodeToString(id[:])+ext, one); err != nil {
		return err
	}
	p.all[id] = one
	return nil
}

// Remove forgets a phone: an invitation that nobody used.
func (p *Phones) Remove(id phonemsg.BoxID) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.all, id)
	return p.drawer.Remove(hex.EncodeToString(id[:]) + ext)
}

// Post returns how far the station's own mailbox is read.
func (p *Phones) Post() Post {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.post
}

// Passed keeps that the letters up to a number are taken for good.
func (p *Phones) Passed(after uint64) error {
	return p.setPost(func(now *Post) { now.After = max(now.After, after) })
}

// Note keeps that a letter came which nobody could take.
func (p *Phones) Note(o Odd) error {
	return p.setPost(func(now *Post) {
		now.Odd = append(slices.Clone(now.Odd), o)
		now.Odd = now.Odd[max(0, len(now.Odd)-maxOdd):]
	})
}

// SetSite keeps the address of the phones' site.
func (p *Phones) SetSite(address string) error {
	if p.Post().Site == address {
		return nil
	}
	return p.setPost(func(now *Post) { now.Site = address })
}

func (p *Phones) setPost(fn func(*Post)) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	now := p.post
	fn(&now)
	now.Version = version
	if err := p.save(postName, now); err != nil {
		return err
	}
	p.post = now
	return nil
}
