package backups

import (
	"cmp"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/store"
)

// Names in a station's backup folder; see FORMAT.md.
const (
	copiesName = "copies"
	poolName   = "pool"
	copyExt    = ".json"
	badExt     = ".bad"
)

// USBFolder is the name of the folder that marks a USB drive as a backup target.
const USBFolder = "tramxa-backup"

const copyVersion = 1

const maxBackupFile = store.MaxManifest

// FolderName returns the name of a station's folder on a backup drive. It includes a hash of the
// station's public key, because a practice station may have the same number as a real one.
func FolderName(station journal.Station, key ed25519.PublicKey) string {
	sum := sha256.Sum256(key)
	return fmt.Sprintf("station-%d-%x", station, sum[:4])
}

// backupFile is the JSON file that describes one backup, version 1, frozen.
type backupFile struct {
	Version  int            `json:"version"`
	Number   int            `json:"number"` // 1, 2, 3 … within this target
	Fold     uint32         `json:"fold"`
	Rows     int            `json:"rows"`
	State    string         `json:"state"` // hash of the register at the manifest's sequence, hex
	Manifest store.Manifest `json:"manifest"`
}

// A Backup is one backup of a station: a nightly backup in a target, or a standalone folder
// made by 'tramxa backup' (Number 0).
type Backup struct {
	Folder   string // the station's folder in the target, or the standalone folder
	Number   int
	Manifest store.Manifest
	State    store.State // zero if not recorded
	fs       vfs.FS
}

// CreatedAt returns the time of the backup by the station's clock, or the zero time if it cannot be parsed.
func (c Backup) CreatedAt() time.Time {
	t, err := time.Parse(time.RFC3339, c.Manifest.Made)
	if err != nil {
		return time.Time{}
	}
	return t
}

// Size returns the total size of the backup's files in bytes. Backups in one target share most files.
func (c Backup) Size() (sum int64) {
	for _, f := range c.Manifest.Files {
		sum += f.Size
	}
	return sum
}

// FS returns a file system and a directory in it from which package store can read the backup.
func (c Backup) FS() (vfs.FS, string) {
	if c.Number == 0 {
		return uncachedFS{c.fs}, c.Folder
	}
	return newBackupFS(c), c.Folder
}

// readFile reads a file in c.Folder. The zero Backup, which a search reports for a station's own directory
// and for an unreadable backup, has no files.
func (c Backup) readFile(name string, limit int64) ([]byte, error) {
	if c.fs == nil {
		return nil, &fs.PathError{Op: "open", Path: name, Err: fs.ErrNotExist}
	}
	return vfs.ReadFile(c.fs, filepath.Join(c.Folder, name), limit)
}

// Info returns the station information stored with the backup. The error may wrap
// fs.ErrNotExist or ErrBadInfo.
func (c Backup) Info() (Info, error) {
	b, err := c.readFile(InfoName, maxInfo)
	if err != nil {
		return Info{}, err
	}
	return ParseInfo(b)
}

// EncryptedKeys returns the contents of the keys.sealed file stored with the backup. The error
// may wrap fs.ErrNotExist or ErrBadKeysFile.
func (c Backup) EncryptedKeys() ([]byte, error) {
	b, err := c.readFile(KeysFileName, KeysFileSize)
	if err != nil {
		return nil, err
	}
	_, err = parseSealed(b)
	return b, err
}

// Marshal returns the content of the index file of c.
func (c Backup) Marshal() ([]byte, error) {
	b, err := store.EncodeJSON(backupFile{Version: copyVersion, Number: c.Number, Fold: c.State.Fold, Rows: c.State.Rows,
		State: hex.EncodeToString(c.State.Hash[:]), Manifest: c.Manifest})
	if len(b) > maxBackupFile {
		return nil, fmt.Errorf("%w: a backup of %d files exceeds the manifest size limit", vfs.ErrTooLarge, len(c.Manifest.Files))
	}
	return b, err
}

// ParseBackup decodes an index file. The error wraps store.ErrBadBackup or journal.ErrNewer.
func ParseBackup(b []byte) (Backup, error) {
	bad := func(err error) (Backup, error) { return Backup{}, fmt.Errorf("%w: %w", store.ErrBadBackup, err) }
	if len(b) > maxBackupFile {
		return bad(fmt.Errorf("%d bytes", len(b)))
	}
	var f backupFile
	if err := store.DecodeJSON(b, &f); err != nil || f.Version != copyVersion || f.Manifest.Check() != nil {
		if newer := checkVersion(b); newer != nil {
			return Backup{}, newer
		}
		if err != nil {
			return bad(err)
		}
	}
	hash, err := hex.DecodeString(f.State)
	if err != nil || len(hash) != len(journal.Hash{}) || f.Version != copyVersion || f.Number < 1 || f.Rows < 0 {
		return bad(errors.New("a field of the backup's description is out of range"))
	}
	return Backup{Number: f.Number, Manifest: f.Manifest, State: store.State{Fold: f.Fold, Rows: f.Rows, Hash: journal.Hash(hash)}}, f.Manifest.Check()
}

// checkVersion returns an error that wraps journal.ErrNewer if b, the JSON file that describes a
// backup, has a later format version. Such a backup is not damaged, and its data files must be
// retained.
func checkVersion(b []byte) error {
	if err := store.CheckFileVersion(b, copyVersion); err != nil {
		return err
	}
	var loose map[string]json.RawMessage // the fields of a later manifest are unknown
	if store.DecodeJSON(b, &loose) != nil {
		return nil
	}
	return store.CheckManifestVersion(loose["manifest"])
}

func copyName(number int) string { return fmt.Sprintf("%06d%s", number, copyExt) }

func copyNumber(name string) (int, bool) {
	stem, ok := strings.CutSuffix(name, copyExt)
	n, err := strconv.ParseUint(stem, 10, 31)
	return int(n), ok && err == nil && copyName(int(n)) == name && n > 0
}

// List returns the backups in a station's folder, oldest first, and the names of corrupt backup
// files. If a newer version made a backup, List returns the others and an error that wraps
// journal.ErrNewer. The folder must then not be modified, because the pool files that backup
// needs are unknown. A nil fsys means vfs.OS.
func List(fsys vfs.FS, folder string) (list []Backup, bad []string, err error) {
	fsys = cmp.Or(fsys, vfs.OS)
	names, err := fsys.ReadDir(filepath.Join(folder, copiesName))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil, nil
	}
	if err != nil {
		return nil, nil, err
	}
	var newer error
	for _, name := range names {
		n, ok := copyNumber(name)
		if !ok {
			continue
		}
		b, err := vfs.ReadFile(fsys, filepath.Join(folder, copiesName, name), maxBackupFile)
		if err != nil && !errors.Is(err, vfs.ErrTooLarge) {
			return nil, nil, err
		}
		c, err := ParseBackup(b)
		if errors.Is(err, journal.ErrNewer) {
			newer = fmt.Errorf("%s: copy %d: %w", folder, n, err)
			continue
		}
		if err != nil || c.Number != n {
			bad = append(bad, name)
			continue
		}
		c.Folder, c.fs = folder, fsys
		list = append(list, c)
	}
	slices.SortFunc(list, func(a, b Backup) int { return a.Number - b.Number })
	return list, bad, newer
}

// OpenFolder reads the manifest of a standalone backup folder. The error may wrap store.ErrBadBackup.
func OpenFolder(fsys vfs.FS, dir string) (Backup, error) {
	fsys = cmp.Or(fsys, vfs.OS)
	m, err := store.ReadManifest(fsys, dir)
	return Backup{Folder: dir, Manifest: m, fs: fsys}, err
}

// Find returns the backups in dir, which may be a target, a station's folder in a target, or a
// standalone backup, or both a target and a standalone backup. A station's newest comes last.
// Finding none is not an error. Like List, it may return backups together with an error.
func Find(fsys vfs.FS, dir string) ([]Backup, error) {
	fsys = cmp.Or(fsys, vfs.OS)
	all, err := findNightly(fsys, dir)
	if _, serr := fsys.Stat(filepath.Join(dir, store.ManifestName)); serr != nil {
		return all, err
	}
	c, cerr := OpenFolder(fsys, dir)
	if cerr != nil {
		return all, errors.Join(err, cerr)
	}
	i := slices.IndexFunc(all, func(b Backup) bool {
		m, n := b.Manifest, c.Manifest
		return m.Station == n.Station && m.Epoch == n.Epoch && cmp.Or(cmp.Compare(m.Seq, n.Seq), b.CreatedAt().Compare(c.CreatedAt())) > 0
	})
	if i < 0 {
		i = len(all)
	}
	return slices.Insert(all, i, c), err
}

func findNightly(fsys vfs.FS, dir string) ([]Backup, error) {
	all, _, err := List(fsys, dir)
	if err != nil || len(all) > 0 {
		return all, err
	}
	names, err := fsys.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	for _, name := range names {
		if strings.HasPrefix(name, "station-") {
			some, _, cerr := List(fsys, filepath.Join(dir, name))
			all, err = append(all, some...), errors.Join(err, cerr)
		}
	}
	return all, err
}
