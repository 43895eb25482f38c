// Package evidence records which POST routes and commands exist, and which of them succeed, so that
// CI can fail for one that no test completes. .ci/actions.sh reads the records.
//
// A program records only if it was linked with
//
//	-X tramxa/appliance/lib/evidence.file=FILE
//
// Unlike an environment variable, this setting reaches every child process of a test,
// and cannot be turned on in a release.
package evidence

import (
	"os"
	"strings"
	"sync"
)

// file is the log that all processes of a run append to. The linker sets it.
var file string

var (
	mu      sync.Mutex
	written map[string]bool // lines known to be in file
)

// Enabled reports whether the program records.
func Enabled() bool { return file != "" }

// LinkerFlag returns the flag that makes another program record like this one.
func LinkerFlag() string { return "-X 'tramxa/appliance/lib/evidence.file=" + file + "'" }

// Declare records that the named action exists.
func Declare(name string) { record("declared", name) }

// Listed records that the source has a route with this pattern, so some program must declare one.
func Listed(pattern string) { record("listed", pattern) }

// Succeeded records that the named action was completed.
func Succeeded(name string) { record("succeeded", name) }

// record appends a line to the log, unless it is there. It ignores errors, because some tests run
// the program as a user who cannot open the log.
func record(kind, text string) {
	if !Enabled() {
		return
	}
	mu.Lock()
	defer mu.Unlock()
	if written == nil {
		written = make(map[string]bool)
		log, _ := os.ReadFile(file)
		for line := range strings.Lines(string(log)) {
			written[line] = true
		}
	}
	line := kind + "\t" + text + "\n"
	if written[line] {
		return
	}
	f, err := os.OpenFile(file, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o600)
	if err != nil {
		return
	}
	defer f.Close()
	_, err = f.WriteString(line)
	written[line] = err == nil
}
