//go:build e2e

package station

import (
	"crypto/rand"
	"path/filepath"
	"testing"

	"tramxa/appliance/lib/check"
	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/recovery/backups"
	"tramxa/service/node/config"
)

// TestRunningStationNoticesANewSheet replaces the recovery code as its command does, without a request to the station.
func TestRunningStationNoticesANewSheet(t *testing.T) {
	t.Parallel()
	s := newCheckedStation(t, config.Station{Backup: []string{t.TempDir()}})
	s.serve()
	backupIs := func(want check.Result) func() bool {
		return func() bool { c, _ := s.Checks().Find("backup"); return c.Result == want }
	}
	_, err := s.backUpNow(t.Context(), struct{}{})
	noError(t, err)
	eventually(t, "a good backup", backupIs(check.Good))
	code, err := backups.NewRecoveryCode(rand.Reader)
	noError(t, err)
	keys, err := backups.SealKeys(s.Store().Keys(), code, rand.Reader)
	noError(t, err, vfs.WriteFileAtomic(vfs.OS, filepath.Join(s.Dir, backups.KeysFileName), keys, 0o600))
	eventually(t, "a bad backup", backupIs(check.Bad))
}
