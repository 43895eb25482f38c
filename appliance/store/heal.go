package store

import (
	"context"
	"errors"
	"fmt"
	"time"

	"tramxa/appliance/lib/hint"
)

// mostHeals bounds how often the view is made again while nothing is recorded: if
// that does not help, the cause is not the view.
const (
	mostHeals = 3
	healsLast = time.Hour // those before are forgotten
)

// sickView is a view that a reader found damaged.
type sickView struct {
	view *view
	why  error
}

// suspect asks the writer to make the view v again.
func (s *Store) suspect(v *view, why error) {
	select {
	case s.sick <- sickView{v, why}:
	default: // it was asked already
	}
}

// heal sets the view aside and makes it again from checkpoint and journal, or, when
// why is errDoubt, finds it whole and keeps it. Only the writer calls it. Readers get
// ErrRebuilding meanwhile. An error is the end of writing.
func (s *Store) heal(why error) error { return s.healWith(why, s.rebuild) }

// healWith is heal by another way to a new view.
func (s *Store) healWith(why error, make maker) error {
	s.viewMu.Lock()
	old := s.view
	s.view = nil
	s.viewMu.Unlock()
	s.statusMu.Lock()
	s.stats.rebuilding = true
	s.statusMu.Unlock()
	s.announce()
	err := s.makeAgain(old, why, make)
	if err != nil {
		err = fmt.Errorf("make the view again: %w", err)
		s.fail(err)
	}
	return err
}

// maker makes the view anew in its place.
type maker func(ctx context.Context, key []byte, why error) (*view, error)

func (s *Store) makeAgain(old *view, why error, make maker) error {
	key, err := viewKey(s.keys.Data)
	if err != nil {
		return err
	}
	if old != nil {
		if err := errors.Join(s.makeRoom(viewRoom), old.close()); err != nil {
			s.log.Warn("store: the damaged view does not close", "cause", err)
		}
	}
	var v *view
	if errors.Is(why, errDoubt) {
		v, why = s.reopen(key)
	}
	for v == nil {
		if s.healedInVain() {
			return errors.Join(why, hint.New("it was made again too often", "check the memory and the disk of this machine"))
		}
		if v, err = make(s.life, key, why); err != nil {
			return err
		}
		if why = v.whole(s.origin.Station); why != nil {
			s.log.Error("store: the view that was made again is not whole", "cause", why, "close", v.close())
			v = nil
		}
	}
	s.viewMu.Lock()
	s.view = v
	s.viewMu.Unlock()
	s.usable(v.seq())
	s.announce()
	return nil
}

// reopen opens the closed view again and reads all of it from its files. An error
// says what is wrong with it.
func (s *Store) reopen(key []byte) (*view, error) {
	v, err := openView(s.o.ViewDir, s.o.View, key, s.log)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", errBadView, err)
	}
	if err = v.adopt(s.origin.Station); err == nil {
		err = v.whole(s.origin.Station)
	}
	if err != nil {
		return nil, errors.Join(err, v.close())
	}
	return v, nil
}

// healedInVain counts a heal, and says whether there were too many without a record
// between them.
func (s *Store) healedInVain() bool {
	s.statusMu.Lock()
	defer s.statusMu.Unlock()
	s.stats.heals++
	if s.stats.groups != s.stats.healedAt || time.Since(s.stats.healed) > healsLast {
		s.stats.inVain = 0
	}
	s.stats.inVain++
	s.stats.healed, s.stats.healedAt = time.Now(), s.stats.groups
	return s.stats.inVain > mostHeals
}
