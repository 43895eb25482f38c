package lock

import (
	"cmp"
	"context"
	"crypto/rand"
	"time"

	"tramxa/appliance"
	"tramxa/appliance/access"
	"tramxa/appliance/auth"
	"tramxa/appliance/journal"
	"tramxa/appliance/lib/aesgcm"
	"tramxa/appliance/recovery/backups"
	"tramxa/localui"
	"tramxa/localui/printout"
)

// kindNewSheet is the access log's entry for a new recovery sheet.
const kindNewSheet = "sheet:new"

// SheetFacts implements adminpages.Lock.
func (k *Keeper) SheetFacts() printout.RecoveryData {
	g := k.Store().Genesis()
	return printout.RecoveryData{Place: k.Config.Name, Unit: localui.UnitName(k.Config.Name), UnitCode: g.Unit, Station: uint32(g.Origin.Station),
		Hub: k.HubAddresses(), District: k.StoredDistrict().Address, Date: k.Status().Today, Fingerprint: printout.KeyFingerprint(g.Key)}
}

// SheetMade implements adminpages.Lock. It reads the access log, because the sheet's own record does not tell a
// new sheet from a confirmed one.
func (k *Keeper) SheetMade(ctx context.Context) (by uint32, at time.Time, err error) {
	var last journal.Envelope
	err = k.Store().AccessLog().Read(ctx, 1, func(r journal.Record) (err error) {
		if event, _ := appliance.ParseAccessEvent(r.Body); event.What == kindNewSheet { // other records do not matter
			last, err = r.Envelope()
		}
		return err
	})
	// The log's entry precedes the replacement, which may have failed.
	if status := k.Sheet().Status(); err != nil || !last.Trusted || status.Unconfirmed || status.Since.Unix() < last.At {
		return 0, time.Time{}, err
	}
	return last.Actor, time.Unix(last.At, 0), nil
}

// ReplaceSheet implements adminpages.Lock. It starts a backup, because the earlier ones need the old sheet.
func (k *Keeper) ReplaceSheet(ctx context.Context, by access.Caller, typed string) error {
	code, err := backups.ParseRecoveryCode(typed)
	if err := cmp.Or(by.Require(access.Head), err); err != nil { // the sheet resets the head's password
		return err
	}
	k.switching.Lock() // LockAfterBackup relies on the sheet that it has checked
	defer k.switching.Unlock()
	release := auth.ReserveMemory(aesgcm.DefaultCost.Memory)
	sealed, err := backups.SealKeys(k.Keys(), code, rand.Reader)
	if release(); err == nil {
		err = k.LogAccess(ctx, by.Number, appliance.AccessEvent{What: kindNewSheet})
	}
	if err == nil {
		err = k.Sheet().Replace(sealed, true)
		k.KeepSheet()
	}
	if err == nil {
		k.BackupSoon()
	}
	return err
}
