package factstore

import (
	"bytes"
	"encoding/binary"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"tramxa/appliance/journal"
)

// A fileStamp starts each file that Put writes.
type fileStamp struct {
	Seq  uint64
	Hash journal.Hash // see Store.stamp
}

// Put stores other data that is derived from the records up to seq, encrypted and stamped like the facts. It first
// removes the old file, and writes nothing if the journal needs the disk space.
func (s *Store) Put(name string, seq uint64, data []byte) error {
	if err := os.Remove(filepath.Join(s.dir, name)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if !s.hasSpace(int64(len(data))) {
		return nil
	}
	hash, err := s.stamp(seq)
	if err != nil {
		return err
	}
	dir, err := s.files()
	if err != nil {
		return err
	}
	head := append(binary.BigEndian.AppendUint64(nil, seq), hash[:]...)
	return dir.Put(name, io.MultiReader(bytes.NewReader(head), bytes.NewReader(data)), int64(len(head)+len(data)))
}

// Get calls read with the data that Put stored, unless it is of other records or another program. If there is no
// such file, the error wraps fs.ErrNotExist.
func (s *Store) Get(name string, read func(io.Reader) error) error {
	if _, err := os.Stat(filepath.Join(s.dir, name)); err != nil {
		return err
	}
	dir, err := s.files()
	if err != nil {
		return err
	}
	r, err := dir.Get(name)
	if err != nil {
		return err
	}
	defer r.Close()
	var head fileStamp
	if err := binary.Read(r, binary.BigEndian, &head); err != nil {
		return err
	}
	if want, err := s.stamp(head.Seq); err != nil || head.Hash != want {
		return errOtherRecords
	}
	return read(r)
}
