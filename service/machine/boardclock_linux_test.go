package machine

import (
	"fmt"
	"io/fs"
	"testing"
	"testing/fstest"
	"time"

	"tramxa/appliance/clock"
)

func TestBoardClock(t *testing.T) {
	const rtc, timesync = "sys/class/rtc/rtc0/since_epoch", "run/systemd/timesync"
	now := time.Unix(1_800_000_000, 0)
	_, zone := now.Zone()
	file := func(v any) *fstest.MapFile { return &fstest.MapFile{Data: fmt.Appendln(nil, v)} }
	for name, c := range map[string]struct {
		files fstest.MapFS
		want  clock.Board
	}{
		"dead battery":    {fstest.MapFS{rtc: file(1_300_000_000)}, clock.Board{Lag: 500_000_000 * time.Second}},
		"beside Windows":  {fstest.MapFS{rtc: file(1_800_000_000 + zone), "etc/adjtime": file("0.0 0 0\n0\nLOCAL")}, clock.Board{}},
		"online":          {fstest.MapFS{rtc: file(1_800_000_000), timesync + "/synchronized": {}}, clock.Board{Synced: true}},
		"no board clock":  {fstest.MapFS{timesync: {Mode: fs.ModeDir}, "proc/uptime": file("100.0 5.0")}, clock.Board{Lag: 1_799_999_900 * time.Second}},
		"virtual machine": {fstest.MapFS{}, clock.Board{}},
	} {
		if got := (tree{c.files}).boardClock(now); got != c.want {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}
