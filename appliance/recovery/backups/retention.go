package backups

import (
	"time"

	"tramxa/appliance/clock"
)

// A RetentionPolicy retains the newest backup of each of the last Days days, Weeks weeks and Months
// months that have one. It counts periods with backups, not elapsed time, so a wrong clock or a long
// shutdown removes nothing.
type RetentionPolicy struct{ Days, Weeks, Months int }

// DefaultPolicy retains 7 daily, 4 weekly and 12 monthly backups.
var DefaultPolicy = RetentionPolicy{Days: 7, Weeks: 4, Months: 12}

// Surplus returns the backups in list, which is sorted oldest first, that may be removed. It
// never includes the newest, nor one with more records than its successor: the station was then
// restored from an older backup, and lacks those records. That successor is retained too, because it
// is the only sign of the restore.
func (p RetentionPolicy) Surplus(list []Backup) []Backup {
	keep := map[int]bool{}
	periods := []struct {
		most int
		of   func(time.Time) [2]int
	}{
		{p.Days, func(t time.Time) [2]int { return [2]int{t.Year(), t.YearDay()} }},
		{p.Weeks, func(t time.Time) [2]int { y, w := t.ISOWeek(); return [2]int{y, w} }},
		{p.Months, func(t time.Time) [2]int { return [2]int{t.Year(), int(t.Month())} }},
	}
	for _, per := range periods {
		seen := map[[2]int]bool{}
		for i := len(list) - 1; i >= 0 && len(seen) < per.most; i-- {
			if of := per.of(list[i].CreatedAt().In(clock.Country)); !seen[of] {
				seen[of], keep[list[i].Number] = true, true
			}
		}
	}
	var gone []Backup
	for i, c := range list[:max(0, len(list)-1)] {
		if next := list[i+1]; c.Manifest.Seq > next.Manifest.Seq {
			keep[next.Number] = true
		} else if !keep[c.Number] {
			gone = append(gone, c)
		}
	}
	return gone
}
