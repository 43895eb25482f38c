package station

import (
	"context"
	"path/filepath"

	"tramxa/appliance/recovery/backups"
)

// RepairItems restores damaged and missing items from the given backups, then from the
// station's own nightly backups, and finally from the hub.
func (n *Node) RepairItems(ctx context.Context, list []backups.Backup) ([]backups.RepairResult, error) {
	g := n.Store().Genesis()
	for _, dir := range n.backupPlaces() {
		own, _, err := backups.List(nil, filepath.Join(dir, backups.FolderName(g.Origin.Station, g.Key)))
		if err != nil {
			n.log.Warn("cannot read a backup folder", "place", dir, "error", err)
		}
		list = append(list, own...)
	}
	done, err := backups.RepairItems(ctx, n.Store(), list)
	if err != nil {
		return done, err
	}
	return n.repairFromHub(ctx, done), nil
}

// backupPlaces returns the folders that may hold nightly backups of the station.
func (n *Node) backupPlaces() (dirs []string) {
	care := n.Maintenance
	if care == nil {
		care = &Maintenance{n: n}
		dirs = append(dirs, filepath.Join(filepath.Dir(n.Dir), "backups")) // of an installed station
	}
	for _, t := range care.targets() {
		dirs = append(dirs, t.Dir)
	}
	return dirs
}

// checkItems verifies the inventory once after the start, so that the pages need not wait
// for the night to report damage.
func (n *Node) checkItems(ctx context.Context) error {
	problems, err := n.Store().CheckItems(ctx)
	switch {
	case err != nil && ctx.Err() == nil:
		n.log.Warn("the stored items were not verified", "error", err)
	case len(problems) > 0:
		n.log.Error("stored items are damaged or missing", "items", problems.Error())
		n.Store().Notify()
	}
	return nil
}
