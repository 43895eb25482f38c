package pgfeed

import (
	"cmp"
	"context"
	_ "embed"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/hint"
)

//go:embed schema.sql
var commonSchema string

const (
	format = 1
	// locks is the first key of this program's PostgreSQL advisory locks. The second is the
	// province, or 0 for creating tables.
	locks = 0x74786664
	// stepTimeout bounds each step of a pass, in case the server hangs.
	stepTimeout = 20 * time.Minute
)

// ErrClaimed means that another hub, or a newer release, already writes this province to the database.
var ErrClaimed = errors.New("the province is already claimed in the database")

func schemaOf(province int) string { return fmt.Sprintf("tramxa_%02d", province) }

// Schema returns idempotent SQL that creates the shared tables and one province's partitions.
// The partitions have their own schema, the only one in which a hub needs privileges.
func Schema(province int) (string, error) {
	var sql strings.Builder
	fmt.Fprintf(&sql, "%s\nCREATE SCHEMA IF NOT EXISTS %s;\n", commonSchema, schemaOf(province))
	for _, t := range append([]table{{name: "source"}, {name: "cursor"}, stations, units}, ofBook[:]...) {
		fmt.Fprintf(&sql, "CREATE TABLE IF NOT EXISTS %s.%s PARTITION OF tramxa.%[2]s FOR VALUES IN (%d);\n", schemaOf(province), t.name, province)
	}
	return sql.String(), validProvince(province)
}

// cursor identifies the hub state that a station's rows reflect. The zero cursor means no rows.
type cursor struct {
	seq     int64
	chain   string
	fold    int
	tallied string
}

// database is a connection that holds a province's advisory lock until it is closed.
type database struct {
	conn     *pgconn.PgConn
	province int
	cursors  map[journal.Station]cursor
}

// open connects to PostgreSQL, waits for the province's lock and reads how far each station is synced.
// If claim is set, it creates the province's tables if needed and records this hub as their writer.
func open(ctx context.Context, t Target, hub string, claim bool) (_ *database, err error) {
	config, err := t.config()
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	db := &database{province: t.Province, cursors: make(map[journal.Station]cursor)}
	if db.conn, err = pgconn.ConnectConfig(ctx, config); err != nil {
		return nil, err
	}
	if _, err = db.query(ctx, 1, "SELECT pg_advisory_lock($1, $2)", locks, t.Province); err == nil {
		err = db.prepare(ctx, hub, claim)
	}
	if err == nil {
		err = db.readCursors(ctx)
	}
	if err != nil {
		db.close()
		return nil, err
	}
	return db, nil
}

func (db *database) close() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	_ = db.conn.Close(ctx) // all changes are already committed
}

func (db *database) prepare(ctx context.Context, hub string, claim bool) error {
	rows, err := db.query(ctx, 1, "SELECT 1 WHERE to_regclass('source') IS NOT NULL")
	if err != nil {
		return err
	}
	made := len(rows) > 0
	if !made && !claim {
		return fmt.Errorf("the database has no tables for province %d yet", db.province)
	}
	if !made {
		sql, _ := Schema(db.province) // the code is valid
		if err := db.exec(ctx, fmt.Sprintf("SELECT pg_advisory_xact_lock(%d, 0);\n%s", locks, sql)); err != nil {
			return fmt.Errorf("create the tables (the database owner can use 'tramxa hub feed schema'): %w", err)
		}
	}
	return db.checkOwner(ctx, hub, claim)
}

// checkOwner verifies that the province's tables were not written by another hub or in another format.
func (db *database) checkOwner(ctx context.Context, hub string, claim bool) error {
	rows, err := db.query(ctx, 2, "SELECT format, hub FROM source")
	switch {
	case err != nil, len(rows) == 0 && !claim:
	case len(rows) == 0:
		_, err = db.query(ctx, 0, "INSERT INTO source (province, format, hub) VALUES ($1, $2, $3)", db.province, format, hub)
	case rows[0][0] != strconv.Itoa(format):
		return hint.Wrap(fmt.Errorf("%w: the tables have format %s, but this program writes %d", ErrClaimed, rows[0][0], format), "update tramxa")
	case rows[0][1] != hub:
		return hint.Wrap(fmt.Errorf("%w: the hub %s feeds province %d",
			ErrClaimed, rows[0][1], db.province), fmt.Sprintf("check the code, or, if this hub takes its place, run DELETE FROM %s.source there", schemaOf(db.province)))
	}
	return err
}

func (db *database) readCursors(ctx context.Context) error {
	rows, err := db.query(ctx, 5, "SELECT station, seq, fold, chain, tallied FROM cursor")
	for _, row := range rows {
		var station uint32
		c := cursor{chain: row[3], tallied: row[4]}
		if _, err := fmt.Sscan(strings.Join(row[:3], " "), &station, &c.seq, &c.fold); err != nil {
			return fmt.Errorf("read a station's sync position: %w", err)
		}
		db.cursors[journal.Station(station)] = c
	}
	return err
}

var errCounts = errors.New("row counts differ between the database and the hub")

// apply writes a station's changed rows and its new sync position in one transaction.
func (db *database) apply(ctx context.Context, p *update) error {
	return db.transact(ctx, func(ctx context.Context) error {
		if err := db.advanceCursor(ctx, p); err != nil {
			return err
		}
		for _, s := range p.sheets {
			if err := db.replace(ctx, p.station, s); err != nil {
				return fmt.Errorf("table %s: %w", s.name, err)
			}
		}
		counts, err := db.count(ctx, p)
		for _, c := range counts {
			if c.Hub != c.Database {
				return fmt.Errorf("%w: the database counts %d and the hub %d for %s", errCounts, c.Database, c.Hub, c.Of)
			}
		}
		return err
	})
}

// advanceCursor stores a station's new sync position, unless it has changed since it was read.
func (db *database) advanceCursor(ctx context.Context, p *update) error {
	was := db.cursors[p.station]
	moved, err := db.query(ctx, 1, `INSERT INTO cursor AS c (province, station, seq, chain, fold, tallied) VALUES ($1, $2, $3, $4, $5, $6)
		ON CONFLICT (province, station) DO UPDATE SET seq = $3, chain = $4, fold = $5, tallied = $6 WHERE c.seq = $7 AND c.chain = $8 RETURNING 1`,
		db.province, int(p.station), p.to.seq, p.to.chain, p.to.fold, p.to.tallied, was.seq, was.chain)
	if err == nil && len(moved) != 1 {
		err = errors.New("the station's sync position was changed concurrently")
	}
	return err
}

const ofStation = " WHERE province = $1 AND station = $2"

func (db *database) replace(ctx context.Context, station journal.Station, s *copyData) error {
	sql, args := "DELETE FROM "+s.name+ofStation, []any{db.province, int(station)}
	if s.only != nil {
		sql, args = sql+" AND "+s.key()+" = ANY($3)", append(args, s.keys())
	}
	if _, err := db.query(ctx, 0, sql, args...); err != nil {
		return err
	}
	return db.copyIn(ctx, s, "province, station")
}

func (db *database) copyIn(ctx context.Context, s *copyData, leading string) error {
	if s.sent == 0 {
		return nil
	}
	_, err := db.conn.CopyFrom(ctx, s.reader(), fmt.Sprintf("COPY %s (%s, %s) FROM STDIN", s.name, leading, s.columns))
	return err
}

// count returns a station's row counts in the database and on the hub.
func (db *database) count(ctx context.Context, p *update) ([]CountComparison, error) {
	counts := []CountComparison{{Of: "present", Hub: p.present}, {Of: "tallied", Hub: p.tallied}}
	sql := "SELECT (SELECT count(*) FROM person" + ofStation + " AND present), (SELECT coalesce(sum(n), 0) FROM tally" + ofStation + ")"
	for _, s := range p.sheets {
		counts = append(counts, CountComparison{Of: s.name, Hub: s.all})
		sql += ", (SELECT count(*) FROM " + s.name + ofStation + ")"
	}
	rows, err := db.query(ctx, len(counts), sql, db.province, int(p.station))
	if err != nil || len(rows) != 1 {
		return nil, cmp.Or(err, errResult)
	}
	for i, n := range rows[0] {
		if counts[i].Database, err = strconv.ParseInt(n, 10, 64); err != nil {
			return nil, err
		}
	}
	return counts, nil
}

// finish rewrites the station and unit tables in one transaction, so that a station and its
// successor never both count. It deletes the rows of stations that the hub lacks.
func (db *database) finish(ctx context.Context, r stationList, now time.Time) error {
	return db.transact(ctx, func(ctx context.Context) error {
		sql := fmt.Sprintf("DELETE FROM station; DELETE FROM unit; UPDATE source SET fed_at = to_timestamp(%d);", now.Unix())
		for _, station := range r.lacks(db.cursors) {
			for _, t := range append([]table{{name: "cursor"}}, ofBook[:]...) {
				sql += fmt.Sprintf("DELETE FROM %s WHERE province = %d AND station = %d;", t.name, db.province, station)
			}
		}
		if err := db.exec(ctx, sql); err != nil {
			return err
		}
		if err := db.copyIn(ctx, r.stations, "province"); err != nil {
			return err
		}
		return db.copyIn(ctx, r.units, "province")
	})
}
