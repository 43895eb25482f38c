package pagetest

import (
	"context"
	"errors"
	"io"
	"net/http"
	"strings"
	"time"

	"tramxa/appliance/access"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population"
	"tramxa/appliance/recovery/backups"
	"tramxa/appliance/store/inventory"
	"tramxa/localui"
	"tramxa/localui/stationpages"
	"tramxa/localui/stationpages/adminpages"
	"tramxa/localui/stationpages/pagekit"
	"tramxa/replication/stationstatus"
)

// FakeMaintenance returns a Maintenance with a problem in every section. It appends the actions
// that the pages request to *asked.
func (w *Station) FakeMaintenance(asked *[]string) adminpages.Maintenance {
	return adminpages.Maintenance{
		Machine: func(context.Context) []localui.Section {
			return []localui.Section{{Title: i18n.Text{Vi: "Ổ đĩa", En: "Disk"}, Rows: []localui.Row{
				{Label: i18n.Text{Vi: "Kiểu", En: "Kind"}, Value: i18n.Text{Vi: "đĩa cứng", En: "hard disk"}, State: "warn", Hint: i18n.Text{Vi: "thay ổ", En: "replace it"}}}}}
		},
		Addresses: func() ([]string, string) { return []string{"https://192.168.1.10:8443"}, "AB CD EF 01" },
		Backups: FakeBackups{asked: asked, Flaws: map[string]adminpages.Flaw{"USB KINGSTON": adminpages.Old, "USB CU": adminpages.Unverified}, Places: []backups.TargetStatus{
			{Made: Start.Add(-5 * time.Hour), Bytes: 31 << 20, Verified: backups.VerifiedByRestore},
			{Label: "USB KINGSTON", Made: Start.Add(-6 * 24 * time.Hour), Bytes: 300 << 10, Verified: backups.VerifiedByRestore, Kind: backups.USB},
			{Label: "USB CU", Made: Start, Bytes: 1, Problem: "damaged", Kind: backups.USB}}},
		Updates: FakeUpdates{asked: asked, Update: stationstatus.Update{Version: "1.4.0", Commit: "abc1234", Build: strings.Repeat("ab", 32), Previous: "1.3.0",
			Offered: "1.5.0", Refused: "1.4.9", Why: i18n.Text{Vi: "Chương trình không trả lời trong 45 giây.", En: "no answer for 45 s"}}},
		Installation: movedInstallation{asked: asked},
	}
}

// PagesDuringUpdate returns the station's pages as they are at the given stage of an update, without warnings.
func (w *Station) PagesDuringUpdate(stage string) http.Handler {
	w.T.Helper()
	care := w.FakeMaintenance(new([]string))
	u := care.Updates.(FakeUpdates)
	u.Stage, u.Refused, u.Why = stage, "", i18n.Text{}
	care.Updates, care.Installation = u, nil
	h, err := stationpages.New(stationpages.Options{Book: w.App, Registrar: w.App.Registrar(), Auth: w.Auth, Status: w.Status,
		Changed: w.App.Changed, Place: "Xã Ia Grai", Maintenance: care})
	w.check(err)
	return h
}

// The fakes below embed a nil interface, and define the methods that showing a page calls.
// A test embeds a fake in turn, and adds the actions that it posts.

// FakeBackups reports backups at Places, and no drives.
type FakeBackups struct {
	adminpages.Backups
	Places []backups.TargetStatus
	Flaws  map[string]adminpages.Flaw // by label
	asked  *[]string
}

func (b FakeBackups) Status() backups.Status                      { return backups.Status{Places: b.Places} }
func (b FakeBackups) BackupNow()                                  { *b.asked = append(*b.asked, "backup") }
func (FakeBackups) Inventory() *inventory.Inventory               { return nil }
func (FakeBackups) NewDrives(context.Context) []adminpages.Drive  { return nil }
func (FakeBackups) HasDrive() bool                                { return false }
func (FakeBackups) ProbeDrive() bool                              { return false }
func (FakeBackups) DistrictBackup() bool                          { return false }
func (FakeBackups) LacksDrive() bool                              { return false }
func (b FakeBackups) Flaw(p backups.TargetStatus) adminpages.Flaw { return b.Flaws[p.Label] }
func (FakeBackups) Repaired() bool                                { return false }

// FakeUpdates reports Update, and fails to apply or roll back a release.
type FakeUpdates struct {
	adminpages.Updates
	stationstatus.Update
	asked *[]string
}

func (u FakeUpdates) Status() stationstatus.Update { return u.Update }
func (u FakeUpdates) Check(context.Context) error  { *u.asked = append(*u.asked, "check"); return nil }
func (FakeUpdates) RollBack(context.Context) error { return errors.New("engine words") }

func (FakeUpdates) Apply(context.Context) error {
	return i18n.NewError("Ổ đĩa còn quá ít chỗ.", "The disk has too little room.")
}

type movedInstallation struct {
	adminpages.Installation
	asked *[]string
}

func (i movedInstallation) ConfirmMove() error                 { *i.asked = append(*i.asked, "moved"); return nil }
func (movedInstallation) Moved() bool                          { return true }
func (movedInstallation) FinalizeState() pagekit.FinalizeState { return pagekit.FinalizeDone }

func (movedInstallation) Diagnosis(_ context.Context, w io.Writer) error {
	_, err := io.WriteString(w, "PK")
	return err
}

// FakeUplink is the Uplink and Province of a station that has a hub's address and no files.
type FakeUplink struct {
	adminpages.Uplink
	pagekit.NoProvince
}

// WithUplink gives the station a FakeUplink.
func WithUplink(_ *Station, o *stationpages.Options) {
	o.Uplink, o.Province = FakeUplink{}, FakeUplink{}
}

func (FakeUplink) Online() bool                 { return true }
func (FakeUplink) InvitationError() error       { return nil }
func (FakeUplink) JoinRoles() []population.Role { return access.Head }

func (FakeUplink) FileStatus(context.Context) (stationstatus.Files, error) {
	return stationstatus.Files{}, nil
}
