// Package pgtemp starts a private PostgreSQL server for the demo, tests and benchmarks. A server runs in a
// temporary directory and listens only on a Unix socket there.
package pgtemp

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"time"

	"tramxa/appliance/lib/hint"
	"tramxa/replication/postgres"
)

// ErrNotInstalled means that PostgreSQL is not installed on this machine.
var ErrNotInstalled = hint.New("PostgreSQL is not installed",
	"install version 14 or later (Debian, Ubuntu: sudo apt-get install postgresql), or set TRAMXA_POSTGRES_BIN to the directory of initdb")

// Options configures a server. The zero value gives PostgreSQL's defaults, and trusts every role.
type Options struct {
	Passwords bool     // require a password of every role but the owner
	Settings  []string // such as "fsync=off"
}

// A Server is a temporary PostgreSQL server.
type Server struct {
	Dir string // of its socket and data
	Pid int

	bin      string
	as       *syscall.SysProcAttr
	settings []string
	cmd      *exec.Cmd
	ended    chan struct{}
}

// Start creates and starts a server and waits until it accepts connections.
func Start(ctx context.Context, o Options) (*Server, error) {
	bin, err := findBin()
	if err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp("/tmp", "tramxa-pg") // TMPDIR may be too long for a socket, or closed to the server's user
	if err != nil {
		return nil, err
	}
	s := &Server{Dir: dir, bin: bin, settings: o.Settings}
	if err = s.create(o.Passwords); err == nil {
		err = s.Resume(ctx)
	}
	if err != nil {
		return nil, errors.Join(err, s.Stop())
	}
	return s, nil
}

// findBin returns the directory of PostgreSQL's server programs.
func findBin() (string, error) {
	patterns := []string{"/usr/lib/postgresql/[1-9][0-9]/bin", "/usr/pgsql-[1-9][0-9]/bin"}
	if dir := os.Getenv("TRAMXA_POSTGRES_BIN"); dir != "" {
		patterns = []string{dir}
	} else if path, err := exec.LookPath("initdb"); err == nil {
		patterns = append(patterns, filepath.Dir(path))
	}
	for _, p := range patterns {
		if found, _ := filepath.Glob(filepath.Join(p, "initdb")); len(found) > 0 {
			return filepath.Dir(found[len(found)-1]), nil
		}
	}
	return "", ErrNotInstalled
}

func (s *Server) create(passwords bool) (err error) {
	if s.as, err = unprivileged(s.Dir); err != nil {
		return err
	}
	if out, err := s.command("initdb", "--no-sync", "--no-locale", "-E", "UTF8", "-A", "trust", "-U", "centre").CombinedOutput(); err != nil {
		return fmt.Errorf("initdb: %w\n%s", err, out)
	}
	if !passwords {
		return nil
	}
	return os.WriteFile(filepath.Join(s.Dir, "data", "pg_hba.conf"), []byte("local all centre trust\nlocal all all scram-sha-256\n"), 0o600)
}

func (s *Server) command(name string, args ...string) *exec.Cmd {
	c := exec.Command(filepath.Join(s.bin, name), append(args, "-D", "data")...)
	c.Dir, c.Env, c.SysProcAttr = s.Dir, []string{"TZ=UTC"}, s.as
	return c
}

// LogFile returns the path of the server's log.
func (s *Server) LogFile() string { return filepath.Join(s.Dir, "log") }

// Resume starts the server again after Halt.
func (s *Server) Resume(ctx context.Context) error {
	log, err := os.OpenFile(s.LogFile(), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return err
	}
	defer log.Close()
	args := []string{"-k", s.Dir, "-c", "listen_addresses=", "-c", "dynamic_shared_memory_type=mmap"}
	for _, setting := range s.settings {
		args = append(args, "-c", setting)
	}
	cmd := s.command("postgres", args...)
	cmd.Stdout, cmd.Stderr = log, log
	if err := s.serve(ctx, cmd); err != nil {
		text, _ := os.ReadFile(log.Name()) // the log is optional
		return fmt.Errorf("PostgreSQL: %w\n%s", err, text)
	}
	return nil
}

func (s *Server) serve(ctx context.Context, cmd *exec.Cmd) error {
	config, err := postgres.Config(s.URL("postgres"), "tramxa")
	if err != nil {
		return err
	}
	if err := cmd.Start(); err != nil {
		return err
	}
	ended := make(chan struct{})
	s.cmd, s.Pid, s.ended = cmd, cmd.Process.Pid, ended
	go func() { defer close(ended); _ = cmd.Wait() }() // the log has the exit reason
	for {
		c, err := postgres.Connect(ctx, config)
		if err == nil {
			c.Close()
			return nil
		}
		select {
		case <-ended:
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

// Halt shuts the server down and keeps its data.
func (s *Server) Halt() {
	if s.cmd != nil {
		_ = s.cmd.Process.Signal(os.Interrupt) // it may have ended
		<-s.ended
		s.cmd = nil
	}
}

// Stop shuts the server down and removes its directory.
func (s *Server) Stop() error {
	s.Halt()
	return os.RemoveAll(s.Dir)
}
