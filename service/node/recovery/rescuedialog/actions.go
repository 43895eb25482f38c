package rescuedialog

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"tramxa/appliance/journal"
	"tramxa/appliance/recovery/rescue"
	"tramxa/appliance/store"
	"tramxa/service/installdir"
	"tramxa/service/node/process/cliout"
	"tramxa/service/node/process/config"
	"tramxa/service/node/recovery"
	"tramxa/service/node/station"
	"tramxa/service/node/station/commands"
)

// repair is menu item 2: it repairs a station's damaged journal and rebuilds its register.
func (m *Menu) repair(ctx context.Context) error {
	list, err := m.found(ctx)
	if err != nil {
		return err
	}
	f, err := m.choose(FilterByKind(list, rescue.Station))
	if err != nil {
		return err
	}
	if store.InUse(f.Path) {
		m.say(rtInUse)
		return ErrBack
	}
	if f, err = m.CheckVersion(f, false); err != nil {
		return err
	}
	keys, err := m.askKeys(f)
	if err != nil {
		return err
	}
	m.say(rtMend, f.Path)
	if err := m.confirm("CHUA"); err != nil {
		return err
	}
	err = m.withEndAccepted(func(accept bool) error { return m.disk(f, keys, list).Repair(ctx, accept) })
	if err == nil {
		m.say(rtDone)
	}
	return err
}

// FilterByKind returns the stations or backups in list that are of the given kind.
func FilterByKind(list []rescue.Found, what rescue.Kind) (out []rescue.Found) {
	for _, f := range list {
		if f.Kind == what {
			out = append(out, f)
		}
	}
	return out
}

// withEndAccepted calls try. If a journal's last records may be lost, it asks the user to accept that, and calls try again.
func (m *Menu) withEndAccepted(try func(accept bool) error) error {
	err := try(false)
	if lost, ok := errors.AsType[*store.LostError](err); !ok || !lost.End {
		return err
	}
	m.say(rtLost, err)
	m.say(rtEnd)
	if err := m.confirm("CHAP NHAN"); err != nil {
		return err
	}
	return try(true)
}

// moveStation is menu item 3.
func (m *Menu) moveStation(ctx context.Context) error {
	list, err := m.found(ctx)
	if err != nil {
		return err
	}
	stations := FilterByKind(list, rescue.Station)
	if len(stations) == 0 {
		m.say(rtNoStation)
		return ErrBack
	}
	f, err := m.choose(stations)
	if err != nil {
		return err
	}
	m.say(rtTo)
	m.say(rtBack)
	n, err := m.number(2)
	if err != nil {
		return err
	}
	if n == 2 {
		return m.copyToUSB(ctx, f)
	}
	return m.atDestination(ctx, func(ctx context.Context) error { return m.moveHere(ctx, f, list) })
}

// moveHere installs the station f in m.Base. list has the other copies.
func (m *Menu) moveHere(ctx context.Context, f rescue.Found, list []rescue.Found) (err error) {
	if m.destination != "" { // the mounts have changed
		if list, err = m.search(ctx); err != nil {
			return err
		}
		inBase := strings.HasPrefix(f.Path, string(m.Base)+"/")
		if inBase || !slices.ContainsFunc(list, func(other rescue.Found) bool { return other.Path == f.Path }) {
			m.say(rtNotMovable)
			return ErrBack
		}
	}
	if f, err = m.CheckVersion(f, false); err != nil {
		return err
	}
	keys, err := m.askKeys(f)
	if err != nil {
		return err
	}
	t, err := m.target(f.Genesis.Origin.Station, "CHUYEN")
	if err != nil {
		return err
	}
	return m.finishInstall(m.withEndAccepted(func(accept bool) error {
		t.AcceptEnd = accept
		_, err := m.disk(f, keys, list).Move(ctx, t, true)
		return err
	}))
}

// target prints where the station will be installed on this PC, and has the user confirm by typing word.
func (m *Menu) target(station journal.Station, word string) (rescue.Target, error) {
	t := rescue.Target{Dir: m.Base.Station(), KeyFile: m.Base.StationKey(), SetAside: true, Log: m.Log}
	if store.InUse(t.Dir) {
		m.say(rtInUse)
		return t, ErrBack
	}
	m.say(rtHere, station, t.Dir)
	if names, err := os.ReadDir(t.Dir); err == nil && len(names) > 0 {
		m.say(rtHereFull)
	}
	m.say(rtKnown)
	return t, m.confirm(word)
}

// finishInstall sets the owner of a newly installed station's files and prints the next steps.
func (m *Menu) finishInstall(err error) error {
	if err != nil {
		return err
	}
	if err := installdir.ChownLike(string(m.Base), m.Base.Station(), m.Base.Keys()); err != nil {
		return err
	}
	m.say(rtDone)
	if m.onDrive {
		m.say(rtKeepDrive)
	} else {
		m.say(rtStart)
	}
	return nil
}

func (m *Menu) chooseVolume(ctx context.Context) (Volume, error) {
	list := m.Volume(ctx)
	if len(list) == 0 {
		m.say(rtNoStick)
		return Volume{}, ErrBack
	}
	m.say(rtWhich)
	for i, v := range list {
		fmt.Fprintf(m.Out, "%3d  %s\n", i+1, m.textf(rtVolume, v.Dir, v.label, v.free>>20))
	}
	m.say(rtBack)
	n, err := m.number(len(list))
	if err != nil {
		return Volume{}, err
	}
	return list[n-1], nil
}

func (m *Menu) copyToUSB(ctx context.Context, f rescue.Found) error {
	v, err := m.chooseVolume(ctx)
	if err != nil {
		return err
	}
	o := rescue.ExtractOptions{To: v.Dir, Log: m.Log}
	if f.KeyFile != "" {
		m.say(rtWithKey)
		n, err := m.number(2)
		if err != nil {
			return err
		}
		o.WithKey = n == 2
	}
	m.say(rtTake, f.Genesis.Origin.Station, f.Path, v.Dir)
	if err := m.confirm("CHEP"); err != nil {
		return err
	}
	if _, err = rescue.ExtractStation(ctx, f, o); err == nil {
		m.say(rtDone)
	}
	return err
}

// restoreStation is menu item 4.
func (m *Menu) restoreStation(ctx context.Context) error {
	m.say(rtSource)
	m.say(rtBack)
	n, err := m.number(2)
	if err != nil {
		return err
	}
	list, err := m.found(ctx)
	if err != nil {
		return err
	}
	if n == 1 {
		if list = FilterByKind(list, rescue.Backup); len(list) == 0 {
			m.say(rtNoBackup)
			return ErrBack
		}
	}
	f, err := m.choose(list)
	if err != nil {
		return err
	}
	if f, err = m.CheckVersion(f, n == 1); err != nil {
		return err
	}
	keys, err := m.askKeys(f)
	if err != nil {
		return err
	}
	c := recovery.Config(f, m.Base.StationKey(), true)
	if n == 2 {
		if err := m.askHub(&c); err != nil {
			return err
		}
	}
	t, err := m.target(f.Genesis.Origin.Station, "KHOI PHUC")
	if err != nil {
		return err
	}
	if n == 2 {
		_, err = recovery.RestoreFromHub(ctx, f.Genesis, c, keys, t, cliout.NewLogger(m.Std.Err, 0).For("fetch", t.Dir))
	} else {
		_, err = recovery.InstallNamed(ctx, f, keys, c, nil, t)
	}
	if err != nil {
		return err
	}
	if err = m.newPassword(ctx); errors.Is(err, ErrBack) {
		err = nil
	}
	// The book is restored even without a password, so the service must own its files.
	return errors.Join(err, m.finishInstall(nil))
}

// CheckVersion rejects a station or backup that a newer version of tramxa wrote. If f is an older
// backup in the same folder as such a backup, the user must confirm using it. If copy is false, f only
// has to identify the station, so any readable genesis is accepted.
func (m *Menu) CheckVersion(f rescue.Found, copy bool) (rescue.Found, error) {
	err := f.NewerVersionErr()
	if err == nil || !copy && len(f.Genesis.Key) > 0 {
		return f, nil
	}
	if f.NewerGenesisErr() != nil {
		return f, recovery.ExplainNewerBackup(err, f.Backup)
	}
	m.say(rtOlder, recovery.ExplainNewerBackup(err, f.Backup), f.Backup.Manifest.Seq)
	f.Err = nil
	return f, m.confirm("BAN CU")
}

func (m *Menu) askHub(c *config.Station) error {
	s, err := m.ask(rtHub, strings.Join(c.Hub, ","))
	if err != nil {
		return err
	}
	if s != "" {
		c.Hub = strings.Split(s, ",")
	}
	if s, err = m.ask(rtPin, c.HubPin); err == nil && s != "" {
		c.HubPin = s
	}
	return err
}

// newPassword lets the user set one account's password, because backups contain no passwords.
func (m *Menu) newPassword(ctx context.Context) error {
	n, err := station.Open(ctx, m.Base.Station(), cliout.NewLogger(m.Std.Err, 8), nil)
	if err != nil {
		return err
	}
	defer n.Close()
	users, err := n.Users().List(ctx)
	if err != nil || len(users) == 0 {
		return err
	}
	m.say(rtPassword)
	for i, u := range users {
		fmt.Fprintf(m.Out, "%3d  %s (%s)\n", i+1, u.Login, u.Role)
	}
	m.say(rtBack)
	at, err := m.number(len(users))
	if err != nil {
		return err
	}
	for {
		once, err := m.askNewPassword(rtNew)
		if err != nil {
			return err
		}
		again, err := m.askPassword(rtAgain)
		if err != nil {
			return err
		}
		if once = strings.TrimSpace(once); once != strings.TrimSpace(again) {
			m.say(rtDiffer)
			continue
		}
		if err := n.Users().SetPassword(ctx, commands.UserRequest{Login: users[at-1].Login, Password: once}); err != nil {
			m.say(rtFailed, err)
			continue
		}
		return nil
	}
}
