package store

import (
	"crypto/rand"
	"encoding/base64"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"

	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/population"
)

// The first copy of a station gives out ids under the mint number of its genesis. Any
// other copy (restored, moved, led back to the hub's history) cannot know which ids the
// one before has given out and never sent. So it has a number of its own: at first one
// taken from a random name, which needs nobody's word, later a short one from the hub.
// Bodies are written under the genesis' number for ever; an id of another stands in
// them whole, as every program reads it.

// Copy names one copy of a station. The zero Copy is the first, which Init made.
type Copy [16]byte

// String is the name as the hub hears it.
func (c Copy) String() string { return base64.RawURLEncoding.EncodeToString(c[:]) }

// ownMints begins the numbers that copies take without asking; the hub grants none
// of them.
const ownMints population.Mint = 1 << 31

// mint is the number that a copy takes until the hub grants one.
func (c Copy) mint() population.Mint {
	return ownMints | population.Mint(c[0])<<24 | population.Mint(c[1])<<16 | population.Mint(c[2])<<8 | population.Mint(c[3])
}

// mintFile is the JSON of mint.json, version 1, frozen. The first copy has none, or one
// with a zero Copy once the hub has confirmed the mint of its genesis.
type mintFile struct {
	Version int    `json:"version"`
	Copy    []byte `json:"copy"` // 16 bytes
	Granted uint32 `json:"granted,omitempty"`
}

const mintVersion = 1

// minting is under which number ids are given out.
type minting struct {
	copy    Copy
	granted population.Mint // by the hub; 0 not yet
}

// number is the mint number in use; first is that of the genesis.
func (m minting) number(first population.Mint) population.Mint {
	switch {
	case m.copy == Copy{}:
		return first
	case m.granted != 0:
		return m.granted
	}
	return m.copy.mint()
}

// BeginCopy makes the station in a directory that nobody has open another copy: no id
// that it gives out from now on can have been given out before, here or elsewhere. That
// is durable when nil is returned.
func BeginCopy(fsys vfs.FS, dir string) error {
	_, err := beginCopy(fsys, dir)
	return err
}

func beginCopy(fsys vfs.FS, dir string) (m minting, err error) {
	if _, err := rand.Read(m.copy[:]); err != nil {
		return m, err
	}
	return m, writeMinting(fsys, dir, m)
}

func writeMinting(fsys vfs.FS, dir string, m minting) error {
	b, err := seal(mintFile{Version: mintVersion, Copy: m.copy[:], Granted: uint32(m.granted)})
	if err == nil {
		err = vfs.WriteFileAtomic(fsys, filepath.Join(dir, mintName), b, 0o600)
	}
	if err != nil {
		return fmt.Errorf("write the number under which ids are given out: %w", err)
	}
	return nil
}

// openMinting reads the file. One that does not hold together says that this is not the
// first copy, and not which, so another begins.
func (s *Store) openMinting() error {
	b, err := vfs.ReadFile(s.fs, filepath.Join(s.dir, mintName), 4096)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil && !errors.Is(err, vfs.ErrTooLarge) {
		return fmt.Errorf("read the number under which ids are given out: %w", err)
	}
	var f mintFile
	if err != nil || unseal(b, &f) != nil || f.Version != mintVersion || len(f.Copy) != len(Copy{}) {
		s.log.Warn("store: " + mintName + " is damaged; ids get another number")
		return s.BeginCopy()
	}
	s.minting = minting{copy: Copy(f.Copy), granted: population.Mint(f.Granted)}
	return nil
}

// BeginCopy is BeginCopy of an open station.
func (s *Store) BeginCopy() error {
	s.mintMu.Lock()
	defer s.mintMu.Unlock()
	m, err := beginCopy(s.fs, s.dir)
	if err == nil {
		s.minting = m
	}
	return err
}

// Copy says which copy of the station this is, and whether it still waits for the hub
// to grant it a mint number. The first copy never does.
func (s *Store) Copy() (c Copy, waits bool) {
	s.mintMu.Lock()
	defer s.mintMu.Unlock()
	return s.minting.copy, s.minting.copy != Copy{} && s.minting.granted == 0
}

// Grant takes the mint number that the hub grants to a copy of this station. A number
// for another copy, a second one, and one that the hub does not grant change nothing.
func (s *Store) Grant(c Copy, number population.Mint) error {
	s.mintMu.Lock()
	defer s.mintMu.Unlock()
	if c != s.minting.copy || c == (Copy{}) || s.minting.granted != 0 || number == 0 || number >= ownMints {
		return nil
	}
	m := minting{copy: c, granted: number}
	if err := writeMinting(s.fs, s.dir, m); err != nil {
		return err
	}
	s.minting = m
	return nil
}

// minNationalMint is the lowest mint that is unique nationwide. Lower ones are local: hubs
// of earlier versions granted them, and stations in other provinces may have them too.
const minNationalMint population.Mint = 1_000_000

// WantsNationalMint reports whether the station has a local mint that the hub has neither
// replaced nor confirmed.
func (s *Store) WantsNationalMint() bool {
	s.mintMu.Lock()
	defer s.mintMu.Unlock()
	return s.wantsNationalMint()
}

func (s *Store) wantsNationalMint() bool {
	confirmed := s.minting.copy == Copy{} && s.minting.granted != 0
	return !confirmed && s.minting.number(population.Mint(s.origin.Mint)) < minNationalMint
}

// ChangeMint applies the hub's answer to a station with a local mint that asked under the
// name c. A national mint is used for all later ids, and the first copy becomes copy c.
// The mint of the genesis confirms that the first copy keeps it. Other answers, such as a
// local mint from an older hub, are ignored.
func (s *Store) ChangeMint(c Copy, number population.Mint) error {
	s.mintMu.Lock()
	defer s.mintMu.Unlock()
	first, m := s.minting.copy == Copy{}, minting{copy: c, granted: number}
	switch {
	case !s.wantsNationalMint() || c == Copy{} || !first && c != s.minting.copy:
		return nil
	case first && number == population.Mint(s.origin.Mint):
		m.copy = Copy{}
	case number < minNationalMint || number >= ownMints:
		return nil
	}
	if err := writeMinting(s.fs, s.dir, m); err != nil {
		return err
	}
	s.minting = m
	return nil
}

// mint is the number under which the next id is given out.
func (s *Store) mint() population.Mint {
	s.mintMu.Lock()
	defer s.mintMu.Unlock()
	return s.minting.number(population.Mint(s.origin.Mint))
}
