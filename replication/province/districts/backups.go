package districts

import (
	"context"
	"fmt"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/i18n"
	"tramxa/replication/province/staff"
)

var errQuota = i18n.NewError("Hạn mức phải từ 1 đến 1.000.000 MB.", "the quota must be between 1 and 1,000,000 MB")

// ReleaseBackup lets a new PC fetch a station's backup for one day. The number 0 means the newest usable one.
func (r Relay) ReleaseBackup(ctx context.Context, by staff.Actor, s journal.Station, number int) error {
	return r.do(ctx, by, "district.backup_release", func() (any, error) {
		c, err := r.Backups.Release(ctx, s, number)
		return fmt.Sprintf("%d (#%d)", s, c.Number), err
	})
}

// WithdrawBackup ends the release of a station's backup.
func (r Relay) WithdrawBackup(ctx context.Context, by staff.Actor, s journal.Station) error {
	return r.do(ctx, by, "district.backup_withdraw", func() (any, error) { return s, r.Backups.Withdraw(s) })
}

// DeleteBackup deletes one backup of a station, or all those of a former station if number is 0.
func (r Relay) DeleteBackup(ctx context.Context, by staff.Actor, s journal.Station, number int) error {
	return r.do(ctx, by, "district.backup_delete", func() (any, error) {
		if number == 0 {
			return s, r.Backups.Delete(s, 0)
		}
		return fmt.Sprintf("%d (#%d)", s, number), r.Backups.Delete(s, number)
	})
}

// SetBackupQuota sets how many megabytes of backups each station may store.
func (r Relay) SetBackupQuota(ctx context.Context, by staff.Actor, mb int64) error {
	return r.do(ctx, by, "district.backup_quota", func() (any, error) {
		if mb < 1 || mb > 1e6 {
			return nil, errQuota
		}
		return fmt.Sprint(mb, " MB"), r.Backups.SetQuota(mb << 20)
	})
}
