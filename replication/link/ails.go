package link

import (
	"strconv"
	"strings"
)

// Problems is a bit set of faults that a station reports to the hub. Bits are never reused, and
// a hub ignores unknown bits.
type Ails uint16

// The problems that a station can report.
const (
	AilDiskFull   Ails = 1 << iota // writes fail until disk space is freed
	AilDiskFailed                  // writes fail until the next start
	AilRejected                    // sending has stopped: the hub rejected a batch
	AilForked                      // sending has stopped: the hub has a different history
	AilClock                       // the station does not trust its clock
)

// capProblems is the prefix of the hello capability that reports Problems, as in "ail-5". Older
// hubs ignore it.
const capAils = "ail-"

// Names returns the hello capabilities that report a, or nil if a is zero.
func (a Ails) Names() []string {
	if a == 0 {
		return nil
	}
	return []string{capAils + strconv.FormatUint(uint64(a), 36)}
}

// Problems returns the problems that the station reports in h.
func (h Hello) Ails() Ails {
	for _, name := range h.Capabilities {
		if digits, ok := strings.CutPrefix(name, capAils); ok {
			if n, err := strconv.ParseUint(digits, 36, 16); err == nil {
				return Ails(n)
			}
		}
	}
	return 0
}
