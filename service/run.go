package service

import (
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
)

// RunOptions configures [Run].
type RunOptions struct {
	Config  Config // Program is unused; Source selects the binary
	Source  Source // required
	Managed bool   // started by the service manager of Windows (--service)
	Limits  Limits // zero: the defaults of protocol 1
}

// Run runs the launcher until ctx is done or the service manager stops it. On Linux it notifies
// systemd if systemd started it. On Windows, if o.Managed is set, it reports to the service
// manager as running immediately and logs to files in the base directory.
func Run(ctx context.Context, o RunOptions) error {
	c, err := o.Config.withDefaults()
	if err != nil {
		return err
	}
	s := SuperviseOptions{Source: o.Source, Args: c.ProgramArgs(), Limits: o.Limits, Notify: SystemdNotify(), Stderr: os.Stderr}
	if o.Managed {
		log := &RotatedLog{Path: LogFile(c)}
		defer log.Close()
		s.Stderr = log
		s.Notify = statusFile(c)
	}
	s.Log = slog.New(slog.NewTextHandler(s.Stderr, nil))
	work := func(ctx context.Context) error { return Supervise(ctx, s) }
	if o.Managed {
		return runManaged(ctx, c.Name(), work)
	}
	return work(ctx)
}

// LogFile returns the path of the current log file on systems without journald. Older files end
// in .1, .2 and so on.
func LogFile(c Config) string { return filepath.Join(c.Base.Logs(), c.Name()+".log") }

// statusFileName returns the file that holds the launcher's status text on Windows, whose
// service manager does not store one.
func statusFileName(c Config) string { return filepath.Join(c.Base.Logs(), c.Name()+".status") }

// statusFile returns a Notify that writes the status file. The file is informational, so errors
// are ignored.
func statusFile(c Config) Notify {
	last := ""
	return func(state string) {
		for line := range strings.Lines(state) {
			text, ok := strings.CutPrefix(strings.TrimSuffix(line, "\n"), "STATUS=")
			if ok && text != last && os.MkdirAll(c.Base.Logs(), 0o700) == nil && os.WriteFile(statusFileName(c), []byte(text), 0o600) == nil {
				last = text
			}
		}
	}
}

// readStatusFile returns the status text, or "" if the file cannot be read.
func readStatusFile(c Config) string {
	b, err := os.ReadFile(statusFileName(c))
	if err != nil {
		return ""
	}
	return cut(oneLine(string(b)), 500)
}
