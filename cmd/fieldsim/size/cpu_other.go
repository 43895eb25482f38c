//go:build !linux

package size

// ProcessCPU returns the CPU seconds of a process, or 0 if unavailable.
func ProcessCPU(pid int) float64 { return CPU(pid) }
