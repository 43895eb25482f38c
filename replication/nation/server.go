package nation

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"embed"
	"fmt"
	"io/fs"
	"strconv"
	"strings"
	"sync"

	"github.com/jackc/pgx/v5/pgconn"

	"tramxa/appliance/lib/hint"
	"tramxa/replication/postgres"
	"tramxa/replication/province/pgfeed"
)

//go:embed sql/*.sql
var sqlFiles embed.FS

// ownSchema returns the SQL of the nation's own tables.
func ownSchema() string {
	var sql strings.Builder
	names, _ := fs.Glob(sqlFiles, "sql/*.sql") // the pattern is valid
	for _, name := range names {
		text, _ := sqlFiles.ReadFile(name) // the file is embedded
		sql.Write(text)
	}
	return sql.String()
}

// schemaHash identifies the tables of this release.
var schemaHash = sync.OnceValue(func() string {
	return fmt.Sprintf("%.8x", sha256.Sum256([]byte(pgfeed.SharedSchema()+ownSchema())))
})

// A server is an administrator's connection to the main database or to a worker's.
type server struct {
	*postgres.Conn
	url      string
	location string
	config   *pgconn.Config
	id       string // from tramxa_nation.database; "" if Init has not seen the database
	main     string // the id of its main database
}

func connectServer(ctx context.Context, url string) (*server, error) {
	config, err := postgres.Config(url, "tramxa nation init")
	if err != nil {
		return nil, err
	}
	s := &server{url: url, config: config}
	_, s.location = postgres.Describe(url)
	s.Conn, err = postgres.Connect(ctx, config)
	switch code := postgres.Code(err); {
	case code == "3D000":
		return nil, hint.Wrap(fmt.Errorf("%w: the database %s does not exist", ErrInput, s.location), "correct its name in the URL, or create it: createdb -E UTF8 -T template0 NAME")
	case code == "28P01", code == "28000":
		return nil, hint.Wrap(fmt.Errorf("%w: %s refused the login: %w", ErrInput, s.location, err), "check the user and the password in the URL, and pg_hba.conf")
	case err != nil:
		return nil, fmt.Errorf("%w: %w", postgres.ErrUnavailable, err)
	}
	if err := s.inspect(ctx); err != nil {
		s.Close()
		return nil, s.wrap(err)
	}
	return s, nil
}

// inspect checks the server's version and encoding, and reads its identity.
func (s *server) inspect(ctx context.Context) error {
	rows, err := s.Query(ctx, 3, `SELECT current_setting('server_version_num')::int >= 140000, current_setting('server_encoding'), to_regclass('tramxa_nation.database')`)
	switch {
	case err != nil:
		return err
	case rows[0][0] != "t":
		return fmt.Errorf("%w: PostgreSQL 14 or later is required", ErrInput)
	case rows[0][1] != "UTF8":
		return hint.Wrap(fmt.Errorf("%w: the database's encoding is %s, not UTF8", ErrInput, rows[0][1]), "create one with: createdb -E UTF8 -T template0 tramxa")
	case rows[0][2] == "":
		return nil
	}
	if rows, err = s.Query(ctx, 2, "SELECT id, main FROM tramxa_nation.database"); len(rows) > 0 {
		s.id, s.main = rows[0][0], rows[0][1]
	}
	return err
}

// wrap adds the server's location and advice to an error.
func (s *server) wrap(err error) error {
	if err == nil {
		return nil
	}
	err = fmt.Errorf("%s: %w", s.location, err)
	switch postgres.Code(err) {
	case "42501":
		return hint.Wrap(err, "use the URL of a PostgreSQL superuser, such as postgres")
	case "55P03", "40P01":
		return hint.Wrap(err, "a long query or feed holds the tables; run the command again")
	}
	return err
}

// change runs fn in a transaction during which no feed writes. The timeout keeps a waiting ALTER TABLE
// from blocking all readers for long.
func (s *server) change(ctx context.Context, fn func() error) error {
	return s.wrap(s.Transact(ctx, "BEGIN; SET LOCAL lock_timeout = '2min'; SET LOCAL client_min_messages = warning;"+pgfeed.LockSchema(), fn))
}

// identify gives the database a random id unless it has one. The id survives a failover to a standby
// at another address. main is the main database's id, or "" if s is the main database.
func (s *server) identify(ctx context.Context, main string) error {
	err := s.change(ctx, func() error {
		id := strings.ToLower(rand.Text()[:12])
		return s.Run(ctx, fmt.Sprintf(`CREATE SCHEMA IF NOT EXISTS tramxa_nation;
			CREATE TABLE IF NOT EXISTS tramxa_nation.database (id text NOT NULL, main text NOT NULL, schema_hash text);
			INSERT INTO tramxa_nation.database SELECT '%s', %s WHERE NOT EXISTS (SELECT FROM tramxa_nation.database)`, id, postgres.Literal(cmp.Or(main, id))))
	})
	if err == nil {
		err = s.wrap(s.inspect(ctx))
	}
	switch {
	case err != nil:
		return err
	case main == "" && s.main != s.id:
		return hint.Wrap(fmt.Errorf("%w: %s is a worker", ErrInput, s.location), "give the main server with --to")
	case main == s.id:
		return hint.Wrap(fmt.Errorf("%w: the worker %s is the main database", ErrInput, s.location), "name the main server's provinces with --provinces")
	case main != "" && s.main == s.id:
		return hint.Wrap(fmt.Errorf("%w: %s is the main database of another nation", ErrInput, s.location), "give the worker an empty database")
	}
	return nil
}

// createShared creates or upgrades the parents and views, and the node's role, which may read them.
func (s *server) createShared(ctx context.Context, nodePassword string) error {
	return s.change(ctx, func() error {
		if err := s.setPassword(ctx, s.nodeRole(), nodePassword); err != nil {
			return err
		}
		// A matching keeps its transaction open on every server, and idle on most. The limit is that of a pass.
		err := s.runEach(ctx, `SELECT format('ALTER ROLE %I SET %I = %L', $1::text, name, '12h') FROM pg_settings
			WHERE name IN ('idle_in_transaction_session_timeout', 'idle_session_timeout', 'statement_timeout', 'transaction_timeout')`, s.nodeRole())
		if err != nil {
			return err
		}
		return s.Run(ctx, pgfeed.SharedSchema()+fmt.Sprintf(`;
			REVOKE ALL ON SCHEMA tramxa, tramxa_nation FROM PUBLIC;
			GRANT USAGE ON SCHEMA tramxa TO %[1]s; GRANT SELECT ON ALL TABLES IN SCHEMA tramxa TO %[1]s`, postgres.Ident(s.nodeRole())))
	})
}

// createProvince creates or upgrades a province's local partitions. It must run in a transaction.
func (s *server) createProvince(ctx context.Context, code string) error {
	number, _ := strconv.Atoi(code) // the code is valid
	sql, err := pgfeed.Schema(number)
	if err != nil {
		return err
	}
	if err := s.Run(ctx, strings.TrimPrefix(sql, pgfeed.SharedSchema())); err != nil {
		return err
	}
	return s.grantNode(ctx, code)
}

// grantNode lets the node read a province's tables and write its inbox.
func (s *server) grantNode(ctx context.Context, code string) error {
	err := s.Run(ctx, fmt.Sprintf(`REVOKE ALL ON SCHEMA %[1]s FROM PUBLIC;
		GRANT USAGE ON SCHEMA %[1]s TO %[2]s; GRANT SELECT ON ALL TABLES IN SCHEMA %[1]s TO %[2]s`, Schema(code), postgres.Ident(s.nodeRole())))
	if err != nil {
		return err
	}
	return s.runEach(ctx, `SELECT format('GRANT INSERT, UPDATE, DELETE ON %s TO %I', oid::regclass, $2::text)
		FROM pg_class WHERE relnamespace = $1::regnamespace AND relname LIKE 'inbox%' AND relkind IN ('r', 'f')`, Schema(code), s.nodeRole())
}

// runEach executes the statements that a query returns.
func (s *server) runEach(ctx context.Context, query string, args ...any) error {
	rows, err := s.Query(ctx, 1, query, args...)
	for _, r := range rows {
		if err == nil {
			err = s.Run(ctx, r[0])
		}
	}
	return err
}

// isFed reports whether a hub has claimed a province in this database.
func (s *server) isFed(ctx context.Context, code string) (bool, error) {
	rows, err := s.Query(ctx, 1, "SELECT 1 WHERE to_regclass($1) IS NOT NULL", Schema(code)+".source")
	if len(rows) > 0 {
		rows, err = s.Query(ctx, 1, "SELECT 1 FROM "+Schema(code)+".source")
	}
	return len(rows) > 0, err
}
