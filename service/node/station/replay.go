package station

import (
	"context"
	"errors"
	"path/filepath"
	"slices"
	"sync"

	"tramxa/appliance/clock"
	"tramxa/appliance/fieldwork/slipentry"
	"tramxa/appliance/journal"
	"tramxa/appliance/lib/ctxtime"
	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/appliance/store"
	"tramxa/localui/stationpages/adminpages"
	"tramxa/service/node/config"
)

// Records that a restored station wrote before it rejoined the hub's history become a branch
// (store.Branch). They are replayed under the same IDs, and those that the rules reject are
// shown to the user.

// branchesFile lists the branches that need no more attention. If it is missing, no branch is
// replayed, because earlier versions left all branches to the user.
const branchesFile = "branches.json"

type branchesDone struct {
	Version int      `json:"version"`
	Done    []string `json:"done"` // folders
}

// PrepareRejoin marks the existing branches as finished, unless that was done before. Call it
// before a station rejoins, so that only the new branch is replayed at the next start.
func PrepareRejoin(o store.Options) error {
	name := filepath.Join(o.Dir, branchesFile)
	if b, err := config.ReadIfExists(name, maxBranchesFile); err != nil || b != nil {
		return err
	}
	older, err := store.Branches(o)
	if err != nil {
		return err
	}
	f := branchesDone{Version: 1, Done: []string{}}
	for _, b := range older {
		f.Done = append(f.Done, filepath.Base(b.Folder))
	}
	return f.write(name)
}

const maxBranchesFile = 1 << 20

func (f branchesDone) write(name string) error {
	b, err := store.EncodeJSON(f)
	if err != nil {
		return err
	}
	return vfs.WriteFileAtomic(vfs.OS, name, b, 0o600)
}

// branchReplayer replays a running station's branches and tracks the entries that need manual
// attention.
type branchReplayer struct {
	n *Node

	mu   sync.Mutex
	open []string // branch folders with such entries
	list []adminpages.Leftover
}

// List returns the entries that could not be replayed.
func (l *branchReplayer) List() []adminpages.Leftover {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.list
}

// Done marks all remaining entries as handled.
func (l *branchReplayer) Done() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if err := l.finish(l.open); err != nil {
		return err
	}
	l.open, l.list = nil, nil
	l.n.Store().Notify()
	return nil
}

func (l *branchReplayer) file() string { return filepath.Join(l.n.Dir, branchesFile) }

// finished reads branchesFile. A damaged file counts as empty.
func (l *branchReplayer) finished() (f branchesDone, there bool, err error) {
	b, err := config.ReadIfExists(l.file(), maxBranchesFile)
	if err != nil || b == nil {
		return f, false, err
	}
	if store.DecodeJSON(b, &f) != nil {
		f = branchesDone{}
	}
	return f, true, nil
}

func (l *branchReplayer) finish(folders []string) error {
	f, _, err := l.finished()
	if err != nil || len(folders) == 0 {
		return err
	}
	return branchesDone{Version: 1, Done: append(f.Done, folders...)}.write(l.file())
}

// reopen marks a branch as unfinished, so that replayAll replays it and lists its remaining entries.
func (l *branchReplayer) reopen(folder string) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	f, _, err := l.finished()
	if err != nil || !slices.Contains(f.Done, folder) {
		return err
	}
	f.Done = slices.DeleteFunc(f.Done, func(done string) bool { return done == folder })
	return f.write(l.file())
}

// run replays all unfinished branches, retrying until it succeeds or ctx is done.
func (l *branchReplayer) run(ctx context.Context) error {
	for ctx.Err() == nil {
		_, err := l.replayAll(ctx)
		if err == nil {
			return nil
		}
		l.n.log.Warn("cannot replay the records written before the rejoin yet", "error", err, "again", fetchRetry)
		ctxtime.Sleep(ctx, fetchRetry)
	}
	return nil
}

type replayResult struct {
	recorded int // by this replay
	present  int // in the book before this replay
	left     []adminpages.Leftover
}

// replayAll replays the unfinished branches and returns the results by folder name.
func (l *branchReplayer) replayAll(ctx context.Context) (map[string]replayResult, error) {
	finished, some, err := l.finished()
	if err != nil || !some {
		return nil, err
	}
	o := store.Options{Dir: l.n.Dir, KeyFile: l.n.Config.Key, Log: l.n.log.For("station", l.n.Dir)}
	branches, err := store.Branches(o)
	if err != nil {
		return nil, err
	}
	results := map[string]replayResult{}
	var open, whole []string
	var left []adminpages.Leftover
	for _, b := range branches {
		name := filepath.Base(b.Folder)
		if b.Lane != journal.LaneRegister || slices.Contains(finished.Done, name) {
			continue
		}
		res, err := l.replayBranch(ctx, o, b)
		if err != nil {
			return nil, err
		}
		results[name] = res
		if len(res.left) == 0 {
			whole = append(whole, name)
			continue
		}
		open, left = append(open, name), append(left, res.left...)
	}
	l.mu.Lock()
	l.open, l.list = open, left
	l.mu.Unlock()
	l.n.Store().Notify()
	return results, l.finish(whole)
}

func (l *branchReplayer) replayBranch(ctx context.Context, o store.Options, b store.Branch) (res replayResult, err error) {
	again := l.n.Registrar().NewReplayer(b.From - 1)
	var cmd []registrar.OrphanedEntry
	imports := newBranchImports(uint64(b.From))
	slips := map[uint64]bool{} // operations that approved a slip
	record := func() error {
		if len(cmd) == 0 {
			return nil
		}
		a, err := again.Record(ctx, cmd)
		switch {
		case errors.Is(err, registrar.ErrBadCommand), errors.Is(err, registrar.ErrForbidden):
		case err != nil:
			return err
		case a.Status == registrar.StatusRecorded:
			if a.Repeat {
				res.present++
			} else {
				res.recorded++
			}
			cmd = nil
			return nil
		}
		env := cmd[0].Envelope
		begun, begins := cmd[0].Entry.(population.OperationBegun)
		switch {
		case begins && begun.What == slipentry.Operation:
			slips[cmd[0].Seq] = true
			if err := l.n.reopenSlip(ctx, cmd[0].Seq, begun, env.Actor); err != nil {
				return err
			}
		case begins && begun.What == importOperation:
			imports.files[cmd[0].Seq] = begun.Source
		case cmd[0].Entry.Kind() != population.KindOperationEnded:
			left := adminpages.Leftover{At: clock.RecordTime(env.At, env.Offset), Unsure: !env.Trusted, Actor: env.Actor, Entry: cmd[0].Entry, Why: a.Findings, Slip: slips[uint64(env.Op)]}
			present := false
			err := l.n.View(ctx, func(v *register.View) error {
				left.File, left.Imported = imports.file(v, uint64(env.Op))
				left.Area = imports.areaNumber(v, left.Entry)
				present = left.Imported && !slices.ContainsFunc(cmd, func(o registrar.OrphanedEntry) bool { return !imports.inBook(v, o.Entry) })
				return v.Err()
			})
			if err != nil {
				return err
			}
			if present {
				res.present++
			} else {
				res.left = append(res.left, left)
			}
		}
		cmd = nil
		return nil
	}
	mint := population.Mint(l.n.Store().Origin().Mint)
	err = store.ReadBranch(ctx, o, b, func(r journal.Record) error {
		old := registrar.OrphanedEntry{Seq: uint64(r.Seq)}
		env, err := r.Envelope()
		if err != nil {
			return err
		}
		old.Envelope = env
		if old.Entry, err = population.DecodeBody(mint, population.Kind(env.Kind), env.Version, r.Body); err != nil {
			return err
		}
		if len(cmd) > 0 && (env.DeviceSeq == 0 || env.Device != cmd[0].Envelope.Device || env.DeviceSeq != cmd[0].Envelope.DeviceSeq) {
			if err := record(); err != nil {
				return err
			}
		}
		if a, ok := old.Entry.(population.AreaDefined); ok {
			imports.areas[a.ID] = a.Number
		}
		cmd = append(cmd, old)
		return nil
	})
	if err == nil {
		err = record()
	}
	if err == nil {
		l.n.log.Info("replayed the records written before the rejoin", "commands", res.recorded+res.present, "left", len(res.left))
	}
	return res, err
}
