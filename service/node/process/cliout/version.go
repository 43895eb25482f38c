package cliout

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
	"runtime"
	"runtime/debug"
	"sync"

	"tramxa/service/update"
)

// SourceVersion is the version of this source tree, and the newest one in CHANGELOG.md.
// It is only displayed: updates are ordered by their sequence numbers.
const SourceVersion = "0.7.0"

// Version and Commit identify the build. Package main sets them before anything else runs.
var Version, Commit = SourceVersion, ""

// VersionInfo identifies the running binary.
type VersionInfo struct {
	Version  string `json:"version"`
	Commit   string `json:"commit,omitempty"`
	Modified bool   `json:"modified,omitempty"` // built from sources that differ from the commit
	Release  uint64 `json:"release,omitempty"`  // release sequence number; 0 for a development build
	Build    string `json:"build,omitempty"`    // SHA-256 of the executable; see ReadBuild
	Go       string `json:"go"`
	System   string `json:"system"`
}

// ReadVersion returns the binary's version. It omits the Build field, which needs the executable's hash.
func ReadVersion() VersionInfo {
	v := VersionInfo{Version: Version, Commit: Commit, Release: update.ReleaseSequence(), Go: runtime.Version(), System: update.CurrentPlatform()}
	info, ok := debug.ReadBuildInfo()
	if !ok || Commit != "" {
		return v
	}
	for _, s := range info.Settings {
		switch s.Key {
		case "vcs.revision":
			v.Commit = s.Value
		case "vcs.modified":
			v.Modified = s.Value == "true"
		}
	}
	return v
}

// ReadBuild is like ReadVersion but also sets Build. It hashes the executable once per process,
// which can take a second if the file is not cached.
func ReadBuild() (VersionInfo, error) {
	v := ReadVersion()
	sum, err := executableHash()
	v.Build = sum
	return v, err
}

var executableHash = sync.OnceValues(func() (string, error) {
	// On Linux, use /proc: a package or an update may have replaced the file at the executable's path.
	file := "/proc/self/exe"
	if runtime.GOOS != "linux" {
		var err error
		if file, err = os.Executable(); err != nil {
			return "", fmt.Errorf("locate executable: %w", err)
		}
	}
	sum, _, err := update.HashFile(file)
	if err != nil {
		return "", fmt.Errorf("read executable: %w", err)
	}
	return sum.String(), nil
})

// WriteJSON writes v as one line of JSON, without HTML escaping.
func WriteJSON(w io.Writer, v any) error {
	enc := json.NewEncoder(w)
	enc.SetEscapeHTML(false)
	return enc.Encode(v)
}
