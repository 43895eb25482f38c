//go:build e2e && linux

package pack

import (
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

const (
	setupDir    = "Program Files/tramxa"
	desktopIcon = "users/Public/Desktop/Trạm xã"
	startMenu   = "ProgramData/Microsoft/Windows/Start Menu/Programs/Trạm xã"
	environment = `HKLM\SYSTEM\CurrentControlSet\Control\Session Manager\Environment`
)

// wine is a Wine prefix in the Debian at TRAMXA_WINE_ROOT.
type wine struct {
	t      *testing.T
	root   string
	prefix string // inside
}

func bootWine(t *testing.T, root string) *wine {
	t.Helper()
	dir, err := os.MkdirTemp(filepath.Join(root, "tmp"), "pack-")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	must(t, exec.Command("mount", "-t", "proc", "proc", filepath.Join(root, "proc")))
	must(t, exec.Command("mount", "--rbind", "/dev", filepath.Join(root, "dev")))
	w := &wine{t: t, root: root, prefix: "/tmp/" + filepath.Base(dir)}
	// Wine gives a service 10 s to begin, where Windows gives 30: too few for a busy
	// machine.
	control := `HKLM\SYSTEM\CurrentControlSet\Control`
	for _, args := range [][]string{{"wineboot", "-i"}, {"wine", "reg", "add", control, "/v", "ServicesPipeTimeout", "/d", "300000", "/f"}} {
		w.must(args...)
		// Its session must be over: who joins one that ends gets a second service
		// manager beside the first.
		w.must("wineserver", "-w")
	}
	w.keep(filepath.Join(root, "tmp", filepath.Base(dir), "keep"))
	t.Log(strings.TrimSpace(w.must("wine", "--version")))
	return w
}

// keep starts a process that runs until the test ends, with its output in the file name,
// because Wine's service manager exits with the last non-service process. It must start first,
// because the services hold the first process's output open.
func (w *wine) keep(name string) {
	t := w.t
	said, err := os.Create(name)
	if err != nil {
		t.Fatal(err)
	}
	defer said.Close()
	keep := w.within("3600", "wine", "cmd")
	keep.Stdout, keep.Stderr = said, said
	in, err := keep.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := keep.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		in.Close()
		_ = w.command("wineserver", "-k").Run()
		_ = w.command("wineserver", "-w").Run() // nobody writes into the prefix any more
		_ = keep.Wait()
	})
	if _, err := io.WriteString(in, "echo it is %OS%\r\n"); err != nil {
		t.Fatal(err)
	}
	eventually(t, "wine starts", func() bool {
		b, err := os.ReadFile(name)
		return err == nil && strings.Contains(string(b), "it is Windows_NT") // the answer, not what was typed
	})
}

func (w *wine) command(args ...string) *exec.Cmd { return w.within("900", args...) }

// within returns a command with a timeout in seconds.
func (w *wine) within(seconds string, args ...string) *exec.Cmd {
	return exec.Command("chroot", append([]string{w.root, "env", "-i", "PATH=/usr/bin:/bin", "LANG=C.UTF-8", "HOME=" + w.prefix, "WINEPREFIX=" + w.prefix,
		"WINEDEBUG=-all", "DISPLAY=", "XDG_RUNTIME_DIR=/tmp", "timeout", seconds}, args...)...)
}

// c returns the host path of a file on drive C:.
func (w *wine) c(elem ...string) string {
	return filepath.Join(append([]string{w.root, w.prefix, "drive_c"}, elem...)...)
}

// run runs a program and returns its exit code and output.
func (w *wine) run(args ...string) (int, string) {
	w.t.Helper()
	return w.plain(append([]string{"wine"}, args...)...)
}

// plain runs a command. Its output goes through a file, because Wine's background processes
// would hold a pipe open forever.
func (w *wine) plain(args ...string) (int, string) {
	w.t.Helper()
	out, err := os.CreateTemp(w.t.TempDir(), "out")
	if err != nil {
		w.t.Fatal(err)
	}
	defer out.Close()
	cmd := w.command(args...)
	cmd.Stdout, cmd.Stderr = out, out
	err = cmd.Run()
	if cmd.ProcessState == nil {
		w.t.Fatal(err)
	}
	b, err := os.ReadFile(out.Name())
	if err != nil {
		w.t.Fatal(err)
	}
	return cmd.ProcessState.ExitCode(), string(b)
}

// must runs a command and fails the test if the command fails.
func (w *wine) must(args ...string) string {
	w.t.Helper()
	code, said := w.plain(args...)
	if code != 0 {
		w.t.Fatalf("%v: %d\n%s", args, code, said)
	}
	return said
}

// setup runs an installer silently and returns its exit code and log.
func (w *wine) setup(file string, args ...string) (int, string) {
	w.t.Helper()
	must(w.t, exec.Command("cp", file, w.c("setup.exe")))
	code, out := w.run(append([]string{`C:\setup.exe`, "/S"}, args...)...)
	return code, out + w.log()
}

// log returns and removes the log. The writer must have exited, or lines could be lost.
func (w *wine) log() string {
	said, names := w.logged()
	for _, name := range names {
		_ = os.Remove(name)
	}
	return said
}

// logged returns the log so far and the names of its files.
func (w *wine) logged() (said string, names []string) {
	names, _ = filepath.Glob(w.c("users", "*", "AppData", "Local", "Temp", "tramxa-setup.log"))
	for _, name := range names {
		b, err := os.ReadFile(name)
		if err != nil {
			w.t.Fatal(err)
		}
		said += text16(b)
	}
	return said, names
}

// uninstall runs the uninstaller, which detaches, and waits for its last log line.
func (w *wine) uninstall(args ...string) string {
	w.t.Helper()
	code, said := w.run(append([]string{`C:\Program Files\tramxa\uninstall.exe`, "/S"}, args...)...)
	if code != 0 {
		w.t.Fatalf("uninstall: %d %s", code, said)
	}
	eventually(w.t, "uninstalled", func() bool {
		so, _ := w.logged()
		return strings.Contains(so, "was removed")
	})
	return said + w.log()
}

// installerFor selects 64-bit installers if the Wine in root has no 32-bit support.
func installerFor(t *testing.T, root string) {
	t.Helper()
	if _, err := os.Stat(filepath.Join(root, "usr/lib/wine/wine")); err == nil {
		return
	}
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "nsisconf.nsh"), []byte("Target amd64-unicode\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	t.Setenv("NSISCONFDIR", dir)
	t.Log("wine runs 64-bit programs only, so the installer is built as one")
}

// TestInstallerUnderWine tests a Windows installation from install to uninstall. Wine has no
// firewall, Defender or file permissions.
//
//ci:packages
func TestInstallerUnderWine(t *testing.T) {
	requireSystem(t, "unshare", "chroot", "makensis", "ip")
	root := os.Getenv("TRAMXA_WINE_ROOT")
	if root == "" {
		t.Skip("skipped: TRAMXA_WINE_ROOT names no Debian with wine 10")
	}
	dir := os.Getenv(inside + "_DIR")
	if dir == "" {
		dir = t.TempDir()
		t.Setenv(inside+"_DIR", dir)
		installerFor(t, root)
		powercfg := Build{Root: ".", Package: "./testdata/powercfg", Toolchain: Toolchain}
		if err := powercfg.Program(t.Context(), Target{"windows", "amd64"}, filepath.Join(dir, "powercfg.exe")); err != nil {
			t.Fatal(err)
		}
		older, newer := programs(t, Target{"windows", "amd64"})
		for name, file := range map[string]string{"older.exe": setup(t, "1.0.0", older, nil), "newer.exe": setup(t, "1.1.0", newer, nil)} {
			must(t, exec.Command("mv", file, filepath.Join(dir, name)))
		}
	}
	if !unshared(t) {
		return
	}
	w := bootWine(t, root)
	older, newer := filepath.Join(dir, "older.exe"), filepath.Join(dir, "newer.exe")

	// Windows 7: a sentence, and nothing changed.
	w.must("wine", "winecfg", "-v", "win7")
	code, said := w.setup(older)
	w.must("wine", "winecfg", "-v", "win10")
	if code != 10 || exists(w.c(setupDir)) || exists(w.c("ProgramData", "tramxa")) {
		t.Errorf("Windows 7: code %d", code)
	}
	contains(t, "the refusal", said, "cần Windows 10", "USB", "nothing was changed")

	// PATH is longer than a string of NSIS, and the desktop has the icon of a released version.
	path := `%SystemRoot%\system32;%SystemRoot%` + strings.Repeat(`;C:\another program\bin`, 100)
	w.must("wine", "reg", "add", environment, "/v", "Path", "/t", "REG_EXPAND_SZ", "/d", path, "/f")
	wantPath := func(want string) {
		t.Helper()
		if got := w.value(environment, "Path"); got != "REG_EXPAND_SZ    "+want {
			t.Errorf("got PATH %q, want %q", got, want)
		}
	}
	if err := os.WriteFile(w.c(desktopIcon+".url"), nil, 0o644); err != nil {
		t.Fatal(err)
	}

	hiberfil := enableHibernation(t, w)

	// Installed: files, registry, service, shortcuts, the page.
	if code, said = w.setup(older); code != 0 {
		t.Fatalf("install: code %d\n%s", code, said)
	}
	t.Log(said)
	contains(t, "the installer", said, "1.0.0 đang chạy: http://127.0.0.1:8480/", "Đã tắt Fast Startup")
	if exists(hiberfil) {
		t.Error("after installing: got hibernation on, want off")
	}
	if !answers() {
		t.Error("the page does not answer")
	}
	for _, name := range []string{setupDir + "/tramxa.exe", setupDir + "/uninstall.exe", setupDir + "/bringback.cmd", setupDir + "/tramxa.cdx.json",
		setupDir + "/THIRD-PARTY.txt", setupDir + "/start.xml", desktopIcon + ".lnk", startMenu + "/Trạm xã.lnk", "ProgramData/tramxa"} {
		if !exists(w.c(name)) {
			t.Errorf("%s is missing", name)
		}
	}
	_, said = w.run("reg", "query", `HKLM\Software\Microsoft\Windows\CurrentVersion\Uninstall\tramxa`, "/reg:64")
	contains(t, "the registry", said, "1.0.0", `uninstall.exe" /S`)
	_, said = w.run("reg", "query", `HKLM\SYSTEM\CurrentControlSet\Services\tramxa`)
	contains(t, "the service", said, `"C:\Program Files\tramxa\tramxa.exe" service run`)
	if strings.Contains(strings.ToLower(said), "delayedautostart    reg_dword    0x1") {
		t.Errorf("got a delayed start, want none:\n%s", said)
	}

	// Data that must outlive everything below.
	if err := os.WriteFile(w.c("ProgramData", "tramxa", "so"), []byte("x"), 0o600); err != nil {
		t.Fatal(err)
	}
	upgrades(t, w, older, newer)
	wantPath(path + `;C:\Program Files\tramxa`)
	shortcuts(t, w)
	firewall(t, w)
	broughtBack(t, w, newer)

	contains(t, "the uninstaller", w.uninstall(), "Sổ dân cư còn nguyên ở C:\\ProgramData\\tramxa")
	if exists(w.c(setupDir, "tramxa.exe")) || !exists(w.c("ProgramData", "tramxa", "so")) || exists(w.c(desktopIcon+".lnk")) || exists(w.c(startMenu)) || answers() {
		t.Error("after the removal: program, page or shortcut are there, or the data are not")
	}
	wantPath(path)
	if err := os.Remove(hiberfil); err != nil {
		t.Errorf("after uninstalling: got %v, want hibernation on", err)
	}
	// Installed anew it goes on; removed with the word typed, the data go too.
	if code, said = w.setup(older); code != 0 || !answers() {
		t.Errorf("install again: code %d\n%s", code, said)
	}
	contains(t, "the uninstaller", w.uninstall("/DELETEDATA=1"), "và xóa sổ dân cư")
	if exists(w.c("ProgramData", "tramxa")) || exists(w.c("ProgramData", "tramxa-keys")) {
		t.Error("the data are still there")
	}
	if exists(hiberfil) {
		t.Error("got hibernation on, want it off as before the second installation")
	}
}

// enableHibernation installs a substitute for powercfg, which Wine lacks. It creates the hibernation file and returns its path.
func enableHibernation(t *testing.T, w *wine) string {
	t.Helper()
	must(t, exec.Command("cp", filepath.Join(os.Getenv(inside+"_DIR"), "powercfg.exe"), w.c("windows", "system32")))
	if err := os.WriteFile(w.c("hiberfil.sys"), nil, 0o644); err != nil {
		t.Fatal(err)
	}
	return w.c("hiberfil.sys")
}

// value returns the type and data of a registry value.
func (w *wine) value(key, name string) string {
	_, value, _ := strings.Cut(w.must("wine", "reg", "query", key, "/v", name), "    "+name+"    ")
	return strings.TrimSpace(value)
}

// shortcuts checks what the icons run, and that only the rescue asks for an administrator.
func shortcuts(t *testing.T, w *wine) {
	t.Helper()
	if exists(w.c(desktopIcon + ".url")) {
		t.Error("got the old icon, want it replaced")
	}
	for name, args := range map[string]string{desktopIcon: "service open", startMenu + "/Cứu dữ liệu Trạm xã": `tramxa.exe" rescue`} {
		b, err := os.ReadFile(w.c(name + ".lnk"))
		if err != nil {
			t.Fatal(err)
		}
		contains(t, name, text16(b)+text16(b[1:]), args)
		if got, want := b[21]&0x20 != 0, name != desktopIcon; got != want {
			t.Errorf("%s: got run as administrator %t, want %t", name, got, want)
		}
	}
}

// firewall checks the rules that were last passed to netsh. The scheduled task must adapt them to the role.
func firewall(t *testing.T, w *wine) {
	t.Helper()
	rules := func() string { return w.value(`HKLM\SYSTEM\CurrentControlSet\Services\tramxa`, "Firewall") }
	station := rules()
	contains(t, "a station's rules", station, "delete rule name=tramxa]", "add rule name=tramxa-station", `localport=8443,8481 remoteip=localsubnet program=C:\Program Files\tramxa\tramxa.exe`,
		`program=C:\ProgramData\tramxa\app\b\tramxa.exe`)
	if strings.Contains(station, "7445") {
		t.Errorf("got %s, want no port 7445", station)
	}
	dir := w.c("ProgramData", "tramxa", "station")
	if err := errors.Join(os.MkdirAll(dir, 0o700), os.WriteFile(filepath.Join(dir, "tramxa.toml"), []byte("[district]\nstations = ':7445'\n"), 0o600)); err != nil {
		t.Fatal(err)
	}
	w.must("wine", "cmd", "/c", `C:\Program Files\tramxa\bringback.cmd`)
	contains(t, "a district's rules", rules(), "add rule name=tramxa-district", "localport=7445 remoteip=any program=")
	if err := os.Remove(filepath.Join(dir, "tramxa.toml")); err != nil {
		t.Fatal(err)
	}
}

// upgrades checks that the installer can reinstall and upgrade but not downgrade.
func upgrades(t *testing.T, w *wine, older, newer string) {
	t.Helper()
	for _, step := range []struct {
		file, want string
		code       int
		version    string
	}{
		{older, "1.0.0 đang chạy", 0, "1.0.0"},
		{newer, "1.1.0 đang chạy", 0, "1.1.0"},
		{older, "nothing was changed", 12, "1.1.0"},
		{newer, "1.1.0 đang chạy", 0, "1.1.0"},
	} {
		code, said := w.setup(step.file, "/EXCLUDE=1")
		if code != step.code {
			t.Errorf("%s: code %d, want %d", filepath.Base(step.file), code, step.code)
		}
		contains(t, filepath.Base(step.file), said, step.want)
		if _, said := w.run(`C:\Program Files\tramxa\tramxa.exe`, "version"); !strings.Contains(said, " "+step.version+" ") {
			t.Errorf("the program says %s, want %s", said, step.version)
		}
		if copies, _ := filepath.Glob(w.c(setupDir, "tramxa-*.copy")); len(copies) != 1 || exists(w.c(setupDir, "tramxa.new")) {
			t.Errorf("copies: %v", copies)
		}
		if !answers() || !exists(w.c("ProgramData", "tramxa", "so")) {
			t.Error("the page does not answer, or the data are gone")
		}
	}
}

// broughtBack checks that the binary is restored after an antivirus removes it.
func broughtBack(t *testing.T, w *wine, newer string) {
	t.Helper()
	stop := func() {
		t.Helper()
		if code, said := w.run(`C:\Program Files\tramxa\tramxa.exe`, "service", "stop"); code != 0 {
			t.Fatalf("stop: %d %s", code, said)
		}
		if err := os.Remove(w.c(setupDir, "tramxa.exe")); err != nil {
			t.Fatal(err)
		}
	}
	stop()
	if code, said := w.run("cmd", "/c", `C:\Program Files\tramxa\bringback.cmd`); code != 0 || !exists(w.c(setupDir, "tramxa.exe")) {
		t.Fatalf("bringback: %d %s", code, said)
	}
	eventually(t, "the page is back", answers)

	// A copy that is damaged does not become the program.
	stop()
	copies, _ := filepath.Glob(w.c(setupDir, "tramxa-*.copy"))
	if err := os.WriteFile(copies[0], []byte("MZ and nothing"), 0o644); err != nil {
		t.Fatal(err)
	}
	if code, _ := w.run("cmd", "/c", `C:\Program Files\tramxa\bringback.cmd`); code != 1 || exists(w.c(setupDir, "tramxa.exe")) || exists(w.c(setupDir, "tramxa-back.exe")) {
		t.Errorf("a damaged copy: code %d", code)
	}
	b, err := os.ReadFile(w.c("ProgramData", "tramxa", "bringback.log"))
	if err != nil {
		t.Fatal(err)
	}
	contains(t, "the log", string(b), "da dat lai tu ban sao", "chay lai tramxa-setup.exe")
	if code, said := w.setup(newer); code != 0 || !answers() {
		t.Errorf("repair: code %d\n%s", code, said)
	}
}
