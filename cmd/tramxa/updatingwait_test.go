package main

import (
	"io"
	"net/http"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"tramxa/appliance/lib/hint"
	"tramxa/appliance/population"
	"tramxa/appliance/recovery/backups"
	"tramxa/service"
	"tramxa/service/installdir"
	"tramxa/service/node/cliout"
	"tramxa/service/node/config"
	"tramxa/service/node/control"
	"tramxa/service/node/station"
)

// waitingStation returns a station with one user, an in-process control client, and the list of
// restarts.
func waitingStation(t *testing.T) (*station.Node, *control.Client, *[]string) {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "station")
	if _, err := config.InitStation(dir, config.Station{Listen: "127.0.0.1:0", Reserve: 1}, 7, 7, "23764"); err != nil {
		t.Fatal(err)
	}
	n, err := station.Open(t.Context(), dir, cliout.NewLogger(io.Discard, 0), nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := n.Close(); err != nil {
			t.Error(err)
		}
	})
	if _, err := n.AddUser(t.Context(), station.UserRequest{Login: "lan", Name: "Trần Thị Lan", Password: "mot-mat-khau"}, population.RoleHead); err != nil {
		t.Fatal(err)
	}
	restarts := new([]string)
	n.Launcher, n.Restart = new(service.Reporter), func(why string) { *restarts = append(*restarts, why) }
	return n, &control.Client{Client: &http.Client{Transport: control.HandlerTransport{H: station.Handler(n)}}, Base: "http://in.process"}, restarts
}

// TestUpdateCommandsFailWhileRestartIsPending checks that commands reject a version change, as
// the page does.
func TestUpdateCommandsFailWhileRestartIsPending(t *testing.T) {
	t.Parallel()
	n, _, _ := waitingStation(t)
	base := installdir.Base(t.TempDir())
	if err := os.Mkdir(base.Station(), 0o700); err != nil {
		t.Fatal(err)
	}
	stop, err := control.Serve(base.Station(), station.Handler(n))
	if err != nil {
		t.Fatal(err)
	}
	defer stop()
	c := &updateCall{base: new(string(base))}
	if err := c.checkNoRestartPending(t.Context()); err != nil {
		t.Errorf("nothing waits: %v", err)
	}
	end, err := n.Tasks.Begin("import")
	if err != nil {
		t.Fatal(err)
	}
	n.RestartWhenIdle("update")
	if err := c.checkNoRestartPending(t.Context()); err == nil || cliout.ExitCode(err) != cliout.ExitRefused {
		t.Errorf("while the restart waits: %v", err)
	}
	end()
	if err := c.checkNoRestartPending(t.Context()); err != nil {
		t.Errorf("when it has begun: %v", err)
	}
}

// TestRestartWaitsForBackup checks that a backup is written and verified before the restart.
func TestRestartWaitsForBackup(t *testing.T) {
	t.Parallel()
	n, _, restarts := waitingStation(t)
	to, asked := t.TempDir(), 0
	b, err := backups.New(backups.Options{Station: n.Store(), KeyFile: n.Config.Key, Home: t.TempDir(), Reserve: 1, Running: n.BackupTracker(),
		Targets: func() []backups.Target { // called when the backup starts
			asked++
			if waits := n.RestartWhenIdle("update"); !slices.Equal(waits, []string{"backup"}) || len(*restarts) > 0 {
				t.Errorf("waits for %q, restarted: %q", waits, *restarts)
			}
			return []backups.Target{{Dir: to, Kind: backups.Local}}
		}})
	if err != nil {
		t.Fatal(err)
	}
	st, err := b.RunOnce(t.Context())
	if err != nil || len(st.Places) != 1 || st.Places[0].Verified != backups.VerifiedByRestore {
		t.Fatalf("%+v, %v", st, err)
	}
	if asked == 0 || !slices.Equal(*restarts, []string{"update"}) {
		t.Errorf("asked %d times, restarts after the copy: %q", asked, *restarts)
	}
}

// TestRestartWaitsOnlyUntilTimeout uses simulated time.
func TestRestartWaitsOnlyUntilTimeout(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var l station.LongTasks
		var calls [][]string
		restart := func(left []string) { calls = append(calls, left) }
		begin := func(name string) func() {
			t.Helper()
			end, err := l.Begin(name)
			if err != nil {
				t.Fatal(err)
			}
			return end
		}
		hangs := begin("import")
		if waits := l.RestartWhenIdle(restart); !slices.Equal(waits, []string{"import"}) {
			t.Errorf("waits for %q", waits)
		}
		time.Sleep(station.TaskTimeout - time.Nanosecond)
		begin("backup")() // a short one in between lets the restart not come earlier
		synctest.Wait()
		if len(calls) > 0 || !l.RestartPending() {
			t.Fatalf("too early: %q", calls)
		}
		time.Sleep(time.Nanosecond)
		synctest.Wait()
		if !reflect.DeepEqual(calls, [][]string{{"import"}}) || l.RestartPending() {
			t.Fatalf("when the import has run for %v: %q", station.TaskTimeout, calls)
		}
		if _, err := l.Begin("undo"); err == nil || hint.Advice(err) == "" {
			t.Errorf("a work began while the station starts again: %v", err)
		}
		hangs()
		if waits := l.RestartWhenIdle(restart); len(waits) > 0 || len(calls) != 1 {
			t.Errorf("waits for %q, called %q", waits, calls)
		}

		// a younger work is waited for, and the older one then no longer
		l, calls = station.LongTasks{}, nil
		hangs = begin("import")
		time.Sleep(station.TaskTimeout / 2)
		younger := begin("undo")
		if waits := l.RestartWhenIdle(restart); !slices.Equal(waits, []string{"import", "undo"}) {
			t.Errorf("waits for %q", waits)
		}
		time.Sleep(station.TaskTimeout * 3 / 4)
		synctest.Wait()
		if len(calls) > 0 {
			t.Fatalf("while the younger one runs: %q", calls)
		}
		younger()
		if !reflect.DeepEqual(calls, [][]string{{"import"}}) {
			t.Errorf("after the younger one: %q", calls)
		}
		hangs()

		// works that begin one after the other put it off no longer than one does
		l, calls = station.LongTasks{}, nil
		hangs = begin("import")
		if waits := l.RestartWhenIdle(restart); !slices.Equal(waits, []string{"import"}) {
			t.Errorf("waits for %q", waits)
		}
		time.Sleep(station.TaskTimeout / 2)
		younger = begin("undo")
		hangs()
		l.RestartWhenIdle(restart) // asked again
		time.Sleep(station.TaskTimeout / 2)
		synctest.Wait()
		if !reflect.DeepEqual(calls, [][]string{{"undo"}}) {
			t.Errorf("when the restart has waited for %v: %q", station.TaskTimeout, calls)
		}
		younger()

		// what has run for too long is not waited for, and not named as if it were
		l, calls = station.LongTasks{}, nil
		hangs = begin("import")
		time.Sleep(station.TaskTimeout)
		answer := begin("")
		if waits := l.RestartWhenIdle(restart); len(waits) > 0 || len(calls) > 0 {
			t.Errorf("waits for %q, called %q", waits, calls)
		}
		answer()
		if !reflect.DeepEqual(calls, [][]string{{"import"}}) {
			t.Errorf("after the answer: %q", calls)
		}
		hangs()

		// and nothing is waited for where nothing runs
		l, calls = station.LongTasks{}, nil
		if waits := l.RestartWhenIdle(restart); len(waits) > 0 || len(calls) != 1 || len(calls[0]) > 0 {
			t.Errorf("waits for %q, called %q", waits, calls)
		}
	})
}
