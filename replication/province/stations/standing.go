package stations

import (
	"cmp"
	"slices"
	"time"

	"tramxa/appliance/journal"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
	"tramxa/replication/province/submissions"
)

// SilentAfter is the time without contact after which a station counts as silent.
const SilentAfter = 7 * 24 * time.Hour

// otherFor is how long a PC that was refused is told of.
const otherFor = 48 * time.Hour

// State is the one thing about a station that somebody should know first.
type State string

// The states.
const (
	Works       State = "works"
	Succeeded   State = "succeeded"   // another station counts in its place
	Closed      State = "closed"      // for good, and nobody has its place
	Free        State = "free"        // an operator has let a new PC in, and none has come
	Other       State = "other"       // another PC asks to be the station
	Behind      State = "behind"      // it takes its own records back
	Rejected    State = "rejected"    // the hub cannot take what it sends
	Quarantined State = "quarantined" // records of it are kept, and not in the book
	Never       State = "never"       // registered, and not heard since
	Waits       State = "waits"       // a successor that does not count yet
	Silent      State = "silent"
	NoKeys      State = "no_keys" // it works, but its sheet alone would not bring it back
)

// Standing is how one station stands with the province.
type Standing struct {
	hub.StationStatus
	State       State          `json:"state"`
	KeysAt      time.Time      `json:"keys_at,omitzero"`     // when it left its sealed keys
	Successor   hub.Succession `json:"successor,omitzero"`   // the newest in which it is the old station
	Predecessor hub.Succession `json:"predecessor,omitzero"` // in which it is the new one
}

// Standings returns all stations by number.
func (o *Office) Standings() ([]Standing, error) {
	board, err := o.Hub.Stations()
	if err != nil {
		return nil, err
	}
	list := make([]Standing, len(board))
	return list, o.Hub.View(func(v *fsm.View) error {
		all, err := hub.Successions.Get(v, hub.SuccessionsKey)
		for i := 0; i < len(list) && err == nil; i++ {
			list[i], err = o.standing(v, board[i], all.Value)
		}
		return err
	})
}

// Standing returns one station; ErrNoStation.
func (o *Office) Standing(s journal.Station) (Standing, error) {
	list, err := o.Standings()
	i := slices.IndexFunc(list, func(x Standing) bool { return x.Station == s })
	if err != nil || i < 0 {
		return Standing{}, cmp.Or[error](err, ErrNoStation)
	}
	return list[i], nil
}

// Persons counts who is in a station's book now.
func (o *Office) Persons(s journal.Station) (n int, err error) {
	err = o.Hub.View(func(v *fsm.View) error {
		n, err = persons(v, s, o.Month())
		return err
	})
	return n, err
}

func (o *Office) standing(v *fsm.View, line hub.StationStatus, all []hub.Succession) (Standing, error) {
	row, err1 := rowOf(v, line.Station)
	keys, err2 := sealedKeys.Get(v, keyOf(line.Station))
	word, err3 := submissions.WordOf(v, line.Station)
	s := Standing{StationStatus: line, KeysAt: keys.Value.At}
	for _, x := range all {
		switch s.Station {
		case x.Old:
			s.Successor = x
		case x.New:
			s.Predecessor = x
		}
	}
	s.State = s.state(row, word, o.Now())
	return s, cmp.Or(err1, err2, err3)
}

func (s Standing) state(row fsm.StationRow, word hub.Word, now time.Time) State {
	switch {
	case s.Successor.From != 0:
		return Succeeded
	case s.Fenced:
		return Closed
	case s.LastContact.IsZero():
		return Never
	case row.Install == [16]byte{}:
		return Free
	case !s.Other.IsZero() || now.Sub(word.Other) < otherFor:
		return Other
	case word.Stopped == "rejected":
		return Rejected
	case word.Stopped != "":
		return Behind
	case s.Quarantined > 0:
		return Quarantined
	case s.Predecessor.Old != 0 && s.Predecessor.From == 0:
		return Waits
	case now.Sub(s.LastContact) > SilentAfter:
		return Silent
	case s.KeysAt.IsZero():
		return NoKeys
	}
	return Works
}
