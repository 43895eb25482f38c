package station

import (
	"fmt"
	"io"
	"path/filepath"
	"time"

	"tramxa/appliance/recovery/backups"
	"tramxa/service/node/cliout"
)

// backupState is the backup section of 'station status'.
type backupState struct {
	Made      time.Time            `json:"made"`
	AgeHours  int                  `json:"age_hours"` // by the station's clock; 0 if Made is in the future
	Sequence  uint64               `json:"sequence"`
	Proven    backups.Verification `json:"proven"`
	MB        int64                `json:"mb"`
	Place     string               `json:"place"`
	Elsewhere bool                 `json:"elsewhere"` // a verified backup exists on another disk
	Problems  []string             `json:"problems,omitempty"`
}

// backupState returns the status of the nightly backups, whether or not the station is running.
// It returns nil if no backup was ever attempted.
func (n *Node) backupState(now time.Time) *backupState {
	st := backups.Status{}
	if n.Maintenance != nil {
		st = n.Maintenance.Backups.Status()
	} else {
		for _, home := range []string{filepath.Join(n.Dir, "backups"), filepath.Join(filepath.Dir(n.Dir), "backups")} {
			if s, err := backups.ReadStatus(nil, filepath.Join(home, backups.StatusName)); err == nil && s.Station == uint32(n.Store().Origin().Station) {
				st = s
			}
		}
	}
	if len(st.Places) == 0 {
		return nil
	}
	b := &backupState{Proven: backups.Unverified, Elsewhere: st.VerifiedOnOtherDrive()}
	if best, ok := st.MostCompleteTarget(); ok {
		age, _ := best.Age(now)
		b.Made, b.AgeHours, b.Sequence, b.Proven = best.Made, int(age.Hours()), best.Sequence, best.Verified
		b.MB, b.Place = best.Bytes>>20, best.Dir
	}
	for _, p := range st.Places {
		if p.Problem != backups.NoProblem {
			b.Problems = append(b.Problems, fmt.Sprintf("%s: %s", p.Dir, p.Error))
		}
	}
	return b
}

func (b *backupState) Show(w io.Writer) {
	switch {
	case b == nil:
		fmt.Fprintln(w, "backup: none yet")
		return
	case b.Proven == backups.Unverified:
		fmt.Fprintln(w, "backup: none that is proven")
	default:
		fmt.Fprintf(w, "backup: %s (%d h old), up to record %d, proven: %s, %d MB in %s\n", cliout.ShortTime(b.Made.Local()), b.AgeHours, b.Sequence, b.Proven, b.MB, b.Place)
	}
	if !b.Elsewhere {
		fmt.Fprintln(w, "backup: no copy lies on another disk or stick; a dead disk takes all")
	}
	for _, p := range b.Problems {
		fmt.Fprintf(w, "backup problem: %s\n", p)
	}
}
