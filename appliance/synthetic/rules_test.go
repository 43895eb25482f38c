package synthetic_test

import (
	"fmt"
	"testing"

	"github.com/dgraph-io/badger/v4"

	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/rules"
)

// clerk writes entries into a real register with the real rules.
type clerk struct {
	t    testing.TB
	db   *badger.DB
	txn  *badger.Txn
	tx   *register.Tx
	seq  uint64
	seen map[string]int // findings by rule and level
}

func newClerk(t testing.TB) *clerk {
	t.Helper()
	db, err := badger.OpenManaged(badger.DefaultOptions("").WithInMemory(true).WithLogger(nil).WithMetricsEnabled(false).
		WithMemTableSize(8 << 20).WithNumMemtables(2).WithNumCompactors(2).WithBlockCacheSize(8 << 20).WithNumVersionsToKeep(1))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := db.Close(); err != nil {
			t.Error(err)
		}
	})
	c := &clerk{t: t, db: db, seen: make(map[string]int)}
	c.begin()
	return c
}

func (c *clerk) begin() {
	c.txn = c.db.NewTransactionAt(^uint64(0)>>1, true)
	c.tx = register.Begin(c.txn, 1)
}

func (c *clerk) commit() {
	c.t.Helper()
	if err := c.tx.Flush(); err != nil {
		c.t.Fatal(err)
	}
	if err := c.txn.CommitAt(c.seq+1, nil); err != nil {
		c.t.Fatal(err)
	}
	c.db.SetDiscardTs(c.seq + 1) // nobody reads older rows: ten years of them would fill the memory
	c.begin()
}

// write examines an entry on a day, folds it and returns the findings.
func (c *clerk) write(day population.Date, e population.Entry) []rules.Finding {
	c.t.Helper()
	c.seq++
	x := rules.Validate(c.tx.View(), rules.StationDate{Day: day, Trusted: true}, e)
	kind, version, body, err := population.EncodeBody(1, e)
	if err != nil {
		c.t.Fatalf("%v: %v", e.Kind(), err)
	}
	env := journal.Envelope{At: int64(day.Days()) * 86400, Trusted: true, Kind: uint16(kind), Version: version, Actor: 1}
	out, err := c.tx.Apply(1, journal.Record{Seq: journal.Seq(c.seq), Head: env.Append(nil), Body: body})
	if err != nil || out.Reason != register.Folded {
		c.t.Fatalf("%v: %v, %v", e.Kind(), out.Reason, err)
	}
	fs := x.Finish(c.tx.View(), c.seq)
	if err := c.tx.Err(); err != nil {
		c.t.Fatal(err)
	}
	for _, f := range fs {
		c.seen[fmt.Sprintf("%s hard=%v", f.Rule, f.Hard)]++
	}
	if rows, _ := c.tx.Size(); rows > 2000 {
		c.commit()
	}
	return fs
}
