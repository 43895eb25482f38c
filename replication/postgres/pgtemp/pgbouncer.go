package pgtemp

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
)

const pgBouncer = "/usr/sbin/pgbouncer"

// ErrNoPgBouncer means that PgBouncer is not installed on this machine.
var ErrNoPgBouncer = errors.New("PgBouncer is not installed (Debian: apt-get install pgbouncer)")

// StartPgBouncer starts a PgBouncer in front of s, with the given lines added to its default settings. The
// result is used like s, and must be stopped first.
func (s *Server) StartPgBouncer(ctx context.Context, settings string) (*Server, error) {
	if _, err := os.Stat(pgBouncer); err != nil {
		return nil, ErrNoPgBouncer
	}
	dir, err := os.MkdirTemp(s.Dir, "pgbouncer")
	if err != nil {
		return nil, err
	}
	pooler := &Server{Dir: dir}
	config := fmt.Sprintf("[databases]\n* = host=%s port=5432 user=centre\n[pgbouncer]\nunix_socket_dir = %s\nlisten_port = 5432\nauth_type = any\nlogfile = log\n%s\n",
		s.Dir, dir, settings)
	as, err := unprivileged(dir)
	if err == nil {
		err = os.WriteFile(filepath.Join(dir, "pgbouncer.ini"), []byte(config), 0o644)
	}
	if err == nil {
		cmd := exec.Command(pgBouncer, "pgbouncer.ini")
		cmd.Dir, cmd.Env, cmd.SysProcAttr = dir, []string{"TZ=UTC"}, as
		err = pooler.serve(ctx, cmd)
	}
	if err != nil {
		said, _ := os.ReadFile(filepath.Join(dir, "log")) // the log is optional
		return nil, errors.Join(fmt.Errorf("PgBouncer: %w\n%s", err, said), pooler.Stop())
	}
	return pooler, nil
}
