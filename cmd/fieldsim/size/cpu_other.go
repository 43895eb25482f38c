//go:build !linux

package size

// processCPU returns the CPU seconds of a process, or 0 if unavailable.
func processCPU(pid int) float64 { return CPU(pid) }
