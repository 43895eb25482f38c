package pgfeed

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"time"

	"tramxa/appliance/clock"
	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
	"tramxa/replication/identity"
)

// Feed replicates the registers from one hub node. Syncs may run concurrently, even on several
// nodes; an advisory lock serializes them.
type Feed struct {
	Hub *hub.Hub
	Pin identity.Pin // of the hub's CA; identifies the hub, also after a restore
	Now func() time.Time
}

// SyncResult reports what a sync did.
type SyncResult struct {
	Stations int   `json:"stations"`
	Changed  int   `json:"changed"` // stations whose rows were written
	Rebuilt  int   `json:"anew"`    // changed stations whose existing rows were all replaced
	Removed  int   `json:"removed"` // stations deleted because the hub lacks them
	Rows     int64 `json:"rows"`    // written
}

// A pass is one sync or check of all stations against the database.
type pass struct {
	Feed
	db    *database
	roll  stationList
	month population.Period // last complete month; live tallies would reveal data about each new person
}

// begin starts a sync: it takes the province's lock and then catches up with the raft leader. So this
// node has all records that an earlier sync saw, and an unknown sync position must come from records
// that the hub has lost.
func (f Feed) begin(ctx context.Context, t Target, claim bool) (*pass, error) {
	db, err := open(ctx, t, f.Pin.String(), claim)
	if err != nil {
		return nil, err
	}
	p := &pass{Feed: f, db: db, month: population.PeriodOf(population.DateOf(f.Now().In(clock.Country))).Prev()}
	if err = f.Hub.SyncWithLeader(ctx); err == nil {
		err = f.Hub.View(func(v *fsm.View) (err error) {
			p.roll, err = readStationList(v, t.Province)
			return err
		})
	}
	if err != nil {
		db.close()
		return nil, err
	}
	return p, nil
}

// Sync brings the database up to at least the hub's state at the time of the call. If rebuild is set,
// it rewrites every station. After an error, each station's rows still match its stored sync position.
func (f Feed) Sync(ctx context.Context, t Target, rebuild bool) (SyncResult, error) {
	p, err := f.begin(ctx, t, true)
	if err != nil {
		return SyncResult{}, err
	}
	defer p.db.close()
	fed := SyncResult{Stations: len(p.roll.numbers), Removed: len(p.roll.lacks(p.db.cursors))}
	for _, s := range p.roll.numbers {
		err := p.station(ctx, s, rebuild, &fed)
		if errors.Is(err, errCounts) { // the rows were modified outside the feed
			err = p.station(ctx, s, true, &fed)
		}
		if err != nil {
			return fed, fmt.Errorf("station %d: %w", s, err)
		}
	}
	return fed, p.db.finish(ctx, p.roll, f.Now())
}

// station syncs one station. It holds no hub view while it waits for the database.
func (p *pass) station(ctx context.Context, s journal.Station, rebuild bool, fed *SyncResult) error {
	var out *update
	err := p.Hub.View(func(v *fsm.View) error {
		to, after, err := p.place(v, s)
		if err != nil || to == p.db.cursors[s] && !rebuild {
			return err
		}
		if rebuild {
			after = 0
		}
		if out, err = buildUpdate(v.Register(s), p.db.province, after, p.month); err == nil {
			out.to = to
		}
		return err
	})
	if err != nil || out == nil {
		return err
	}
	if err := p.db.apply(ctx, out); err != nil {
		return err
	}
	if fed.Changed++; out.whole && p.db.cursors[s].seq > 0 {
		fed.Rebuilt++
	}
	for _, sheet := range out.sheets {
		fed.Rows += sheet.sent
	}
	return nil
}

// place returns the sync position that a station should reach, and the sequence up to which the
// database already agrees with the hub. common is 0 if the stored position has another chain hash or
// data level.
func (p *pass) place(v *fsm.View, s journal.Station) (to cursor, common uint64, err error) {
	row, _, err1 := v.Station(s)
	fold, err2 := v.FoldVersion()
	mark, was := row.Lane[journal.LaneRegister], p.db.cursors[s]
	to = cursor{int64(mark.Seq), hex.EncodeToString(mark.Hash[:]), int(fold), p.month.String()}
	if err = errors.Join(err1, err2); err != nil || was.seq <= 0 || was.seq > to.seq || was.fold != to.fold {
		return to, 0, err
	}
	hash, err := v.HashAt(s, row.Epoch, journal.LaneRegister, journal.Seq(was.seq))
	if hex.EncodeToString(hash[:]) == was.chain {
		common = uint64(was.seq)
	}
	return to, common, err
}

// A CountComparison holds one row count or total as the hub and as the database have it.
type CountComparison struct {
	Of       string `json:"of"` // a table name, "present" (current residents) or "tallied" (sum of the tallies)
	Hub      int64  `json:"hub"`
	Database int64  `json:"database"`
}

// CheckResult is the result of comparing the database with the hub.
type CheckResult struct {
	Equal  bool              `json:"equal"`
	Counts []CountComparison `json:"counts"`
	Behind []journal.Station `json:"behind"` // stations that the next sync will update
	Differ []journal.Station `json:"differ"` // stations whose cursor is current but whose counts differ
}

// Check compares every station's row counts in the database with the hub's. It changes nothing.
func (f Feed) Check(ctx context.Context, t Target) (CheckResult, error) {
	p, err := f.begin(ctx, t, false)
	if err != nil {
		return CheckResult{}, err
	}
	defer p.db.close()
	c := CheckResult{Counts: []CountComparison{}, Behind: append([]journal.Station{}, p.roll.lacks(p.db.cursors)...), Differ: []journal.Station{}}
	for _, s := range p.roll.numbers {
		if err := p.check(ctx, s, &c); err != nil {
			return c, fmt.Errorf("station %d: %w", s, err)
		}
	}
	c.Equal = len(c.Behind)+len(c.Differ) == 0
	return c, nil
}

func (p *pass) check(ctx context.Context, s journal.Station, c *CheckResult) error {
	var has *update
	var to cursor
	err := p.Hub.View(func(v *fsm.View) (err error) {
		if to, _, err = p.place(v, s); err == nil {
			has, err = buildUpdate(v.Register(s), p.db.province, uint64(to.seq), p.month)
		}
		return err
	})
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	counts, err := p.db.count(ctx, has)
	if err != nil {
		return err
	}
	if to != p.db.cursors[s] {
		c.Behind = append(c.Behind, s)
	} else if slices.ContainsFunc(counts, func(n CountComparison) bool { return n.Hub != n.Database }) {
		c.Differ = append(c.Differ, s)
	}
	for i, before := range c.Counts {
		counts[i].Hub += before.Hub
		counts[i].Database += before.Database
	}
	c.Counts = counts
	return nil
}
