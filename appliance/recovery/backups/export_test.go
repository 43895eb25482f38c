package backups

import (
	"io"
	"time"

	"tramxa/appliance/lib/aesgcm"
	"tramxa/appliance/store"
)

// SealCheaply is SealKeys with a derivation that costs nothing.
func SealCheaply(k store.Keys, c RecoveryCode, rand io.Reader) ([]byte, error) {
	return sealKeys(k, c, rand, aesgcm.Cost{Time: 1, Memory: 8})
}

// Surplus is Policy.surplus.
func (p RetentionPolicy) Surplus(list []Backup) []Backup { return p.surplus(list) }

// ParseCopy is parseBackup; Marshal is marshal.
var ParseCopy = parseBackup

func (c Backup) Marshal() ([]byte, error) { return c.marshal() }

// ParseStatus is parseStatus.
var ParseStatus = parseStatus

// Due calls schedule.due for a process whose last attempt was at tried.
func Due(tried time.Time, good bool, tick, now time.Time, trusted bool, st Status) bool {
	s := schedule{tried: tried, good: good}
	return s.due(tick, now, trusted, st)
}
