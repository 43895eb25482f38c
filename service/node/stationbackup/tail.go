package stationbackup

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"time"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/recovery/backups"
	"tramxa/appliance/store"
	"tramxa/service/node/cliout"
	"tramxa/service/node/config"
	"tramxa/service/node/restoresource"
)

// hubTimeout limits how long a start waits for the hub's records. A rejoin fetches them later.
const hubTimeout = 15 * time.Second

// RepairTail lets the stopped station in dir open after store.ErrLostTail. It takes the missing records
// from the station's own backups and the hub. Those that neither has become a store.Loss.
func RepairTail(ctx context.Context, dir string, log cliout.Logger, progress func(store.Progress)) error {
	return repair(ctx, dir, log, progress, store.RepairOptions{AcceptEnd: true, Unattended: true})
}

// RepairJournal is like RepairTail for any damage of a journal, and waits for the hub. For acceptEnd,
// see store.RepairOptions.
func RepairJournal(ctx context.Context, dir string, log cliout.Logger, acceptEnd bool) error {
	return repair(ctx, dir, log, nil, store.RepairOptions{AcceptEnd: acceptEnd})
}

// repair adds the station and its sources to o, and calls store.RepairJournal.
func repair(ctx context.Context, dir string, log cliout.Logger, progress func(store.Progress), o store.RepairOptions) error {
	c, err := config.ReadStation(dir)
	if err != nil {
		return err
	}
	keys, err := store.ReadKeys(vfs.OS, c.Key)
	if err != nil {
		return err
	}
	g, err := store.ReadGenesis(vfs.OS, dir, keys.Epoch)
	if err != nil {
		return err
	}
	o.Sources = sources(Own(g, Places(dir, c, log), log), keys)
	c = config.WithDistrict(dir, c)
	if id, err := os.ReadFile(filepath.Join(dir, config.InstallFile)); err == nil && (len(c.Hub) > 0 || c.District != "") {
		if hub, err := restoresource.HubRecords(dir, c, keys, id, log.For("fetch", dir)); err == nil { // the station reports bad settings
			if o.Unattended {
				hub = timedHub{hub}
			}
			o.Sources = append(o.Sources, hub)
		}
	}
	o.Options = store.Options{Dir: dir, KeyFile: c.Key, Reserve: c.Reserve << 20, Log: log.For("station", dir), Progress: progress}
	lanes, err := store.RepairJournal(ctx, o)
	for _, l := range lanes {
		log.Warn("a damaged journal was rebuilt", "lane", uint8(l.Lane), "recovered", l.Fetched, "old", l.Aside)
	}
	return err
}

// timedHub asks the hub only for the register's records, and for at most hubTimeout.
type timedHub struct{ store.Source }

func (h timedHub) Records(ctx context.Context, r journal.Range, fn func(journal.Record) error) error {
	if r.Lane != journal.LaneRegister {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, hubTimeout)
	defer cancel()
	return h.Source.Records(ctx, r, fn)
}

// sources returns the readable backups in list as sources of records, newest first.
func sources(list []backups.Backup, keys store.Keys) (from []store.Source) {
	for _, b := range slices.SortedFunc(slices.Values(list), func(a, b backups.Backup) int { return b.CreatedAt().Compare(a.CreatedAt()) }) {
		fsys, dir := b.FS()
		if source, err := store.OpenBackupWithKeys(fsys, dir, keys); err == nil {
			from = append(from, source)
		}
	}
	return from
}
