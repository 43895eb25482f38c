package update

import (
	"fmt"
	"log/slog"
	"os"
	"path/filepath"

	"tramxa/appliance/lib/vfs"
)

// NewerBinary verifies the confirmed binary in the slot directory app and returns its path, if self is
// the launcher of those slots and that binary is newer. Otherwise it returns "". It writes nothing in
// app.
//
// The service account owns the slots, and the caller may be an administrator. The binary must therefore
// be signed with the launcher's keys, and it is copied to cache, a directory owned by the caller, where
// the service account cannot replace it after verification. If cache is "", which only the service
// account may pass, the path is inside the slot.
func NewerBinary(app, self, cache string) (string, error) {
	machine := ThisMachine()
	s := &Store{fs: vfs.OS, o: Options{Dir: app, Machine: &machine, Log: slog.New(slog.DiscardHandler)}}
	return s.active(self, ReleaseSequence(), cache)
}

func (s *Store) active(self string, sequence uint64, cache string) (string, error) {
	st, err := s.load() // needs no lock: the files are replaced atomically
	if err != nil || st.Launcher != self || st.Current == Factory || st.In(st.Current).Sequence <= sequence {
		return "", nil
	}
	trust, err := s.trust()
	if err != nil {
		return "", err
	}
	r, err := s.documents(st.Current, trust)
	if err != nil {
		return "", fmt.Errorf("verify slot %s: %w", st.Current, err)
	}
	p, ok := s.installed(r)
	if !ok || p.Sequence <= sequence {
		return "", fmt.Errorf("%w: slot %s holds no newer release for this system", ErrFormat, st.Current)
	}
	if cache == "" {
		if err := s.intact(st, st.Current, p); err != nil {
			return "", err
		}
		return s.program(st, st.Current), nil
	}
	name := filepath.Join(cache, programName())
	if sum, _, err := s.hash(name); err == nil && sum == p.SHA256 {
		return name, nil
	}
	if err := s.fs.MkdirAll(cache, 0o700); err != nil {
		return "", err
	}
	temp := fmt.Sprintf("%s.%d%s", name, os.Getpid(), vfs.TempSuffix)
	if err = s.copyProgram(temp, s.program(st, st.Current), p); err == nil {
		err = s.replace(temp, name)
	}
	if err != nil {
		_ = s.fs.Remove(temp) // keep the first error
		return "", fmt.Errorf("copy version %s: %w", p.Version, err)
	}
	return name, nil
}
