package nation

import (
	"context"
	"fmt"
	"net/url"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"

	"tramxa/replication/postgres"
)

// This file joins workers to the main server with postgres_fdw.

// foreignServer returns the name by which the main server knows a worker.
func foreignServer(id string) string { return postgres.Ident("tramxa_worker_" + id) }

// parents selects the names of the partitioned tables.
const parents = "SELECT relname FROM pg_class WHERE relnamespace = 'tramxa'::regnamespace AND relkind = 'p'"

// dropParentKeys drops the parents' primary keys, which rule out foreign partitions. The partitions are
// detached meanwhile, so they keep their own.
func (s *server) dropParentKeys(ctx context.Context) error {
	return s.change(ctx, func() error {
		return s.runEach(ctx, `SELECT concat(
				format('INSERT INTO tramxa_nation.primary_key VALUES (%L, %L) ON CONFLICT DO NOTHING;', p.relname, pg_get_constraintdef(k.oid)),
				parts.detach, format('ALTER TABLE tramxa.%I DROP CONSTRAINT %I;', p.relname, k.conname), parts.attach)
			FROM pg_constraint k JOIN pg_class p ON p.oid = k.conrelid, LATERAL (
				SELECT string_agg(format('ALTER TABLE tramxa.%I DETACH PARTITION %s;', p.relname, c.oid::regclass), '') AS detach,
					string_agg(format('ALTER TABLE tramxa.%I ATTACH PARTITION %s %s;', p.relname, c.oid::regclass, pg_get_expr(c.relpartbound, c.oid)), '') AS attach
				FROM pg_inherits JOIN pg_class c ON c.oid = inhrelid WHERE inhparent = p.oid) parts
			WHERE k.contype = 'p' AND p.relnamespace = 'tramxa'::regnamespace AND p.relkind = 'p'`)
	})
}

// addPartitionKeys adds the primary keys that a province's local partitions could not inherit.
func (s *server) addPartitionKeys(ctx context.Context, code string) error {
	return s.runEach(ctx, `SELECT format('ALTER TABLE %s ADD %s', c.oid::regclass, definition)
		FROM tramxa_nation.primary_key JOIN pg_class c ON relname = parent AND relnamespace = $1::regnamespace AND relkind = 'r'
		WHERE NOT EXISTS (SELECT FROM pg_constraint WHERE conrelid = c.oid AND contype = 'p')`, Schema(code))
}

// foreignOptions returns the options of a worker's foreign server, as names and values. The timeouts
// make a query fail, not hang, when the worker is down.
func (s *server) foreignOptions() [][2]string {
	var addresses, hosts, ports []string
	for _, way := range append([]*pgconn.FallbackConfig{{Host: s.config.Host, Port: s.config.Port}}, s.config.Fallbacks...) {
		port := strconv.Itoa(int(way.Port))
		if address := way.Host + ":" + port; !slices.Contains(addresses, address) {
			addresses, hosts, ports = append(addresses, address), append(hosts, way.Host), append(ports, port)
		}
	}
	options := [][2]string{{"host", strings.Join(hosts, ",")}, {"port", strings.Join(ports, ",")}, {"dbname", s.config.Database},
		{"connect_timeout", "3"}, {"tcp_user_timeout", "30000"}, {"keepalives_idle", "30"},
		{"fetch_size", "10000"}, {"batch_size", "1000"}, {"async_capable", "true"}}
	u, _ := url.Parse(s.url) // the URL is valid
	q := u.Query()
	if q.Get("sslrootcert") == "system" { // it implies this mode; before version 16, libpq reads it as a file name
		q.Set("sslmode", "verify-full")
		q.Del("sslrootcert")
	}
	for _, name := range []string{"sslmode", "sslrootcert", "target_session_attrs"} {
		if value := q.Get(name); value != "" {
			options = append(options, [2]string{name, value})
		}
	}
	return options
}

// systemRoots lists where Linux distributions store the certificates that the system trusts.
var systemRoots = []string{"/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt", "/etc/ssl/ca-bundle.pem", "/etc/ssl/cert.pem"}

// trustSystemRoots lets the main server verify a worker whose URL names no file of root certificates. This
// program then uses the system's store, but postgres_fdw only ~/.postgresql/root.crt. If that file does not
// work, trustSystemRoots names the main server's store. It must run in a transaction.
func (s *server) trustSystemRoots(ctx context.Context, w *server) error {
	options := w.foreignOptions()
	if !slices.Contains(options, [2]string{"sslmode", "verify-full"}) || slices.ContainsFunc(options, func(o [2]string) bool { return o[0] == "sslrootcert" }) {
		return nil
	}
	name := foreignServer(w.id)
	failed := s.Run(ctx, "SAVEPOINT probe; IMPORT FOREIGN SCHEMA tramxa LIMIT TO (no_table) FROM SERVER "+name+" INTO tramxa_nation")
	if err := s.Run(ctx, "ROLLBACK TO probe"); err != nil || failed == nil {
		return err
	}
	return s.runEach(ctx, `SELECT format('ALTER SERVER %s OPTIONS (ADD sslrootcert %L)', $1::text, coalesce((
		SELECT file FROM string_to_table($2, E'\n') file WHERE file <> '' AND NOT (pg_stat_file(file, true)).isdir LIMIT 1), 'system'))`,
		name, os.Getenv("SSL_CERT_FILE")+"\n"+strings.Join(systemRoots, "\n"))
}

// joinWorker creates or updates a worker's foreign server. The node and the administrator reach the worker
// as its node role. A province's role has no user mapping.
func (s *server) joinWorker(ctx context.Context, w *server, password string) error {
	name := foreignServer(w.id)
	var options []string
	for _, o := range w.foreignOptions() {
		options = append(options, "ADD "+o[0]+" "+postgres.Literal(o[1]))
	}
	return s.change(ctx, func() error {
		if err := s.Run(ctx, "CREATE EXTENSION IF NOT EXISTS postgres_fdw; CREATE SERVER IF NOT EXISTS "+name+" FOREIGN DATA WRAPPER postgres_fdw"); err != nil {
			return err
		}
		err := s.runEach(ctx, `SELECT format('ALTER SERVER %I OPTIONS (DROP %I)', srvname, option_name)
			FROM pg_foreign_server, pg_options_to_table(srvoptions) WHERE srvname = $1`, "tramxa_worker_"+w.id)
		if err != nil {
			return err
		}
		// As a parameter, the password stays out of a log of DDL statements.
		if _, err := s.Query(ctx, 1, "SELECT set_config('tramxa.password', $1, true)", password); err != nil {
			return err
		}
		sql := fmt.Sprintf("ALTER SERVER %s OPTIONS (%s);", name, strings.Join(options, ", "))
		for _, user := range []string{"CURRENT_USER", postgres.Ident(s.nodeRole())} {
			create := fmt.Sprintf("CREATE USER MAPPING FOR %s SERVER %s OPTIONS (user %s, password ", user, name, postgres.Literal(w.nodeRole()))
			sql += fmt.Sprintf("DROP USER MAPPING IF EXISTS FOR %s SERVER %s; DO %s;", user, name,
				postgres.Literal("BEGIN EXECUTE "+postgres.Literal(create)+" || quote_literal(current_setting('tramxa.password')) || ')'; END"))
		}
		if err := s.Run(ctx, sql); err != nil {
			return err
		}
		if err := s.trustSystemRoots(ctx, w); err != nil {
			return err
		}
		_, err = s.Query(ctx, 0, `INSERT INTO tramxa_nation.worker VALUES ($1, $2, '') ON CONFLICT (id) DO UPDATE SET location = $2`, w.id, w.location)
		return err
	})
}

// createForeign creates a province's missing foreign partitions. It must run in a transaction.
func (s *server) createForeign(ctx context.Context, code string, w *server) error {
	if err := s.Run(ctx, "CREATE SCHEMA IF NOT EXISTS "+Schema(code)); err != nil {
		return err
	}
	err := s.runEach(ctx, `SELECT format('CREATE FOREIGN TABLE IF NOT EXISTS %1$s.%2$I PARTITION OF tramxa.%2$I FOR VALUES IN (%3$s) SERVER %4$s',
		$1::text, relname, $2::int, $3::text) FROM (`+parents+`) p`, Schema(code), code, foreignServer(w.id))
	if err != nil {
		return err
	}
	return s.grantNode(ctx, code)
}
