package station

import (
	"time"

	"tramxa/appliance/clock"
	"tramxa/appliance/journal"
	"tramxa/replication/spoke"
)

// FilesLeaveOf returns when a station sends files that have waited since a given time, for
// measuring what that costs.
func FilesLeaveOf(number journal.Station, metered bool, c *clock.Clock) func(since time.Time) time.Time {
	return newSchedule(number, metered, "", c).leaveFiles
}

// PaceOf is when a station contacts the province by itself, for measuring what that costs.
func PaceOf(number journal.Station, metered bool, c *clock.Clock) spoke.Pace {
	return newSchedule(number, metered, "", c).pace()
}
