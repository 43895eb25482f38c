package pgfeed

import (
	"context"
	"fmt"
)

func (db *database) query(ctx context.Context, columns int, sql string, args ...any) ([][]string, error) {
	return db.conn.Query(ctx, columns, sql, args...)
}

func (db *database) exec(ctx context.Context, sql string) error { return db.conn.Run(ctx, sql) }

// begin starts a transaction. Its arguments are the province's schema and the idle timeout in
// milliseconds, which releases the locks of a crashed node. Sequential scans are off because the
// statistics are outdated during a first sync, and a plan might read the whole province for each station.
const begin = `BEGIN ISOLATION LEVEL READ COMMITTED;
SET LOCAL search_path = %s; SET LOCAL idle_in_transaction_session_timeout = %d; SET LOCAL enable_seqscan = off; SET LOCAL jit = off;`

// transact runs fn in a transaction that holds the province's lock and excludes changes of the schema.
func (db *database) transact(ctx context.Context, fn func(context.Context) error) error {
	return db.transactWith(ctx, fmt.Sprintf("SELECT pg_advisory_xact_lock_shared(%d, 0); SELECT pg_advisory_xact_lock(%[1]d, %d)", locks, db.province), fn)
}

// transactWith runs the statements in first and then fn in one transaction. Every statement of the feed
// runs in one and leaves no session state, because a pooler may run the next on another connection.
func (db *database) transactWith(ctx context.Context, first string, fn func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	return db.conn.Transact(ctx, fmt.Sprintf(begin, schemaOf(db.province), stepTimeout.Milliseconds()/2)+first, func() error { return fn(ctx) })
}
