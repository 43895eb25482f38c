package districtbackup

import (
	"fmt"
	"testing"

	"tramxa/appliance/recovery/backups"
	"tramxa/appliance/store"
	"tramxa/replication/district"
)

func TestStationWithholdsABackupFromPruning(t *testing.T) {
	s := newScene(t)
	for n := 1; n <= 3; n++ {
		must(0, s.send(oldPC, "papers/day", fmt.Sprint(n)))
	}
	s.clock.Store(int64(30 * day))
	c := s.client(oldPC, frozenKeys().Signer)
	c.MayPrune = func(m backups.Mark) bool { return m.ID != s.backup("papers/day", "1").Mark().ID }
	must(c.Send(t.Context(), s.backup("papers/day", "4"), Settings{}, s.keysFile))
	s.want(1, 3, 4)
}

func TestOnlyTheBoundPCReadsItsPredecessorsBackup(t *testing.T) {
	s := newScene(t)
	must(0, s.send(oldPC, "papers/a", "a"))
	dir := t.TempDir()
	fetch := func(bound district.ID) error {
		s.member.PC = bound
		s.restart()
		c := s.client(newPC, frozenKeys().Signer)
		defer c.Close()
		return c.FetchListed(t.Context(), Listed{Number: 1}, dir, func(store.ManifestFile) bool { return true })
	}
	wantError(t, "before the replacement", fetch(district.IDOf(oldPC[:])), ErrOtherPC)
	wantError(t, "with no PC on the roster", fetch(district.ID{}), ErrNotReleased)
	must(0, fetch(district.IDOf(newPC[:])))
	if b := must(backups.Find(nil, dir))[0]; string(b.File("papers/a")) != "a" || b.File(backups.KeysFileName) != nil {
		t.Errorf("got the files %v, want papers/a and no keys", b.Manifest.Files)
	}
}

// A district can learn a station's new keys before the hub binds the new PC. That PC must not conclude that there is no backup.
func TestListCountsHiddenBackups(t *testing.T) {
	s := newScene(t)
	must(0, s.send(oldPC, "papers/a", "a"))
	for _, tt := range []struct {
		bound         district.ID
		shown, hidden int
	}{
		{district.ID{}, 0, 1},
		{district.IDOf(newPC[:]), 1, 0},
	} {
		s.member.PC = tt.bound
		s.restart()
		c := s.client(newPC, frozenKeys().Signer)
		got := must(c.List(t.Context()))
		c.Close()
		if len(got.Backups) != tt.shown || got.Hidden != tt.hidden {
			t.Errorf("bound to %x: got %d backups and %d hidden, want %d and %d", tt.bound, len(got.Backups), got.Hidden, tt.shown, tt.hidden)
		}
	}
}
