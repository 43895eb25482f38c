package update

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"tramxa/appliance/lib/i18n"
)

// Finalize raises the data level and gives up rollback to a program that cannot read it.
// The caller takes a backup first, and writes no data of that level until Finalize has
// returned nil. Finalizing again has no effect. The error is a *Refusal if a program is
// on trial or the current program does not write the level.
//
// Only Level and Previous of the state change, so launchers of all releases read it.
func (s *Store) Finalize(level int) error { return s.do(Finalized{level}) }

// CanFinalize returns the refusal that Finalize would return now. It changes nothing.
func (s *Store) CanFinalize(level int) error {
	st, err := s.State()
	if err != nil {
		return err
	}
	_, effects := Step(st, s.o.Now(), Finalized{level})
	return refusalIn(effects)
}

func (t *stepper) finalized(level int) []Effect {
	current := t.s.In(t.s.Current)
	switch {
	case level <= t.s.Level:
		return nil
	case t.s.Trial != nil:
		return []Effect{Reject{errTrying(t.s)}}
	case level > current.Formats.Writes:
		return []Effect{Reject{refuse(ReasonFormats, i18n.Sprintf(
			"Phiên bản %s của máy này không ghi được dữ liệu mức %d. Hãy cập nhật trước.",
			"version %s of this machine does not write data level %d; update it first", current.Version, level))}}
	}
	t.s.Level = level
	if p := t.s.In(t.s.Previous); p != nil && !p.Formats.Covers(level) {
		t.s.Previous = ""
	}
	return nil
}

// OpenExisting opens the slots in app. It returns nil and creates nothing if no launcher
// has run there.
func OpenExisting(app string) (*Store, error) {
	if _, err := os.Stat(filepath.Join(app, stateName)); errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return Open(Options{Dir: app})
}
