// Package spotcheck chooses the part of a register that the daily checks compute again.
package spotcheck

const (
	shareSize     = 500
	recentRecords = 200 // several ordinary days of a ward
)

// Share returns a bounded part of all. Consecutive days, which must not be negative, get consecutive parts.
func Share[T any](all []T, day int) []T {
	parts := len(all)/shareSize + 1
	i := day % parts
	return all[i*len(all)/parts : (i+1)*len(all)/parts]
}

// RecentAfter returns the sequence number after which the records count as recent.
func RecentAfter(newest uint64) uint64 { return newest - min(newest, recentRecords) }
