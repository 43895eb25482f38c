//go:build e2e && linux

package main

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"tramxa/appliance/recovery/backups"
)

// wine runs the Windows binary in its own Wine prefix, in the Debian root at TRAMXA_WINE_ROOT.
// The directory shared is mounted as /mnt, which is Z:\mnt in Wine.
type wine struct {
	t            *testing.T
	root, shared string
}

func newWine(t *testing.T) *wine {
	t.Helper()
	w := &wine{t: t, root: os.Getenv("TRAMXA_WINE_ROOT"), shared: t.TempDir()}
	if w.root == "" {
		t.Skip("skipped: TRAMXA_WINE_ROOT names no Debian with wine 10")
	}
	w.compile("build", "-o", filepath.Join(w.shared, "tramxa.exe"), ".")
	w.run("", "wineboot", "-i")
	w.run("", "wineserver", "-w") // its session must be over before another begins
	t.Cleanup(func() {
		w.run("", "wineserver", "-k")
		w.run("", "wineserver", "-w") // nobody writes into the folder any more that is removed now
	})
	return w
}

// compileMu lets parallel tests find each other's packages in the build cache.
var compileMu sync.Mutex

// compile runs the go command for Windows, with flags that share the cache of CI's build step.
func (w *wine) compile(args ...string) {
	w.t.Helper()
	compileMu.Lock()
	defer compileMu.Unlock()
	cmd := exec.Command("go", args...)
	cmd.Env = append(os.Environ(), "GOPROXY=off", "GOOS=windows", "GOARCH=amd64", "GOFLAGS=-trimpath -buildvcs=false -vet=off")
	if out, err := cmd.CombinedOutput(); err != nil {
		w.t.Fatalf("go %s: %v\n%s", args[0], err, out)
	}
}

// command returns a command that runs in the root.
func (w *wine) command(name string, args ...string) *exec.Cmd {
	const script = `mount --bind /proc "$0/proc" && mount --rbind /dev "$0/dev" && mount --bind "$1" "$0/mnt" && root=$0 && shift &&
exec chroot "$root" env -i LC_ALL=C.UTF-8 PATH=/usr/bin:/bin HOME=/mnt WINEPREFIX=/mnt/prefix WINEDEBUG=-all DISPLAY= XDG_RUNTIME_DIR=/tmp "$@"`
	return exec.Command("unshare", append([]string{"-m", "sh", "-c", script, w.root, w.shared, "timeout", "900", name}, args...)...)
}

// try runs a command in the root. Output goes to a file, because Wine's background processes
// would keep a pipe open.
func (w *wine) try(in, name string, args ...string) ([]byte, error) {
	w.t.Helper()
	out, err := os.CreateTemp(w.shared, "out")
	noError(w.t, err)
	defer out.Close()
	errs, err := os.CreateTemp(w.shared, "err")
	noError(w.t, err)
	defer errs.Close()
	cmd := w.command(name, args...)
	cmd.Stdin, cmd.Stdout, cmd.Stderr = strings.NewReader(in), out, errs
	runErr := cmd.Run()
	b, err := os.ReadFile(out.Name())
	noError(w.t, err)
	if runErr != nil {
		said, _ := os.ReadFile(errs.Name())
		return b, fmt.Errorf("%s: %w\n%s%s", strings.Join(args, " "), runErr, b, said)
	}
	return b, nil
}

// run is like try, but fails the test if a Windows program fails.
func (w *wine) run(in, name string, args ...string) []byte {
	w.t.Helper()
	out, err := w.try(in, name, args...)
	if name == "wine" {
		noError(w.t, err)
	}
	return out
}

func (w *wine) tramxa(in string, args ...string) []byte {
	w.t.Helper()
	return w.run(in, "wine", append([]string{`Z:\mnt\tramxa.exe`}, args...)...)
}

// TestBackupsRestoreAcrossSystems restores a Linux backup on Windows, and a Windows backup on Linux.
//
//ci:wine
func TestBackupsRestoreAcrossSystems(t *testing.T) {
	t.Parallel()
	w := newWine(t)
	v := newVersionsOf(t, "")
	want := fmt.Sprintf("%x", v.state.Hash)
	noError(t, os.CopyFS(filepath.Join(w.shared, backups.USBFolder), os.DirFS(v.place)))
	there := v.stateOf(w.tramxa(v.code+"\n", "restore", `Z:\mnt\`+backups.USBFolder, "--code", "--dir", `C:\tramxa\station`, "--json"))
	if there.State != want || !there.Compared {
		t.Errorf("Windows restored %+v, the station had %d rows, %s", there, v.state.Rows, want)
	}
	w.tramxa("", "backup", `Z:\mnt\by-windows`, "--dir", `C:\tramxa\station`)
	// A rebuild at every start would cost more with every year.
	w.tramxa("", "station", "status", "--dir", `C:\tramxa\station`)
	if files := w.run("", "wine", "cmd", "/c", "dir", "/b", `C:\tramxa\station`); !bytes.Contains(files, []byte("clean.json")) || bytes.Contains(files, []byte("view.bad")) {
		t.Errorf("got these files after two clean stops, want a marker and no discarded view:\n%s", files)
	}
	manifest, err := os.ReadFile(filepath.Join(w.shared, "by-windows", "manifest.json"))
	noError(t, err)
	if bytes.Contains(manifest, []byte(`\\`)) || !bytes.Contains(manifest, []byte(`"journal/e1/lane0/genesis.txg"`)) {
		t.Errorf("names as of Windows alone:\n%s", manifest)
	}
	back := v.stateOf(v.today(v.code+"\n", "restore", filepath.Join(w.shared, "by-windows"), "--code", "--dir", filepath.Join(v.root, "back"), "--json"))
	if back.State != want {
		t.Errorf("back again it is %+v, the station had %s", back, want)
	}
}
