package service

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"syscall"
	"time"
	"unsafe"

	kardianos "github.com/kardianos/service"
	"golang.org/x/sys/windows"
	"golang.org/x/sys/windows/svc"
	"golang.org/x/sys/windows/svc/mgr"

	"tramxa/appliance/lib/volatile"
)

func (m *Manager) settings() (*kardianos.Config, error) {
	w := Windows(m.config)
	return &kardianos.Config{Name: w.Name, DisplayName: w.DisplayName, Description: w.Description,
		Executable: w.Program, Arguments: w.Arguments, UserName: w.Account,
		Option: kardianos.KeyValue{kardianos.StartType: kardianos.ServiceStartAutomatic, "DelayedAutoStart": w.StartType == startDelayed}}, nil
}

func (m *Manager) print() (string, error) { return Windows(m.config).String(), nil }

// checkWindows rejects Windows 8 and 8.1. Windows 7 cannot run this binary at all, so the
// installer reports that case.
func checkWindows() error {
	if v := windows.RtlGetVersion(); v.MajorVersion < 10 {
		return fmt.Errorf("%w (%d.%d)", ErrOldWindows, v.MajorVersion, v.MinorVersion)
	}
	return nil
}

func (m *Manager) install(context.Context) (Change, error) {
	if err := checkWindows(); err != nil {
		return "", err
	}
	c, err := mgr.Connect()
	if err != nil {
		return "", m.explain(err)
	}
	defer c.Disconnect()
	if err := m.makeDirectories(); err != nil {
		return "", err
	}
	if !m.config.Hub {
		if err := volatile.Prepare(strings.ReplaceAll(Windows(m.config).Access, "OICI;FA", "CI;KA")); err != nil {
			fmt.Fprintln(os.Stderr, "tramxa: a station with a lock will also lock when its service stops:", err)
		}
	}
	if err := m.setPath(true); err != nil { // the service works without it
		fmt.Fprintln(os.Stderr, "tramxa: cannot add the program to PATH:", err)
	}
	s, err := c.OpenService(m.config.Name())
	switch {
	case errors.Is(err, windows.ERROR_SERVICE_DOES_NOT_EXIST):
		return Installed, m.installNew(c)
	case err != nil:
		return "", m.explain(err)
	}
	defer s.Close()
	return m.update(s)
}

func (m *Manager) installNew(c *mgr.Mgr) error {
	if err := m.sys.Install(); err != nil {
		return m.explain(err)
	}
	if err := m.disableHibernation(); err != nil { // a health check warns while it is on
		fmt.Fprintln(os.Stderr, "tramxa: cannot turn hibernation off:", err)
	}
	s, err := c.OpenService(m.config.Name())
	if err != nil {
		return err
	}
	defer s.Close()
	return setRecovery(s, Windows(m.config))
}

// update applies the current settings to an existing service.
func (m *Manager) update(s *mgr.Service) (Change, error) {
	w := Windows(m.config)
	old, err := readRegistered(s)
	if err != nil {
		return "", err
	}
	losesDelay := w.StartType != startDelayed && m.registryFlag("DelayedAutostart")
	if err := writeRegistered(s, w); err != nil {
		return "", m.explain(err)
	}
	if old != w.wanted() || losesDelay {
		return Updated, setRecovery(s, w)
	}
	return Unchanged, setRecovery(s, w)
}

// setRecovery sets the recovery actions and shutdown timeout, which the library does not support.
func setRecovery(s *mgr.Service, w WindowsSettings) error {
	actions := []mgr.RecoveryAction{{Type: mgr.ServiceRestart, Delay: w.RestartAfter}} // the last action repeats
	if err := s.SetRecoveryActions(actions, uint32(w.ResetAfter/time.Second)); err != nil {
		return fmt.Errorf("recovery actions: %w", err)
	}
	// Some systems do not support the next two settings. The service works without them, so
	// failures are only printed.
	if err := s.SetRecoveryActionsOnNonCrashFailures(true); err != nil {
		fmt.Fprintln(os.Stderr, "tramxa: cannot enable recovery on error exits:", err)
	}
	limit := uint32(w.PreShutdown / time.Millisecond) // SERVICE_PRESHUTDOWN_INFO
	if err := windows.ChangeServiceConfig2(s.Handle, windows.SERVICE_CONFIG_PRESHUTDOWN_INFO, (*byte)(unsafe.Pointer(&limit))); err != nil {
		fmt.Fprintln(os.Stderr, "tramxa: cannot set the shutdown timeout:", err)
	}
	return nil
}

// makeDirectories creates the base and key directories and restricts them to administrators and
// the service. Existing files inherit the restriction.
func (m *Manager) makeDirectories() error {
	w := Windows(m.config)
	sd, err := windows.SecurityDescriptorFromString(w.Access)
	if err != nil {
		return err
	}
	dacl, _, err := sd.DACL()
	if err != nil {
		return err
	}
	for _, dir := range w.Directories {
		if err := os.MkdirAll(dir, 0o700); err != nil {
			return m.explain(err)
		}
		if err := windows.SetNamedSecurityInfo(dir, windows.SE_FILE_OBJECT,
			windows.DACL_SECURITY_INFORMATION|windows.PROTECTED_DACL_SECURITY_INFORMATION, nil, nil, dacl, nil); err != nil {
			return fmt.Errorf("restrict access to %s: %w", dir, m.explain(err))
		}
	}
	return nil
}

func (m *Manager) uninstall(ctx context.Context) error {
	s, err := m.Status(ctx)
	switch {
	case err != nil:
		return err
	case s.State == StateAbsent:
		return errors.Join(ErrNotInstalled, m.setPath(false))
	}
	if err := m.Stop(ctx); err != nil {
		return fmt.Errorf("cannot stop the service, so it stays installed: %w", err)
	}
	if err := m.restoreHibernation(); err != nil {
		fmt.Fprintln(os.Stderr, "tramxa: cannot turn hibernation back on:", err)
	}
	return errors.Join(m.explain(m.sys.Uninstall()), m.setPath(false))
}

// open opens the service with only the given access rights.
func (m *Manager) open(access uint32) (*mgr.Service, func(), error) {
	h, err := windows.OpenSCManager(nil, nil, windows.SC_MANAGER_CONNECT)
	if err != nil {
		return nil, nil, err
	}
	name, err := windows.UTF16PtrFromString(m.config.Name())
	if err != nil {
		windows.CloseServiceHandle(h)
		return nil, nil, err
	}
	sh, err := windows.OpenService(h, name, access)
	if err != nil {
		windows.CloseServiceHandle(h)
		return nil, nil, err
	}
	s := &mgr.Service{Name: m.config.Name(), Handle: sh}
	return s, func() { s.Close(); windows.CloseServiceHandle(h) }, nil
}

// stopLimit is the timeout for stopping the service: the launcher's 25 s plus a margin.
const stopLimit = 40 * time.Second

// stop stops the service and waits up to stopLimit. The library would wait forever.
func (m *Manager) stop() error {
	s, done, err := m.open(windows.SERVICE_QUERY_STATUS | windows.SERVICE_STOP)
	if err != nil {
		return err
	}
	defer done()
	status, err := s.Control(svc.Stop)
	if errors.Is(err, windows.ERROR_SERVICE_NOT_ACTIVE) {
		return nil
	}
	for end := time.Now().Add(stopLimit); err == nil && status.State != svc.Stopped; status, err = s.Query() {
		if time.Now().After(end) {
			return fmt.Errorf("not stopped within %s", stopLimit)
		}
		time.Sleep(100 * time.Millisecond)
	}
	return err
}

func (m *Manager) restart() error {
	if err := m.stop(); err != nil {
		return err
	}
	return m.sys.Start()
}

// explain adds advice to errors about permissions and pending deletion. It ignores the error
// for a service that is already running.
func (m *Manager) explain(err error) error {
	switch {
	case errors.Is(err, windows.ERROR_ACCESS_DENIED):
		return rights(err)
	case errors.Is(err, windows.ERROR_SERVICE_MARKED_FOR_DELETE):
		return fmt.Errorf("the old service is still being deleted; close the Services window or restart the PC: %w", err)
	case errors.Is(err, windows.ERROR_SERVICE_ALREADY_RUNNING):
		return nil
	}
	return err
}

func (m *Manager) status(_ context.Context, st *Status) error {
	s, done, err := m.open(windows.SERVICE_QUERY_STATUS | windows.SERVICE_QUERY_CONFIG)
	if errors.Is(err, windows.ERROR_SERVICE_DOES_NOT_EXIST) {
		return nil
	}
	if err != nil {
		return m.explain(err)
	}
	defer done()
	q, err := s.Query()
	if err != nil {
		return err
	}
	st.State = windowsState(q)
	st.PID = int(q.ProcessId)
	if st.State == StateRunning {
		st.Text = readStatusFile(m.config)
		st.applyLauncherStatus()
	}
	if q.Win32ExitCode != 0 && st.State != StateStopped {
		st.LastError = syscall.Errno(q.Win32ExitCode).Error()
	}
	if r, err := readRegistered(s); err == nil {
		st.AtStart = r.start == mgr.StartAutomatic
		st.Program = r.command
	}
	return nil
}

func windowsState(q svc.Status) State {
	switch q.State {
	case svc.StartPending, svc.ContinuePending:
		return StateStarting
	case svc.Running:
		return StateRunning
	case svc.StopPending:
		return StateStopping
	}
	if q.Win32ExitCode != 0 && q.Win32ExitCode != uint32(windows.ERROR_SERVICE_NEVER_STARTED) {
		return StateFailed
	}
	return StateStopped
}
