package adminpages

import (
	"context"
	"io"

	"tramxa/appliance/access"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/recovery/backups"
	"tramxa/appliance/store/inventory"
	"tramxa/localui"
	"tramxa/localui/pcpages"
	"tramxa/localui/stationpages/pagekit"
)

// Maintenance holds the functions with which the pages inspect and manage the machine, its
// backups and its updates. Any function may be nil, which hides its section. None returns
// personal data.
type Maintenance struct {
	// Inventory tracks damaged stored items. If it is set, RepairItems must restore them from
	// the backups.
	Inventory   *inventory.Inventory
	RepairItems func(ctx context.Context) error
	// HasBackupDrive reports whether a connected USB drive or second disk has a backup of the station.
	HasBackupDrive func() bool
	// Machine describes the PC; it may take a second.
	Machine func(ctx context.Context) []localui.Section
	// Moved reports whether the book was on another machine before. ConfirmMove confirms that
	// the move was intended and clears the warning.
	Moved       func() bool
	ConfirmMove func() error
	// Addresses returns the URLs at which other machines reach these pages, and the fingerprint
	// of the TLS certificate.
	Addresses func() (urls []string, print string)

	PC pcpages.PC // nil unless the PC runs the bootable image

	Province Province

	Drives    Drives
	Backups   func() backups.Status
	BackupNow func() // starts a backup unless one is running
	// DistrictBackup reports whether the station backs up to its district server.
	DistrictBackup    func() bool
	SetDistrictBackup func(ctx context.Context, on bool) error

	Updates        func() UpdateStatus
	UpdateCheck    func(ctx context.Context) error // looks for a release on USB drives and at the hub
	UpdateApply    func(ctx context.Context) error // installs the offered release and restarts the station
	UpdateRollback func(ctx context.Context) error // rolls back to the previous version
	// UpdateAllow allows the download of a version over a metered connection.
	UpdateAllow func(ctx context.Context, by access.Caller, version string) error

	// FinalizeState reports which condition blocks the newest data level. Finalize takes a
	// verified backup, gives up rollback and raises the level.
	FinalizeState func() pagekit.FinalizeState
	Finalize      func(ctx context.Context, by access.Caller) error

	// Diagnosis writes a zip file for remote support with logs, status and machine details, and
	// no personal data.
	Diagnosis func(ctx context.Context, w io.Writer) error
}

// UpdateStatus describes the running version and the available update and rollback.
type UpdateStatus struct {
	Version, Commit string
	Build           string    // SHA-256 of the running binary, in hexadecimal
	Development     bool      // built without release keys, so it accepts no updates
	Trial           bool      // not confirmed yet
	Previous        string    // version to roll back to, or ""
	Offered         string    // version ready to install, or ""
	RootOnly        bool      // only the operating system of that version is missing
	DownloadMB      int64     // size of its download if that waits for consent, or 0
	Stage           string    // "", checking, fetching, trying, or waiting (for running tasks to end before the restart)
	Percent         int       // download progress
	Refused         string    // version that was tried and rolled back, or ""
	Why             i18n.Text // reason for that rollback
}
