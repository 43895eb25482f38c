package guest

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"
)

// ClockFile is the file in the base directory in which the station asks a privileged unit to
// set the clock.
const ClockFile = "clock.set"

// The clock may be set only within this range. An earlier date predates tramxa, and a later one
// is a typing error.
var (
	clockFrom = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	clockTo   = time.Date(2060, 1, 1, 0, 0, 0, 0, time.UTC)
)

// ClockRequest returns the contents of ClockFile for the time at: one line with Unix seconds.
func ClockRequest(at time.Time) []byte { return fmt.Appendf(nil, "%d\n", at.Unix()) }

// parseClockRequest strictly parses the output of ClockRequest.
func parseClockRequest(b []byte) (time.Time, error) {
	text, ok := strings.CutSuffix(string(b), "\n")
	n, err := strconv.ParseInt(text, 10, 64)
	at := time.Unix(n, 0).UTC()
	if !ok || err != nil || string(ClockRequest(at)) != string(b) || at.Before(clockFrom) || !at.Before(clockTo) {
		return time.Time{}, errors.New("the clock request is malformed or out of range") // do not quote untrusted text
	}
	return at, nil
}
