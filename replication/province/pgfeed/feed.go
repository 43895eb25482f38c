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

// Feed is the feed of one node. Passes may run at the same time, also on several nodes:
// the database lets them take turns.
type Feed struct {
	Hub *hub.Hub
	Pin identity.Pin // of the hub's authority, which a restored hub keeps
	Now func() time.Time
}

// Fed is what a pass did.
type Fed struct {
	Stations int   `json:"stations"`
	Changed  int   `json:"changed"` // of them, those whose rows were written
	Anew     int   `json:"anew"`    // of these, those whose rows in the database were of no use
	Removed  int   `json:"removed"` // stations that the database had and the hub has not
	Rows     int64 `json:"rows"`    // written
}

// pass goes once through all stations.
type pass struct {
	Feed
	db    *database
	roll  roll
	month population.Period // the last that is over: tallies that moved with each person who comes would tell of her
}

// begin takes the province's lock first and catches up then. So this node has all that an
// earlier pass saw, and a cursor that it does not know is of a history that the hub has lost.
func (f Feed) begin(ctx context.Context, t Target, claim bool) (*pass, error) {
	db, err := open(ctx, t, f.Pin.String(), claim)
	if err != nil {
		return nil, err
	}
	p := &pass{Feed: f, db: db, month: population.PeriodOf(population.DateOf(f.Now().In(clock.Country))).Prev()}
	if err = f.Hub.Current(ctx); err == nil {
		err = f.Hub.View(func(v *fsm.View) (err error) {
			p.roll, err = rollOf(v, t.Province)
			return err
		})
	}
	if err != nil {
		db.close()
		return nil, err
	}
	return p, nil
}

// Pass brings the database to hold at least what the hub had when it was called. With anew
// it writes every station again. After an error each station stands at some cursor, whole.
func (f Feed) Pass(ctx context.Context, t Target, anew bool) (Fed, error) {
	p, err := f.begin(ctx, t, true)
	if err != nil {
		return Fed{}, err
	}
	defer p.db.close()
	fed := Fed{Stations: len(p.roll.numbers), Removed: len(p.roll.lacks(p.db.cursors))}
	for _, s := range p.roll.numbers {
		err := p.station(ctx, s, anew, &fed)
		if errors.Is(err, errCounts) { // somebody has changed rows there
			err = p.station(ctx, s, true, &fed)
		}
		if err != nil {
			return fed, fmt.Errorf("station %d: %w", s, err)
		}
	}
	return fed, p.db.finish(ctx, p.roll, f.Now())
}

// station feeds one station. It holds no view while it waits for the database.
func (p *pass) station(ctx context.Context, s journal.Station, anew bool, fed *Fed) error {
	var out *parcel
	err := p.Hub.View(func(v *fsm.View) error {
		to, after, err := p.place(v, s)
		if err != nil || to == p.db.cursors[s] && !anew {
			return err
		}
		if anew {
			after = 0
		}
		if out, err = pack(v.Register(s), p.db.province, after, p.month); err == nil {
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
		fed.Anew++
	}
	for _, sheet := range out.sheets {
		fed.Rows += sheet.sent
	}
	return nil
}

// place returns where the hub stands with a station, and the sequence up to which the
// database has the same: 0 when its cursor is not on the hub's chain, or of another fold.
func (p *pass) place(v *fsm.View, s journal.Station) (to cursor, common uint64, err error) {
	row, _, err1 := v.Station(s)
	fold, err2 := v.Fold()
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

// Count is one number as the hub and the database have it.
type Count struct {
	Of       string `json:"of"` // the rows of a table; "present" persons; "tallied", the sum of the tallies
	Hub      int64  `json:"hub"`
	Database int64  `json:"database"`
}

// Checked is the hub beside the database.
type Checked struct {
	Equal  bool              `json:"equal"`
	Counts []Count           `json:"counts"`
	Behind []journal.Station `json:"behind"` // the next pass has something to do for them
	Differ []journal.Station `json:"differ"` // the cursor is right and the counts are not
}

// Check counts every station's rows on both sides. It changes nothing.
func (f Feed) Check(ctx context.Context, t Target) (Checked, error) {
	p, err := f.begin(ctx, t, false)
	if err != nil {
		return Checked{}, err
	}
	defer p.db.close()
	c := Checked{Counts: []Count{}, Behind: append([]journal.Station{}, p.roll.lacks(p.db.cursors)...), Differ: []journal.Station{}}
	for _, s := range p.roll.numbers {
		if err := p.check(ctx, s, &c); err != nil {
			return c, fmt.Errorf("station %d: %w", s, err)
		}
	}
	c.Equal = len(c.Behind)+len(c.Differ) == 0
	return c, nil
}

func (p *pass) check(ctx context.Context, s journal.Station, c *Checked) error {
	var has *parcel
	var to cursor
	err := p.Hub.View(func(v *fsm.View) (err error) {
		if to, _, err = p.place(v, s); err == nil {
			has, err = pack(v.Register(s), p.db.province, uint64(to.seq), p.month)
		}
		return err
	})
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	counts, err := p.db.count(ctx, has)
	if err != nil {
		return err
	}
	if to != p.db.cursors[s] {
		c.Behind = append(c.Behind, s)
	} else if slices.ContainsFunc(counts, func(n Count) bool { return n.Hub != n.Database }) {
		c.Differ = append(c.Differ, s)
	}
	for i, before := range c.Counts {
		counts[i].Hub += before.Hub
		counts[i].Database += before.Database
	}
	c.Counts = counts
	return nil
}
