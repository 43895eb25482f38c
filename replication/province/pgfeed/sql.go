package pgfeed

import (
	"context"
	"errors"
	"fmt"
)

// The feed uses only pgconn, with text values, because pgx's types would add 3 MB to the binary.

var errResult = errors.New("unexpected query result from the database")

// query runs one statement and returns its rows, which must have the given number of columns.
// NULL is returned as "".
func (db *database) query(ctx context.Context, columns int, sql string, args ...any) (rows [][]string, err error) {
	var values [][]byte
	for _, a := range args {
		values = append(values, fmt.Append([]byte{}, a))
	}
	result := db.conn.ExecParams(ctx, sql, values, nil, nil, nil)
	for result.NextRow() {
		if len(result.Values()) != columns {
			db.close()
			return nil, errResult
		}
		var row []string
		for _, v := range result.Values() {
			row = append(row, string(v))
		}
		rows = append(rows, row)
	}
	_, err = result.Close()
	return rows, err
}

// exec runs statements without parameters. Outside a transaction they run as a single one.
func (db *database) exec(ctx context.Context, sql string) error {
	return db.conn.Exec(ctx, sql).Close()
}

func (db *database) transact(ctx context.Context, fn func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	if err := db.exec(ctx, "BEGIN"); err != nil {
		return err
	}
	if err := fn(ctx); err != nil {
		if db.exec(ctx, "ROLLBACK") != nil {
			db.close() // closing also rolls back
		}
		return err
	}
	return db.exec(ctx, "COMMIT")
}
