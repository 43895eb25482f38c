//go:build e2e

package main

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"
)

// TestScriptWithHub runs the scripts in testdata/script that start hub processes.
func TestScriptWithHub(t *testing.T) { runScripts(t, scripts(t, true), nil) }

// TestOtherScripts runs the scripts that neither TestScript nor TestScriptWithHub runs.
func TestOtherScripts(t *testing.T) {
	runScripts(t, slices.DeleteFunc(scripts(t, false), func(name string) bool { return slices.Contains(quickScripts, name) }), nil)
}

// scripts returns the scripts that start a hub process, or those that do not.
func scripts(t *testing.T, withHub bool) []string {
	t.Helper()
	all, err := filepath.Glob("testdata/script/*.txtar")
	noError(t, err)
	startsHub := regexp.MustCompile(`(?m)^exec \S+ (hub run .*&|demo --once .*)$`)
	return slices.DeleteFunc(all, func(name string) bool {
		b, err := os.ReadFile(name)
		noError(t, err)
		return startsHub.Match(b) != withHub
	})
}

// scriptsIn returns all scripts in dir.
func scriptsIn(t *testing.T, dir string) []string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(dir, "*.txtar"))
	noError(t, err)
	return files
}

// long reports whether the long campaigns run.
func long() bool { return os.Getenv("TRAMXA_LONG") != "" }
