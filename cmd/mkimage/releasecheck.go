package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strings"

	"tramxa/appliance/lib/hint"
	"tramxa/images"
	"tramxa/images/pack"
)

// These checks run first, so that a mistake does not surface after minutes of compiling.

// checkInputs checks the files that the flags name.
func (r *release) checkInputs(context.Context) error {
	for _, dir := range r.older {
		if !slices.ContainsFunc(pack.Targets, func(t pack.Target) bool { return hasProgram(dir, t) }) {
			return fmt.Errorf("older release: %s has no program; name a directory created by 'mkimage release'", dir)
		}
	}
	if r.cert != "" {
		for _, name := range []string{r.cert, r.certKey} {
			if _, err := os.Stat(name); err != nil {
				return hint.Wrap(err, "--cert and --cert-key name the PEM files of a code-signing certificate")
			}
		}
	}
	if r.signCommand != "" {
		if _, err := exec.LookPath(r.signCommand); err != nil {
			return hint.Wrap(err, "--sign-command is the path of an executable file; put its arguments into a script")
		}
	}
	if r.plan == "" {
		return nil
	}
	_, err := r.readPlan()
	return err
}

// checkTools names all the Debian packages that the release needs and this machine lacks.
func (r *release) checkTools(context.Context) error {
	var missing []string
	if r.plan != "" {
		if runtime.GOOS != "linux" {
			return hint.Wrap(images.ErrTools, "build on Debian, or leave out --plan")
		}
		missing = images.Missing()
	}
	if _, err := exec.LookPath("makensis"); err != nil && r.all && r.packages(windowsTarget) {
		missing = append(missing, "nsis")
	}
	if _, err := exec.LookPath("osslsigncode"); err != nil && r.authenticode() != nil && slices.Contains(r.targets(), windowsTarget) {
		missing = append(missing, "osslsigncode")
	}
	if len(missing) == 0 {
		return nil
	}
	slices.Sort(missing)
	return hint.Wrap(pack.ErrNoTool, "sudo apt-get install "+strings.Join(missing, " "))
}
