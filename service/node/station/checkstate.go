package station

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"path/filepath"
	"sync"
	"sync/atomic"

	"tramxa/appliance/lib/check"
	"tramxa/appliance/lib/crcjson"
	"tramxa/appliance/lib/runner"
	"tramxa/appliance/lib/vfs"
)

// checkState holds the results that must outlast a restart. Readers never wait for the disk.
type checkState struct {
	// files has the name in the data directory, and one next to the key file. The second
	// remembers the book's size when an old backup replaces the directory.
	files   [2]string
	mu      sync.Mutex // orders the updates
	current atomic.Pointer[storedChecks]

	failures runner.Failures // of the loops
	replayed atomic.Bool     // the Replayer's list is complete
}

// storedChecks is the format of a checkState's files.
type storedChecks struct {
	Book      string     `json:"book"`   // identifies the keys
	Serial    uint64     `json:"serial"` // the file with the higher one is newer
	Size      bookSize   `json:"size"`
	Failures  check.List `json:"failures,omitempty"`
	Leftovers int        `json:"leftovers,omitempty"`
}

// loadCheckState reads the stored results. A damaged file counts as missing.
func (n *Node) loadCheckState() {
	st := storedChecks{Book: fmt.Sprintf("%.8x", sha256.Sum256(fmt.Append(nil, n.Store().Keys().Signer.Public())))}
	n.checked.files = [2]string{filepath.Join(n.Dir, "checks.json"), filepath.Join(filepath.Dir(n.Config.Key), "checks-"+st.Book+".json")}
	for i, name := range n.checked.files {
		var read storedChecks
		b, err := vfs.ReadFile(vfs.OS, name, 64<<10)
		if err != nil || crcjson.Decode(b, &read) != nil || read.Book != st.Book || read.Serial <= st.Serial {
			continue
		}
		if st.Serial, st.Size = read.Serial, read.Size; i == 0 {
			st.Failures, st.Leftovers = read.Failures, read.Leftovers
		}
	}
	n.checked.failures.Restore(st.Failures)
	n.checked.current.Store(&st)
}

// leftovers returns the number of entries that wait to be recorded again. Only a replay lists them, which
// a station that is open for one command does not run.
func (n *Node) leftovers() int {
	if n.checked.replayed.Load() {
		return len(n.Replayer.List())
	}
	return cmp.Or(len(n.Replayer.List()), n.checked.current.Load().Leftovers)
}

// storeLeftovers stores the result of leftovers if it has changed.
func (n *Node) storeLeftovers() {
	count := n.leftovers()
	if count == n.checked.current.Load().Leftovers || n.probe.Down() {
		return
	}
	if err := n.checked.update(func(st *storedChecks) bool { st.Leftovers = count; return true }); err != nil {
		n.log.Warn("cannot store the number of leftovers", "error", err)
	}
}

// update applies change to a copy of the state, and writes the files if change returns true.
func (s *checkState) update(change func(*storedChecks) (save bool)) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	st := *s.current.Load()
	st.Serial, st.Failures = st.Serial+1, s.failures.Checks()
	save := change(&st)
	if s.current.Store(&st); !save {
		return nil
	}
	b, err := crcjson.Encode(st)
	if err != nil {
		return err
	}
	_ = vfs.WriteFileAtomic(vfs.OS, s.files[1], b, 0o600) // the key's drive may be read-only
	return vfs.WriteFileAtomic(vfs.OS, s.files[0], b, 0o600)
}
