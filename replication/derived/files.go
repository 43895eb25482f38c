package derived

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"strings"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/vfs"
	"tramxa/replication/fsm"
)

// StationFiles stores results that are derived from one station's register in View.
type StationFiles struct {
	Dir     Dir
	View    *fsm.View
	Station fsm.StationRow
}

// A fileHeader starts each file of StationFiles.
type fileHeader struct {
	Seq      journal.Seq
	Stamp    journal.Hash
	Checksum uint32 // of the rest
}

func (f StationFiles) name(name string) string {
	return fmt.Sprintf("%d.%s", uint32(f.Station.Station), name)
}

// Put replaces a file with data, which is derived from the records up to seq.
func (f StationFiles) Put(name string, seq uint64, data []byte) error {
	stamp, err := f.Dir.StampAt(f.View, f.Station, journal.Seq(seq))
	if err != nil {
		return err
	}
	return f.Dir.Write(f.name(name), func(w io.Writer) error {
		if err := binary.Write(w, binary.BigEndian, fileHeader{journal.Seq(seq), stamp, crc32.ChecksumIEEE(data)}); err != nil {
			return err
		}
		_, err := w.Write(data)
		return err
	})
}

// Get calls read with the data that Put stored, if this program derived it from a prefix of the register.
func (f StationFiles) Get(name string, read func(io.Reader) error) error {
	data, err := os.ReadFile(f.Dir.File(f.name(name)))
	if err != nil {
		return err
	}
	var head fileHeader
	n, err := binary.Decode(data, binary.BigEndian, &head)
	if err != nil || head.Checksum != crc32.ChecksumIEEE(data[n:]) {
		return errors.New("the file is damaged")
	}
	if want, err := f.Dir.StampAt(f.View, f.Station, head.Seq); err != nil || head.Stamp != want {
		return errStale
	}
	return read(bytes.NewReader(data[n:]))
}

// removeFilesOf removes a station's facts and StationFiles, as far as it can.
func (d Dir) removeFilesOf(s journal.Station) {
	files, _ := os.ReadDir(d.Path)
	for _, file := range files {
		if strings.HasPrefix(file.Name(), fmt.Sprintf("%d.", uint32(s))) {
			_ = vfs.OS.Remove(d.File(file.Name()))
		}
	}
}
