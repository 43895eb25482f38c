// Package nation keeps the national level's state in PostgreSQL.
//
// Each province's hub feeds the schema tramxa_NN (see package pgfeed) with a role that has no other
// privileges. A province's schema is on the main server or on a worker. In the second case the main
// server has postgres_fdw foreign tables of the same names, so a Store needs only the main server.
// A query over all provinces fails if one worker is down; this package reads each province separately.
//
// Init creates and upgrades the databases. DESIGN.md describes the design.
package nation

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"tramxa/appliance/codelist"
	"tramxa/appliance/lib/hint"
	"tramxa/replication/postgres"
)

// queryTimeout bounds a transaction that a page or command waits for.
const queryTimeout = 10 * time.Second

// A Store is the national database as the node's role sees it. It is safe for concurrent use.
type Store struct {
	DB       *postgres.Pool
	Location string // of the main server, without credentials
}

// Open returns the Store at a URL without connecting.
func Open(url string) (*Store, error) {
	config, err := postgres.Config(url, "tramxa nation")
	if err != nil {
		return nil, err
	}
	_, location := postgres.Describe(url)
	return &Store{DB: postgres.NewPool(config), Location: location}, nil
}

// Close closes the Store's connections.
func (s *Store) Close() { s.DB.Close() }

// transact runs fn in a transaction that is limited to queryTimeout.
func (s *Store) transact(ctx context.Context, fn func(context.Context, *postgres.Conn) error) error {
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	err := s.DB.Transact(ctx, func(c *postgres.Conn) error { return fn(ctx, c) })
	const undefinedTable, undefinedColumn = "42P01", "42703"
	if code := postgres.Code(err); code == undefinedTable || code == undefinedColumn {
		return hint.Wrap(err, "run 'tramxa nation init' again, with all workers")
	}
	return err
}

func (s *Store) query(ctx context.Context, columns int, sql string, args ...any) (rows [][]string, err error) {
	err = s.transact(ctx, func(ctx context.Context, c *postgres.Conn) error {
		rows, err = c.Query(ctx, columns, sql, args...)
		return err
	})
	return rows, err
}

// A Province is a province that has a schema and a role in the national database.
type Province struct {
	Code   string `json:"code"` // two digits
	Name   string `json:"name"`
	Worker string `json:"worker,omitempty"` // the worker's location; "" on the main server
	Key    string `json:"key,omitempty"`    // the pinned key of its summaries

	keySince string // when Key was pinned; sorts by time
}

// Schema returns the name of the schema that holds a province's tables. code must be valid.
func Schema(code string) string { return "tramxa_" + code }

// Provinces returns the provinces in order of their codes.
func (s *Store) Provinces(ctx context.Context) ([]Province, error) {
	rows, err := s.query(ctx, 4, `SELECT to_char(code, 'FM00'), location, key, to_char(key_since AT TIME ZONE 'UTC', 'YYYYMMDDHH24MISSUS')
		FROM tramxa_nation.province LEFT JOIN tramxa_nation.worker ON id = worker ORDER BY code`)
	list := make([]Province, len(rows))
	for i, r := range rows {
		list[i] = Province{Code: r[0], Name: provinceName(r[0]), Worker: r[1], Key: r[2], keySince: r[3]}
	}
	return list, err
}

// provinceName returns a province's name, or its code if the code list lacks it.
func provinceName(code string) string {
	for _, p := range codelist.Provinces() {
		if p.Code == code {
			return p.Name
		}
	}
	return code
}

// ErrInput is wrapped by errors about a user's request.
var ErrInput = errors.New("invalid request")

// ParseCode returns a province's code with two digits.
func ParseCode(text string) (string, error) {
	n, err := strconv.ParseUint(strings.TrimSpace(text), 10, 8)
	if err != nil || n < 1 || n > 99 {
		return "", fmt.Errorf("%w: %.40q is not a province's code, such as 52 or 08", ErrInput, text)
	}
	return fmt.Sprintf("%02d", n), nil
}

// ParseCodes parses a list of provinces' codes that are separated by commas or spaces.
func ParseCodes(list string) (codes []string, err error) {
	for _, text := range strings.Fields(strings.ReplaceAll(list, ",", " ")) {
		code, err := ParseCode(text)
		if err != nil {
			return nil, err
		}
		codes = append(codes, code)
	}
	return codes, nil
}

// Names returns the names of provinces, separated by commas.
func Names(codes []string) string {
	names := make([]string, len(codes))
	for i, code := range codes {
		names[i] = provinceName(code)
	}
	return strings.Join(names, ", ")
}
