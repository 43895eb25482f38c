package rescue

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"time"

	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/store"
)

// ErrNoSpace means that the destination has too little free space. Nothing was changed.
var ErrNoSpace = errors.New("not enough disk space")

const unfinished = ".unfinished"

// ExtractOptions configure ExtractStation.
type ExtractOptions struct {
	To       string // parent of the new folder
	WithKey  bool   // copy the key file too, so that the drive alone gives access to the data
	FS       vfs.FS // nil: vfs.OS
	Now      func() time.Time
	Progress func(done, total int64) // in bytes; may be nil
	Log      *Log
}

// An Extraction describes the copy that ExtractStation made. It is stored there as takeoff.json, version 1.
type Extraction struct {
	Version int               `json:"version"`
	Folder  string            `json:"folder"` // holds station/, takeoff.json and optionally keys/
	Station uint32            `json:"station"`
	From    string            `json:"from"`
	Files   int               `json:"files"`
	Bytes   int64             `json:"bytes"`
	Bad     []UnreadableRange `json:"unreadable,omitempty"`
}

// ExtractStation copies a station off a possibly failing disk, which it does not modify, into a new
// folder. Unreadable ranges are retried in small blocks at the end; those that still fail are
// zero-filled and listed. Find can locate the copy, and MoveStation can repair and install it.
func ExtractStation(ctx context.Context, f Found, o ExtractOptions) (t Extraction, err error) {
	o.FS = cmp.Or(o.FS, vfs.OS)
	if o.Now == nil {
		o.Now = time.Now
	}
	defer func() {
		if err != nil {
			o.Log.addf(sayFailed, err)
		}
	}()
	if f.Kind != Station {
		return t, errors.New("only a station can be extracted from a disk; copy a backup as it is")
	}
	t = Extraction{Version: 1, Station: uint32(f.Genesis.Origin.Station), From: f.Path}
	t.Folder = filepath.Join(o.To, fmt.Sprintf("tramxa-station-%d-%s", t.Station, o.Now().UTC().Format("20060102T150405")))
	if _, err := o.FS.ReadDir(t.Folder); !errors.Is(err, fs.ErrNotExist) {
		return t, fmt.Errorf("%s already exists: %w", t.Folder, fs.ErrExist)
	}
	o.Log.addf(sayTakeOff, f.Path, t.Folder)
	if err := checkSpace(o.FS, o.To, f.Bytes); err != nil {
		return t, err
	}
	temp := t.Folder + unfinished
	list, bad := stationFiles(f.Path, nil)
	c := copier{ctx: ctx, fs: o.FS, from: f.Path, to: filepath.Join(temp, "station"), progress: o.Progress, bad: bad}
	if err := c.run(list); err != nil {
		return t, err
	}
	t.Files, t.Bytes, t.Bad = c.files, c.done, c.bad
	o.Log.addf(sayCopied, t.Files, t.Bytes)
	for _, r := range t.Bad {
		o.Log.addf(sayUnread, r.File, r.Offset, r.Offset+r.Length)
	}
	if o.WithKey && f.KeyFile != "" {
		k, err := store.ReadKeys(o.FS, f.KeyFile)
		if err != nil {
			return t, err
		}
		if err := store.PutKeys(o.FS, filepath.Join(temp, "keys", "station.key"), k); err != nil {
			return t, err
		}
		o.Log.addf(sayKeyCopied)
	}
	b, err := store.EncodeJSON(t)
	if err != nil {
		return t, err
	}
	if err := vfs.WriteFileAtomic(o.FS, filepath.Join(temp, "takeoff.json"), b, 0o600); err != nil {
		return t, err
	}
	if err := o.FS.Rename(temp, t.Folder); err != nil {
		return t, err
	}
	o.Log.addf(sayInPlace, t.Station, t.Folder)
	return t, o.FS.SyncDir(o.To)
}
