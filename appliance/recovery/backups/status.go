package backups

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"time"

	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/store"
)

const statusVersion = 1

const maxStatus = 256 << 10

// TargetKind is the type of storage that holds a backup target.
type TargetKind string

// The kinds of target.
const (
	Local TargetKind = "local" // the station's own disk: protects against mistakes, not disk failure
	Disk  TargetKind = "disk"  // another disk of this PC
	USB   TargetKind = "stick" // a removable drive

	District TargetKind = "district" // the station's district server; see Remote
)

// A Problem is the reason why a target's last backup failed. The web pages have a message for each.
type Problem string

// The reasons why a backup fails.
const (
	NoProblem       Problem = ""
	NoSpace         Problem = "no_room"
	Damaged         Problem = "damaged"   // a backup or the drive is damaged
	ReadOnly        Problem = "read_only" // write-protected
	Gone            Problem = "gone"      // removed during the backup, or unreachable
	Failed          Problem = "failed"    // any other failure; see TargetStatus.Error
	NotTestRestored Problem = "unproven"  // copied, but too little space for a test restore
	// SourceDamaged means that the station's own journal is damaged, so the target may have the only good copy.
	SourceDamaged Problem = "source_damaged"
	// Incomplete means that the journal is backed up and verified, but the station itself has
	// damaged or missing items.
	Incomplete Problem = "incomplete"

	// Problems of a Remote.
	Refused     Problem = "refused"     // it takes no backups from this station or PC
	TooMany     Problem = "too_many"    // it takes no more backups today
	Unsupported Problem = "unsupported" // its version is too old
)

// Verification is how thoroughly a target's newest backup was verified.
type Verification string

// The levels of verification, weakest first.
const (
	Unverified        Verification = "no"
	VerifiedByRead    Verification = "read"     // files, hash chains and checkpoint were read back from the drive
	VerifiedByRestore Verification = "restored" // a test restore and rebuild gave the same register
)

// Status is the state of a station's backups, as stored in status.json, version 1.
type Status struct {
	Version int            `json:"version"`
	Station uint32         `json:"station"`
	Tried   time.Time      `json:"tried,omitzero"` // last run, by the station's clock
	Running bool           `json:"-"`
	Places  []TargetStatus `json:"places"`
}

// TargetStatus is the state of one backup target.
type TargetStatus struct {
	Dir        string       `json:"dir"`
	Label      string       `json:"label,omitempty"`
	Kind       TargetKind   `json:"kind"`
	There      bool         `json:"there"` // present at the last run
	Copies     int          `json:"copies"`
	Bytes      int64        `json:"bytes"` // size of all backups
	Sequence   uint64       `json:"sequence"`
	Made       time.Time    `json:"made,omitzero"` // time of the newest backup, by the station's clock
	Verified   Verification `json:"proven"`
	VerifiedAt time.Time    `json:"proven_at,omitzero"`
	Oldest     time.Time    `json:"oldest_proven_at,omitzero"` // when the newest and the oldest backup were last restored
	Problem    Problem      `json:"problem,omitempty"`
	Error      string       `json:"error,omitempty"`
	HasKeys    bool         `json:"has_keys"` // keys.sealed is present, so a recovery code can restore the backup
}

// Age returns the age of the target's newest backup. ok is false if there is none or its time
// is after now.
func (p TargetStatus) Age(now time.Time) (age time.Duration, ok bool) {
	if p.Made.IsZero() || now.Before(p.Made) {
		return 0, false
	}
	return now.Sub(p.Made), true
}

// MostCompleteTarget returns the target whose verified backup has the most records. Timestamps only break
// ties, because the clock may have been wrong. ok is false if no backup is verified.
func (s Status) MostCompleteTarget() (best TargetStatus, ok bool) {
	for _, p := range s.Places {
		if p.Verified != Unverified && p.Verified != "" && (!ok || cmp.Or(cmp.Compare(p.Sequence, best.Sequence), p.Made.Compare(best.Made)) > 0) {
			best, ok = p, true
		}
	}
	return best, ok
}

func (s Status) lastRunVerified() bool {
	return slices.ContainsFunc(s.Places, func(p TargetStatus) bool {
		return p.Verified != Unverified && !p.VerifiedAt.IsZero() && p.VerifiedAt.Equal(s.Tried)
	})
}

// VerifiedOnOtherDrive reports whether a verified backup exists on a drive other than the station's.
func (s Status) VerifiedOnOtherDrive() bool {
	return slices.ContainsFunc(s.Places, func(p TargetStatus) bool { return p.Kind != Local && p.Verified != Unverified && p.Verified != "" })
}

// ReadStatus reads a status file. If the file is missing or damaged, it returns the zero
// Status; the next run rewrites the file.
func ReadStatus(fsys vfs.FS, name string) (Status, error) {
	fsys = cmp.Or(fsys, vfs.OS)
	b, err := vfs.ReadFile(fsys, name, maxStatus)
	if errors.Is(err, fs.ErrNotExist) {
		return Status{}, nil
	}
	if err != nil && !errors.Is(err, vfs.ErrTooLarge) {
		return Status{}, fmt.Errorf("read backup status: %w", err)
	}
	s, err := parseStatus(b)
	if err != nil {
		return Status{}, nil
	}
	return s, nil
}

func parseStatus(b []byte) (Status, error) {
	var s Status
	if len(b) > maxStatus {
		return s, errors.New("backup status file is too large")
	}
	if err := store.DecodeJSON(b, &s); err != nil {
		return Status{}, err
	}
	if s.Version != statusVersion {
		return Status{}, fmt.Errorf("unsupported backup status version %d", s.Version)
	}
	return s, nil
}
