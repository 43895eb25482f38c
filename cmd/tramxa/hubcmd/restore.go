package hubcmd

import (
	"context"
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
	"tramxa/appliance/lib/vfs"
	"tramxa/cmd/internal/cli"
	"tramxa/cmd/tramxa/nodecli"
	"tramxa/replication/hub"
	"tramxa/replication/hubbackup"
	"tramxa/replication/identity"
	"tramxa/service/node/cliout"
	"tramxa/service/node/config"
	"tramxa/service/node/hubnode"
)

type hubRestoreOptions struct {
	from, dir, ca string
	config        config.Hub
	want          hubBackupKey
	log           cliout.Logger
}

func Restore(std cliout.Stdio) *cobra.Command {
	cmd, f := cli.New("restore", "Create a node of a new hub from a backup",
		"--from /mnt/backup --code --id n4 --peer n4=10.52.0.14:8491,10.52.0.14:8492 --dir hub")
	cmd.Long = `Restore every node from the same backup with the same peers. Access stays suspended until it is confirmed: see 'hub access'.`
	r := hubRestoreOptions{log: cliout.NewLogger(std.Err, 0)}
	dir := nodecli.DirFlag(f, "new node")
	f.StringVar(&r.from, "from", "", "a backup, or a folder of backups, of which the newest is used")
	f.StringVar(&r.ca, "ca", "", "key file of the hub's certificate authority; created if it is missing and the backup has the key")
	f.StringVar(&r.config.ID, "id", "n1", "name of this node")
	f.StringVar(&r.config.Page, "page", config.DefaultHubPage, "address of the pages")
	var peers peerList
	f.Func("peer", "a `node` as ID=RAFTHOST:PORT,LINKHOST:PORT; repeat for every node of the new hub", peers.Set)
	want := hubKeyFlags(f, std)
	asJSON := nodecli.JSONFlag(f)
	return cli.Run(cmd, func(_ context.Context, _ []string) error {
		r.dir, r.want, r.config.Peers = *dir, *want, peers
		if r.from == "" {
			return cliout.Usagef("--from must name a backup or a folder of backups")
		}
		if r.want.file == "" && !r.want.code {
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
		a, err := r.run()
		if err != nil {
			return hubnode.ExplainBackupError(err)
		}
		if *asJSON {
			return cliout.WriteJSON(std.Out, a)
		}
		_, err = fmt.Fprintf(std.Out, "hub node %s is ready in %s\npin %s\n", a.ID, r.dir, a.Pin)
		if err := errors.Join(err, a.Copy.Show(std.Out)); err != nil {
			return err
		}
		_, err = fmt.Fprintf(std.Out, "hint: make every node of the new hub from this same copy, number %d, with the same --peer flags, then start them. Stations send again by themselves what is newer than the copy.\n"+
			"hint: never restore one server alone beside a server of this hub that runs: it has forgotten what it promised, and records shown as received could be lost. Stop all of them, then restore all of them.\n"+
			"hint: this node makes no copies of its own until 'tramxa hub backup code --dir %s' was run on it and backup = [\"/mnt/…\"] stands under [hub] in its %s\n"+
			"hint: to be done again by hand, as far as it is newer than %s: registrations ('hub stations add'), 'hub station close' and 'replace', units, new accounts and tokens; and releases, which are in no copy\n", a.Copy.Number, r.dir, config.FileName, cliout.ShortTime(a.Copy.Made))
		if err != nil {
			return err
		}
		_, err = fmt.Fprintf(std.Out, "next: %s\n", strings.Join(a.Next, "\nnext: "))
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
}

// run restores the node in a temporary directory and then renames the directory, so that a power cut
// never leaves a partial node.
func (r hubRestoreOptions) run() (a Restored, err error) {
	if r.dir, err = filepath.Abs(r.dir); err != nil {
		return a, err
	}
	warnLeftover(r.dir, "this restore removes it before writing", r.log)
	if err := checkEmpty(r.dir); err != nil {
		return a, err
	}
	c, err := r.want.open(r.from)
	if err != nil {
		return a, err
	}
	ca, err := r.authority(c)
	if err != nil {
		return a, err
	}
	temp := r.dir + restoringExt
	if err := os.RemoveAll(temp); err != nil {
		return a, err
	}
	defer func() {
		if err != nil {
			_ = os.RemoveAll(temp)
		}
	}()
	if a, err = r.build(temp, c, ca); err != nil {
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

// authority returns the certificate authority that the stations have pinned.
func (r hubRestoreOptions) authority(c *hubbackup.Backup) (*identity.CA, error) {
	if r.ca != "" {
		ca, err := identity.LoadCA(r.ca)
		switch {
		case err == nil && ca.Pin() != c.Header.Pin:
			return nil, hint.Wrap(fmt.Errorf("%s is the certificate authority of another hub", r.ca), "the stations know the hub by "+c.Manifest.Pin)
		case err == nil || !errors.Is(err, os.ErrNotExist):
			return ca, err
		}
	}
	if c.CA == nil {
		return nil, hint.New("the hub's certificate authority is needed to create a node that the stations trust",
			"--ca names its file; or use --code if the backup includes it, after 'hub backup code --ca'")
	}
	if r.ca != "" {
		if err := identity.SaveKey(r.ca, c.CA); err != nil {
			return nil, err
		}
		return identity.LoadCA(r.ca) // its revocations may have survived
	}
	return identity.NewCA(c.CA), nil
}

func (r hubRestoreOptions) build(dir string, c *hubbackup.Backup, ca *identity.CA) (a Restored, err error) {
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
	if err := config.Write(dir, config.File{Hub: &r.config}); err != nil {
		return a, err
	}
	lineage := c.Lineage(peers)
	copied := hubnode.DescribeBackup(c)
	copied.Verified = true // Restore has verified the whole backup
	return Restored{ID: r.config.ID, Dir: r.dir, Pin: ca.Pin().String(), Lineage: hex.EncodeToString(lineage[:]), State: hex.EncodeToString(restored.NewHash[:]), Copy: copied, Next: stepsAfterRestore(r.dir)}, nil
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

// stepsAfterRestore returns the steps that give the operator access to a restored hub.
func stepsAfterRestore(dir string) []string {
	return []string{
		"all accounts, tokens, invitations, open data and published tables are suspended, because some may have been revoked after the backup",
		"start the nodes; 'tramxa hub access --dir " + dir + "' lists what waits, and the stations, districts, phones and other access to review",
		"confirm one operator with 'tramxa hub access confirm account LOGIN --dir " + dir + "'; she can confirm the rest on the page /sau-khoi-phuc",
	}
}
