package districtnode

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/lib/schedule"
	"tramxa/localui/districtpages"
	"tramxa/replication/districtbackup"
	"tramxa/replication/province/staff"
	"tramxa/service/node/cliout"
	"tramxa/service/node/op"
)

type backupRequest struct {
	Station journal.Station `name:"station" arg:""`
	Number  int             `name:"copy" help:"{number} of the backup"`
}

// BackupsCommand is 'district backups'.
var BackupsCommand = op.Op{Use: "backups", Short: "List the stations' backups, or release one for a new PC", Sub: []op.Op{
	{Use: "list", Short: "List them, with each station's use of the quota", Example: "--dir district", Route: "GET /v1/district/backups",
		Action: backupAction(func(*Node, context.Context, struct{}) error { return nil })},
	{Use: "release STATION", Short: "Let a new PC with the recovery sheet fetch the newest usable backup, for one day", Example: "7 --dir district",
		Route: "POST /v1/district/backups/release", Action: backupAction(func(n *Node, ctx context.Context, q backupRequest) error {
			return n.relay().ReleaseBackup(ctx, staff.AtConsole, q.Station, q.Number)
		})},
	{Use: "withdraw STATION", Short: "End a release", Example: "7 --dir district", Route: "POST /v1/district/backups/withdraw",
		Action: backupAction(func(n *Node, ctx context.Context, q struct {
			Station journal.Station `name:"station" arg:""`
		}) error {
			return n.relay().WithdrawBackup(ctx, staff.AtConsole, q.Station)
		})},
	{Use: "delete STATION", Short: "Delete one backup, or all those of a station that is closed or has left", Example: "7 --copy 12 --dir district",
		Route: "POST /v1/district/backups/delete", Action: backupAction(func(n *Node, ctx context.Context, q backupRequest) error {
			return n.relay().DeleteBackup(ctx, staff.AtConsole, q.Station, q.Number)
		})},
	{Use: "quota MB", Short: "Set the disk space for each station's backups", Example: "4096 --dir district", Route: "POST /v1/district/backups/quota",
		Action: backupAction(func(n *Node, ctx context.Context, q struct {
			MB int64 `name:"mb" arg:""`
		}) error {
			return n.relay().SetBackupQuota(ctx, staff.AtConsole, q.MB)
		})},
	{Use: "verify", Short: "Read all backups back from the disk", Example: "--dir district", Route: "POST /v1/district/backups/verify",
		Action: backupAction(func(n *Node, ctx context.Context, _ struct{}) error { return n.backups.Verify(ctx) })},
}}

// backupAction returns an action that calls run and then lists the backups.
func backupAction[In any](run func(*Node, context.Context, In) error) op.Action {
	return op.Do(func(n *Node, ctx context.Context, q In) (districtbackup.Status, error) {
		err := run(n, ctx, q)
		if errors.As(err, new(*i18n.Error)) {
			err = &cliout.ExitError{Code: cliout.ExitRefused, Err: err}
		}
		return n.backups.Status(), err
	}, op.Table(showBackups))
}

func showBackups(w io.Writer, s districtbackup.Status) {
	fmt.Fprintln(w, "station\tcommune\tused\tbackup\treceived\tup to record\tPC\tstate")
	for _, u := range s.Stations {
		head := fmt.Sprintf("%d\t%s\t%d of %d MB", u.Station, u.Unit, (u.Bytes+1<<20-1)>>20, s.Quota>>20)
		if u.Former {
			head += " (former station)"
		}
		if len(u.Copies) == 0 {
			fmt.Fprintf(w, "%s\tnone\t\t\t\t\n", head)
		}
		for _, c := range u.Copies {
			state := "intact"
			switch {
			case c.Missing > 0:
				state = fmt.Sprintf("%d damaged files", c.Missing)
			case !c.Usable:
				state = "no recovery code"
			}
			if c.Number == u.Released {
				state += ", released until " + showTime(u.Until)
			}
			fmt.Fprintf(w, "%s\t%d\t%s\t%d\t%s\t%s\n", head, c.Number, showTime(c.Received), c.Sequence, c.PC, state)
			head = "\t\t"
		}
	}
}

func (n *Node) logBackupFetch(station journal.Station, number int) {
	by := staff.Actor{Login: fmt.Sprint("station:", station)}
	n.staff.Log(context.Background(), by.Entry(n.o.Now(), "district.backup_fetch", fmt.Sprintf("%d (#%d)", station, number)))
}

// verifyBackupsJob runs after the stations' nightly uploads.
func (n *Node) verifyBackupsJob() schedule.Job {
	return schedule.Job{Name: "verify-backups", At: 5 * time.Hour, Run: n.backups.Verify}
}

// backupProblems reports the stations whose newest backup is damaged.
func (n *Node) backupProblems() (list []districtpages.Problem) {
	for _, u := range n.backups.Status().Stations {
		if u.Damaged && !u.Former {
			list = append(list, districtpages.Problem{Code: "backup", Text: i18n.Sprintf(
				"Bản sao lưu của trạm %d bị hỏng. Hãy nhờ trạm bấm Sao lưu ngay; nếu lại hỏng thì thay ổ đĩa của máy này.",
				"A backup of station %d is damaged. Ask the station to back up now; if it happens again, replace this PC's disk.", u.Station)})
		}
	}
	return list
}
