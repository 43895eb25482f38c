package adminpages

import (
	"context"
	"errors"
	"net/http"
	"time"

	"tramxa/appliance/access"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/recovery/backups"
	"tramxa/appliance/register"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

// Drives describes the station's disk and backup drives. Its actions check the caller's role and write the access log.
type Drives interface {
	NewDrives(context.Context) []Drive
	// UseDrive makes a new drive a backup drive and starts a backup. An *i18n.Error says why it cannot.
	UseDrive(ctx context.Context, by access.Caller, id string) error
	// HasDrive reports whether a backup drive is plugged in.
	HasDrive() bool
	// ProbeDrive looks for a backup drive. It is slower than HasDrive, whose answer may be a minute old.
	ProbeDrive() bool
	// LacksDrive reports whether the station was restored and has since backed up only to its own disk.
	LacksDrive() bool
	// Flaw returns what the station's checks hold against the backup in a target, or "".
	Flaw(backups.TargetStatus) Flaw

	// Repaired reports whether the disk has damaged the journal since the last DismissRepairs.
	Repaired() bool
	DismissRepairs(context.Context, access.Caller) error
}

// A Drive is a removable drive that is plugged in and gets no backups.
type Drive struct {
	ID, Dir, Name string
	Size          int64
	Problem       i18n.Text // why it cannot be used
}

// A Flaw is the reason why a backup may not restore the station after the loss of its disk. It is a locale key.
type Flaw string

// The values of Flaw.
const (
	NeverMade     Flaw = "backup.never"
	Unverified    Flaw = "backup.bad"
	Incomplete    Flaw = "backup.incomplete"
	Old           Flaw = "backup.old"
	NotRenewed    Flaw = "backup.problem.failed" // it is intact, but the last attempt has failed
	Unreadable    Flaw = "backup.flaw.unreadable"
	OnOwnDisk     Flaw = "backup.flaw.own_disk"
	OnUnknownDisk Flaw = "backup.flaw.unknown_disk"
	WithoutKeys   Flaw = "backup.district.no_keys"
)

// describe puts the station's verdict f on the backup p into words.
func (l *backupLine) describe(w localui.Localizer, p backups.TargetStatus, f Flaw, now time.Time) {
	l.Class, l.Sign, l.Text = "warn", "⚠", verificationText(w, p, now)
	switch f {
	case "":
		l.Class, l.Sign = "good", "✓"
	case Unverified, Unreadable:
		l.Class, l.Sign, l.Text = "bad", "✕", w.Text(string(f))
	case OnOwnDisk: // every installed station has one, so it is no warning
		l.Class, l.Sign, l.Text = "", "–", l.Text+"; "+w.Text(string(f))
	case OnUnknownDisk, WithoutKeys:
		l.Text += "; " + w.Text(string(f))
	case Old:
		l.Text = w.Text(string(f), "days", int(now.Sub(p.Made).Hours()/24))
	case NotRenewed: // l.Problem says why
	default:
		l.Text = w.Text(string(f))
	}
}

// verificationText says how a verified backup was tested.
func verificationText(w localui.Localizer, p backups.TargetStatus, now time.Time) string {
	switch {
	case p.Kind == backups.District:
		return w.Text("backup.district.good")
	case p.Verified == backups.VerifiedByRestore:
		return w.Text("backup.good")
	case p.Oldest.IsZero():
		return w.Text("backup.read")
	}
	return w.Text("backup.read_restored", "when", w.Clock(p.Oldest, now))
}

// A DriveOffer is a Drive in the user's language.
type DriveOffer struct{ ID, Text, Problem string }

func (s *Pages) driveOffers(r *http.Request, v *localui.Visit) (list []DriveOffer) {
	for _, d := range s.Maintenance.Backups.NewDrives(r.Context()) {
		list = append(list, DriveOffer{d.ID, v.Text("drive.new", "name", d.Name, "size", v.Bytes(d.Size)), d.Problem.In(v.Lang)})
	}
	return list
}

// FirstDriveOffers returns the usable drives for the home page, while no backup drive is plugged in.
func (s *Pages) FirstDriveOffers(r *http.Request, v *localui.Visit) (list []DriveOffer) {
	if d := s.Maintenance.Backups; d == nil || d.HasDrive() || !v.Caller().May(access.Maintain) {
		return nil
	}
	for _, o := range s.driveOffers(r, v) {
		if o.Problem == "" {
			list = append(list, o)
		}
	}
	return list
}

// DriveTodos asks for a backup drive after a restore. No check does, because the hub has a copy.
func (s *Pages) DriveTodos(v *localui.Visit, _ *register.View) ([]pagekit.Todo, error) {
	if d := s.Maintenance.Backups; d == nil || !d.LacksDrive() {
		return nil, nil
	}
	todo := pagekit.Todo{Text: v.Text("drive.missing"), Href: "/trang-thai"}
	if v.Caller().May(access.Maintain) {
		todo.Href = "/ky-thuat"
	}
	return []pagekit.Todo{todo}, nil
}

func (s *Pages) useDrive(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	if s.Maintenance.Backups == nil {
		return localui.ErrNotFound
	}
	err := s.Maintenance.Backups.UseDrive(r.Context(), v.Caller(), r.PostForm.Get("o"))
	if refused, ok := errors.AsType[*i18n.Error](err); ok {
		return s.maintenanceShow(w, r, v, http.StatusUnprocessableEntity, maintenanceBody{Error: refused.In(v.Lang)})
	}
	if err != nil {
		return err
	}
	return localui.Redirect(w, r, "/ky-thuat?xong=sao-luu")
}

func (s *Pages) dismissRepairs(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	if s.Maintenance.Backups == nil {
		return localui.ErrNotFound
	}
	if err := s.Maintenance.Backups.DismissRepairs(r.Context(), v.Caller()); err != nil {
		return err
	}
	return localui.Redirect(w, r, "/ky-thuat")
}
