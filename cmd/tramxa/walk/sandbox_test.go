//go:build e2e && linux

package walk

import (
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"

	"tramxa/service/machine"
)

// The variables with which the outer test tells a scene where the program and PostgreSQL are.
const (
	programVar  = "WALK_PROGRAM"
	databaseVar = "WALK_DATABASE"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// runSandboxed runs t again in new namespaces. The kernel ends its servers with it.
func runSandboxed(t *testing.T, env ...string) {
	flags := strings.Fields("--map-root-user --net --mount --pid --mount-proc --kill-child")
	if out, err := exec.Command("unshare", append(flags, "true")...).CombinedOutput(); err != nil {
		t.Skipf("skipped: it needs user namespaces: %v: %s", err, out)
	}
	cmd := exec.Command("unshare", append(flags, must(os.Executable()), "-test.v", "-test.run=^"+strings.ReplaceAll(t.Name(), "/", "$/^")+"$")...)
	cmd.Env, cmd.SysProcAttr = append(os.Environ(), env...), &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	cmd.Stdout, cmd.Stderr = t.Output(), t.Output()
	if err := cmd.Run(); err != nil {
		t.Errorf("got %v, want a passing scene", err)
	}
	t.Logf("CPU time: %v", cmd.ProcessState.UserTime()+cmd.ProcessState.SystemTime())
}

// prepareSandbox hides the machine's drives and services, and starts the loopback interface.
func prepareSandbox(t *testing.T) {
	if pid := os.Getpid(); pid != 1 {
		t.Fatalf("got process ID %d, want 1: only runSandboxed may set %s", pid, programVar)
	}
	for _, v := range must(machine.RemovableVolumes(t.Context())) {
		mountMemory(v.Dir)
	}
	mountMemory("/run")
	must(0, os.Mkdir(keyMemory, 0o700))

	socket := must(unix.Socket(unix.AF_INET, unix.SOCK_DGRAM, 0))
	defer unix.Close(socket)
	loopback := must(unix.NewIfreq("lo"))
	loopback.SetUint16(unix.IFF_UP)
	must(0, unix.IoctlIfreq(socket, unix.SIOCSIFFLAGS, loopback))
}

// keyMemory is where an unlocked station keeps its key until power-off.
const keyMemory = "/run/tramxa-keys"

// mountMemory mounts an empty file system at dir, and returns dir. Its size is only a limit, which keeps
// the servers' warnings about disk space the same on every machine.
func mountMemory(dir string) string {
	must(0, os.MkdirAll(dir, 0o700))
	must(0, unix.Mount("tmpfs", dir, "tmpfs", 0, "size=64g"))
	return dir
}

// plugDrive plugs in an empty USB drive, and returns its directory.
func plugDrive(name string) string { return mountMemory(machine.USBMountDir + "/" + name) }
