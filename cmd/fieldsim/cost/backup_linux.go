package cost

import (
	"cmp"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"tramxa/appliance/lib/ctxtime"
)

const firstBackup, laterBackup = "first daily backup", "a later daily backup"

// addBackupFolder gives the stopped station a folder for its daily backups.
func (r *run) addBackupFolder() {
	file := filepath.Join(r.dir, "xa", "tramxa.toml")
	config, err := os.ReadFile(file)
	r.err = cmp.Or(r.err, err, writeFile(file, fmt.Sprintf("%sbackup = [%q]\n", config, filepath.Join(r.dir, "daily"))))
}

func (r *run) dailyBackup() {
	r.open("/ky-thuat/sao-luu", url.Values{"go": {"1"}})
	r.awaitBackupFiles()
	r.settle(3)
}

// awaitBackupFiles waits until the folder of the daily backups is not empty. With a short Settle, a station that
// waits for a core or the disk looks idle before its backup has begun.
func (r *run) awaitBackupFiles() {
	for limit := time.Now().Add(15 * time.Minute); r.err == nil; {
		if files, _ := os.ReadDir(filepath.Join(r.dir, "daily")); len(files) > 0 {
			return
		}
		if time.Now().After(limit) || !ctxtime.Sleep(r.ctx, 50*time.Millisecond) {
			r.fail("got no files, want a daily backup")
		}
	}
}

// backups measures the first daily backup, and one after each save. found holds pages that each link to an adult.
func (r *run) backups(found []string) {
	r.stop(syscall.SIGTERM)
	r.addBackupFolder()
	r.start("xa")
	r.login()
	r.settle(background)
	r.step(firstBackup, "backup", 1, func(int) { r.dailyBackup() })
	save := func(i int) {
		r.save(formValues(r.open(changePath+"?nguoi="+r.linkedID(found[i], "/nguoi/"), nil)), i)
		r.settle(background)
	}
	r.stepAfter(laterBackup, "backup", len(found), save, func(int) { r.dailyBackup() })
	r.step("the idle time that a backup's row includes", "", 1, func(int) { ctxtime.Sleep(r.ctx, min(r.Settle, 3*time.Second)) })
}
