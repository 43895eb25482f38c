package update

import (
	"errors"
	"io/fs"
	"slices"
	"time"
)

// rebuild creates the slot state for a machine that has none. If the state was lost, it recovers the
// slots' binaries that have a signed manifest: the older one becomes current and the newer one goes on
// trial again. It chooses a data level that both can read.
func (s *Store) rebuild(damaged bool) (State, error) {
	if s.o.Self.SHA256.IsZero() {
		return State{}, ErrNoState
	}
	st := NewState(s.factory(), s.o.Self.Path)
	trust, err := s.trust()
	if errors.Is(err, ErrDevelopment) {
		return st, nil
	}
	if err != nil {
		return State{}, err
	}
	type found struct {
		slot Slot
		InstalledBinary
		keys KeySet
	}
	var programs []found
	for _, slot := range []Slot{SlotA, SlotB} {
		r, err := s.documents(slot, trust)
		if err != nil {
			if damaged && !errors.Is(err, fs.ErrNotExist) {
				s.o.Log.Error("cannot recover slot", "slot", slot, "err", err)
			}
			continue
		}
		p, ok := s.installed(r)
		if ok && s.ensure(st, slot, p) == nil {
			programs = append(programs, found{slot, p, r.keys})
		}
	}
	slices.SortFunc(programs, func(a, b found) int { return int(int64(a.Sequence) - int64(b.Sequence)) })
	for _, p := range programs {
		if p.Sequence <= st.Highest {
			continue
		}
		if st.Trial != nil { // both slots are valid: confirm the older one
			st = promoteTrial(st, s.o.Now(), p.Formats)
		}
		st, _ = Step(st, s.o.Now(), Staged{Slot: p.slot, Program: p.InstalledBinary, Keys: p.keys})
	}
	return st, nil
}

// promoteTrial makes the version on trial current and sets a data level that next can read.
func promoteTrial(st State, now time.Time, next Formats) State {
	p := st.In(st.Trial.Slot)
	st, _ = Step(st, now, Confirmed{SHA256: p.SHA256})
	st.Level = min(next.Writes, st.In(st.Current).Formats.Reads[1])
	if prev := st.In(st.Previous); prev != nil && !prev.Formats.CanRead(st.Level) {
		st.Previous = ""
	}
	return st
}

// installed returns the description of r's binary for this machine, and whether r has one.
func (s *Store) installed(r Release) (InstalledBinary, bool) {
	f, ok := r.File(s.o.Machine.System, KindProgram)
	return InstalledBinary{Sequence: r.Sequence, Version: r.Version, SHA256: f.SHA256, Size: f.Size, Formats: r.Formats}, ok
}
