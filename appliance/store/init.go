package store

import (
	"cmp"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"time"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/hint"
	"tramxa/appliance/lib/vfs"
)

// InitOptions describe a new station.
type InitOptions struct {
	Dir     string
	KeyFile string // outside Dir; created unless an interrupted Init left it
	FS      vfs.FS
	Station journal.Station
	Epoch   journal.Epoch // 0: 1
	Mint    uint32        // granted by the hub with the epoch
	Unit    string        // administrative unit code, five digits
	Now     time.Time     // informational only
	Rand    io.Reader     // nil: crypto/rand
	Locked  bool          // see Keys.Locked
}

// Init creates a station's directory with empty journals, and its key file. It returns
// fs.ErrExist if the directory already holds a station. After an interruption it can be called
// again with the same options.
func Init(o InitOptions) (journal.Genesis, error) {
	o.FS = cmp.Or(o.FS, vfs.OS)
	o.Rand = cmp.Or(o.Rand, rand.Reader)
	o.Epoch = max(o.Epoch, 1)
	if o.Dir == "" || o.KeyFile == "" || o.Station == 0 || o.Mint == 0 {
		return journal.Genesis{}, errors.New("a station needs a directory, a key file, its number and its mint number")
	}
	if rel, err := filepath.Rel(o.Dir, o.KeyFile); err == nil && filepath.IsLocal(rel) {
		return journal.Genesis{}, hint.Wrap(fmt.Errorf("key file %s is inside the data directory: anyone with a copy of the data would have the key", o.KeyFile),
			fmt.Sprintf("choose a location outside %s", o.Dir))
	}
	switch _, err := journal.ReadGenesis(o.FS, laneDir(o.Dir, o.Epoch, journal.LaneRegister)); {
	case err == nil:
		return journal.Genesis{}, fmt.Errorf("a station is already in %s: %w", o.Dir, fs.ErrExist)
	case !errors.Is(err, fs.ErrNotExist):
		return journal.Genesis{}, err
	}
	keys, err := o.keys()
	if err != nil {
		return journal.Genesis{}, err
	}
	return o.journals(keys)
}

// keys creates the key file, or reuses the one that an interrupted Init left.
func (o InitOptions) keys() (Keys, error) {
	k, err := ReadKeys(o.FS, o.KeyFile)
	switch {
	case err == nil && k.Station == o.Station && k.Epoch == o.Epoch:
		return k, nil
	case err == nil:
		return Keys{}, hint.Wrap(fmt.Errorf("key file %s belongs to station %d: %w", o.KeyFile, k.Station, fs.ErrExist), "choose another location for the new key file")
	case !errors.Is(err, ErrNoKeys):
		return Keys{}, err
	}
	if k, err = NewKeys(o.Station, o.Epoch, o.Rand); err != nil {
		return Keys{}, err
	}
	k.Locked = o.Locked
	return k, writeKeys(o.FS, o.KeyFile, k)
}

// journals creates the lanes. Lane 0 is last, because its genesis marks the station as complete.
func (o InitOptions) journals(keys Keys) (journal.Genesis, error) {
	access := laneDir(o.Dir, o.Epoch, journal.LaneAccess)
	g, err := journal.ReadGenesis(o.FS, access)
	if errors.Is(err, fs.ErrNotExist) {
		g = journal.Genesis{
			Origin:  journal.Origin{Station: o.Station, Epoch: o.Epoch, Mint: o.Mint},
			Unit:    o.Unit,
			Created: o.Now.Unix(),
		}
		g.Sign(keys.Signer)
		err = journal.Create(journal.Options{FS: o.FS, Dir: access, Lane: journal.LaneAccess, Genesis: g})
	}
	if err != nil {
		return g, err
	}
	return g, journal.Create(journal.Options{FS: o.FS, Dir: laneDir(o.Dir, o.Epoch, journal.LaneRegister), Genesis: g})
}
