//go:build !linux

package station

import "runtime"

// PeakRSS is what the Go runtime has taken from the system, in bytes: the
// nearest that every system tells.
func PeakRSS() int64 {
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return int64(m.Sys)
}
