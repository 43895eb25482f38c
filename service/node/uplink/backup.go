package uplink

import (
	"context"
	"path/filepath"

	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/recovery/backups"
	"tramxa/replication/district"
	"tramxa/replication/districtbackup"
	"tramxa/replication/downlink"
	"tramxa/replication/identity"
)

// BackupTarget returns the station's district as a target for backups, or nil if it has none.
func (u *Uplink) BackupTarget(s districtbackup.Settings) *backups.Remote {
	a, _ := u.assignedDistrict()
	if a.Address == "" {
		return nil
	}
	s.Info.HubPin, s.Assigned = a.Pin, downlink.District.Get(u.documents()).Address
	send := func(ctx context.Context, b backups.Backup) (none backups.Receipt, err error) {
		pin, err := identity.ParsePin(a.Pin)
		if err != nil {
			return none, errNoPin
		}
		o, err := u.spokeOptions()
		if err != nil {
			return none, err
		}
		c := districtbackup.Client{Keys: u.Store().Keys(), Install: o.Install}
		if c.Client, err = district.NewClient(district.ClientOptions{Address: a.Address, Pin: pin, Station: o.Origin.Station, Key: o.Signer,
			Metered: u.Metered(), NetDial: u.Wire.Dial(nil)}); err != nil {
			return none, err
		}
		keys, _ := vfs.ReadFile(vfs.OS, filepath.Join(u.Dir, backups.KeysFileName), backups.KeysFileSize)
		if _, err := backups.ParseKeysInfo(keys); err != nil { // the status shows that they are missing
			keys = nil
		}
		return c.Send(ctx, b, s, keys)
	}
	return &backups.Remote{Target: backups.Target{Dir: "district " + a.Address, Kind: backups.District}, Send: send}
}
