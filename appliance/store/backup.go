package store

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/hint"
	"tramxa/appliance/lib/kv"
	"tramxa/appliance/lib/pace"
	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/register"
	"tramxa/appliance/store/inventory"
)

// A Sink receives the files of a backup.
type Sink interface {
	// Put durably stores the data from open under name (relative, with slashes), and returns
	// its size and hash. Each call of open yields the same bytes. Put should be fast, because
	// writes are blocked during some calls.
	Put(name string, open func() (io.ReadCloser, error)) (ManifestFile, error)
	// Previous returns the files with the given name in earlier backups, newest first.
	Previous(name string) iter.Seq[[]byte]
}

// Backup backs the station up to the folder to, which must be empty or absent. It writes a
// recent checkpoint, both journals, the cursor, the inventory's items and, last, a manifest with
// the hash of every file. It then verifies the backup as a restore would. Writes are blocked
// only while the newest segments are copied.
//
// A damaged item does not fail the backup. The caller must report
// Inventory().Problems().InBackups() afterward.
//
// The backup is encrypted and cannot be restored without the key file, which must be backed up
// separately.
func (s *Store) Backup(ctx context.Context, to string) (Manifest, error) {
	if err := emptyDir(s.fs, to); err != nil {
		return Manifest{}, err
	}
	m, _, err := s.BackupTo(ctx, folderSink{s.fs, to})
	if err != nil {
		return Manifest{}, err
	}
	raw, err := m.Marshal()
	if err != nil {
		return Manifest{}, err
	}
	if err := vfs.WriteFileAtomic(s.fs, filepath.Join(to, manifestName), raw, 0o600); err != nil {
		return Manifest{}, err
	}
	if m, err = ReadManifest(s.fs, to); err != nil {
		return Manifest{}, err
	}
	return m, verifyBackup(ctx, s.fs, to, m, s.keys, false)
}

// BackupTo writes the files of a backup to a sink, without verifying them. It returns the manifest,
// which the caller must write last, and the register's fingerprint at the manifest's sequence.
// It refuses a damaged register. A copy with a damaged access log fails verification, but RestoreReadable restores it.
func (s *Store) BackupTo(ctx context.Context, to Sink) (Manifest, State, error) {
	if err := verifyRegister(ctx, s); err != nil {
		return Manifest{}, State{}, err
	}
	b := backup{s: s, to: to, got: map[string]ManifestFile{}, release: func() {}}
	defer func() { b.release() }()
	if err := b.checkpoint(ctx); err != nil {
		return Manifest{}, State{}, err
	}
	if err := b.segments(ctx, false); err != nil {
		return Manifest{}, State{}, err
	}
	if err := s.runInWriter(ctx, func() error { return b.copyTail(ctx) }); err != nil {
		return Manifest{}, State{}, err
	}
	state, err := b.state(ctx)
	if err != nil {
		return Manifest{}, State{}, err
	}
	b.release()
	b.release = func() {}
	if err := errors.Join(b.cursor(), b.items(ctx)); err != nil {
		return Manifest{}, State{}, err
	}
	s.MarkCopied(journal.LaneRegister)
	s.MarkCopied(journal.LaneAccess)
	return b.manifest(), state, nil
}

type folderSink struct {
	fs  vfs.FS
	dir string
}

func (f folderSink) Put(name string, open func() (io.ReadCloser, error)) (ManifestFile, error) {
	to := filepath.Join(f.dir, filepath.FromSlash(name))
	if err := f.fs.MkdirAll(filepath.Dir(to), 0o700); err != nil {
		return ManifestFile{}, err
	}
	in, err := open()
	if err != nil {
		return ManifestFile{}, err
	}
	defer in.Close()
	got, err := writeCopy(f.fs, in, to)
	if err != nil {
		return got, err
	}
	return got, syncParent(f.fs, to)
}

func (folderSink) Previous(string) iter.Seq[[]byte] { return slices.Values([][]byte(nil)) }

func emptyDir(fsys vfs.FS, dir string) error {
	if err := fsys.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	names, err := fsys.ReadDir(dir)
	if err != nil {
		return err
	}
	if len(names) > 0 {
		return fmt.Errorf("%s is not empty; hint: name an empty directory", dir)
	}
	return nil
}

type backup struct {
	s      *Store
	to     Sink
	got    map[string]ManifestFile // by name
	seq    journal.Seq
	chain  journal.Hash
	access journal.Seq

	view    *view // held from the snapshot until release
	txn     kv.Txn
	release func()
}

func (b *backup) copy(name string) error {
	rel, err := filepath.Rel(b.s.dir, name)
	if err != nil {
		return err
	}
	rel = filepath.ToSlash(rel)
	f, err := b.to.Put(rel, func() (io.ReadCloser, error) { return b.s.fs.OpenFile(name, os.O_RDONLY, 0) })
	if err != nil {
		return fmt.Errorf("copy %s: %w", rel, err)
	}
	f.Name = rel
	b.got[rel] = f
	return nil
}

func (b *backup) checkpoint(ctx context.Context) error {
	b.s.checkpointing.Lock() // so that it is not removed meanwhile
	defer b.s.checkpointing.Unlock()
	if name, ok := b.s.recentCheckpoint(ctx); ok {
		return b.copy(name)
	}
	seq, err := b.s.checkpoint(ctx)
	if err != nil || seq == 0 {
		return err
	}
	return b.copy(ckptPath(b.s.dir, seq))
}

// segments copies the files of both journals that are not copied yet. It skips the two newest
// segments of each lane, which the writer may still modify, unless newest is set because
// appends are blocked.
func (b *backup) segments(ctx context.Context, newest bool) error {
	for lane := range b.s.lanes {
		dir := laneDir(b.s.dir, b.s.keys.Epoch, journal.Lane(lane))
		names, err := b.s.fs.ReadDir(dir)
		if err != nil {
			return err
		}
		if !newest {
			names = withoutNewest(names)
		}
		for _, name := range names {
			if err := ctx.Err(); err != nil {
				return err
			}
			rel := filepath.ToSlash(filepath.Join("journal", fmt.Sprintf("e%d", b.s.keys.Epoch), fmt.Sprintf("lane%d", lane), name))
			if _, done := b.got[rel]; done || filepath.Ext(name) == vfs.TempSuffix {
				continue
			}
			if err := b.copy(filepath.Join(dir, name)); err != nil {
				return err
			}
		}
	}
	return nil
}

// withoutNewest removes the two newest segments from names, which are sorted by age.
func withoutNewest(names []string) []string {
	isSegment := func(name string) bool { return filepath.Ext(name) == segmentExt }
	count := 0
	for _, name := range names {
		if isSegment(name) {
			count++
		}
	}
	return slices.DeleteFunc(names, func(name string) bool {
		if !isSegment(name) {
			return false
		}
		count--
		return count < 2
	})
}

// copyTail backs up the newest journal segments. It runs in the writer goroutine, with appends blocked.
func (b *backup) copyTail(ctx context.Context) error {
	b.s.access.Lock()
	defer b.s.access.Unlock()
	b.seq, b.chain = b.s.lanes[journal.LaneRegister].Head()
	b.access, _ = b.s.lanes[journal.LaneAccess].Head()
	if err := b.snapshot(); err != nil {
		return err
	}
	return b.segments(ctx, true)
}

// snapshot opens a read transaction from which the backup's register fingerprint is computed. It runs
// in the writer goroutine, so it must not wait for the writer's lock on the view. Any goroutine may
// call release.
func (b *backup) snapshot() error {
	b.s.viewMu.RLock()
	v := b.s.view
	if v == nil || v.seq() != b.seq {
		b.s.viewMu.RUnlock()
		return ErrRebuilding
	}
	txn, _, done := v.read()
	b.view, b.txn = v, txn
	b.release = func() { done(); b.s.viewMu.RUnlock() }
	return nil
}

func (b *backup) state(ctx context.Context) (State, error) {
	state, err := b.view.state(ctx, b.txn, b.seq, b.s.origin.Station)
	if err != nil {
		b.s.suspect(b.view, err)
	}
	return state, err
}

func (b *backup) cursor() error {
	b.s.cursorMu.Lock()
	defer b.s.cursorMu.Unlock()
	if b.s.cursor.Seq > b.seq || b.s.cursor.Seq == 0 {
		return nil // the hub resends the cursor
	}
	return b.copy(filepath.Join(b.s.dir, cursorName))
}

func (b *backup) items(ctx context.Context) error {
	if err := b.s.expectItems(ctx); err != nil {
		return err
	}
	return b.s.inventory.Export(ctx, b.to.Previous, func(name string, file []byte) error {
		f, err := b.to.Put(name, func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(file)), nil })
		if err != nil {
			return fmt.Errorf("copy %s: %w", name, err)
		}
		f.Name = name
		b.got[name] = f
		return nil
	})
}

func (b *backup) manifest() Manifest {
	g := b.s.Genesis()
	m := Manifest{
		Version: manifestVersion, Station: g.Origin.Station, Epoch: g.Origin.Epoch, Mint: g.Origin.Mint, Unit: g.Unit,
		Seq: b.seq, Chain: hexHash(b.chain), Access: b.access, Made: b.s.o.Now().UTC().Format(time.RFC3339),
	}
	for _, f := range b.got {
		m.Files = append(m.Files, f)
	}
	slices.SortFunc(m.Files, func(a, b ManifestFile) int { return strings.Compare(a.Name, b.Name) })
	return m
}

// verifyBackup checks a backup's file hashes, its journals up to the heads in the manifest, and
// its checkpoints. If lenient is set, it does not read the access log's records.
func verifyBackup(ctx context.Context, fsys vfs.FS, dir string, m Manifest, keys Keys, lenient bool) error {
	for _, f := range m.Files {
		if err := pace.Yield(ctx); err != nil {
			return err
		}
		if err := verifyFile(fsys, dir, f); err != nil {
			return err
		}
	}
	heads := []journal.Seq{journal.LaneRegister: m.Seq, journal.LaneAccess: m.Access}
	if lenient {
		heads = heads[:journal.LaneAccess]
	}
	for lane, want := range heads {
		r, err := journal.Verify(ctx, journal.Options{
			FS: fsys, Dir: laneDir(dir, m.Epoch, journal.Lane(lane)), Lane: journal.Lane(lane), Key: keys.Data, Secret: keys.Secret,
		}, nil)
		if err != nil {
			return badBackup(fmt.Sprintf("lane %d", lane), err)
		}
		if r.Head != want || lane == int(journal.LaneRegister) && r.Hash != journal.Hash(m.Chain) {
			return fmt.Errorf("%w: lane %d ends at record %d, the manifest at %d", ErrBadBackup, lane, r.Head, want)
		}
	}
	seqs, err := checkpoints(fsys, dir)
	if err != nil {
		return err
	}
	for _, seq := range seqs {
		if err := verifyCheckpoint(ctx, fsys, ckptPath(dir, seq), keys.Data); err != nil {
			return badBackup(fmt.Sprintf("checkpoint %d", seq), err)
		}
	}
	return nil
}

// RestoreFrom verifies the backup in from with the keys in o.KeyFile, copies it to o.Dir, which
// must be empty or absent, and opens it once to build the view. It does not modify from,
// which is on the file system src. A nil src means vfs.OS.
//
// If the station has synchronized with the hub since the backup, the restored station is out of
// date, which the hub reports at the first connection. The restored station allocates ids under
// a new mint; see ResetCopyID.
func RestoreFrom(ctx context.Context, src vfs.FS, from string, o Options) (Manifest, error) {
	return restore(ctx, src, from, o, false)
}

// RestoreReadable is like RestoreFrom, but an inventory item that is damaged or missing in
// the backup does not fail it. CheckItems of the restored station reports such items. Nor does
// a damaged access log: its unreadable records become a Loss.
func RestoreReadable(ctx context.Context, src vfs.FS, from string, o Options) (Manifest, error) {
	return restore(ctx, src, from, o, true)
}

func restore(ctx context.Context, src vfs.FS, from string, o Options, lenient bool) (Manifest, error) {
	o, err := o.defaults()
	if err != nil {
		return Manifest{}, err
	}
	src = cmp.Or(src, vfs.OS)
	keys, err := ReadKeys(o.FS, o.KeyFile)
	if err != nil {
		return Manifest{}, err
	}
	m, err := ReadManifest(src, from)
	if err != nil {
		return m, err
	}
	good := m
	var bad []string
	var badLog []ManifestFile
	if lenient {
		good.Files = slices.DeleteFunc(slices.Clone(m.Files), func(f ManifestFile) bool {
			log := path.Ext(f.Name) == segmentExt && path.Dir(f.Name) == filepath.ToSlash(laneDir("", m.Epoch, journal.LaneAccess))
			mayOmit := log || inventory.KindOf(f.Name).Managed()
			switch {
			case !mayOmit || ctx.Err() != nil || verifyFile(src, from, f) == nil:
				return false
			case log:
				badLog = append(badLog, f)
			default:
				bad = append(bad, f.Name)
			}
			return true
		})
	}
	if err := verifyFor(ctx, src, from, good, keys, lenient); err != nil {
		return m, err
	}
	if err := emptyDir(o.FS, o.Dir); err != nil {
		return m, err
	}
	if err := ResetCopyID(o.FS, o.Dir); err != nil {
		return m, err
	}
	if err := restoreFiles(ctx, src, from, o.FS, o.Dir, good); err != nil {
		return m, err
	}
	if err := restoreDamaged(src, from, o, keys, bad); err != nil {
		return m, err
	}
	for _, f := range badLog {
		_ = restoreFile(src, from, o.FS, o.Dir, f) // it fails, but the part that it copies may have intact records
	}
	if lenient {
		if err := salvageAccessLog(ctx, o, keys, m.Access); err != nil {
			return m, fmt.Errorf("restore the access log: %w", err)
		}
	}
	return m, openOnce(ctx, o, m)
}

// salvageAccessLog rebuilds a restored access log, which had head records, from those that are readable. It
// deletes the damaged log, which the backup still has, because Repairs would blame this PC's disk for it.
func salvageAccessLog(ctx context.Context, o Options, keys Keys, head journal.Seq) error {
	h := repairer{o: o, keys: keys, acceptEnd: true, known: head, lane: journal.LaneAccess, dir: laneDir(o.Dir, keys.Epoch, journal.LaneAccess)}
	if err := h.repair(ctx); err != nil || h.result.Aside == "" {
		return err
	}
	return removeFolder(o.FS, h.result.Aside)
}

// restoreDamaged makes the named items, which are damaged or missing in the backup, equally so in the
// restored station. The loss is then reported, and a slip's readable changes are preserved.
func restoreDamaged(src vfs.FS, from string, o Options, keys Keys, names []string) error {
	inv := inventory.New(o.FS, o.Dir, keys.Data.Bytes[:])
	inv.MarkSaved(names...)
	for _, name := range names {
		file, err := vfs.ReadFile(src, filepath.Join(from, filepath.FromSlash(name)), inventory.MaxSize)
		if err != nil || inv.Verify(name, file) == nil { // a truncated slip would appear intact
			continue
		}
		to := filepath.Join(o.Dir, filepath.FromSlash(name))
		if err := errors.Join(o.FS.MkdirAll(filepath.Dir(to), 0o700), vfs.WriteFileAtomic(o.FS, to, file, 0o600)); err != nil {
			return err
		}
	}
	return nil
}

// VerifyBackup checks a backup's file hashes, both hash chains and every checkpoint, without
// writing. It returns journal.ErrNewer if the backup has records of a newer version. A nil src
// means vfs.OS.
func VerifyBackup(ctx context.Context, src vfs.FS, dir string, keys Keys) (Manifest, error) {
	src = cmp.Or(src, vfs.OS)
	m, err := ReadManifest(src, dir)
	if err != nil {
		return Manifest{}, err
	}
	return m, verifyFor(ctx, src, dir, m, keys, false)
}

// verifyFor is like verifyBackup for a backup that another station or version may have written.
func verifyFor(ctx context.Context, src vfs.FS, dir string, m Manifest, keys Keys, lenient bool) error {
	if m.Station != keys.Station || m.Epoch != keys.Epoch {
		return fmt.Errorf("%w: the backup is of station %d, epoch %d, the keys of station %d, epoch %d",
			journal.ErrWrongKey, m.Station, m.Epoch, keys.Station, keys.Epoch)
	}
	if err := verifyBackup(ctx, src, dir, m, keys, lenient); err != nil {
		return err
	}
	return rejectNewerIn(ctx, src, dir, keys)
}

// ReadManifest reads the manifest of the backup in dir. A nil fsys means vfs.OS.
func ReadManifest(fsys vfs.FS, dir string) (Manifest, error) {
	fsys = cmp.Or(fsys, vfs.OS)
	b, err := vfs.ReadFile(fsys, filepath.Join(dir, manifestName), MaxManifest)
	if err != nil {
		return Manifest{}, hint.Wrap(fmt.Errorf("%w: %w", ErrBadBackup, err), "a backup without a manifest was never finished")
	}
	return parseManifest(b)
}

// restoreFiles copies a backup's files, lane 0's genesis last. Without that file the directory
// is not a station, so an interrupted restore cannot be mistaken for a complete one.
func restoreFiles(ctx context.Context, src vfs.FS, from string, fsys vfs.FS, to string, m Manifest) error {
	genesis := ""
	var dirs []string
	for _, f := range m.Files {
		if err := ctx.Err(); err != nil {
			return err
		}
		if filepath.ToSlash(laneDir("", m.Epoch, journal.LaneRegister))+"/"+genesisFile == f.Name {
			genesis = f.Name
			continue
		}
		if err := restoreFile(src, from, fsys, to, f); err != nil {
			return err
		}
		dirs = append(dirs, path.Dir(f.Name))
	}
	for _, dir := range slices.Compact(dirs) {
		if err := fsys.SyncDir(filepath.Join(to, filepath.FromSlash(dir))); err != nil {
			return err
		}
	}
	for _, f := range m.Files {
		if f.Name == genesis {
			if err := restoreFile(src, from, fsys, to, f); err != nil {
				return err
			}
			return fsys.SyncDir(laneDir(to, m.Epoch, journal.LaneRegister))
		}
	}
	return fmt.Errorf("%w: the backup has no genesis", ErrBadBackup)
}

// File names in a lane's folder, as defined by package journal.
const (
	genesisFile = "genesis.txg"
	segmentExt  = ".txj"
)

// restoreFile copies and syncs one file. The caller syncs the directory.
func restoreFile(src vfs.FS, from string, fsys vfs.FS, to string, want ManifestFile) error {
	target := filepath.Join(to, filepath.FromSlash(want.Name))
	if err := fsys.MkdirAll(filepath.Dir(target), 0o700); err != nil {
		return err
	}
	in, err := src.OpenFile(filepath.Join(from, filepath.FromSlash(want.Name)), os.O_RDONLY, 0)
	if err != nil {
		return fmt.Errorf("restore %s: %w", want.Name, err)
	}
	defer in.Close()
	got, err := writeCopy(fsys, in, target)
	if err != nil {
		return fmt.Errorf("restore %s: %w", want.Name, err)
	}
	if got.Size != want.Size || got.SHA256 != want.SHA256 {
		return fmt.Errorf("%w: %s changed while it was copied", ErrBadBackup, want.Name)
	}
	return nil
}

// openOnce opens and closes a restored station and checks that its register reaches the
// manifest's sequence.
func openOnce(ctx context.Context, o Options, m Manifest) error {
	s, err := Open(ctx, o)
	if err != nil {
		return fmt.Errorf("open the restored station: %w", err)
	}
	err = s.View(ctx, func(v *register.View) error {
		if v.Applied() != m.Seq {
			return fmt.Errorf("%w: the register ends at record %d, the manifest at %d", ErrBadBackup, v.Applied(), m.Seq)
		}
		return nil
	})
	return errors.Join(err, s.Close())
}

// BackupSize estimates the size in bytes of a backup made now.
func (s *Store) BackupSize() (int64, error) {
	sum, err := s.storedSize(journal.LaneRegister, journal.LaneAccess)
	if err != nil {
		return 0, err
	}
	items, err := s.inventory.List(func(k *inventory.Kind) bool { return k.Backup })
	for _, it := range items {
		sum += it.Size
	}
	return sum, err
}

// verifyRegister is like VerifyJournal, but returns nil if only the access log is damaged.
func verifyRegister(ctx context.Context, s *Store) error {
	var r Verification
	err := s.verifyLanes(ctx, &r, func(Progress) {})
	if len(r.Lanes[journal.LaneRegister].Damage) == 0 && len(r.Lanes[journal.LaneAccess].Damage) > 0 {
		return nil
	}
	return err
}
