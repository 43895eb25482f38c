package service

import "time"

// Limits holds the launcher's timeouts and backoff. Zero fields use the protocol's defaults;
// tests shorten them. Start, Alive and Backoff together guarantee that a bad version is rolled
// back within three minutes (see lateAfter in service/update).
//
// Time is counted in launcher ticks of at most one second rather than by the clock, so time in
// which the PC is suspended or too busy to run the launcher does not count against the program.
type Limits struct {
	Start      time.Duration // maximum silence before "ready": 60 s
	Alive      time.Duration // maximum time without "alive", after "ready": 45 s
	Trial      time.Duration // from "ready" to "confirmed", on trial: 15 min
	Stop       time.Duration // from closing standard input to exit: 25 s
	Backoff    time.Duration // first delay after a failure, doubled each time: 2 s
	MaxBackoff time.Duration // longest delay: 60 s
	Steady     time.Duration // uptime after "ready" that resets the backoff: 2 min
}

func (l Limits) withDefaults() Limits {
	set := func(d *time.Duration, to time.Duration) {
		if *d <= 0 {
			*d = to
		}
	}
	set(&l.Start, 60*time.Second)
	set(&l.Alive, 45*time.Second)
	set(&l.Trial, 15*time.Minute)
	set(&l.Stop, 25*time.Second)
	set(&l.Backoff, 2*time.Second)
	set(&l.MaxBackoff, 60*time.Second)
	set(&l.Steady, 2*time.Minute)
	return l
}

// tick returns the unit in which timeouts are counted.
func (l Limits) tick() time.Duration {
	return max(time.Millisecond, min(time.Second, l.Start/20, l.Alive/20, l.Stop/20, l.Backoff))
}

// next returns the backoff delay that follows pause.
func (l Limits) next(pause time.Duration) time.Duration {
	if pause == 0 {
		return l.Backoff
	}
	return min(2*pause, l.MaxBackoff)
}
