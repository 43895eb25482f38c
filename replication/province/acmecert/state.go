package acmecert

import (
	"crypto/x509"
	"errors"
	"slices"
	"time"

	"tramxa/replication/docstore"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
)

// All ACME state is stored in one document collection, under different keys.
const (
	requests     docstore.Collection[request]     = "acme"
	accountKeys  docstore.Collection[[]byte]      = "acme" // SEC 1, DER
	challenges   docstore.Collection[[]challenge] = "acme"
	certificates docstore.Collection[certificate] = "acme"
	failures     docstore.Collection[failure]     = "acme"

	requestKey     = "settings"
	accountKey     = "account"
	challengesKey  = "challenges"
	certificateKey = "certificate"
	failureKey     = "failure"
)

type certificate struct {
	Request   string    `json:"request"` // request.ID
	Directory string    `json:"directory"`
	Names     []string  `json:"names"`
	Obtained  time.Time `json:"obtained"`
	Chain     [][]byte  `json:"chain"` // DER, leaf first
	Key       []byte    `json:"key"`   // SEC 1, DER
}

// A failure describes the consecutive failed attempts for one version of the settings.
type failure struct {
	Settings uint64        `json:"settings"` // version of the request document
	Count    int           `json:"count"`
	Time     time.Time     `json:"time"`
	Delay    time.Duration `json:"delay"` // until the next attempt
	Error    string        `json:"error"`
}

type state struct {
	request     docstore.Doc[request]
	certificate docstore.Doc[certificate]
	failure     failure           // zero unless it belongs to the current request
	leaf        *x509.Certificate // nil without a certificate
}

func readState(v *fsm.View) (s state, err error) {
	var err1, err2 error
	s.request, err1 = requests.Get(v, requestKey)
	s.certificate, err2 = certificates.Get(v, certificateKey)
	f, err := failures.Get(v, failureKey)
	if err := errors.Join(err, err1, err2); err != nil {
		return s, err
	}
	if s.request.Found() && f.Value.Settings == s.request.Version {
		s.failure = f.Value
	}
	if chain := s.certificate.Value.Chain; len(chain) > 0 {
		s.leaf, err = x509.ParseCertificate(chain[0])
	}
	return s, err
}

// StoredNames returns the DNS names of the stored certificate and of the settings, sorted.
func StoredNames(h *hub.Hub) (names []string, err error) {
	err = h.View(func(v *fsm.View) error {
		s, err := readState(v)
		names = slices.Concat(s.certificate.Value.Names, s.request.Value.Names)
		return err
	})
	slices.Sort(names)
	return slices.Compact(names), err
}

func (s state) current() bool {
	return s.leaf != nil && s.certificate.Value.Request == s.request.Value.ID
}

func (s state) lifetime() time.Duration { return s.leaf.NotAfter.Sub(s.leaf.NotBefore) }

// nextAttempt returns when to contact the CA: after a failure's delay, or when a third of the
// certificate's lifetime is left. Stored times in the future come from a wrong clock and are ignored.
func (s state) nextAttempt(now time.Time) time.Time {
	if f := s.failure; f.Count > 0 && f.Time.Sub(now) < f.Delay {
		return f.Time.Add(f.Delay)
	}
	if !s.current() {
		return now
	}
	next := s.leaf.NotAfter.Add(-s.lifetime() / 3)
	// To a clock that is far ahead every new certificate looks expired. It must not order in a loop.
	if at := s.certificate.Value.Obtained; !at.After(now) && next.Before(at.Add(s.lifetime()/10)) {
		return at.Add(s.lifetime() / 10)
	}
	return next
}

// retryDelay returns the delay after another failure. It doubles from 5 minutes to 6 hours,
// and leaves a short-lived certificate several attempts before it expires.
func (s state) retryDelay() time.Duration {
	delay := min(5*time.Minute<<min(s.failure.Count, 7), 6*time.Hour)
	if s.current() {
		delay = min(delay, s.lifetime()/20)
	}
	return delay
}
