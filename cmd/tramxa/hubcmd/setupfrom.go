package hubcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/lib/hint"
	"tramxa/replication/hubbackup"
	"tramxa/replication/province/access"
	"tramxa/replication/province/setup"
	"tramxa/replication/province/staff"
	"tramxa/service/node/hubnode"
	"tramxa/service/node/process/cliout"
	"tramxa/service/node/process/config"
	"tramxa/service/node/process/control"
)

// restoreFirst creates the only node of a new hub from the best backup at from, an absolute path.
func (s *server) restoreFirst(ctx context.Context, from, caFile string, q hubnode.SetupRequest) (*Restored, error) {
	r := restorer{from: from, dir: *s.dir, caFile: caFile, keyInDir: caFile == "", log: cliout.NewLogger(s.std.Err, 0)}
	if err := r.checkDir(); err != nil {
		return nil, err
	}
	if _, err := os.Stat(from); errors.Is(err, fs.ErrNotExist) {
		return nil, hint.New("không thấy thư mục / there is no folder "+from, "mount the backup disk, and run this command again")
	}
	fmt.Fprintln(s.std.Err, cliout.PromptRecoveryCode)
	code, err := readCode(s.std, "")
	if err != nil {
		return nil, err
	}
	r.code = &code
	fmt.Fprintln(s.std.Err, "… đang đọc bản sao / reading the backup")
	if r.former, r.notes, err = bestBackup(from, code); err != nil {
		return nil, err
	}
	if had := r.former.Province; q.Province != "" && had != "" && q.Province != had {
		return nil, refuse("this is a backup of province "+had, "leave out --province")
	}
	if err := r.findAuthority(); err != nil {
		return nil, err
	}
	if r.config, err = s.successor(r.former, q.Name); err != nil {
		return nil, err
	}
	r.configure(s, q.Name, true)
	c := &r.config
	listeners := slices.DeleteFunc([]string{c.Raft, c.Link, c.Page, c.Office.Listen, c.Office.Plain}, func(a string) bool { return a == "" })
	if err := s.prepare(ctx, listeners...); err != nil {
		return nil, err
	}
	// An older backup of a hub from 'hub init' names no folder, but it was found in one.
	if place := hubbackup.Place(r.former.Backup.Path()); len(c.Backup) == 0 && hubnode.PrepareBackupFolder(place, r.dir) == nil {
		c.Backup, r.inherited.Applied.Backup = []string{place}, place
	}
	a, err := r.restore()
	return &a, err
}

// successor returns the name and addresses of the restored node. They are those of a lost node if possible,
// because the stations know them.
func (s *server) successor(f *setup.Former, name string) (c config.Hub, err error) {
	m := f.Backup.Manifest
	if *s.address == "" {
		addresses, _ := net.InterfaceAddrs() // without them, the error asks for --address
		host := config.HostOf(cmp.Or(name, f.Shared().Name))
		for _, p := range m.Peers {
			if own, _ := ownAddress(config.HostOf(p.Raft), addresses); own == config.HostOf(p.Raft) {
				host = own
				break
			}
		}
		if *s.address, err = ownAddress(host, addresses); err != nil {
			return c, err
		}
	}
	if *s.ports == nil {
		*s.ports = map[string]int{}
	}
	old := predecessor(m, *s.address, s.at(*s.address, "stations"))
	had, _, _ := formerConfig(f, old.ID)
	for name, address := range map[string]string{"nodes": old.Raft, "stations": old.Link, "page": had.Page} {
		_, port, _ := net.SplitHostPort(address)
		number, _ := strconv.Atoi(port) // zero selects the default
		(*s.ports)[name] = cmp.Or((*s.ports)[name], number)
	}
	c = s.node(fmt.Sprint("n", f.FirstNode()))
	c.Peers = []config.Peer{{ID: c.ID, Raft: c.Raft, Link: c.Link}}
	return c, nil
}

// checkResumed accepts an existing node only if this command has restored it, and no server has joined since.
func (s *server) checkResumed(from string, state setup.State, c config.Hub) error {
	if state.Restored == nil || state.Restored.From != from || len(c.Peers) > 1 {
		return refuse(*s.dir+" already holds node "+c.ID, "nothing was changed; to restore here, stop every old node and rename "+filepath.Clean(*s.dir))
	}
	fmt.Fprintf(s.std.Err, "máy đã khôi phục từ trước, bản sao lúc %s / already restored from the backup of %[1]s\n", cliout.ShortTime(state.Restored.Made))
	return nil
}

// showRestored prints what came back, unless an earlier run has restored it, and how an operator can log in.
func (s *server) showRestored(ctx context.Context, node *control.Client, a *Restored) error {
	var status access.Status
	if err := node.Post(ctx, "/v1/access/list", struct{}{}, &status); err != nil {
		return err
	}
	var b strings.Builder
	if a != nil {
		fmt.Fprintf(&b, "đã khôi phục %d trạm, đến %s / restored %[1]d stations as of %[2]s\n  %s\n", a.Copy.Stations, cliout.ShortTime(a.Copy.Made), a.Copy.File)
		a.showSettings(&b)
	}
	var logins []string
	for _, g := range status.Waiting {
		for _, item := range g.Items {
			if g.Kind == access.Account && item.Role == string(staff.Operator) {
				logins = append(logins, item.Key)
			}
		}
	}
	if len(logins) > 0 {
		b.WriteString("\ntài khoản đang tạm ngưng; mở lại một người / the accounts are suspended; confirm one:\n")
	}
	for _, login := range logins {
		fmt.Fprintf(&b, "  tramxa hub access confirm account %s --dir \"%s\"\n", login, *s.dir)
	}
	_, err := io.WriteString(s.std.Out, b.String()+"\n")
	return err
}
