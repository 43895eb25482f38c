package service

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	kardianos "github.com/kardianos/service"
)

// Errors returned by a [Manager]. Each is returned before anything has been changed.
var (
	ErrPackaged     = errors.New("the service belongs to an installed package, which alone may change it")
	ErrForeign      = errors.New("a service of this name exists but was not installed by tramxa")
	ErrNotInstalled = errors.New("the service is not installed")
	ErrNoRights     = errors.New("this needs the rights of an administrator")
	ErrNoManager    = errors.New("no supported service manager is running")
	ErrOldWindows   = errors.New("Windows này quá cũ, cần Windows 10 trở lên / this Windows is too old, Windows 10 or later is needed")
)

// Manager installs and controls one service of this machine.
type Manager struct {
	config Config
	sys    kardianos.Service
}

// NewManager returns a Manager for the service that c describes. It changes nothing. The error
// wraps ErrBadConfig if c is invalid.
func NewManager(c Config) (*Manager, error) {
	c, err := c.withDefaults()
	if err != nil {
		return nil, err
	}
	m := &Manager{config: c}
	k, err := m.settings()
	if err != nil {
		return nil, err
	}
	m.sys, err = kardianos.New(noProgram{}, k)
	if errors.Is(err, kardianos.ErrNoServiceSystemDetected) {
		return nil, ErrNoManager
	}
	return m, err
}

// Config returns the configuration with its defaults filled in.
func (m *Manager) Config() Config { return m.config }

// Change describes the effect of [Manager.Install].
type Change string

const (
	Installed Change = "installed"
	Updated   Change = "updated"   // an older definition was replaced; takes effect at the next restart
	Unchanged Change = "unchanged" // already installed
)

// Install registers the service to start at boot, but does not start it. It is idempotent, and
// a newer version may run it over an older installation. The error may wrap ErrNoRights,
// ErrPackaged, ErrForeign, ErrNoManager, ErrOldWindows or ErrBadConfig.
func (m *Manager) Install(ctx context.Context) (Change, error) {
	if err := m.config.reachable(); err != nil {
		return "", err
	}
	return m.install(ctx)
}

// Uninstall stops the service and unregisters it. It keeps the data, keys and binary. The error
// may wrap ErrNotInstalled, ErrNoRights, ErrPackaged or ErrForeign.
func (m *Manager) Uninstall(ctx context.Context) error { return m.uninstall(ctx) }

// Start starts the service and waits until it is ready or has failed once; the launcher then
// keeps retrying. If progress is not nil, Start calls it with each new status text. Canceling
// ctx ends the wait but not the start.
func (m *Manager) Start(ctx context.Context, progress func(string)) error {
	return m.control(ctx, progress, m.sys.Start)
}

// Stop stops the service and waits until it has exited.
func (m *Manager) Stop(ctx context.Context) error { return m.control(ctx, nil, m.stop) }

// Restart stops the service and starts it like [Manager.Start].
func (m *Manager) Restart(ctx context.Context, progress func(string)) error {
	return m.control(ctx, progress, m.restart)
}

// control runs the blocking operation do and reports status changes to progress.
func (m *Manager) control(ctx context.Context, progress func(string), do func() error) error {
	s, err := m.Status(ctx)
	if err != nil {
		return err
	}
	if s.State == StateAbsent {
		return ErrNotInstalled
	}
	done := make(chan error, 1)
	go func() { done <- do() }()
	tick := time.NewTicker(time.Second)
	defer tick.Stop()
	for said := ""; ; {
		select {
		case err := <-done:
			return m.explain(err)
		case <-ctx.Done():
			return ctx.Err()
		case <-tick.C:
		}
		if progress == nil {
			continue
		}
		if s, err := m.Status(ctx); err == nil && s.Text != "" && s.Text != said {
			said = s.Text
			progress(said)
		}
	}
}

// State is the run state of a service, such as running or stopped.
type State string

const (
	StateAbsent   State = "absent" // not installed
	StateStopped  State = "stopped"
	StateStarting State = "starting"
	StateRunning  State = "running"
	StateStopping State = "stopping"
	StateFailed   State = "failed"
)

// Status describes a service as the service manager reports it.
type Status struct {
	Name      string `json:"name"`
	State     State  `json:"state"`
	AtStart   bool   `json:"starts_with_machine"`
	Packaged  bool   `json:"packaged,omitempty"` // installed by a package
	PID       int    `json:"pid,omitempty"`
	Restarts  int    `json:"restarts,omitempty"` // of the launcher, by the service manager
	Text      string `json:"text,omitempty"`     // the launcher's status text
	Unit      string `json:"unit,omitempty"`     // path of the unit file
	Program   string `json:"program,omitempty"`
	Base      string `json:"base"`
	LastError string `json:"last_error,omitempty"`
}

// Status queries the service manager. It needs no privileges.
func (m *Manager) Status(ctx context.Context) (Status, error) {
	s := Status{Name: m.config.Name(), State: StateAbsent, Base: string(m.config.Base)}
	return s, m.status(ctx, &s)
}

// applyLauncherStatus corrects State when the launcher is running but its child is starting or
// has failed.
func (s *Status) applyLauncherStatus() {
	switch {
	case s.State != StateRunning:
	case strings.HasPrefix(s.Text, statusDown):
		s.State = StateFailed
	case strings.HasPrefix(s.Text, statusStarting):
		s.State = StateStarting
	}
}

// Print returns, as text, the service definition that Install would write on this system.
func (m *Manager) Print() (string, error) { return m.print() }

// noProgram satisfies the service library's interface. The library never runs it, because the
// launcher starts programs itself.
type noProgram struct{}

func (noProgram) Start(kardianos.Service) error {
	return errors.New("the service library must not run the program")
}
func (noProgram) Stop(kardianos.Service) error {
	return errors.New("the service library must not run the program")
}

// rights wraps a permission error in ErrNoRights.
func rights(err error) error { return fmt.Errorf("%w: %w", ErrNoRights, err) }
