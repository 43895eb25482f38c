package health

import (
	"bytes"
	"time"
)

// Stored is a station's record at the hub or at a district.
type Stored struct {
	Record
	At time.Time `json:"received,omitzero"` // by the server's clock; zero if there is no record
	// Stale means that the station has since been in contact with another record, or with a version
	// that sends none.
	Stale bool `json:"stale,omitempty"`

	Sum     []byte `json:"sum,omitempty"`
	Install []byte `json:"install,omitempty"` // identifies the sender
}

// An Arrival is what a station has sent about its health.
type Arrival struct {
	Data    []byte // an encoded Record, its Sum if the server has confirmed it, or nothing from an old version
	Version string
	Install []byte
	Live    bool      // it came over a connection, not in a file
	Written time.Time // when the station wrote the file; zero if its clock was untrusted
	At      time.Time // by the server's clock
}

// Merge returns s updated with a, and reports whether that is a change. The caller must have checked
// that the sender is the station's current installation.
func (s Stored) Merge(a Arrival) (_ Stored, changed bool) {
	// The time decides only if serials cannot, as after the station has lost its counter.
	later := a.Live || a.Written.After(s.At) && !a.Written.After(a.At)
	r, err := Parse(a.Data)
	switch {
	case len(a.Data) > SumSize && err == nil:
		next := Stored{Record: r, At: a.At.UTC().Truncate(time.Second), Sum: Sum(a.Data), Install: a.Install}
		other := !bytes.Equal(s.Install, a.Install)
		if other || r.Serial > s.Serial || later && (s.Stale || !bytes.Equal(s.Sum, next.Sum)) {
			return next, true
		}
	case later && !s.At.IsZero() && (len(a.Data) > 0 || Code(a.Version) != s.Version):
		was := s.Stale
		s.Stale = !bytes.Equal(s.Sum, a.Data)
		return s, s.Stale != was
	}
	return s, false
}

// Receipt returns the checksum to send to a station. It matches no record if s is missing or stale.
func (s Stored) Receipt() []byte {
	if s.Stale || len(s.Sum) != SumSize {
		return make([]byte, SumSize)
	}
	return s.Sum
}
