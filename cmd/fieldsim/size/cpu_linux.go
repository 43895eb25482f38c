package size

import "golang.org/x/sys/unix"

// ProcessCPU returns the CPU seconds of a process, or 0 if unavailable. Unlike CPU, it is not rounded to
// 10 ms, which is as long as a request takes.
func ProcessCPU(pid int) float64 {
	var t unix.Timespec
	if pid == 0 || unix.ClockGettime(int32(^pid<<3|2), &t) != nil { // the clock id of clock_getcpuclockid(3)
		return 0
	}
	return float64(t.Nano()) / 1e9
}
