package runner

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"reflect"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"tramxa/appliance/lib/check"
	"tramxa/appliance/lib/crcjson"
)

const person = "Rơ Châm Hyưm"

var discard = slog.New(slog.DiscardHandler)

func buggy() { panic(errors.New(person)) }

func TestPanicIsRecordedWithoutItsValue(t *testing.T) {
	number := 640123456
	for want, fn := range map[string]func(){
		"(*errors.errorString) in tramxa/appliance/lib/runner.buggy runner_test.go:": buggy,
		"(runtime error: index out of range) in tramxa/appliance/lib/runner.Test":    func() { _ = person[number] },
	} {
		var log bytes.Buffer
		dir := t.TempDir()
		stop := Open(dir, "1.0", slog.New(slog.NewTextHandler(&log, nil)))
		err := Do(func() error { fn(); return nil })
		stored, _ := os.ReadFile(pathIn(dir)) // before stop, as after a power cut
		stop()
		c, _ := Checks(dir).Find("panic")
		if !strings.Contains(fmt.Sprint(err), want) || c.Result != check.Bad || !strings.Contains(c.Detail.En, want) {
			t.Errorf("got %v and the check %+v, want %q in both", err, c, want)
		}
		for _, text := range []string{fmt.Sprint(err), log.String(), string(stored)} {
			if !strings.Contains(text, "runner_test.go") || strings.Contains(text, person) || strings.Contains(text, fmt.Sprint(number)) {
				t.Errorf("got %q, want the stack without the value", text)
			}
		}
	}
}

func TestEveryWayToStartRecordsOnce(t *testing.T) {
	for name, start := range map[string]func(context.Context){
		"Go":         func(context.Context) { Go(buggy) },
		"AfterFunc":  func(context.Context) { AfterFunc(time.Second, buggy) },
		"OnDone":     func(ctx context.Context) { OnDone(ctx, buggy) },
		"Start":      func(ctx context.Context) { Start(ctx, func(context.Context) { buggy() })() },
		"Background": func(context.Context) { new(Group).Background(buggy) },
		"Group.Go": func(context.Context) {
			var g Group
			g.Go(buggy)
			if Do(func() error { g.Wait(); return nil }) == nil {
				t.Error("Wait: got success, want the panic")
			}
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			dir := t.TempDir()
			defer Open(dir, "1.0", discard)()
			ctx, cancel := context.WithCancel(t.Context())
			start(ctx)
			cancel()
			time.Sleep(time.Minute)
			if got := Panics(dir); len(got) != 1 || got[0].Count != 1 {
				t.Errorf("%s: got %+v, want one panic", name, got)
			}
		})
	}
}

func TestLoopRestartsAndCheckExpires(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir, began := t.TempDir(), time.Now()
		stop := Open(dir, "1.0", discard)
		var runs []string
		Loop(t.Context(), func(context.Context) {
			if runs = append(runs, time.Since(began).String()); len(runs) < 4 {
				buggy()
			}
		})
		if got, want := strings.Join(runs, " "), "0s 10s 30s 1m10s"; got != want {
			t.Errorf("got runs at %s, want %s", got, want)
		}
		stop()
		defer Open(dir, "1.0", discard)()
		if got := Checks(dir).Result(); got != check.Bad {
			t.Errorf("after a restart: got %v, want bad", got)
		}
		time.Sleep(checkLife)
		if got := Panics(dir); len(got) != 1 || got[0].Count != 3 || Checks(dir) != nil {
			t.Errorf("after three days: got %+v and %v, want one stack with a count of 3, and no check", got, Checks(dir))
		}
	})
}

func TestPanicContinuesWithoutLog(t *testing.T) {
	defer func() {
		if recover() == nil {
			t.Error("got no panic, want it to fail the test that caused it")
		}
	}()
	run(buggy)
}

func TestOnlyJobsFailTrial(t *testing.T) {
	defer Open(t.TempDir(), "1.0", discard)()
	onTrial := true
	probe := TrialProbe(func() bool { return onTrial })
	_ = RecordRequest("a bug")
	request := probe(t.Context())
	run(buggy)
	job := probe(t.Context())
	onTrial = false
	if confirmed := probe(t.Context()); request != nil || job == nil || confirmed != nil {
		t.Errorf("got %v after a request, %v after a job and %v after the trial, want only the job's error", request, job, confirmed)
	}
}

func TestFileKeepsNewestPanics(t *testing.T) {
	dir := t.TempDir()
	for version := range maxPanics + 1 {
		stop := Open(dir, fmt.Sprint(version), discard)
		run(buggy)
		stop()
	}
	if got := Panics(dir); len(got) != maxPanics || got[0].Version != "1" {
		t.Errorf("got %+v, want all but the first", got)
	}
}

func TestFileFormat(t *testing.T) {
	want := []Panic{{At: time.Date(2027, 3, 1, 1, 5, 0, 0, time.UTC), Count: 2, Version: "1.0", Kind: "string", Stack: []string{"main.f main.go:7"}}}
	if got := Panics("testdata"); !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func FuzzDecode(f *testing.F) {
	seed, err := crcjson.Encode(file{fileVersion, make([]Panic, 1)})
	if err != nil {
		f.Fatal(err)
	}
	f.Add(seed)
	f.Fuzz(func(t *testing.T, b []byte) {
		for i, p := range decode(b) {
			if i >= maxPanics || p.Error() == "" {
				t.Errorf("got panic %d with the text %q, want at most %d with texts", i, p.Error(), maxPanics)
			}
		}
	})
}
