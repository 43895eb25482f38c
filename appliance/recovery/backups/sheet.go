package backups

import (
	"bytes"
	"errors"
	"io/fs"
	"path/filepath"
	"sync"
	"time"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/crcjson"
	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/store/inventory"
)

// A Sheet is the recovery sheet of the station in Dir: its encrypted keys, and a record of whether a user has their code.
type Sheet struct {
	FS  vfs.FS
	Dir string
}

// SheetStatus is what a station knows about its paper sheet. It is zero for a station that has none.
type SheetStatus struct {
	Unconfirmed bool      `json:"unconfirmed,omitempty"` // the sheet was replaced, and no user has typed the new code
	Since       time.Time `json:"since,omitzero"`        // the first trusted time after the sheet was made or last confirmed

	// After is the register's last record when the head chose the code, or 0 if that is unknown.
	After journal.Seq `json:"after,omitempty"`
}

// Due reports whether a year has passed since a user last had the sheet in hand.
func (s SheetStatus) Due(now time.Time) bool {
	return !s.Since.IsZero() && !now.Before(s.Since.AddDate(1, 0, 0))
}

// sheetRecord is the content of inventory.SheetName. See FORMAT.md.
type sheetRecord struct {
	Version int    `json:"version"`
	Keys    []byte `json:"keys"` // the content of KeysFileName that the status is about
	SheetStatus
	Other []byte `json:"other,omitempty"` // see Sheet.Doubt
}

const (
	sheetVersion   = 1
	maxSheetRecord = 3*KeysFileSize + 1<<10
)

// sheetMu orders the changes of one process. A race with another process leaves the sheet unconfirmed.
var sheetMu sync.Mutex

func parseSheetRecord(b []byte) (r sheetRecord, err error) {
	if err := crcjson.Decode(b, &r); err != nil {
		return sheetRecord{}, err
	}
	if _, err := ParseKeysInfo(r.Keys); err != nil || r.Version != sheetVersion {
		return sheetRecord{}, ErrBadKeysFile
	}
	return r, nil
}

func (s Sheet) readRecord() (sheetRecord, error) {
	b, err := vfs.ReadFile(s.FS, filepath.Join(s.Dir, inventory.SheetName), maxSheetRecord)
	if err != nil {
		return sheetRecord{}, err
	}
	return parseSheetRecord(b)
}

func (s Sheet) writeRecord(keys []byte, status SheetStatus, other []byte) error {
	return crcjson.WriteFile(s.FS, filepath.Join(s.Dir, inventory.SheetName), sheetRecord{sheetVersion, keys, status, other}, 0o600)
}

// Keys returns the encrypted keys. It fails if no code can decrypt them.
func (s Sheet) Keys() ([]byte, error) {
	b, err := vfs.ReadFile(s.FS, filepath.Join(s.Dir, KeysFileName), KeysFileSize)
	if err == nil {
		_, err = ParseKeysInfo(b)
	}
	return b, err
}

func (s Sheet) writeKeys(keys []byte) error {
	return vfs.WriteFileAtomic(s.FS, filepath.Join(s.Dir, KeysFileName), keys, 0o600)
}

// Issued reports whether the station has had a sheet, even if its files are lost.
func (s Sheet) Issued() bool {
	_, noRecord := s.readRecord()
	items, err := inventory.New(s.FS, s.Dir, nil).List(func(k *inventory.Kind) bool { return k.Matches(KeysFileName) })
	return !errors.Is(noRecord, fs.ErrNotExist) || err != nil || len(items) > 0
}

// Replace puts other encrypted keys in force. confirmed says that a user is known to have their code.
func (s Sheet) Replace(keys []byte, confirmed bool) error {
	return s.replace(keys, SheetStatus{Unconfirmed: !confirmed})
}

// ReplaceAfter is like Replace for a confirmed code, and also records [SheetStatus.After].
func (s Sheet) ReplaceAfter(keys []byte, after journal.Seq) error {
	return s.replace(keys, SheetStatus{After: after})
}

func (s Sheet) replace(keys []byte, status SheetStatus) error {
	sheetMu.Lock()
	defer sheetMu.Unlock()
	// The record comes first, so that Heal never brings back the replaced sheet.
	if err := s.writeRecord(keys, status, nil); err != nil {
		return err
	}
	return s.writeKeys(keys)
}

// Confirm records that a user has typed the code of keys.
func (s Sheet) Confirm(keys []byte) error {
	sheetMu.Lock()
	defer sheetMu.Unlock()
	if current, err := s.Keys(); err != nil || !bytes.Equal(current, keys) {
		return errors.Join(ErrWrongCode, err)
	}
	status, _ := s.status(keys)
	return s.writeRecord(keys, SheetStatus{After: status.After}, nil)
}

// Doubt records that the head may hold the sheet of other instead of that of keys, which are in force.
// Until Confirm or Replace decides, no backup overwrites other on a drive.
func (s Sheet) Doubt(keys, other []byte) error {
	sheetMu.Lock()
	defer sheetMu.Unlock()
	if current, err := s.Keys(); err != nil || !bytes.Equal(current, keys) || s.Other() != nil {
		return err
	}
	return s.writeRecord(keys, SheetStatus{Unconfirmed: true}, other)
}

// Other returns the encrypted keys that Doubt has recorded, or nil.
func (s Sheet) Other() []byte {
	r, _ := s.readRecord() // a damaged record leaves the sheet unconfirmed
	return r.Other
}

// status returns the status of keys, and whether the record has it.
func (s Sheet) status(keys []byte) (_ SheetStatus, recorded bool) {
	switch r, err := s.readRecord(); {
	case errors.Is(err, fs.ErrNotExist): // the sheet is from the setup, a restore or an earlier release
		return SheetStatus{}, false
	case !bytes.Equal(r.Keys, keys): // the record is damaged, a replacement was interrupted, or another program made one
		return SheetStatus{Unconfirmed: true}, false
	default:
		return r.SheetStatus, true
	}
}

// Status returns the status of the sheet that is in force.
func (s Sheet) Status() (status SheetStatus) {
	if keys, err := s.Keys(); err == nil {
		status, _ = s.status(keys)
	}
	return status
}

// Keep brings the record up to date. The sheet's year begins at the first call with a trusted time, so that
// neither an upgrade nor a wrong clock makes it due.
func (s Sheet) Keep(now time.Time, trusted bool) error {
	sheetMu.Lock()
	defer sheetMu.Unlock()
	keys, err := s.Keys()
	if err != nil { // the record may have the only copy
		return nil
	}
	status, recorded := s.status(keys)
	if trusted && (status.Since.IsZero() || status.Since.After(now.AddDate(0, 0, 1))) {
		status.Since, recorded = now.UTC().Truncate(time.Second), false
	}
	if recorded {
		return nil
	}
	return s.writeRecord(keys, status, s.Other())
}

// lost reports whether the encrypted keys are missing or damaged.
func (s Sheet) lost() bool {
	_, err := s.Keys()
	return err != nil && !errors.Is(err, journal.ErrNewer) && !errors.Is(err, fs.ErrPermission)
}

// Heal restores missing or damaged keys from the record, and reports whether it did.
func (s Sheet) Heal() (bool, error) {
	sheetMu.Lock()
	defer sheetMu.Unlock()
	if !s.lost() {
		return false, nil
	}
	r, err := s.readRecord()
	if err != nil {
		return false, nil
	}
	err = s.writeKeys(r.Keys)
	return err == nil, err
}

// Restore is like Heal, but also searches the backups in list. It takes only the keys that the station's inventory
// saw last: a drive may have those of a sheet that was replaced because it was stolen.
func (s Sheet) Restore(inv *inventory.Inventory, list []Backup) (bool, error) {
	defer inv.Recheck(KeysFileName)
	if healed, err := s.Heal(); err != nil || !s.lost() {
		return healed, err
	}
	for _, b := range list {
		if keys, err := b.EncryptedKeys(); err == nil && inv.LastSaw(KeysFileName, keys) {
			err := s.Replace(keys, false) // a command may have replaced the sheet while the station was stopped
			return err == nil, err
		}
	}
	return false, nil
}
