package link

import (
	"slices"
	"time"
)

// CapNoTime in a welcome means that the hub's clock is unconfirmed and the station must ignore HubTime.
const CapNoTime = "no-time"

// Time returns the hub's time, or the zero Time if the hub's clock is unconfirmed.
func (w Welcome) Time() time.Time {
	if slices.Contains(w.Capabilities, CapNoTime) {
		return time.Time{}
	}
	return time.Unix(w.HubTime, 0)
}
