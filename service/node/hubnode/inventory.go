package hubnode

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"strings"

	"tramxa/appliance/auth"
	"tramxa/appliance/lib/hint"
	"tramxa/appliance/lib/runner"
	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/store/inventory"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
	"tramxa/replication/hubbackup"
	"tramxa/replication/identity"
	"tramxa/replication/province/setup"
	"tramxa/service/node/process/config"
	"tramxa/service/node/process/control"
)

const (
	durable = inventory.Durable
	derived = inventory.Derived

	replaceNode = "make a node under a new name and run 'tramxa hub member replace OLD NEW=RAFT,LINK'"
)

// RowKinds lists the kinds of row in the hub's replicated state. Their patterns match the names that
// fsm.View.Rows reports. Every row is on all nodes and in every backup.
var RowKinds = []*inventory.Kind{
	rows("hub-identity", durable, "table/v"),
	rows("station", durable, "table/s", "table/k"),
	rows("batch", durable, "table/b", "table/i"),
	rows("register", derived, "register"), // folded from the batches
	rows("mint", durable, "table/m", "table/g"),
	rows("unit", durable, "table/u", "shelf/built-in-units"),
	rows("state-hash", derived, "table/h"),
	rows("release", durable, "table/r", "table/n", "table/p"),
	rows("update-report", derived, "table/w", "table/o", "shelf/platform"), // stations report again
	rows("circular", durable, "table/c"),
	rows("mail", durable, "table/x", "table/y", "table/j", "table/z"),
	rows("station-file", durable, "table/e", "table/f", "table/q"),

	rows("account", durable, "shelf/staff-account", "shelf/staff-code", "shelf/staff-roster"),
	rows("audit-log", durable, "shelf/staff-trail"),
	rows("restore", durable, "shelf/restore"),
	rows("token", durable, "shelf/agency-token", "shelf/agency-token-exact", "shelf/agency-token-rounded"),
	rows("invitation", durable, "shelf/invitations", "shelf/key-invitations"),
	rows("district", durable, "shelf/districts", "shelf/district"),
	rows("district-report", derived, "shelf/district-reports"), // districts report again
	rows("station-keys", durable, "shelf/sealed-keys", "shelf/access-keys"),
	rows("station-change", durable, "shelf/successions", "shelf/replaced-installations", "shelf/thefts", "shelf/closed-files"),
	rows("station-health", derived, "shelf/word", "shelf/health"), // stations report again
	rows("public-address", durable, "shelf/addresses"),
	rows("revocation", durable, "shelf/revocations"),
	rows("station-order", durable, "shelf/orders"),
	rows("request-result", derived, "shelf/request-results", "shelf/request-bundles"), // an operator can ask again
	rows("finalize-order", durable, "shelf/finalize"),
	rows("calendar", durable, "shelf/calendar"),
	rows("paper-report", durable, "shelf/paper-report", "shelf/paper-layout", "shelf/book-start"),
	rows("edition", durable, "shelf/report-edition", "shelf/report-edition-record", "shelf/report-edition-body"),
	rows("province-edition", durable, "shelf/province-edition"), // only the nation's store has any
	rows("year-plan", durable, "shelf/year-plan"),
	rows("contact", durable, "shelf/contact"),
	rows("question", durable, "shelf/saved-question", "shelf/questions", "shelf/published-table"),
	rows("round-order", durable, "shelf/round-order", "shelf/rounds"),
	rows("sample-order", durable, "shelf/sample-order", "shelf/samples"),
	rows("sample-support", derived, "shelf/sample-support"), // stations report again
	rows("border", durable, "shelf/border", "shelf/border-number"),
	rows("outline", durable, "shelf/outlines"),
	rows("sent-message", derived, "shelf/reminder", "shelf/movers-sent"), // a loss repeats a message
	rows("national-inbox", derived, "shelf/inbox", "shelf/inbox-state"),  // the feed fetches it again
	rows("national-list", durable, "shelf/communes"),
	rows("question-count", derived, "shelf/counted-questions"),                                     // a loss resets the day's limit
	rows("open-data", durable, "shelf/open-data", "shelf/open-data-gzip", "shelf/open-data-shown"), // only release 0.4.0 uses the last
	rows("dhis2", durable, "shelf/dhis2", "shelf/dhis2-address", "shelf/dhis2-failure"),
	rows("feed", durable, "shelf/feed", "shelf/feed-key"),
	rows("signer-root", durable, "shelf/signer-roots"),
	rows("alert-receiver", durable, "shelf/alert-receivers"),
	rows("acme", durable, "shelf/acme"),
	rows("setup", durable, "shelf/setup", "shelf/join-codes", "shelf/province"),
}

func rows(id string, class inventory.Class, patterns ...string) *inventory.Kind {
	return &inventory.Kind{ID: id, Class: class, Patterns: patterns, Backup: true, Replicated: true}
}

// FileKinds lists the kinds of file in a node's directory. A kind is Replicated if a new node gets the
// content from the others. A test fails if the node stores a file or row of an unlisted kind.
var FileKinds = []*inventory.Kind{
	{ID: "temporary", Class: derived, Patterns: []string{control.FileName, backupWorkDir + "/", "data/ballast", "data/disk.try", "data/probe", "data/releases/incoming-*", "data/releases/*.part"}},

	// These three hold the rows. The log has the newest, the others can be rebuilt from log and peers.
	{ID: "raft-log", Class: durable, Patterns: []string{"data/raft/"}, Backup: true, Replicated: true, Remedy: replaceNode},
	{ID: "snapshot", Class: derived, Patterns: []string{"data/snapshots/"}},
	{ID: "database", Class: derived, Patterns: []string{"data/state/state-*/", "data/state/DIVERGED"}},
	{ID: "database-name", Class: derived, Patterns: []string{"data/state/CURRENT"}},

	{ID: "facts", Class: derived, Patterns: []string{"data/derived/*.facts", "data/derived/*.roll-*", "data/derived/*.count-*"}},
	{ID: "possible-matches", Class: derived, Patterns: []string{"data/derived/movers"}},

	{ID: "lineage", Class: derived, Patterns: []string{"data/LINEAGE"}},
	{ID: "revoked-nodes", Class: derived, Patterns: []string{identity.RevokedFile}},
	{ID: "nodes-heard", Class: derived, Patterns: []string{"data/HEARD"}},
	{ID: "release-file", Class: durable, Patterns: []string{"data/releases/*"}, Replicated: true, Remedy: "publish the bundle again with 'tramxa hub release publish'"},

	// Files specific to this node.
	{ID: "node-key", Class: durable, Patterns: nodeKeyFiles, Remedy: replaceNode},
	{ID: "pages-key", Class: durable, Patterns: []string{"pages.key"}, Remedy: "run 'tramxa hub pages --ca FILE'"},
	{ID: "backup-key", Class: durable, Patterns: []string{hubbackup.KeyName}, Remedy: "run 'tramxa hub backup code --ca FILE'; earlier backups open with the earlier code"},
	{ID: "settings", Class: durable, Patterns: []string{config.FileName}, Remedy: "correct the file; 'tramxa hub pages' sets the sites again"},
	{ID: "setup", Class: durable, Patterns: []string{setup.StateFile, setup.RestoredFile}, Remedy: "remove the file and restart; the node keeps its settings, which 'tramxa hub pages' and 'tramxa hub backup code' then change"},
	{ID: "authority-key", Class: durable, Patterns: []string{setup.AuthorityFile, setup.AuthorityFile + identity.RevokedSuffix}, // until the setup moves it
		Remedy: "remove the file, and recover it from this node's backup with 'tramxa hub restore --code --ca FILE' and another --dir"},
	{ID: "node-accounts", Class: durable, Patterns: []string{config.AccountsFile}, Backup: true, // holds no account from data level 4 on
		Remedy: "remove the file and restart; below data level 4, add this node's operators again with 'tramxa hub operator add'"},
	{ID: "audit-queue", Class: durable, Patterns: []string{auditQueue + "/"}, Remedy: "none; the audit log says that an entry was damaged"},
	{ID: "unconfirmed-code", Class: derived, Patterns: []string{hubbackup.UnconfirmedName}},
	{ID: "panics", Class: derived, Patterns: []string{runner.FileName}},
	{ID: "sent-alerts", Class: derived, Patterns: []string{"alerts.json"}},
	{ID: "backups-due", Class: derived, Patterns: []string{dueFile}},
	{ID: "clock", Class: derived, Patterns: []string{"clock.json"}},
	{ID: "local-backups", Class: derived, Patterns: []string{"backups/"}}, // taken by finalize
	{ID: "set-aside", Class: derived, Patterns: []string{"data/state/bad-*/", config.AccountsFile + damagedSuffix,
		"node.key.damaged-*", "node.crt.damaged-*", "hub.pin.damaged-*"}},
}

const damagedSuffix = ".damaged"

// KindOf returns the kind in kinds that matches name first, or nil. File names are relative to
// the node's directory, with slashes.
func KindOf(kinds []*inventory.Kind, name string) *inventory.Kind {
	name = strings.TrimSuffix(name, vfs.TempSuffix)
	for _, k := range kinds {
		if k.Matches(name) {
			return k
		}
	}
	return nil
}

// DamagedFile is a file of this node that needs an operator.
type DamagedFile struct {
	Kind    string `json:"kind"`
	Problem string `json:"problem"`
	Remedy  string `json:"remedy"`
}

// damagedFiles verifies the files that a running node reads rarely or only at its start.
func (n *Node) damagedFiles() (list []DamagedFile) {
	dir := n.components.dir
	check := func(name string, err error) {
		k := KindOf(FileKinds, name)
		if err != nil {
			list = append(list, DamagedFile{k.ID, err.Error(), k.Remedy})
		}
	}
	optional := func(name string, err error) {
		if !errors.Is(err, fs.ErrNotExist) {
			check(name, err)
		}
	}
	node, err := identity.LoadNode(dir)
	check("node.key", err)
	_, err = config.ReadHub(dir)
	check(config.FileName, err)
	_, err = identity.LoadPageKey(dir)
	if n.probes.hadPageKey {
		check("pages.key", err)
	} else {
		optional("pages.key", err)
	}
	_, err = hubbackup.LoadKeys(filepath.Join(dir, hubbackup.KeyName))
	optional(hubbackup.KeyName, err)
	_, _, err = setup.ReadState(dir)
	check(setup.StateFile, err)
	ca, err := identity.LoadCA(filepath.Join(dir, setup.AuthorityFile))
	if err == nil && node != nil && ca.Pin() != node.Pin { // any 32 bytes are a valid key
		err = errors.New(setup.AuthorityFile + " is not the key of this hub")
	}
	optional(setup.AuthorityFile, err)
	_, err = readAccounts(dir)
	check(config.AccountsFile, err)
	return list
}

var errAccountsDamaged = errors.New(config.AccountsFile + " is damaged")

// readAccounts returns the verified contents of the node's accounts file, or nil if there is none.
func readAccounts(dir string) ([]byte, error) {
	b, err := config.ReadIfExists(filepath.Join(dir, config.AccountsFile), 1<<20)
	if err != nil || b == nil {
		return nil, err
	}
	if err := auth.VerifyAccountsFile(b); err != nil {
		return nil, fmt.Errorf("%w: %w", errAccountsDamaged, err)
	}
	return b, nil
}

// usableAccounts is like readAccounts, but renames a damaged accounts file if the accounts are also in
// the replicated state. Otherwise the damage is an error: without the file, anybody at the server could
// create the first operator.
func usableAccounts(dir string, state hubbackup.Source) ([]byte, error) {
	b, err := readAccounts(dir)
	if !errors.Is(err, errAccountsDamaged) {
		return b, err
	}
	shared := false
	viewErr := state.View(func(v *fsm.View) error {
		return v.Documents(hub.AccountCollection+"/", "", false, func(fsm.Document) bool { shared = true; return false })
	})
	if viewErr != nil || !shared {
		return nil, hint.Wrap(err, KindOf(FileKinds, config.AccountsFile).Remedy)
	}
	name := filepath.Join(dir, config.AccountsFile)
	return nil, vfs.OS.Rename(name, name+damagedSuffix)
}
