// Package feedtest starts a private PostgreSQL server for tests and benchmarks of package
// pgfeed, and computes the indicators in SQL. A server runs in a temporary directory and
// listens only on a Unix socket there.
package feedtest

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"github.com/jackc/pgx/v5"
)

// ErrNotInstalled means that PostgreSQL is not installed on this machine.
var ErrNotInstalled = errors.New("PostgreSQL is not installed (Debian: apt-get install postgresql)")

// Server is a running PostgreSQL with its default settings.
type Server struct {
	Dir string // of its socket and data
	Pid int

	cmd   *exec.Cmd
	ended chan struct{}
}

// Start creates and starts a server and waits until it accepts connections.
func Start(ctx context.Context) (*Server, error) {
	found, _ := filepath.Glob("/usr/lib/postgresql/*/bin/initdb") // the pattern is good
	if len(found) == 0 {
		return nil, ErrNotInstalled
	}
	dir, err := os.MkdirTemp("/tmp", "tramxa-pg") // TMPDIR may be too long for a socket, or closed to the server's user
	if err != nil {
		return nil, err
	}
	s := &Server{Dir: dir}
	if err := s.run(ctx, filepath.Dir(found[len(found)-1])); err != nil {
		return nil, errors.Join(err, s.Stop())
	}
	return s, nil
}

func (s *Server) run(ctx context.Context, bin string) error {
	as, err := unprivileged(s.Dir)
	if err != nil {
		return err
	}
	log, err := os.Create(filepath.Join(s.Dir, "log"))
	if err != nil {
		return err
	}
	defer log.Close()
	command := func(name string, args ...string) *exec.Cmd {
		c := exec.Command(filepath.Join(bin, name), append(args, "-D", "data")...)
		c.Dir, c.Env, c.SysProcAttr, c.Stdout, c.Stderr = s.Dir, []string{"TZ=UTC"}, as, log, log
		return c
	}
	if err = command("initdb", "--no-sync", "--no-locale", "-E", "UTF8", "-A", "trust", "-U", "centre").Run(); err == nil {
		err = s.serve(ctx, command("postgres", "-k", s.Dir, "-c", "listen_addresses=", "-c", "dynamic_shared_memory_type=mmap"))
	}
	if err != nil {
		said, _ := os.ReadFile(log.Name()) // the log is optional
		return fmt.Errorf("PostgreSQL: %w\n%s", err, said)
	}
	return nil
}

func (s *Server) serve(ctx context.Context, cmd *exec.Cmd) error {
	if err := cmd.Start(); err != nil {
		return err
	}
	s.cmd, s.Pid, s.ended = cmd, cmd.Process.Pid, make(chan struct{})
	go func() { defer close(s.ended); _ = cmd.Wait() }() // the log has the exit reason
	for {
		c, err := pgx.Connect(ctx, s.URL("postgres"))
		if err == nil {
			return c.Close(ctx)
		}
		select {
		case <-s.ended:
			return err
		case <-ctx.Done():
			return err
		case <-time.After(50 * time.Millisecond):
		}
	}
}

// URL returns the connection URL of a database for its owner, "centre". A new server has the
// database "postgres".
func (s *Server) URL(database string) string {
	return "postgres://centre@/" + database + "?port=5432&host=" + url.QueryEscape(s.Dir)
}

// Stop stops the server and removes its directory.
func (s *Server) Stop() error {
	if s.cmd != nil {
		_ = s.cmd.Process.Signal(os.Interrupt) // it may have ended
		<-s.ended
	}
	return os.RemoveAll(s.Dir)
}
