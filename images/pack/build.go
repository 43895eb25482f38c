package pack

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"strings"
)

// Target is an operating system and architecture for which a release has a binary.
type Target struct{ OS, Arch string }

// Targets lists the systems of a release. 32-bit systems are excluded, because the view maps
// files that exceed their address space.
var Targets = []Target{{"linux", "amd64"}, {"linux", "arm64"}, {"windows", "amd64"}}

// String returns the name used in manifests, such as linux/amd64.
func (t Target) String() string { return t.OS + "/" + t.Arch }

// Dash returns the name used in file names, such as linux-amd64.
func (t Target) Dash() string { return t.OS + "-" + t.Arch }

// Program returns the file name of the binary on this target.
func (t Target) Program() string {
	if t.OS == "windows" {
		return "tramxa.exe"
	}
	return "tramxa"
}

// Toolchain is the Go version that releases are built with: the latest patch of the version in
// go.mod. The go command downloads it, and CI reports when a newer one exists.
const Toolchain = "go1.26.12"

// Build holds the settings for compiling a release's binaries. The same settings, source and
// toolchain give the same bytes in any directory.
type Build struct {
	Root      string            // directory of go.mod
	Package   string            // "": ./cmd/tramxa
	Set       map[string]string // string variables for the linker to set, by full name, such as main.version
	Toolchain string            // such as Toolchain; "": the go command's default
}

// checkStamp checks that name and value can be passed to the linker without quoting.
func checkStamp(name, value string) error {
	if strings.ContainsAny(name+value, " \t\n'\"\\") {
		return fmt.Errorf("%w: %s=%q cannot be stamped into a program", ErrInvalid, name, value)
	}
	return nil
}

// Program compiles the binary for t into the file out. It downloads only the toolchain and the
// modules in go.sum.
func (b Build) Program(ctx context.Context, t Target, out string) error {
	flags := []string{"-s", "-w", "-buildid=", "-funcalign=16"}
	for _, name := range sorted(b.Set) {
		if err := checkStamp(name, b.Set[name]); err != nil {
			return err
		}
		flags = append(flags, "-X", name+"="+b.Set[name])
	}
	what := b.Package
	if what == "" {
		what = "./cmd/tramxa"
	}
	// Set supplies the commit, because VCS stamping differs between a clone, a worktree and an
	// unpacked archive.
	cmd := exec.CommandContext(ctx, "go", "build", "-trimpath", "-buildvcs=false", "-mod=readonly", "-ldflags", strings.Join(flags, " "), "-o", out, what)
	cmd.Dir = b.Root
	cmd.Env = append(os.Environ(), "CGO_ENABLED=0", "GOOS="+t.OS, "GOARCH="+t.Arch, "GOAMD64=v1", "GOARM64=v8.0", "GOFLAGS=", "GOEXPERIMENT=", "GOWORK=off")
	if b.Toolchain != "" {
		cmd.Env = append(cmd.Env, "GOTOOLCHAIN="+b.Toolchain)
	}
	if said, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("build %s: %w\n%s", t, err, said)
	}
	return nil
}
