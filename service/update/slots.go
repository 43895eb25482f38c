package update

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/klauspost/compress/zstd"

	"tramxa/appliance/lib/vfs"
)

const (
	manifestName   = "manifest.json"
	signaturesName = "signatures.json"
	repairName     = "heal" + vfs.TempSuffix
)

// intact verifies a slot's binary against its signed hash and size. The OS package's binary always
// passes, because it is the running launcher.
func (s *Store) intact(st State, slot Slot, p InstalledBinary) error {
	if slot == Factory {
		return nil
	}
	got, size, err := s.hash(s.program(st, slot))
	if err == nil && (size != p.Size || got != p.SHA256) {
		err = fmt.Errorf("%w: program in slot %s was altered", ErrFormat, slot)
	}
	return err
}

func (s *Store) hash(name string) (Hash, int64, error) {
	f, err := s.fs.OpenFile(name, os.O_RDONLY, 0)
	if err != nil {
		return Hash{}, 0, err
	}
	defer f.Close()
	return hashOf(fileReader{f})
}

// fileReader adapts a vfs.File to io.Reader and hides any WriteTo method.
type fileReader struct{ vfs.File }

// ensure verifies a slot's binary. If it is damaged, ensure restores it from its compressed
// copy, or from the launcher if that is the same binary.
func (s *Store) ensure(st State, slot Slot, p InstalledBinary) error {
	err := s.intact(st, slot, p)
	if err == nil {
		return nil
	}
	s.o.Log.Error("installed binary is missing or altered", "slot", slot, "version", p.Version, "err", err)
	temp := s.path("incoming", repairName)
	healed := s.unpackCopy(temp, p)
	if healed != nil && st.Factory != nil && p.SHA256 == st.Factory.SHA256 {
		healed = s.copyProgram(temp, st.Launcher, p)
	}
	if healed == nil {
		healed = s.replace(temp, s.program(st, slot))
	}
	if healed != nil {
		_ = s.fs.Remove(temp) // report the first error
		return errors.Join(err, healed)
	}
	s.o.Log.Info("binary restored", "slot", slot, "version", p.Version)
	return s.intact(st, slot, p)
}

func (s *Store) copyPath(sum Hash) string { return s.path("copies", sum.String()+".zst") }

func (s *Store) unpackCopy(to string, p InstalledBinary) error {
	f, err := s.fs.OpenFile(s.copyPath(p.SHA256), os.O_RDONLY, 0)
	if err != nil {
		return err
	}
	defer f.Close()
	dec, err := zstd.NewReader(fileReader{f}, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxWindow(maxWindow), zstd.WithDecoderLowmem(true))
	if err != nil {
		return err
	}
	defer dec.Close()
	return s.writeProgram(to, dec, p)
}

func (s *Store) copyProgram(to, from string, p InstalledBinary) error {
	f, err := s.fs.OpenFile(from, os.O_RDONLY, 0)
	if err != nil {
		return err
	}
	defer f.Close()
	return s.writeProgram(to, fileReader{f}, p)
}

// writeProgram copies at most p.Size+1 bytes from r to a file, verifies them against p and
// syncs the file.
func (s *Store) writeProgram(to string, r io.Reader, p InstalledBinary) error {
	return s.writeFile(to, 0o755, func(w io.Writer) error {
		got, n, err := hashOf(io.TeeReader(io.LimitReader(r, p.Size+1), w))
		if err == nil && (n != p.Size || got != p.SHA256) {
			err = fmt.Errorf("%w: binary does not match the signed hash", ErrFormat)
		}
		return err
	})
}

// writeFile creates a file with the output of write and syncs it. It does not sync the directory.
func (s *Store) writeFile(name string, perm fs.FileMode, write func(io.Writer) error) error {
	f, err := s.fs.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, perm)
	if err != nil {
		return err
	}
	if err = write(fileWriter{f}); err == nil {
		err = f.Sync()
	}
	return errors.Join(err, f.Close())
}

type fileWriter struct{ vfs.File }

// replace renames a file and syncs both directories. Windows cannot overwrite a running binary,
// so on failure replace first moves the target aside.
func (s *Store) replace(from, to string) error {
	err := s.fs.Rename(from, to)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		if aside := s.fs.Rename(to, to+asideSuffix); aside == nil {
			err = s.fs.Rename(from, to)
		}
	}
	if err != nil {
		return err
	}
	return errors.Join(s.fs.SyncDir(filepath.Dir(to)), s.fs.SyncDir(filepath.Dir(from)))
}

const asideSuffix = ".aside"

// saveCopy stores a compressed copy of a binary, from which ensure can restore it.
func (s *Store) saveCopy(file string, p InstalledBinary) error {
	if _, err := s.fs.Stat(s.copyPath(p.SHA256)); err == nil {
		return nil
	}
	in, err := s.fs.OpenFile(file, os.O_RDONLY, 0)
	if err != nil {
		return err
	}
	defer in.Close()
	return vfs.WriteAtomic(s.fs, s.copyPath(p.SHA256), 0o644, func(w io.Writer) error {
		enc, err := zstd.NewWriter(w, zstd.WithEncoderConcurrency(1), zstd.WithWindowSize(1<<20), zstd.WithLowerEncoderMem(true))
		if err != nil {
			return err
		}
		_, err = io.CopyBuffer(onlyWriter{enc}, fileReader{in}, make([]byte, 256<<10))
		return errors.Join(err, enc.Close())
	})
}

// documents reads and verifies the manifest and signatures stored in a slot.
func (s *Store) documents(slot Slot, trust Trust) (Release, error) {
	m, err := vfs.ReadFile(s.fs, s.path(string(slot), manifestName), MaxManifest)
	if err != nil {
		return Release{}, err
	}
	sigs, err := vfs.ReadFile(s.fs, s.path(string(slot), signaturesName), MaxSignatures)
	if err != nil {
		return Release{}, err
	}
	return trust.Verify(m, sigs)
}

func (s *Store) writeDocuments(slot Slot, r Release) error {
	if err := vfs.WriteFileAtomic(s.fs, s.path(string(slot), manifestName), r.manifest, 0o644); err != nil {
		return err
	}
	return vfs.WriteFileAtomic(s.fs, s.path(string(slot), signaturesName), r.signatures, 0o644)
}
