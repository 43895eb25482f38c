package station

import (
	"time"

	"tramxa/appliance/clock"
	"tramxa/appliance/journal"
	"tramxa/replication/spoke"
)

// FileSchedule returns a station's default schedule for sending files. It is exported for
// traffic measurements.
func FileSchedule(number journal.Station, metered bool, c *clock.Clock) func(since time.Time) time.Time {
	return newSchedule(number, metered, "", c).filesSendAt
}

// SyncSchedule returns a station's default schedule for contacting the hub. It is exported for
// traffic measurements.
func SyncSchedule(number journal.Station, metered bool, c *clock.Clock) spoke.Schedule {
	return newSchedule(number, metered, "", c).pace()
}
