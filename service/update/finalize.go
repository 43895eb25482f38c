package update

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"tramxa/appliance/lib/i18n"
)

// Finalize raises the data level and gives up rollback to a version that cannot read it. The caller
// takes a backup first, and writes no data of that level until Finalize has returned nil. It is
// idempotent. The error is a *Refusal if a version is on trial or the current one cannot write the
// level.
//
// It changes only State.Level and State.Previous, so launchers of all releases can still read the state.
func (s *Store) Finalize(level int) error { return s.do(Finalized{level}) }

// CanFinalize returns the error that Finalize would return now. It changes nothing.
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
	if p := t.s.In(t.s.Previous); p != nil && !p.Formats.CanRead(level) {
		t.s.Previous = ""
	}
	return nil
}

// OpenExisting opens the slot directory app. If no launcher has run there, it returns nil and creates nothing.
func OpenExisting(app string) (*Store, error) {
	if _, err := os.Stat(filepath.Join(app, stateName)); errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return Open(Options{Dir: app})
}
