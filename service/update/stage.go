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

const unpackName = "program" + vfs.TempSuffix

// InstallOptions says how a release was requested, which decides whether an earlier rollback blocks it.
type InstallOptions struct {
	Manual bool // a user requested it, from a USB drive, a file or the web page
	Again  bool // retry even if it failed here before
}

// Check runs [Preflight] for this machine and changes nothing. The error is a *Refusal or an I/O error.
func (s *Store) Check(r Release, c InstallOptions) (warnings []i18n.Text, err error) {
	st, err := s.State()
	if err != nil {
		return nil, err
	}
	return s.check(st, r, c)
}

func (s *Store) check(st State, r Release, c InstallOptions) ([]i18n.Text, error) {
	free, err := s.fs.Free(s.o.Dir)
	if err != nil {
		return nil, fmt.Errorf("get free disk space: %w", err)
	}
	q := PreflightInput{State: st, Machine: *s.o.Machine, Free: free, Channel: s.o.Channel, Now: s.o.Now(), Manual: c.Manual, Again: c.Again}
	warnings, no := Preflight(r, q)
	if no != nil {
		return nil, no
	}
	return warnings, nil
}

// A PartOpener opens a compressed file or patch of a release, or returns ErrNoPart if it is
// unavailable. The caller verifies the data.
type PartOpener func(Part) (io.ReadCloser, error)

// StageBundle checks a bundle and installs its binary in the free slot, for a trial at the next start
// of the service. A failure leaves the running version unaffected. Errors that a user can fix are of
// type *Refusal.
func (s *Store) StageBundle(ctx context.Context, b *Bundle, c InstallOptions) error {
	return s.Stage(ctx, b.Release, c, func(p Part) (io.ReadCloser, error) {
		r, err := b.OpenPart(p.SHA256)
		if err != nil {
			return nil, err
		}
		return io.NopCloser(r), nil
	})
}

// Stage is like [Store.StageBundle] but reads the release's files through open.
func (s *Store) Stage(ctx context.Context, r Release, c InstallOptions, open PartOpener) error {
	unlock, err := s.big.lock()
	if err != nil {
		return err
	}
	defer unlock()
	st, err := s.State()
	if err != nil {
		return err
	}
	trust, err := s.trustOf(st)
	if err == nil {
		_, err = trust.Verify(r.manifest, r.signatures)
	}
	if err == nil {
		_, err = s.check(st, r, c)
	}
	if err != nil {
		return refusalOr(err)
	}
	s.removeLeftovers(st)
	p, ok := s.installed(r)
	if !ok {
		return errors.New("internal error: checked release has no binary for this machine") // check has ruled this out
	}
	if err := s.unpackProgram(ctx, st, r, p, open); err != nil {
		_ = s.fs.Remove(s.path("incoming", unpackName)) // report the first error
		return s.stageError(err)
	}
	return s.stageError(s.place(r, p))
}

// stageError converts a full disk or a bundle read error into a *Refusal.
func (s *Store) stageError(err error) error {
	if vfs.IsNoSpace(err) {
		free, _ := s.fs.Free(s.o.Dir) // 0 on error is good enough
		no := errDiskFull(margin, int64(free))
		no.Err = err
		return no
	}
	return refusalOr(err)
}

func refusalOr(err error) error {
	if no := AsRefusal(err); no != nil {
		return no
	}
	return err
}

// unpackProgram unpacks and verifies the binary in the incoming directory and saves its
// compressed copy. It tries patches before the full file.
func (s *Store) unpackProgram(ctx context.Context, st State, r Release, p InstalledBinary, open PartOpener) error {
	f, _ := r.File(s.o.Machine.System, KindProgram)
	err := error(ErrNoPart)
	for _, packing := range slices.Backward(f.usable()) {
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if err = s.unpackPart(ctx, st, packing, f, open); err == nil {
			break
		}
		if !errors.Is(err, ErrNoPart) && packing.Encoding == EncodingPatch {
			s.o.Log.Warn("cannot apply patch; trying the full binary", "from", packing.From.Short(), "err", err)
		}
	}
	if errors.Is(err, ErrNoPart) {
		return refuse(ReasonSystem, i18n.Sprintf(
			"Gói này không mang chương trình cho máy này (%s). Không có gì bị thay đổi. Hãy lấy gói dành cho máy này.",
			"this bundle does not contain the program for this machine (%s); nothing was changed; get the bundle for this system", s.o.Machine.System))
	}
	if err != nil {
		return err
	}
	return s.saveCopy(s.path("incoming", unpackName), p)
}

func (s *Store) unpackPart(ctx context.Context, st State, p Packing, f ManifestFile, open PartOpener) error {
	slot, held := st.holding(p.From)
	if p.Encoding == EncodingPatch && !held {
		return ErrNoPart
	}
	r, err := open(Part{SHA256: p.SHA256, Size: p.Size, System: f.System, Kind: f.Kind, Encoding: p.Encoding, From: p.From})
	if err != nil {
		return err
	}
	defer r.Close()
	return s.writeFile(s.path("incoming", unpackName), 0o755, func(w io.Writer) error {
		part := &contextReader{ctx, r}
		if p.Encoding != EncodingPatch {
			return unpack(w, part, p, nil, f)
		}
		old, err := s.fs.OpenFile(s.program(st, slot), os.O_RDONLY, 0)
		if err != nil {
			return err
		}
		defer old.Close()
		size := st.In(slot).Size
		if size > maxDictionary {
			return unpackChunks(w, part, p, old, f)
		}
		dictionary := make([]byte, size)
		if err := vfs.ReadFull(old, dictionary, 0); err != nil {
			return err
		}
		return unpack(w, part, p, dictionary, f)
	})
}

type contextReader struct {
	ctx context.Context
	r   io.Reader
}

func (s *contextReader) Read(p []byte) (int, error) {
	if err := s.ctx.Err(); err != nil {
		return 0, err
	}
	return s.r.Read(p)
}

// holding returns the slot of the binary that a patch names as its base.
func (s State) holding(from Hash) (Slot, bool) {
	for _, slot := range []Slot{s.Current, s.Previous, Factory} {
		if p := s.In(slot); p != nil && p.PatchBase() == from {
			return slot, true
		}
	}
	return "", false
}

// place moves the unpacked binary into the free slot. The slot is recorded as empty before it
// is overwritten, and as staged only afterward.
func (s *Store) place(r Release, p InstalledBinary) error {
	return s.change(func(st State) (State, error) {
		slot := st.FreeSlot()
		st, effects := Step(st, s.o.Now(), Cleared{slot})
		if err := refusalIn(effects); err != nil {
			return st, err
		}
		if err := s.save(st); err != nil {
			return st, err
		}
		if err := s.replace(s.path("incoming", unpackName), s.program(st, slot)); err != nil {
			return st, err
		}
		if err := s.writeDocuments(slot, r); err != nil {
			return st, err
		}
		st, effects = Step(st, s.o.Now(), Staged{Slot: slot, Program: p, Keys: r.keys})
		return st, refusalIn(effects)
	})
}

// removeLeftovers removes copies of binaries that are in no slot, files moved aside and
// temporary files of an earlier staging. Failures only waste space.
func (s *Store) removeLeftovers(st State) {
	keep := map[string]bool{}
	for _, slot := range []Slot{SlotA, SlotB, Factory} {
		if p := st.In(slot); p != nil {
			keep[p.SHA256.String()+".zst"] = true
		}
	}
	s.sweep("copies", func(name string) bool { return !keep[name] })
	s.sweep("incoming", func(name string) bool { return name == unpackName || name == repairName })
	for _, slot := range []Slot{SlotA, SlotB} {
		s.sweep(string(slot), func(name string) bool { return strings.HasSuffix(name, asideSuffix) })
	}
}

func (s *Store) sweep(dir string, drop func(string) bool) {
	names, err := s.fs.ReadDir(s.path(dir))
	if err != nil {
		return
	}
	for _, name := range names {
		if drop(name) {
			if err := s.fs.Remove(s.path(dir, name)); err != nil && !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, os.ErrPermission) {
				s.o.Log.Warn("cannot remove file", "file", name, "err", err)
			}
		}
	}
}
