package machine

import (
	"slices"
	"time"

	"tramxa/appliance/clock"
)

func (t tree) boardClock(now time.Time) clock.Board {
	var f Facts
	t.clock(&f, now)
	b := clock.Board{Lag: f.Clock.Drift, Boot: t.word("proc/sys/kernel/random/boot_id"),
		Synced: slices.Contains(t.names("run/systemd/timesync"), "synchronized")}
	// Without a usable hardware clock, the kernel starts in 1970 and systemd-timesyncd guesses the
	// time. A machine that lacks both is virtual or has another source, and keeps its system clock.
	if f.Clock.RTC.IsZero() && slices.Contains(t.names("run/systemd"), "timesync") {
		b.Lag = now.Sub(time.Unix(0, 0)) - t.uptime()
	}
	return b
}
