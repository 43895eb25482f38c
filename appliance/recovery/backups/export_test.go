package backups

import (
	"io"

	"tramxa/appliance/lib/aesgcm"
	"tramxa/appliance/store"
)

// SealCheaply is SealKeys with a derivation that costs nothing.
func SealCheaply(k store.Keys, c RecoveryCode, rand io.Reader) ([]byte, error) {
	return sealKeys(k, c, rand, aesgcm.Cost{Time: 1, Memory: 8})
}

// Surplus is Policy.surplus.
func (p RetentionPolicy) Surplus(list []Backup) []Backup { return p.Surplus(list) }

// ParseCopy is ParseBackup; Marshal is marshal.
var ParseCopy = ParseBackup

func (c Backup) Marshal() ([]byte, error) { return c.Marshal() }

// ParseStatus is parseStatus.
var ParseStatus = parseStatus
