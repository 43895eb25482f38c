package cliout

import (
	"encoding/json"
	"fmt"
	"os"
	"runtime"
	"runtime/debug"
	"sync"

	"tramxa/service/update"
)

// Version and Commit are what the release build calls this program; main sets them
// before anything else runs.
var Version, Commit = "dev", ""

// VersionInfo says which program this is.
type VersionInfo struct {
	Version  string `json:"version"`
	Commit   string `json:"commit,omitempty"`
	Modified bool   `json:"modified,omitempty"` // built from sources that differ from the commit
	Release  uint64 `json:"release,omitempty"`  // place among the releases; none: a development build
	Build    string `json:"build,omitempty"`    // SHA-256 of the executable; see ReadBuild
	Go       string `json:"go"`
	System   string `json:"system"`
}

// ReadVersion is what is known without reading the executable.
func ReadVersion() VersionInfo {
	v := VersionInfo{Version: Version, Commit: Commit, Release: update.Sequence(), Go: runtime.Version(), System: update.System()}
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

// ReadBuild is ReadVersion with the hash of the running executable, which is read
// once in the life of the process: a moment on a disk that has it in memory, a
// second on one that has not.
func ReadBuild() (VersionInfo, error) {
	v := ReadVersion()
	sum, err := ownSum()
	v.Build = sum
	return v, err
}

var ownSum = sync.OnceValues(func() (string, error) {
	// On Linux by the process, not by the path: a package or an update may have put
	// another program there meanwhile.
	file := "/proc/self/exe"
	if runtime.GOOS != "linux" {
		var err error
		if file, err = os.Executable(); err != nil {
			return "", fmt.Errorf("find this program: %w", err)
		}
	}
	sum, _, err := update.HashFile(file)
	if err != nil {
		return "", fmt.Errorf("read this program: %w", err)
	}
	return sum.String(), nil
})

// WriteJSON writes one JSON object and a line end.
func WriteJSON(w interface{ Write([]byte) (int, error) }, v any) error {
	enc := json.NewEncoder(w)
	enc.SetEscapeHTML(false)
	return enc.Encode(v)
}
