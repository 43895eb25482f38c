package station

import (
	"context"
	"slices"

	"tramxa/appliance/access"
	"tramxa/appliance/journal"
	"tramxa/appliance/recovery/backups"
	"tramxa/appliance/store/inventory"
	"tramxa/localui/stationpages/adminpages"
	"tramxa/service/machine"
	"tramxa/service/node/recovery/stationbackup"
)

func (n *Node) newDrives(ctx context.Context) []stationbackup.Drive {
	if n.Practice {
		return nil
	}
	return stationbackup.NewDrives(ctx, n.Dir, func() int64 {
		size, _ := n.Store().BackupSize() // the backup itself reports an error
		return size
	})
}

// useDrive makes the drive with the given ID or path a backup target.
func (n *Node) useDrive(ctx context.Context, by access.Caller, id string) error {
	if err := by.Require(access.Maintain); err != nil {
		return err
	}
	if err := stationbackup.PrepareDrive(n.newDrives(ctx), id); err != nil {
		return err
	}
	return n.logAccess(ctx, by.Number, access.KindBackupDrive, 0)
}

// backupPages implements adminpages.Backups.
type backupPages struct {
	*safetyState
	c *Maintenance
}

func (p backupPages) Status() backups.Status          { return p.WithFound(p.c.Backups.Status()) }
func (p backupPages) BackupNow()                      { p.c.BackupNow() }
func (p backupPages) DistrictBackup() bool            { return p.c.n.districtTarget() != nil }
func (p backupPages) Inventory() *inventory.Inventory { return p.c.n.Store().Inventory() }

func (p backupPages) RepairItems(ctx context.Context) error {
	_, err := p.c.n.RepairItems(ctx, nil)
	return err
}

func (p backupPages) HasBackupDrive() bool {
	drives := slices.DeleteFunc(p.c.targets(), func(t backups.Target) bool { return t.Kind == backups.Local })
	return len(stationbackup.Own(p.c.n.Store().Genesis(), drives, p.c.n.log)) > 0
}

func (p backupPages) ProbeDrive() bool {
	return slices.ContainsFunc(p.c.targets(), func(t backups.Target) bool { return t.Kind != backups.Local })
}

func (p backupPages) LacksDrive() bool {
	return stationbackup.Origin(p.c.n.Dir).Kind != "" && !p.HasDrive() && !p.DistrictBackup() &&
		!slices.ContainsFunc(p.Status().Places, func(t backups.TargetStatus) bool { return t.Kind != backups.Local })
}

func (p backupPages) NewDrives(ctx context.Context) (list []adminpages.Drive) {
	for _, d := range p.c.n.newDrives(ctx) {
		list = append(list, adminpages.Drive(d))
	}
	return list
}

func (p backupPages) UseDrive(ctx context.Context, by access.Caller, id string) error {
	err := p.c.n.useDrive(ctx, by, id)
	if err == nil {
		p.c.BackupNow()
	}
	return err
}

func (p backupPages) Flaw(t backups.TargetStatus) adminpages.Flaw {
	switch c, ok := p.Copy(t.Dir); {
	case t.Made.IsZero():
		return adminpages.NeverMade
	case t.Verified != backups.VerifiedByRestore && t.Verified != backups.VerifiedByRead:
		return adminpages.Unverified
	case t.Problem == backups.Incomplete:
		return adminpages.Incomplete
	case ok && !c.Intact:
		return adminpages.Unreadable
	case p.IsOld(journal.Seq(t.Sequence)):
		return adminpages.Old
	case t.Kind == backups.District:
		if !t.HasKeys {
			return adminpages.WithoutKeys
		}
	case c.Disk == machine.SameDisk:
		return adminpages.OnOwnDisk
	case c.Disk == machine.UnknownDisk:
		return adminpages.OnUnknownDisk
	case !c.Opens:
		return adminpages.WithoutKeys
	case c.Attached && t.Problem != backups.NoProblem:
		return adminpages.NotRenewed
	}
	return ""
}
