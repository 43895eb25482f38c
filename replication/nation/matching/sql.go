package matching

import (
	"context"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"

	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/replication/nation"
	"tramxa/replication/province/movers"
)

// A row is a result row that is read from left to right. NULL and invalid values read as zero values.
type row [][]byte

func (r *row) text() string {
	v := (*r)[0]
	*r = (*r)[1:]
	return string(v)
}

func (r *row) int64() int64 {
	n, _ := strconv.ParseInt(r.text(), 10, 64)
	return n
}

func (r *row) int() int              { return int(r.int64()) }
func (r *row) bool() bool            { return r.text() == "t" }
func (r *row) id() population.ID     { return population.ID(r.int64()) }
func (r *row) code() population.Code { return population.Code(r.int64()) }
func (r *row) book() journal.Station { return journal.Station(r.int64()) }
func (r *row) ref() movers.PersonRef { return movers.PersonRef{Station: r.book(), Person: r.id()} }

func (r *row) digest() []byte {
	b, _ := hex.DecodeString(r.text())
	return b
}

func (r *row) date() population.Date {
	d, _ := population.ParseDate(r.text())
	return d
}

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

// each calls fn for each row of a query. fn must not use the connection.
func (p *pass) each(ctx context.Context, fn func(*row), sql string, args ...any) error {
	return p.conn.Each(ctx, func(values [][]byte) error {
		r := row(values)
		fn(&r)
		return nil
	}, sql, args...)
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
