package nation

import (
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/pbkdf2"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"fmt"

	"tramxa/appliance/lib/hint"
	"tramxa/replication/postgres"
)

// role returns the name of a role. Roles are shared by all databases of a server, so the name starts
// with that of the database: tramxa_52 in the database tramxa.
func (s *server) role(suffix string) string {
	return fmt.Sprintf("%.18s_%s", s.config.Database, suffix)
}

func (s *server) nodeRole() string { return s.role("nation") }

func mac(key []byte, text string) []byte {
	h := hmac.New(sha256.New, key)
	h.Write([]byte(text))
	return h.Sum(nil)
}

// scramVerifier returns what PostgreSQL stores for an ASCII password (RFC 5803). Sending it instead of
// the password keeps the password out of the server's log.
func scramVerifier(password string) (string, error) {
	const iterations = 4096
	salt := make([]byte, 16)
	rand.Read(salt)
	salted, err := pbkdf2.Key(sha256.New, password, salt, iterations, sha256.Size)
	stored := sha256.Sum256(mac(salted, "Client Key"))
	b64 := base64.StdEncoding.EncodeToString
	return fmt.Sprintf("SCRAM-SHA-256$%d:%s$%s:%s", iterations, b64(salt), b64(stored[:]), b64(mac(salted, "Server Key"))), err
}

// setPassword creates a role unless it exists, and lets it log in with a password.
func (s *server) setPassword(ctx context.Context, role, password string) error {
	verifier, err := scramVerifier(password)
	if err != nil {
		return err
	}
	return s.runEach(ctx, `SELECT format('%s ROLE %I LOGIN PASSWORD %L', CASE WHEN EXISTS (SELECT FROM pg_roles WHERE rolname = $1::text) THEN 'ALTER' ELSE 'CREATE' END,
		$1::text, $2::text)`, role, verifier)
}

func (s *server) canLogIn(ctx context.Context, role string) (bool, error) {
	rows, err := s.Query(ctx, 1, "SELECT 1 FROM pg_roles WHERE rolname = $1 AND rolcanlogin", role)
	return len(rows) > 0, err
}

// issueURL gives a province's role a new password and passes the feed's URL to deliver. It must run in a
// transaction, so that the old password stays valid if deliver fails.
func (s *server) issueURL(ctx context.Context, code string, deliver func(code, url string) error) error {
	password := rand.Text()
	if err := s.setPassword(ctx, s.role(code), password); err != nil {
		return err
	}
	return deliver(code, postgres.WithUser(s.url, s.role(code), password))
}

// grantFeed lets a province's role write all tables of its schema. It does the same for the roles that
// fed the province before Init, so that they can write the tables of a new release.
func (s *server) grantFeed(ctx context.Context, code string) error {
	return s.runEach(ctx, `SELECT format('GRANT USAGE ON SCHEMA %1$s TO %2$I; GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA %1$s TO %2$I', $1::text, rolname)
		FROM pg_roles WHERE rolname = $2 OR oid IN (
			SELECT a.grantee FROM pg_class c, aclexplode(c.relacl) a WHERE c.oid = ($1::text || '.source')::regclass AND a.privilege_type = 'INSERT')`,
		Schema(code), s.role(code))
}

// overprivileged returns a warning for each role that may feed a province and can also read something else.
// Such roles come from before Init, which leaves them working.
func (s *server) overprivileged(ctx context.Context) (warnings []string, err error) {
	rows, err := s.Query(ctx, 1, `WITH t AS MATERIALIZED (
			SELECT c.oid, n.oid AS namespace, nspname, relname FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
			WHERE nspname ~ '^tramxa(_\d\d|_nation)?$' AND relkind IN ('r', 'p', 'v', 'f'))
		SELECT quote_ident(rolname) FROM pg_roles r WHERE rolcanlogin AND NOT rolsuper AND rolname <> current_user
		AND EXISTS (SELECT FROM t WHERE relname = 'source' AND has_table_privilege(r.oid, t.oid, 'INSERT'))
		AND (SELECT count(DISTINCT nspname) FROM t WHERE has_schema_privilege(r.oid, namespace, 'USAGE') AND has_table_privilege(r.oid, t.oid, 'SELECT')) > 1
		ORDER BY 1`)
	for _, r := range rows {
		warnings = append(warnings, fmt.Sprintf("%s: the role %s can read more than one province; give its hubs their new URLs, then run: REASSIGN OWNED BY %[2]s TO CURRENT_USER; DROP OWNED BY %[2]s",
			s.location, r[0]))
	}
	return warnings, s.wrap(err)
}

// ResetPassword gives a province's role a new password, ends its sessions, and passes the new feed URL to
// deliver. adminURL is an administrator's URL of the server that holds the province.
func (s *Store) ResetPassword(ctx context.Context, adminURL, code string, deliver func(code, url string) error) error {
	rows, err := s.query(ctx, 2, `SELECT coalesce(p.worker, d.id), w.location
		FROM tramxa_nation.database d, tramxa_nation.province p LEFT JOIN tramxa_nation.worker w ON w.id = p.worker WHERE code = $1`, code)
	if err != nil {
		return err
	}
	if len(rows) == 0 {
		return unknownProvince(code)
	}
	at, err := connectServer(ctx, adminURL)
	if err != nil {
		return err
	}
	defer at.Close()
	if at.id != rows[0][0] {
		return hint.Wrap(fmt.Errorf("%w: province %s is not on %s", ErrInput, code, at.location), "give an administrator's URL of "+cmp.Or(rows[0][1], s.Location))
	}
	err = at.Transact(ctx, "BEGIN", func() error { return at.issueURL(ctx, code, deliver) })
	if err == nil {
		_, err = at.Query(ctx, 1, "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = $1", at.role(code))
	}
	return at.wrap(err)
}

func unknownProvince(code string) error {
	return hint.Wrap(fmt.Errorf("%w: the database has no province %s", ErrInput, code), "add it with 'tramxa nation init --provinces "+code+"'")
}
