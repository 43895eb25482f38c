package pagecert

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"log/slog"
	"sync"
	"time"

	"tramxa/appliance/lib/i18n"
)

// Options say which files hold a certificate and what it is for.
type Options struct {
	Cert, Key string   // PEM files
	Hosts     []string // names and addresses that browsers use
	Public    bool     // for browsers of people whose devices nobody prepares
	Log       *slog.Logger

	Now   func() time.Time               // nil: time.Now
	Roots func() (*x509.CertPool, error) // authorities that every browser knows; nil: those of this system
}

// Files is a certificate with its key in PEM files that somebody renews. They are read
// again every few seconds while anybody asks; what fitted before serves until they fit.
// It is safe for concurrent use.
type Files struct {
	o Options

	mu     sync.Mutex
	looked time.Time
	pair   *tls.Certificate // serves; nil: none has been there yet
	fault  i18n.Text        // of the files as they are now, but for dates
}

// lookEvery is how old what is known of the files may be.
const lookEvery = 5 * time.Second

// Open reads the files. It does not fail: what is wrong with them stands in State, and
// they can be mended while pages are served.
func Open(o Options) *Files {
	if o.Log == nil {
		o.Log = slog.New(slog.DiscardHandler)
	}
	if o.Now == nil {
		o.Now = time.Now
	}
	if o.Roots == nil {
		o.Roots = x509.SystemCertPool
	}
	f := &Files{o: o}
	f.State()
	return f
}

// ErrNone is what a browser's handshake ends with while there is no certificate.
var ErrNone = errors.New("there is no certificate for these pages")

// GetCertificate is for tls.Config.
func (f *Files) GetCertificate(*tls.ClientHelloInfo) (*tls.Certificate, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.look()
	if f.pair == nil {
		return nil, ErrNone
	}
	return f.pair, nil
}

// State says how the certificate stands.
func (f *Files) State() State {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.look()
	s := State{Fault: f.fault}
	if f.pair != nil {
		s.Until = f.pair.Leaf.NotAfter
		if s.Fault == (i18n.Text{}) {
			s.Fault = dates(f.pair.Leaf, f.o.Now())
		}
	}
	return s
}

// look reads the files again when it is time.
func (f *Files) look() {
	now := f.o.Now()
	if d := now.Sub(f.looked); d >= 0 && d < lookEvery {
		return
	}
	f.looked = now
	before := f.fault
	pair, wrong := read(f.o.Cert, f.o.Key)
	if pair != nil {
		wrong = f.unsuited(pair)
		if f.pair == nil || f.serves(pair.Leaf) || !f.serves(f.pair.Leaf) {
			f.pair = pair
		}
	}
	if f.fault = wrong; wrong != before && wrong != (i18n.Text{}) {
		f.o.Log.Error("certificate for pages", "problem", wrong.En)
	}
}

// serves reports whether browsers take a certificate for all hosts today.
func (f *Files) serves(leaf *x509.Certificate) bool {
	now := f.o.Now()
	return len(missing(leaf, f.o.Hosts)) == 0 && !now.After(leaf.NotAfter) && !now.Before(leaf.NotBefore)
}
