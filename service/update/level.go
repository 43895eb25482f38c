package update

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
)

// WritableLevel returns the highest data level that this process may write: the value of EnvLevel if
// the launcher set it, and otherwise the level in the slot directory app. Without slots there is no
// version to roll back to, so it returns ThisFormats.Writes. If the level cannot be read, it returns 1.
func WritableLevel(app string) int {
	if said, ok := os.LookupEnv(EnvLevel); ok {
		n, err := strconv.Atoi(said)
		if err != nil {
			return 1
		}
		return max(n, 1)
	}
	if _, err := os.Stat(filepath.Join(app, stateName)); errors.Is(err, fs.ErrNotExist) {
		return ThisFormats.Writes
	}
	s, err := Open(Options{Dir: app})
	if err != nil {
		return 1
	}
	st, err := s.State()
	if err != nil {
		return 1
	}
	return max(st.Level, 1)
}
