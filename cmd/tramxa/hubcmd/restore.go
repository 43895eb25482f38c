package hubcmd

import (
	"context"
	"crypto/ed25519"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"tramxa/appliance/auth"
	"tramxa/appliance/lib/hint"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/recovery/backups"
	"tramxa/cmd/internal/cli"
	"tramxa/cmd/tramxa/nodecli"
	"tramxa/replication/hub"
	"tramxa/replication/hubbackup"
	"tramxa/replication/identity"
	"tramxa/replication/province/setup"
	"tramxa/service/node/hubnode"
	"tramxa/service/node/process/cliout"
	"tramxa/service/node/process/config"
)

// A restorer creates a node from a backup, for 'hub restore' and 'hub setup --from'.
type restorer struct {
	from, dir string
	caFile    string
	keyInDir  bool // the node keeps the authority key until the setup page moves it
	log       cliout.Logger

	former *setup.Former
	code   *backups.RecoveryCode // nil if a key file opened the backup
	key    ed25519.PrivateKey    // the authority's
	ca     *identity.CA

	config    config.Hub
	inherited setup.Inherited
	notes     []i18n.Text
}

// Restore returns the command 'hub restore'.
func Restore(std cliout.Stdio) *cobra.Command {
	cmd, f := cli.New("restore", "Create a node of a new hub from a backup",
		"--from /mnt/backup --code --id n4 --peer n4=10.52.0.14:8491,10.52.0.14:8492 --dir hub")
	cmd.Long = `This command is for scripts; 'hub setup --from' also chooses the name and addresses, and starts the node.
Restore every node from the same backup with the same peers. Access stays suspended until it is confirmed: see 'hub access'.`
	r := restorer{log: cliout.NewLogger(std.Err, 0)}
	dir := nodecli.DirFlag(f, "new node")
	f.StringVar(&r.from, "from", "", "a backup, or a folder of backups, of which the newest is used")
	f.StringVar(&r.caFile, "ca", "", "key file of the hub's certificate authority; created if it is missing and the backup has the key")
	f.StringVar(&r.config.ID, "id", "n1", "name of this node")
	f.StringVar(&r.config.Page, "page", config.DefaultHubPage, "address of the pages")
	var peers peerList
	f.Func("peer", "a `node` as ID=RAFTHOST:PORT,LINKHOST:PORT; repeat for every node of the new hub", peers.Set)
	want := hubKeyFlags(f, std)
	asJSON := nodecli.JSONFlag(f)
	return cli.Run(cmd, func(_ context.Context, _ []string) error {
		r.dir, r.config.Peers = *dir, peers
		if r.from == "" {
			return cliout.Usagef("--from must name a backup or a folder of backups")
		}
		if want.file == "" && !want.code {
			return cliout.Usagef("give --code to enter the recovery code, or --key with the file %s of the node that made the backup", hubbackup.KeyName)
		}
		for _, p := range peers {
			if p.ID == r.config.ID {
				r.config.Raft, r.config.Link = p.Raft, p.Link
			}
		}
		if r.config.Raft == "" {
			return cliout.Usagef("this node, %s, must be among the --peer flags", r.config.ID)
		}
		a, err := r.restoreNamed(want)
		if err != nil {
			return hubnode.ExplainBackupError(err)
		}
		if *asJSON {
			return cliout.WriteJSON(std.Out, a)
		}
		_, err = fmt.Fprintf(std.Out, "hub node %s is ready in %s\npin %s\n", a.ID, *dir, a.Pin)
		if err := errors.Join(err, a.Copy.Show(std.Out)); err != nil {
			return err
		}
		_, err = fmt.Fprintf(std.Out, "hint: make every node of the new hub from this same copy, number %d, with the same --peer flags, then start them. Stations send again by themselves what is newer than the copy.\n"+
			"hint: never restore one server alone beside a server of this hub that runs: it has forgotten what it promised, and records shown as received could be lost. Stop all of them, then restore all of them.\n"+
			"hint: to be done again by hand, as far as it is newer than %s: registrations ('hub stations add'), 'hub station close' and 'replace', units, new accounts and tokens; and releases, which are in no copy\n", a.Copy.Number, cliout.ShortTime(a.Copy.Made))
		if err != nil {
			return err
		}
		var settings strings.Builder
		a.showSettings(&settings)
		_, err = fmt.Fprintf(std.Out, "%snext: %s\n", &settings, strings.Join(a.Next, "\nnext: "))
		return err
	})
}

type Restored struct {
	ID      string                 `json:"id"`
	Dir     string                 `json:"dir"`
	Pin     string                 `json:"pin"`
	Lineage string                 `json:"lineage"` // the same on every node of the new hub
	State   string                 `json:"state"`   // hash of the node's initial state
	Copy    hubnode.BackupResponse `json:"copy"`
	Next    []string               `json:"next"` // steps to regain access

	Backup []string    `json:"backup,omitempty"` // the folders of the nightly backups
	Notes  []i18n.Text `json:"notes,omitempty"`
}

// showSettings prints the backup folders and the notes.
func (a Restored) showSettings(b *strings.Builder) {
	if len(a.Backup) > 0 {
		fmt.Fprintln(b, "sao lưu mỗi đêm vào / nightly backups go to:", strings.Join(a.Backup, ", "))
	}
	for _, note := range a.Notes {
		cliout.WriteBoth(b, note)
	}
}

// restoreNamed restores exactly the backup that the flags select, because every node needs the same one.
func (r *restorer) restoreNamed(want *hubBackupKey) (a Restored, err error) {
	if err := r.checkDir(); err != nil {
		return a, err
	}
	c, err := want.open(r.from)
	if err != nil {
		return a, err
	}
	r.code = want.typed
	if r.former, err = setup.ReadFormer(c); err != nil {
		return a, err
	}
	if err := r.findAuthority(); err != nil {
		return a, err
	}
	r.configure(&server{address: new(config.HostOf(r.config.Raft)), backup: new(""), ports: new(map[string]int)}, "", false)
	return r.restore()
}

// checkDir refuses a directory that is in use, before the user types a code.
func (r *restorer) checkDir() (err error) {
	if r.dir, err = filepath.Abs(r.dir); err != nil {
		return err
	}
	warnLeftover(r.dir, "this restore removes it before writing", r.log)
	return checkEmpty(r.dir)
}

// restore builds the node in a temporary directory and then renames the directory, so that a power cut
// never leaves a partial node.
func (r *restorer) restore() (a Restored, err error) {
	temp := r.dir + restoringExt
	if err := os.RemoveAll(temp); err != nil {
		return a, err
	}
	defer func() {
		if err != nil {
			_ = os.RemoveAll(temp)
		}
	}()
	if a, err = r.build(temp); err != nil {
		return a, err
	}
	return a, renameNode(temp, r.dir)
}

const restoringExt = ".restoring"

// warnLeftover logs a warning if an interrupted restore into dir left the hub's state unencrypted
// on disk.
func warnLeftover(dir, what string, log cliout.Logger) {
	left := filepath.Clean(dir) + restoringExt
	if _, err := os.Stat(left); err == nil {
		log.Warn("a restore that was cut off left the state of the hub behind, in clear", "folder", left, "hint", what)
	}
}

func checkEmpty(dir string) error {
	names, err := os.ReadDir(dir)
	if err == nil && len(names) > 0 {
		return hint.Wrap(fmt.Errorf("%s is not empty", dir), "choose another --dir; a restore never overwrites files")
	}
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

// findAuthority finds the certificate authority that the stations have pinned.
func (r *restorer) findAuthority() error {
	if r.code != nil {
		if other := readNeighbors(r.former, *r.code); other != "" {
			r.note("Bản sao %s có thể có dữ liệu mà bản này thiếu.", "The backup %s may hold what this one lacks.", other)
		}
	}
	r.key = r.former.Backup.CA
	switch {
	case r.caFile != "":
		if err := r.loadAuthority(); err != nil {
			return err
		}
	case r.key == nil:
		return errNoAuthority
	default:
		r.ca = identity.NewCA(r.key)
	}
	r.ca = r.ca.With(r.former.Revoked) // the pages' key depends on them
	r.former.AvoidNames(r.ca.RevokedNodes()...)
	return nil
}

var errNoAuthority = hint.New("cần khóa gốc / the hub's certificate authority is needed to create a node that the stations trust",
	"--ca names its file on the USB drive; or use the recovery code with the backups of the server that made it, if they include the key")

// loadAuthority reads r.caFile. If that is missing, it first writes the backup's key there.
func (r *restorer) loadAuthority() (err error) {
	if r.caFile, err = filepath.Abs(r.caFile); err != nil {
		return err
	}
	key, err := identity.LoadKey(r.caFile)
	switch missing := errors.Is(err, fs.ErrNotExist); {
	case missing && r.key == nil:
		return errNoAuthority
	case missing:
		if err := identity.SaveKey(r.caFile, r.key); err != nil {
			return hint.Wrap(err, "mount the USB drive, or leave out --ca")
		}
	case err != nil:
		return err
	case identity.NewCA(key).Pin() != r.former.Backup.Header.Pin:
		return hint.Wrap(fmt.Errorf("%s is the certificate authority of another hub", r.caFile), "the stations know the hub by "+r.former.Backup.Manifest.Pin)
	default:
		r.key = key
	}
	r.ca, err = identity.LoadCA(r.caFile) // its revocations may have survived the key
	return err
}

// writeSetup gives the node in dir its setup page and its backup key.
func (r *restorer) writeSetup(dir string) error {
	if r.keyInDir {
		if err := identity.SaveKey(filepath.Join(dir, setup.AuthorityFile), r.key); err != nil {
			return err
		}
	}
	if len(r.config.Backup) == 0 {
		r.note("Chưa có thư mục sao lưu. Hãy chọn ở trang Thiết lập.", "There is no backup folder. Choose one on the setup page.")
	}
	for _, name := range r.former.Unreadable {
		r.note("Không đọc được mục %s. Hãy xem lại thiết lập và các máy đã thu hồi.", "%s is unreadable. Review the setup and the revoked nodes.", name)
	}
	return r.former.Restore(setup.RestoreOptions{ID: r.config.ID, Dir: dir, From: r.from, Inherited: r.inherited, Alone: len(r.config.Peers) == 1,
		NameUsed: r.nameUsed(), Code: r.code, Authority: r.key, KeyFile: r.caFile, KeyInDir: r.keyInDir})
}

// nameUsed reports whether another node with this one's name may have backups.
func (r *restorer) nameUsed() bool {
	b := r.former.Backup
	for _, place := range append([]string{hubbackup.Place(b.Path())}, r.config.Backup...) {
		if _, err := hubbackup.Newest(place, b.Header.Pin, r.config.ID); err == nil {
			return true
		}
	}
	return slices.ContainsFunc(b.Manifest.Peers, func(p hubbackup.Peer) bool { return p.ID == r.config.ID })
}

func (r *restorer) build(dir string) (a Restored, err error) {
	c, ca := r.former.Backup, r.ca
	var peers []hub.Peer
	for _, p := range r.config.Peers {
		if slices.ContainsFunc(peers, func(q hub.Peer) bool { return q.ID == p.ID || q.Raft == p.Raft }) {
			return a, cliout.Usagef("peer %s has the same id or raft address as another peer", p.ID)
		}
		if err := ca.CheckNodeID(p.ID); err != nil { // another peer later would mean restoring every node again
			return a, err
		}
		peers = append(peers, hub.Peer{ID: p.ID, Raft: p.Raft, Link: p.Link})
	}
	restored, err := c.Restore(filepath.Join(dir, "data"), peers, r.log.For("restore", r.config.ID))
	if err != nil {
		return a, err
	}
	if _, err := ca.CreateNode(dir, r.config.ID, time.Now()); err != nil {
		return a, fmt.Errorf("node certificate: %w", err)
	}
	if len(c.Manifest.Accounts) > 0 {
		// Damaged accounts must not prevent restoring the records.
		if accounts, err := auth.SuspendAll(c.Manifest.Accounts); err != nil {
			r.log.Warn("the node's own accounts in this backup are damaged and were left out", "error", err, "hint", "add them again with 'tramxa hub operator add'")
		} else if err := vfs.WriteFileAtomic(vfs.OS, filepath.Join(dir, config.AccountsFile), accounts, 0o600); err != nil {
			return a, err
		}
	}
	if err := r.writeSetup(dir); err != nil {
		return a, err
	}
	if err := config.Write(dir, config.File{Hub: &r.config}); err != nil {
		return a, err
	}
	lineage := c.Lineage(peers)
	copied := hubnode.DescribeBackup(c)
	copied.Verified = true // Restore has verified the whole backup
	return Restored{ID: r.config.ID, Dir: r.dir, Pin: ca.Pin().String(), Lineage: hex.EncodeToString(lineage[:]), State: hex.EncodeToString(restored.NewHash[:]),
		Copy: copied, Next: stepsAfterRestore(r.dir), Backup: r.config.Backup, Notes: r.notes}, nil
}

// renameNode durably moves a restored node to its final directory.
func renameNode(from, to string) error {
	if err := os.Remove(to); err != nil && !errors.Is(err, fs.ErrNotExist) { // fails unless it is empty
		return err
	}
	if err := vfs.OS.Rename(from, to); err != nil {
		return err
	}
	return vfs.OS.SyncDir(filepath.Dir(to))
}

// stepsAfterRestore returns what the operator of a restored hub must do.
func stepsAfterRestore(dir string) []string {
	return []string{
		"all accounts, tokens, invitations, open data and published tables are suspended, because some may have been revoked after the backup",
		"start the nodes; 'tramxa hub access --dir " + dir + "' lists what waits, and the stations, districts, phones and other access to review",
		"confirm one operator with 'tramxa hub access confirm account LOGIN --dir " + dir + "'; she can confirm the rest on the page /sau-khoi-phuc",
		"enter again the paper reports that were entered or corrected after the backup, and sign again the reports that were signed after it",
	}
}
