package service

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"unicode"

	"tramxa/service/installdir"
)

// User is the system user that the services run as on Linux.
const User = "tramxa"

// ErrBadConfig is wrapped by every error about an invalid Config.
var ErrBadConfig = errors.New("invalid service configuration")

// Config identifies a service. The zero value is the station in the default directory, run by
// the current executable.
type Config struct {
	Hub     bool            // the hub node instead of the station
	Base    installdir.Base // "": installdir.Default()
	Program string          // the launcher, an absolute path; "": the running executable
}

// Name returns the name under which the service is registered.
func (c Config) Name() string {
	if c.Hub {
		return installdir.HubService
	}
	return installdir.StationService
}

// title returns the service's display name.
func (c Config) title() string {
	if c.Hub {
		return "tramxa: máy chủ tỉnh / province hub"
	}
	return "tramxa: trạm dân số xã / commune station"
}

// withDefaults fills in the defaults and validates the result.
func (c Config) withDefaults() (Config, error) {
	if c.Base == "" {
		c.Base = installdir.Default()
	}
	if c.Program == "" {
		exe, err := os.Executable()
		if err != nil {
			return c, fmt.Errorf("locate own executable: %w", err)
		}
		if resolved, err := filepath.EvalSymlinks(exe); err == nil {
			exe = resolved
		}
		c.Program = exe
	}
	return c, c.check()
}

// check rejects paths that a service manager would misinterpret, by the rules of the current system.
func (c Config) check() error {
	bad := func(format string, a ...any) error {
		return fmt.Errorf("%w: "+format, append([]any{ErrBadConfig}, a...)...)
	}
	if c.Hub && runtime.GOOS == "windows" {
		return bad("the hub runs on Linux only")
	}
	for what, path := range map[string]string{"base": string(c.Base), "program": c.Program} {
		switch {
		case !filepath.IsAbs(path):
			return bad("%s %q is not an absolute path; a service starts in a different working directory", what, path)
		case filepath.Clean(path) != path:
			return bad("%s %q is not a clean path, write %q", what, path, filepath.Clean(path))
		case strings.ContainsFunc(path, unicode.IsControl) || strings.ContainsAny(path, "\"'$%"):
			return bad("%s %q contains a character that service managers misinterpret", what, path)
		case len(path) > 200:
			return bad("%s is longer than 200 bytes", what)
		}
	}
	return nil
}

// reachable rejects directories that the service's sandbox hides, such as home and temporary
// directories.
func (c Config) reachable() error {
	if runtime.GOOS == "windows" {
		return nil
	}
	for _, closed := range []string{"/home", "/root", "/tmp", "/var/tmp", "/run/user", "/dev", "/proc", "/sys"} {
		for what, path := range map[string]string{"base": string(c.Base), "program": c.Program} {
			if path == closed || strings.HasPrefix(path, closed+"/") {
				return fmt.Errorf("%w: the %s is in %s, which the service cannot access; put it at %s", ErrBadConfig, what, closed, properPlace(what))
			}
		}
	}
	return nil
}

func properPlace(what string) string {
	if what == "base" {
		return string(installdir.Default())
	}
	return installdir.Program()
}

// launcherArgs returns the arguments that the service manager passes to the launcher. Windows
// adds --service, because a process cannot always detect that the service manager started it.
func (c Config) launcherArgs(windows bool) []string {
	args := []string{"service", "run"}
	if windows {
		args = append(args, "--service")
	}
	if c.Hub {
		args = append(args, "--hub")
	}
	return append(args, "--base", string(c.Base))
}

// ProgramArgs returns the arguments that the launcher passes to the station or hub. The
// station's key file is outside its data directory.
func (c Config) ProgramArgs() []string {
	if c.Hub {
		return []string{"hub", "run", "--dir", c.Base.Hub()}
	}
	return []string{"station", "run", "--dir", c.Base.Station(), "--key", c.Base.StationKey(), "--base", string(c.Base)}
}
