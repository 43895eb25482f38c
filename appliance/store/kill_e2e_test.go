//go:build e2e

package store_test

import (
	"bufio"
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"testing"
	"time"

	"tramxa/appliance/store"
	"tramxa/appliance/synthetic/testenv"
)

// TestKillKeepsAcknowledgedCommands kills a real process under load at random moments,
// including startup and checkpoints.
func TestKillKeepsAcknowledgedCommands(t *testing.T) {
	kills := 20
	if long() {
		kills = 200
	} else {
		t.Logf("%d kills; TRAMXA_LONG=1 makes 200", kills)
	}
	o := inDir(t, testenv.DiskDir(t))
	rng := rand.New(rand.NewPCG(3, 4))
	last := make(map[uint32]uint64)
	early := 0
	for kill := range kills {
		after, from := time.Duration(rng.IntN(150))*time.Millisecond, moments[rng.IntN(len(moments))]
		opened, err := killOne(o, last, after, from)
		if err != nil {
			t.Fatalf("life %d: %v", kill, err)
		}
		if !opened {
			early++
		}
		if kill%10 == 9 {
			lookAfterKill(t, o, last)
		}
	}
	lookAfterKill(t, o, last)
	t.Logf("%d kills, %d of them during a start; answered by device: %v", kills, early, last)
	if len(last) == 0 {
		t.Error("nothing was answered")
	}
}

// moment is the event from which the delay before a kill is measured. Some runs wait for an
// acknowledgment, which a slow disk would not produce in time.
type moment string

const (
	fromStart  moment = "start"
	fromOpen   moment = "open"
	fromAnswer moment = "saved"
)

var moments = []moment{fromStart, fromOpen, fromOpen, fromAnswer}

// killOne kills a station some time after the given moment.
func killOne(o store.Options, last map[uint32]uint64, after time.Duration, from moment) (opened bool, err error) {
	cmd := exec.Command(os.Args[0], "-test.run=^$")
	cmd.Env = append(os.Environ(), childDir+"="+o.Dir, childKeys+"="+o.KeyFile)
	out, err := cmd.StdoutPipe()
	if err != nil {
		return false, err
	}
	if err := cmd.Start(); err != nil {
		return false, err
	}
	killed := false
	reached := func(m moment) {
		if m == from && !killed {
			killed = true
			time.AfterFunc(after, func() { _ = cmd.Process.Kill() })
		}
	}
	reached(fromStart)
	lines := bufio.NewScanner(out)
	for lines.Scan() {
		var dev uint32
		var n uint64
		switch line := lines.Text(); {
		case line == "open":
			opened = true
			reached(fromOpen)
		case scan(line, &dev, &n):
			last[dev] = max(last[dev], n)
			reached(fromAnswer)
		default:
			_ = cmd.Process.Kill()
			err = fmt.Errorf("the station says %q", line)
		}
	}
	_ = cmd.Wait() // killed
	return opened, err
}

func scan(line string, dev *uint32, n *uint64) bool {
	_, err := fmt.Sscanf(line, "saved %d %d", dev, n)
	return err == nil
}

func lookAfterKill(t *testing.T, o store.Options, last map[uint32]uint64) {
	t.Helper()
	s := open(t, childOptions(o.Dir, o.KeyFile))
	for dev, n := range last {
		if m, err := missing(s, dev, n); m != 0 || err != nil {
			t.Fatalf("device %d: command %d of %d answered is not there, %v", dev, m, n, err)
		}
	}
	if _, err := s.Verify(context.Background(), nil); err != nil {
		t.Fatal(err)
	}
	closeStore(t, s)
}
