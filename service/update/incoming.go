package update

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"
	"strings"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/lib/vfs"
)

const (
	partSuffix = ".part"
	// rootPartSuffix marks the downloads for a root, which must outlast updates of the program.
	rootPartSuffix = ".rootpart"
	// partStep is the number of bytes written between syncs of a download. After a power cut
	// that many bytes are downloaded again.
	partStep = 1 << 20
)

// PartsToDownload checks a release offered by the hub and returns the files to download, with any
// warnings. It selects a patch from an installed binary if one is smaller than the full binary.
func (s *Store) PartsToDownload(r Release) ([]Part, []i18n.Text, error) {
	st, err := s.State()
	if err != nil {
		return nil, nil, err
	}
	warnings, err := s.check(st, r, InstallOptions{})
	if err != nil {
		return nil, nil, err
	}
	f, _ := r.File(s.o.Machine.System, KindProgram)
	p := f.Packings[0]
	for _, q := range f.usable()[1:] {
		if slot, ok := st.holding(q.From); ok && q.Size < p.Size && s.intact(st, slot, *st.In(slot)) == nil {
			p = q
		}
	}
	s.dropDownloads(partSuffix, r.Parts())
	return []Part{{SHA256: p.SHA256, Size: p.Size, System: f.System, Kind: f.Kind, Encoding: p.Encoding, From: p.From}}, warnings, nil
}

// dropDownloads removes the downloads with the given suffix, except those of the parts in keep.
func (s *Store) dropDownloads(suffix string, keep []Part) {
	s.sweep("incoming", func(name string) bool {
		sum, ok := strings.CutSuffix(name, suffix)
		return ok && !slices.ContainsFunc(keep, func(p Part) bool { return p.SHA256.String() == sum })
	})
}

// A Download is a release file or patch that is being downloaded. It is not safe for concurrent use.
type Download struct {
	s     *Store
	part  Part
	f     vfs.File
	dirty int64
}

// OpenDownload opens or creates the file into which p is downloaded. The caller must close it.
func (s *Store) OpenDownload(p Part) (*Download, error) {
	f, err := s.fs.OpenFile(s.partPath(p), os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return nil, err
	}
	return &Download{s: s, part: p, f: f}, nil
}

func (s *Store) partPath(p Part) string {
	if p.Kind == KindProgram {
		return s.path("incoming", p.SHA256.String()+partSuffix)
	}
	return s.path("incoming", p.SHA256.String()+rootPartSuffix)
}

// Size returns the length of the file so far.
func (in *Download) Size() (int64, error) { return in.f.Size() }

// ResumeOffset returns the offset at which the download should continue after a power cut.
func (in *Download) ResumeOffset() (int64, error) {
	size, err := in.f.Size()
	if err != nil || size == in.part.Size {
		return size, err
	}
	return max(0, size-partStep), nil
}

// ReadAt implements [io.ReaderAt] for the bytes downloaded so far.
func (in *Download) ReadAt(p []byte, off int64) (int, error) { return in.f.ReadAt(p, off) }

// WriteAt implements [io.WriterAt]. Writes must be in ascending order and within the expected size.
func (in *Download) WriteAt(p []byte, off int64) (int, error) {
	if off < 0 || off+int64(len(p)) > in.part.Size {
		return 0, fmt.Errorf("%w: write of %d bytes at offset %d exceeds the download's size of %d", ErrFormat, len(p), off, in.part.Size)
	}
	n, err := in.f.WriteAt(p, off)
	if in.dirty += int64(n); err == nil && in.dirty >= partStep {
		in.dirty = 0
		err = in.f.Sync()
	}
	return n, err
}

// Finish syncs the download and verifies it against the signed hash. On a mismatch it truncates
// the file, so that the download restarts.
func (in *Download) Finish() error {
	if err := in.f.Sync(); err != nil {
		return err
	}
	size, err := in.f.Size()
	if err != nil {
		return err
	}
	got, n, err := hashOf(io.NewSectionReader(in.f, 0, size))
	if err != nil {
		return err
	}
	if n != in.part.Size || got != in.part.SHA256 {
		return errors.Join(fmt.Errorf("%w: release file %s was corrupted in transfer; it will be downloaded again", ErrFormat, in.part.SHA256.Short()), in.f.Truncate(0))
	}
	return in.s.fs.SyncDir(in.s.path("incoming"))
}

// Close closes the file and keeps the downloaded bytes.
func (in *Download) Close() error { return in.f.Close() }

// StageDownloaded is like [Store.StageBundle] but installs from the downloaded files.
func (s *Store) StageDownloaded(ctx context.Context, r Release, c InstallOptions) error {
	err := s.Stage(ctx, r, c, s.openIncoming)
	if err == nil {
		s.dropDownloads(partSuffix, nil)
	}
	return err
}

func (s *Store) openIncoming(p Part) (io.ReadCloser, error) {
	f, err := s.fs.OpenFile(s.partPath(p), os.O_RDONLY, 0)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, ErrNoPart
	}
	return f, err
}
