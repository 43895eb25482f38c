package adminpages

import (
	"context"
	"io"

	"tramxa/appliance/access"
	"tramxa/appliance/recovery/backups"
	"tramxa/appliance/store/inventory"
	"tramxa/localui"
	"tramxa/localui/pcpages"
	"tramxa/localui/stationpages/pagekit"
	"tramxa/replication/stationstatus"
)

// Maintenance holds the objects with which the pages inspect and manage the machine, its backups and its
// updates. Any field may be nil, which hides its section. None returns personal data.
type Maintenance struct {
	// Machine describes the PC; it may take a second.
	Machine func(ctx context.Context) []localui.Section
	// Addresses returns the URLs at which other machines reach these pages, and the fingerprint
	// of the TLS certificate.
	Addresses func() (urls []string, print string)

	PC           pcpages.PC // nil unless the PC runs the bootable image
	Backups      Backups
	Updates      Updates // nil unless the program is installed
	Installation Installation
}

// Backups makes a station's backups, and repairs the station from them.
type Backups interface {
	Drives
	Status() backups.Status
	// BackupNow starts a backup unless one is running.
	BackupNow()
	// DistrictBackup reports whether the station backs up to its district server.
	DistrictBackup() bool
	SetDistrictBackup(ctx context.Context, on bool) error

	// Inventory returns the tracker of damaged stored items, or nil.
	Inventory() *inventory.Inventory
	// RepairItems restores damaged items and lost records.
	RepairItems(context.Context) error
	// HasBackupDrive reports whether a connected USB drive or second disk has a backup of the station.
	HasBackupDrive() bool
}

// Updates installs releases. *updater.Updater implements it.
type Updates interface {
	Status() stationstatus.Update
	Check(context.Context) error // looks for a release on USB drives and at the hub
	Apply(context.Context) error // installs the offered release and restarts
	RollBack(context.Context) error
	// Allow allows the download of a version over a metered connection.
	Allow(ctx context.Context, by access.Caller, version string) error
}

// Installation is a station's directory on this PC.
type Installation interface {
	// Moved reports whether the book was on another machine before. ConfirmMove confirms that
	// the move was intended and clears the warning.
	Moved() bool
	ConfirmMove() error
	// FinalizeState reports which condition blocks the newest data level. Finalize takes a
	// verified backup, gives up rollback and raises the level.
	FinalizeState() pagekit.FinalizeState
	Finalize(context.Context, access.Caller) error
	// Diagnosis writes a zip file for remote support with logs, status and machine details.
	Diagnosis(context.Context, io.Writer) error
}
