package backups_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/recovery/backups"
	"tramxa/appliance/store"
	"tramxa/appliance/synthetic/appliancetest"
)

var day1 = time.Date(2026, 3, 2, 20, 0, 0, 0, time.UTC) // three in the morning of the third

// fixture is a station with backup targets.
type fixture struct {
	root, stick string
	o           store.Options
	s           *store.Store
	now         time.Time
	n           uint64 // commands recorded
	night       *backups.Scheduler
	targets     []backups.Target
}

func newFixture(t *testing.T, tune func(*fixture, *backups.Options)) *fixture {
	t.Helper()
	return newFixtureIn(t, tempDir(t), 8<<10, tune)
}

func newFixtureIn(t *testing.T, root string, segment int64, tune func(*fixture, *backups.Options)) *fixture {
	t.Helper()
	w := &fixture{root: root, stick: filepath.Join(root, "stick", backups.USBFolder), now: day1}
	w.o = store.Options{Dir: filepath.Join(root, "base", "station"), KeyFile: filepath.Join(root, "base-keys", "station.key"),
		Reserve: 1, Ballast: -1, SegmentSize: segment, Now: func() time.Time { return w.now }}
	appliancetest.Init(t, store.InitOptions{Dir: w.o.Dir, KeyFile: w.o.KeyFile, Now: day1})
	local := filepath.Join(root, "base", "backups")
	for _, dir := range []string{w.stick, local} {
		if err := os.MkdirAll(dir, 0o700); err != nil {
			t.Fatal(err)
		}
	}
	w.targets = []backups.Target{{Dir: local, Kind: backups.Local}, {Dir: w.stick, Kind: backups.USB, Label: "KINGSTON"}}
	w.open(t)
	o := backups.Options{Station: w.s, KeyFile: w.o.KeyFile, Home: local, Reserve: 1,
		EncryptedKeys: filepath.Join(w.o.Dir, backups.KeysFileName),
		Targets:       func() []backups.Target { return w.targets },
		Info: func() backups.Info {
			return backups.Info{Station: 7, Unit: "23764", Name: "Xã Ia Grai", Hub: []string{"hub1.example:8470"}}
		},
		Now: func() (time.Time, bool) { return w.now, true }}
	if tune != nil {
		tune(w, &o)
	}
	var err error
	if w.night, err = backups.New(o); err != nil {
		t.Fatal(err)
	}
	return w
}

// tempDir returns a temporary directory, in memory if possible.
func tempDir(t *testing.T) string {
	dir, err := os.MkdirTemp("/dev/shm", "tramxa-test-")
	if err != nil {
		return t.TempDir()
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	return dir
}

func (w *fixture) open(t *testing.T) {
	t.Helper()
	s, err := store.Open(context.Background(), w.o)
	if err != nil {
		t.Fatal(err)
	}
	w.s = s
	t.Cleanup(func() { _ = s.Close() })
}

// record writes n households.
func (w *fixture) record(t *testing.T, n int) {
	t.Helper()
	for range n {
		w.n++
		if _, err := w.s.Update(context.Background(), func(tx *store.Tx) error { return household(tx, w.n, w.now) }); err != nil {
			t.Fatal(err)
		}
	}
}

func household(tx *store.Tx, n uint64, now time.Time) error {
	id := func(plus population.ID) population.ID { return tx.NextID() + plus }
	add := func(e population.Entry) error {
		kind, version, body, err := population.EncodeBody(tx.GenesisMint(), e)
		if err != nil {
			return err
		}
		_, err = tx.Add(journal.Draft{Envelope: journal.Envelope{Kind: uint16(kind), Version: version, At: now.Unix(), Trusted: true,
			Actor: 1, Device: 1, DeviceSeq: n}, Body: body})
		return err
	}
	area := tx.View().AreaByNumber(1)
	if area == 0 {
		area = id(0)
		if err := add(population.AreaDefined{ID: area, Number: 1, Unit: 23764, Hamlet: "Làng Dút"}); err != nil {
			return err
		}
	}
	return add(population.HouseholdOpened{ID: id(0), Type: population.KindFamily, Area: area, Number: population.HouseholdNumber{Number: uint32(n)},
		Date: population.Date{Year: 2026, Month: 3, Day: 1}, Period: population.MonthPeriod(2026, 3),
		Members: []population.Member{{ID: id(1), Relation: population.RelHead, Facts: population.Facts{
			Name: fmt.Sprintf("Puih Thưn %d", n), Sex: population.Male, Born: population.Date{Year: 1980, Month: 5}, Ethnicity: 10, Residence: population.ResPresent}}}})
}

func (w *fixture) once(t *testing.T) backups.Status {
	t.Helper()
	st, err := w.night.RunOnce(context.Background())
	if err != nil {
		t.Fatalf("once: %v (%+v)", err, st)
	}
	return st
}

//ci:race
func TestBackupIsVerifiedInEveryTarget(t *testing.T) {
	w := newFixture(t, nil)
	w.record(t, 40)
	st := w.once(t)
	if len(st.Places) != 2 || st.Places[0].Verified != backups.VerifiedByRestore || st.Places[1].Verified != backups.VerifiedByRead {
		t.Fatalf("%+v", st)
	}
	for _, p := range st.Places {
		if p.Copies != 1 || p.Sequence != 41 || p.Problem != backups.NoProblem || p.Bytes == 0 || !p.There {
			t.Errorf("%+v", p)
		}
	}
	if best, ok := st.MostCompleteTarget(); !ok || best.Kind != backups.Local || !st.VerifiedOnOtherDrive() {
		t.Errorf("best %+v", best)
	}
}

// A technician may have written a backup by hand into the folder that later becomes a target.
func TestFindInFolderOfBothKinds(t *testing.T) {
	w := newFixture(t, nil)
	w.record(t, 1)
	_, err := w.s.Backup(t.Context(), w.stick)
	noError(t, err)
	w.record(t, 2)
	w.once(t)
	list, err := backups.Find(nil, w.stick)
	if err != nil || len(list) != 2 || list[0].Manifest.Seq != 2 || list[1].Manifest.Seq != 4 {
		t.Errorf("got %+v, %v; want the backups up to records 2 and 4", list, err)
	}
}
