package pack

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"tramxa/appliance/lib/vfs"
	"tramxa/service/licenses"
)

// ErrNoTool is wrapped when a required packaging tool is not installed.
var ErrNoTool = errors.New("tool is not installed")

// Setup builds the Windows installer with makensis and writes it to the file out. If sign is
// not nil, it signs the installer and uninstaller; the caller must already have signed the
// binary. The error wraps ErrNoTool if a tool is missing.
func (x Windows) Setup(ctx context.Context, out string, sign *Authenticode, at time.Time) error {
	if err := needs("makensis", "nsis"); err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "tramxa-setup-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	if err := x.stage(dir, sign, at); err != nil {
		return err
	}
	cmd := exec.CommandContext(ctx, "makensis", "-V2", "-WX", "-NOCD", "-INPUTCHARSET", "UTF8", "setup.nsi")
	cmd.Dir = dir
	if said, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("make the installer: %w\n%s", err, said)
	}
	made := filepath.Join(dir, "tramxa-setup.exe")
	if sign != nil {
		if err := sign.Sign(ctx, made); err != nil {
			return err
		}
	}
	b, err := os.ReadFile(made)
	if err != nil {
		return err
	}
	return vfs.WriteOutputFile(out, b, 0o644)
}

// stage writes the input files for makensis. It sets their modification times, which the
// installer stores.
func (x Windows) stage(dir string, sign *Authenticode, at time.Time) error {
	var finalize string
	if sign != nil {
		finalize = `!uninstfinalize 'sh sign.sh "%1"' = 0`
		if err := vfs.WriteOutputFile(filepath.Join(dir, "sign.sh"), []byte(sign.script()), 0o600); err != nil {
			return err
		}
	}
	v := x.Version.String()
	script := strings.NewReplacer("@VERSION@", v, "@NUMBERS@", x.Version.Windows(), "@SHA256@", fmt.Sprintf("%x", sha256.Sum256(x.Program)), "@OUT@", "tramxa-setup.exe", "@SIGN@", finalize).
		Replace(text("windows/setup.nsi", v))
	for name, content := range map[string][]byte{
		"setup.nsi":       []byte(script),
		"tramxa.exe":      x.Program,
		"tramxa.ico":      Icon(),
		"bringback.cmd":   crlf(text("windows/bringback.cmd", v)),
		"bringback.xml":   crlf(text("windows/bringback.xml", v)),
		"start.xml":       crlf(text("windows/start.xml", v)),
		"LICENSE.txt":     crlf(string(x.License)),
		licenses.FileName: crlf(licenses.Text),
		"tramxa.cdx.json": x.SBOM,
	} {
		path := filepath.Join(dir, name)
		if err := errors.Join(vfs.WriteOutputFile(path, content, 0o644), os.Chtimes(path, at, at)); err != nil {
			return err
		}
	}
	return nil
}

// needs returns an error that names the Debian package to install if program is missing.
func needs(program, debian string) error {
	if _, err := exec.LookPath(program); err != nil {
		return fmt.Errorf("%w: %s; apt-get install %s", ErrNoTool, program, debian)
	}
	return nil
}
