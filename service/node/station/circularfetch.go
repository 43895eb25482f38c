package station

import (
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"tramxa/appliance/lib/ctxtime"
	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/circular"
	"tramxa/localui/stationpages/reportpages"
	"tramxa/replication/identity"
	"tramxa/replication/link"
	"tramxa/replication/spoke"
)

const circularDir = "circulars"

const (
	circularPoll      = time.Minute     // how often to check whether a request is due; see news
	syncExtrasTimeout = 5 * time.Second // for the optional requests at the end of 'station sync'
)

// watch fetches circulars whenever there may be new ones, until ctx is done.
func (c circulars) watch(ctx context.Context) error {
	for ctxtime.Sleep(ctx, circularPoll) {
		now, _ := c.n.Clock().Now()
		if !c.n.conn.news.due(askCirculars, c.n.Metered(), now) {
			continue
		}
		if err := c.fetch(ctx); err != nil && ctx.Err() == nil {
			c.n.log.Info("cannot fetch circulars", "error", err)
		}
	}
	return nil
}

// fetch downloads the circulars that the station lacks. It stores only those with a valid hub
// signature.
func (c circulars) fetch(ctx context.Context) error {
	if len(c.n.Config.Hub) == 0 {
		return nil
	}
	dialer, err := c.n.dialer()
	if err != nil {
		return err
	}
	have, err := c.known(ctx)
	if err != nil {
		return err
	}
	client := &spoke.UpdateClient{Dialer: dialer, Addresses: c.n.Config.Hub, Log: c.n.log.For("circular", c.n.Dir)}
	for len(have) < link.MaxHave {
		file, err := client.Circular(ctx, have)
		if err != nil {
			return err
		}
		if file == nil {
			break
		}
		if err := c.add(ctx, file); err != nil {
			return err
		}
		have = append(have, sha256.Sum256(file))
	}
	if !c.n.Metered() || !c.n.conn.news.current(askCirculars) { // a request costs 2 kB on a metered connection
		if err := c.n.fetchSignerRoots(ctx, client); err != nil {
			return err
		}
	}
	now, _ := c.n.Clock().Now()
	c.n.conn.news.settled(askCirculars, now)
	c.n.saveConnectionCache()
	return nil
}

// add verifies a circular from the hub and stores it, unless the station has it.
func (c circulars) add(ctx context.Context, file []byte) error {
	pin, err := identity.ParsePin(c.n.Config.HubPin)
	if err != nil {
		return err
	}
	of, err := circular.Open(file, ed25519.PublicKey(pin[:]))
	if err != nil {
		return fmt.Errorf("verify a circular from the hub: %w", err)
	}
	have, err := c.known(ctx)
	if err != nil || slices.Contains(have, sha256.Sum256(file)) {
		return err
	}
	return c.save(of.Name, file)
}

func (c circulars) save(name string, file []byte) error {
	dir := filepath.Join(c.n.Dir, circularDir)
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	slug := strings.Map(func(r rune) rune {
		if r >= 'a' && r <= 'z' || r >= '0' && r <= '9' {
			return r
		}
		return '-'
	}, population.PlainNameKey(name))
	for n := 1; ; n++ {
		at := filepath.Join(dir, slug+circular.Extension)
		if n > 1 {
			at = filepath.Join(dir, fmt.Sprintf("%s-%d%s", slug, n, circular.Extension))
		}
		if _, err := os.Lstat(at); errors.Is(err, fs.ErrNotExist) {
			return vfs.WriteFileAtomic(vfs.OS, at, file, 0o600)
		}
	}
}

// known returns the hashes of the adopted and stored circulars.
func (c circulars) known(ctx context.Context) (have []link.Hash, err error) {
	err = c.n.View(ctx, func(v *register.View) error {
		for _, l := range v.AdoptedCirculars() {
			if e, ok := l.Entry.(population.LayoutAdopted); ok {
				have = append(have, sha256.Sum256(e.File))
			}
		}
		return v.Err()
	})
	if err != nil {
		return nil, err
	}
	for _, w := range c.stored() {
		have = append(have, sha256.Sum256(w.File))
	}
	return have, nil
}

// stored reads the circulars in circularDir. It skips a damaged file, which is therefore fetched again.
func (c circulars) stored() (list []reportpages.CircularFile) {
	pin, err := identity.ParsePin(c.n.Config.HubPin)
	if err != nil {
		return nil
	}
	names, _ := filepath.Glob(filepath.Join(c.n.Dir, circularDir, "*"+circular.Extension))
	for _, name := range names {
		file, err := os.ReadFile(name)
		if err == nil {
			_, err = circular.Open(file, ed25519.PublicKey(pin[:]))
		}
		if err == nil {
			list = append(list, reportpages.CircularFile{Name: filepath.Base(name), File: file})
		}
	}
	return list
}

// Pending returns the stored circulars that the station has not adopted.
func (c circulars) Pending(v *register.View) (list []reportpages.CircularFile) {
	adopted := make(map[string]bool)
	for _, l := range v.AdoptedCirculars() {
		if e, ok := l.Entry.(population.LayoutAdopted); ok {
			adopted[string(e.File)] = true
		}
	}
	for _, w := range c.stored() {
		if !adopted[string(w.File)] {
			list = append(list, w)
		}
	}
	return list
}
