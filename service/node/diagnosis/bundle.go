package diagnosis

import (
	"archive/zip"
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"sync"

	"tramxa/service/node/cliout"
	"tramxa/service/node/config"
)

// RecentLog is an io.Writer that retains the most recent log output for the diagnosis bundle,
// because users of the pages cannot read the service manager's log.
type RecentLog struct {
	mu   sync.Mutex
	old  []byte // the previous half
	now  []byte
	tail int // size of each half
}

const recentBytes = 128 << 10 // a RecentLog holds at most twice this

// NewRecentLog returns an empty RecentLog.
func NewRecentLog() *RecentLog { return &RecentLog{tail: recentBytes} }

func (l *RecentLog) Write(b []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.now)+len(b) > l.tail {
		l.old, l.now = l.now, nil
	}
	l.now = append(l.now, b[max(0, len(b)-l.tail):]...)
	return len(b), nil
}

// WriteTo writes the retained output to w, oldest first.
func (l *RecentLog) WriteTo(w io.Writer) (int64, error) {
	l.mu.Lock()
	b := append(append([]byte(nil), l.old...), l.now...)
	l.mu.Unlock()
	n, err := w.Write(b)
	return int64(n), err
}

// A Part is a JSON file in a bundle.
type Part struct {
	Name  string
	Value any
}

// WriteBundle writes a ZIP file for remote support: the program's version, the parts, the configuration
// in dir, and the recent log, which may be nil. It holds no personal data: the log never contains
// names, and the register is not read.
func WriteBundle(w io.Writer, dir string, recent *RecentLog, parts ...Part) error {
	z := zip.NewWriter(w)
	for _, p := range append([]Part{{"version.json", cliout.ReadVersion()}}, parts...) {
		f, err := z.Create(p.Name)
		if err != nil {
			return err
		}
		enc := json.NewEncoder(f)
		enc.SetIndent("", "  ")
		if err := enc.Encode(p.Value); err != nil {
			return err
		}
	}
	f, err := z.Create(config.FileName)
	if err != nil {
		return err
	}
	b, err := os.ReadFile(filepath.Join(dir, config.FileName))
	if err != nil {
		return err
	}
	if _, err := f.Write(b); err != nil {
		return err
	}
	if f, err = z.Create("log.txt"); err != nil {
		return err
	}
	if recent != nil {
		if _, err := recent.WriteTo(f); err != nil {
			return err
		}
	}
	return z.Close()
}
