package pgfeed

import (
	"context"
	"errors"
	"fmt"
)

// The feed speaks through pgconn alone, with values as text: pgx's types would add 3 MB to the program.

var errAnswer = errors.New("the database answers what it was not asked")

// query runs one statement and returns its rows, each of so many columns. NULL is the empty text.
func (db *database) query(ctx context.Context, columns int, sql string, args ...any) (rows [][]string, err error) {
	var values [][]byte
	for _, a := range args {
		values = append(values, fmt.Append([]byte{}, a))
	}
	result := db.conn.ExecParams(ctx, sql, values, nil, nil, nil)
	for result.NextRow() {
		if len(result.Values()) != columns {
			db.close()
			return nil, errAnswer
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

// exec runs statements that have no parameters. Outside a transaction they are one.
func (db *database) exec(ctx context.Context, sql string) error {
	return db.conn.Exec(ctx, sql).Close()
}

// transact runs fn, which uses the connection, in one transaction.
func (db *database) transact(ctx context.Context, fn func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	if err := db.exec(ctx, "BEGIN"); err != nil {
		return err
	}
	if err := fn(ctx); err != nil {
		if db.exec(ctx, "ROLLBACK") != nil {
			db.close() // that takes it back too
		}
		return err
	}
	return db.exec(ctx, "COMMIT")
}
