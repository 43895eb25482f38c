package matching

import (
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/replication/nation"
	"tramxa/replication/province/movers"
	"tramxa/replication/province/pgfeed"
)

// A row is a result row that is read from left to right. NULL reads as the zero value. An invalid value
// sets err, because a zero would pass for "unknown" or "none" and change the totals unnoticed.
type row struct {
	values [][]byte
	read   int             // number of columns read so far
	err    error           // for the first invalid value; it omits the value, which may be personal data
	owner  journal.Station // key of the book that the values are from, or 0; fixed once err is set
}

var errInvalid = errors.New("invalid value")

// key reads the key of the book that the following values are from.
func (r *row) key() journal.Station {
	key := r.book()
	if r.err == nil {
		r.owner = key
	}
	return key
}

func (r *row) text() string {
	r.read++
	return string(r.values[r.read-1])
}

// parseNext reads the next column with parse, unless it is NULL.
func parseNext[T any](r *row, what string, parse func(string) (T, error)) (v T) {
	if r.values[r.read] == nil {
		r.read++
		return v
	}
	v, err := parse(r.text())
	if err != nil && r.err == nil {
		r.err = fmt.Errorf("%w: column %d is not a valid %s", errInvalid, r.read, what)
	}
	return v
}

func (r *row) int64() int64 {
	return parseNext(r, "number", func(s string) (int64, error) { return strconv.ParseInt(s, 10, 64) })
}

// uint reads a number that must fit in the given number of bits.
func (r *row) uint(bits int) uint64 {
	return parseNext(r, "code", func(s string) (uint64, error) { return strconv.ParseUint(s, 10, bits) })
}

func (r *row) int() int                    { return int(r.int64()) }
func (r *row) bool() bool                  { return parseNext(r, "boolean", strconv.ParseBool) }
func (r *row) id() population.ID           { return population.ID(r.int64()) }
func (r *row) code() population.Code       { return population.Code(r.uint(8)) }
func (r *row) unit() uint32                { return uint32(r.uint(32)) }
func (r *row) book() journal.Station       { return journal.Station(r.uint(32)) }
func (r *row) ref() movers.PersonRef       { return movers.PersonRef{Station: r.key(), Person: r.id()} }
func (r *row) digest() []byte              { return parseNext(r, "digest", hex.DecodeString) }
func (r *row) date() population.Date       { return parseNext(r, "date", population.ParseDate) }
func (r *row) cause() population.StayCause { return pgfeed.ParseCause(r.text()) }

// span reads the earliest and the latest day of a date that may be known in part.
func (r *row) span() population.Date {
	d, latest := r.date(), r.date()
	if d.Month != latest.Month {
		d.Month = 0
	}
	if d != latest {
		d.Day = 0
	}
	return d
}

// each calls fn for each row of a query, and fails if fn has read an invalid value. fn must not use the connection.
func (p *pass) each(ctx context.Context, fn func(*row), sql string, args ...any) error {
	var r row
	err := p.conn.Each(ctx, func(values [][]byte) error {
		if r.err == nil {
			r = row{values: values}
			fn(&r)
		}
		return nil // an error would close the connection, and the next attempt might find its locks still held
	}, sql, args...)
	if err != nil || r.err == nil {
		return err
	}
	err = fmt.Errorf("%w, in %.150q", r.err, sql)
	if b := p.country.Books[r.owner]; b != nil {
		p.invalid[b.Province] = fmt.Errorf("station %d: %w", b.Station, err)
	}
	return err
}

// exec runs statements that are formatted as by fmt.Sprintf. The arguments must not contain input.
func (p *pass) exec(ctx context.Context, format string, args ...any) error {
	return p.conn.Run(ctx, fmt.Sprintf(format, args...))
}

// insert adds rows to a table. types lists the types of its columns, separated by spaces.
func (p *pass) insert(ctx context.Context, table, types string, rows [][]any) error {
	if len(rows) == 0 {
		return nil
	}
	var columns []string
	for i, t := range strings.Fields(types) {
		columns = append(columns, fmt.Sprintf("(r->>%d)::%s", i, t))
	}
	text, err := json.Marshal(rows)
	if err == nil {
		_, err = p.conn.Query(ctx, 0, fmt.Sprintf("INSERT INTO %s SELECT %s FROM jsonb_array_elements($1::text::jsonb) r", table, strings.Join(columns, ", ")), string(text))
	}
	return err
}

// table returns the name of a province's table.
func table(province int, name string) string {
	return nation.Schema(fmt.Sprintf("%02d", province)) + "." + name
}

// all returns a subquery for a table of all provinces that take part. It does not read the table's parent,
// which would fail if any worker is down. At least one province must take part.
func (p *pass) all(name string) string {
	var parts []string
	for _, province := range p.read {
		parts = append(parts, "SELECT * FROM "+table(province.number(), name))
	}
	return "(" + strings.Join(parts, " UNION ALL ") + ")"
}
