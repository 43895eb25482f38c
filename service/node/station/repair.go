package station

import (
	"context"
	"errors"
	"io"
	"net/http"
	"path/filepath"

	"tramxa/appliance/recovery/backups"
	"tramxa/service/node/cliout"
	"tramxa/service/node/diagnosis"
	"tramxa/service/node/stationbackup"
	"tramxa/service/node/uplink"
)

// RepairItems restores damaged and missing items from the given backups, then from the
// station's own nightly backups, and finally from the hub.
func (n *Node) RepairItems(ctx context.Context, list []backups.Backup) ([]backups.RepairResult, error) {
	var places []backups.Target
	if n.Maintenance != nil {
		places = n.Maintenance.targets()
	} else {
		installed := backups.Target{Dir: filepath.Join(filepath.Dir(n.Dir), "backups")}
		places = append([]backups.Target{installed}, stationbackup.Targets(n.Config, "", n.log)...)
	}
	done, err := stationbackup.Repair(ctx, n.Store(), list, places, n.log)
	if err != nil {
		return done, err
	}
	return n.RepairFromHub(ctx, done), nil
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

// FetchFiles downloads the files of the stopped station in dir from the hub. If it fails, the
// station fetches them when it next runs.
func FetchFiles(ctx context.Context, dir string, log cliout.Logger) (r uplink.RestoredFiles) {
	n, err := Open(ctx, dir, log, nil)
	if err == nil {
		r, err = n.RestoreFiles(ctx)
		err = errors.Join(err, n.Close())
	}
	r.SetProblem(err)
	return r
}

func (n *Node) handleVerify(w http.ResponseWriter, r *http.Request) error {
	d, err := diagnosis.Verify(r.Context(), n.Store())
	if err != nil {
		return err
	}
	return cliout.WriteJSON(w, d)
}

func (n *Node) writeBundle(_ context.Context, w io.Writer) error {
	return diagnosis.WriteBundle(w, n.Dir, n.recent, diagnosis.Part{Name: "status.json", Value: n.Summary()}, diagnosis.Part{Name: "care.json", Value: n.Maintenance.report()})
}
