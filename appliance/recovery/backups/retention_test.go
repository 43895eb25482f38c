package backups_test

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"tramxa/appliance/recovery/backups"
	"tramxa/appliance/store"
)

func madeAt(number int, at time.Time) backups.Backup {
	return backups.Backup{Number: number, Manifest: store.Manifest{Made: at.UTC().Format(time.RFC3339)}}
}

func TestRetentionOverAYear(t *testing.T) {
	var list []backups.Backup
	for i := range 400 {
		list = append(list, madeAt(i+1, day1.AddDate(0, 0, i)))
		gone := map[int]bool{}
		for _, c := range backups.DefaultPolicy.Surplus(list) {
			gone[c.Number] = true
		}
		var kept []backups.Backup
		for _, c := range list {
			if !gone[c.Number] {
				kept = append(kept, c)
			}
		}
		list = kept
	}
	newest := day1.AddDate(0, 0, 399)
	if n := len(list); n < 19 || n > 23 {
		t.Errorf("%d copies are kept", n)
	}
	if got := list[len(list)-1].CreatedAt(); !got.Equal(newest) {
		t.Errorf("the newest is of %s", got)
	}
	if oldest := newest.Sub(list[0].CreatedAt()); oldest < 300*24*time.Hour || oldest > 370*24*time.Hour {
		t.Errorf("the oldest is %s old", oldest)
	}
	for i := 1; i <= 7; i++ {
		if got := list[len(list)-i].CreatedAt(); !got.Equal(newest.AddDate(0, 0, 1-i)) {
			t.Errorf("of the last week, day %d is %s", i, got)
		}
	}
}

func TestRetentionWithWrongClock(t *testing.T) {
	list := []backups.Backup{madeAt(1, day1), madeAt(2, day1.AddDate(0, 0, 1)), madeAt(3, time.Unix(0, 0)), madeAt(4, day1.AddDate(54, 0, 0)),
		{Number: 5, Manifest: store.Manifest{Made: "nonsense"}}}
	if gone := backups.DefaultPolicy.Surplus(list); len(gone) > 0 {
		t.Errorf("gone: %v", gone)
	}
	if gone := (backups.RetentionPolicy{}).Surplus(list); len(gone) != 4 {
		t.Errorf("the newest must stay: %v", gone)
	}
}

func TestRestoreFromUSBDriveAndRecoveryCode(t *testing.T) {
	w := newFixture(t, nil)
	w.record(t, 25)
	code := fixedCode(t)
	sealed, err := backups.SealKeys(w.s.Keys(), code, rand32{})
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(w.o.Dir, backups.KeysFileName), sealed, 0o600); err != nil {
		t.Fatal(err)
	}
	if st := w.once(t); !st.Places[1].HasKeys {
		t.Fatalf("%+v", st)
	}
	_, want, err := w.s.State(context.Background())
	if err != nil {
		t.Fatal(err)
	}

	found, err := backups.Find(nil, w.stick)
	if err != nil || len(found) != 1 {
		t.Fatalf("found %v, %v", found, err)
	}
	c := found[0]
	info, err := c.Info()
	if err != nil || info.Name != "Xã Ia Grai" || len(info.Hub) != 1 {
		t.Errorf("particulars %+v, %v", info, err)
	}
	typed, err := backups.ParseRecoveryCode(code.Reveal())
	if err != nil {
		t.Fatal(err)
	}
	box, err := c.EncryptedKeys()
	if err != nil {
		t.Fatal(err)
	}
	keys, err := backups.OpenKeys(box, typed)
	if err != nil {
		t.Fatal(err)
	}
	o := store.Options{Dir: filepath.Join(w.root, "new", "station"), KeyFile: filepath.Join(w.root, "new-keys", "station.key"), Reserve: 1, Ballast: -1}
	if err := store.PutKeys(nil, o.KeyFile, keys); err != nil {
		t.Fatal(err)
	}
	src, from := c.FS()
	if _, err := store.RestoreFrom(context.Background(), src, from, o); err != nil {
		t.Fatal(err)
	}
	s, err := store.Open(context.Background(), o)
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	if seq, got, err := s.State(context.Background()); err != nil || got != want || seq != 26 {
		t.Errorf("restored to %d: %+v, %v", seq, got, err)
	}
}

// rand32 is an endless source of one byte.
type rand32 struct{}

func (rand32) Read(p []byte) (int, error) {
	for i := range p {
		p[i] = 32
	}
	return len(p), nil
}

func TestCopyNewestToNewDrive(t *testing.T) {
	w := newFixture(t, nil)
	both := w.targets
	w.targets = both[:1]
	w.record(t, 10)
	w.once(t)
	w.targets = both
	if err := w.night.CopyNewest(context.Background(), both[1:]); err != nil {
		t.Fatal(err)
	}
	st := w.night.Status()
	if len(st.Places) != 2 || len(w.copies(t, w.stick)) != 1 || !st.VerifiedOnOtherDrive() {
		t.Fatalf("%+v", st)
	}
	for _, p := range st.Places {
		if !p.There {
			t.Errorf("%s is said to be gone", p.Dir)
		}
	}
	if err := w.night.CopyNewest(context.Background(), both[1:]); err != nil || len(w.copies(t, w.stick)) != 1 {
		t.Errorf("carried twice: %v", err)
	}
	w.targets = both[:1]
	w.now = w.now.Add(24 * time.Hour)
	if st := w.once(t); st.Places[0].Kind != backups.Local || st.Places[1].There || !st.VerifiedOnOtherDrive() {
		t.Errorf("taken away: %+v", st)
	}
}

func TestStationsWithSameNumberShareDrive(t *testing.T) {
	a := newFixture(t, nil)
	b := newFixture(t, func(w *fixture, _ *backups.Options) { w.targets[1].Dir = a.stick })
	a.record(t, 5)
	b.record(t, 7)
	a.once(t)
	b.once(t)
	if a.folder(a.stick) == b.folder(a.stick) {
		t.Fatal("both have one folder")
	}
	list, err := backups.Find(nil, a.stick)
	if err != nil || len(list) != 2 {
		t.Fatalf("%v, %v", list, err)
	}
	a.whole(t, a.stick)
	b.whole(t, a.stick)
}

func TestStatusSurvivesRestart(t *testing.T) {
	w := newFixture(t, nil)
	w.record(t, 5)
	want := w.once(t)
	home := w.targets[0].Dir
	got, err := backups.ReadStatus(nil, filepath.Join(home, backups.StatusName))
	if err != nil || len(got.Places) != 2 || got.Places[0] != want.Places[0] || got.Station != 7 {
		t.Errorf("%+v, %v", got, err)
	}
	flip(t, filepath.Join(home, backups.StatusName))
	if got, err := backups.ReadStatus(nil, filepath.Join(home, backups.StatusName)); err != nil || len(got.Places) != 0 {
		t.Errorf("a damaged one: %+v, %v", got, err)
	}
}

func TestNoTargetIsAnError(t *testing.T) {
	w := newFixture(t, nil)
	w.targets = nil
	if _, err := w.night.RunOnce(context.Background()); err == nil {
		t.Error("nothing is said")
	}
	if _, err := backups.New(backups.Options{}); err == nil {
		t.Error("made of nothing")
	}
	if err := w.night.Jobs()[0].Run(t.Context()); err == nil {
		t.Error("the nightly job without a target: got nil, want an error, so that it is repeated")
	}
}

func TestRetentionAfterRestoringAnOlderBackup(t *testing.T) {
	list := []backups.Backup{madeAt(1, day1), madeAt(2, day1.Add(time.Hour)), madeAt(3, day1.Add(2*time.Hour))}
	list[0].Manifest.Seq, list[1].Manifest.Seq, list[2].Manifest.Seq = 10, 20, 11
	if gone := backups.DefaultPolicy.Surplus(list); len(gone) != 1 || gone[0].Number != 1 {
		t.Errorf("got the surplus %v, want only backup 1", gone)
	}
	for day := 1; day <= 60; day++ {
		list = append(list, madeAt(3+day, day1.AddDate(0, 0, day)))
		list[len(list)-1].Manifest.Seq = list[len(list)-2].Manifest.Seq + 5
		for _, c := range backups.DefaultPolicy.Surplus(list) {
			if c.Number == 2 {
				t.Fatalf("day %d: got backup 2 as surplus, want it retained: only it has the records 12 to 20", day)
			}
			list = slices.DeleteFunc(list, func(b backups.Backup) bool { return b.Number == c.Number })
		}
	}
}
