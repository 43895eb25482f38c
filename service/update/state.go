package update

import (
	"fmt"
	"time"

	"tramxa/appliance/lib/crcjson"
	"tramxa/appliance/lib/i18n"
)

const (
	stateFormat = "tramxa-slots"
	maxState    = 128 << 10

	// MaxTries is the maximum number of starts of a version on trial. It limits trials that end
	// without a result, because of power cuts or a frozen machine.
	MaxTries = 3
	// maxFailures is the number of failed starts that ends a trial.
	maxFailures = 2

	maxMarks   = 16
	maxReports = 32
)

// Slot names a location that holds one tramxa binary.
type Slot string

// The slots. Factory is the binary that the OS package installed, which is also the launcher. Only the
// package replaces it.
const (
	SlotA   Slot = "a"
	SlotB   Slot = "b"
	Factory Slot = "factory"
)

// An InstalledBinary describes the binary in a slot.
type InstalledBinary struct {
	Sequence uint64  `json:"sequence"` // 0: a development build
	Version  string  `json:"version"`
	SHA256   Hash    `json:"sha256"`
	Size     int64   `json:"size"`
	Formats  Formats `json:"formats"`
}

// Trial is the state of a version that is installed but not yet confirmed. Only starts of such
// a version are counted.
type Trial struct {
	Slot     Slot      `json:"slot"`
	Tries    int       `json:"tries"`    // number of starts
	Failures int       `json:"failures"` // starts that the launcher saw fail
	Last     i18n.Text `json:"last"`     // the last failure
}

// The reasons for a rollback, as stored in RolledBackVersion.Why.
const (
	MarkFailed   = "failed"   // it failed on trial
	MarkUnproven = "unproven" // every start on trial was interrupted
	MarkUser     = "user"     // a user rolled it back
)

// A RolledBackVersion records a rollback, so that the version is not installed again automatically.
type RolledBackVersion struct {
	Sequence uint64    `json:"sequence"`
	Version  string    `json:"version"`
	SHA256   Hash      `json:"sha256"`
	Why      string    `json:"why"`
	Times    int       `json:"times"`
	Reason   i18n.Text `json:"reason"`
	At       time.Time `json:"at"`
}

// Values of Report.Outcome, which the hub counts.
const (
	OutcomeStaged     = "staged"
	OutcomeTrying     = "trying"
	OutcomeConfirmed  = "confirmed"
	OutcomeRolledBack = "rolled_back"
	OutcomeRefused    = "refused"
	OutcomeFailed     = "failed"
)

// Report is an update event to be sent to the hub.
type Report struct {
	Number   uint64    `json:"number"` // increasing
	Sequence uint64    `json:"sequence"`
	Version  string    `json:"version"`
	Outcome  string    `json:"outcome"`
	Reason   i18n.Text `json:"reason"`
	At       time.Time `json:"at"` // by this machine's clock
}

// State is the persistent state of a machine's slots. It changes only through [Step].
type State struct {
	Format  string `json:"format"` // "tramxa-slots"
	Version int    `json:"version"`

	Level    int    `json:"level"`    // data level to write
	Highest  uint64 `json:"highest"`  // highest sequence ever confirmed
	KeySet   int    `json:"key_set"`  // highest key set number seen in a verified release; 0: none
	KeysHash Hash   `json:"key_hash"` // of that key set

	Current  Slot             `json:"current"`  // runs when nothing is on trial
	Previous Slot             `json:"previous"` // retained for rollback; "": none
	A        *InstalledBinary `json:"a"`
	B        *InstalledBinary `json:"b"`
	Factory  *InstalledBinary `json:"factory"`  // the launcher's binary at its last start
	Launcher string           `json:"launcher"` // path of the launcher
	Trial    *Trial           `json:"trial"`
	PutBack  uint64           `json:"put_back"` // sequence of a failed trial whose small files must be checked; 0: none

	Marks   []RolledBackVersion `json:"marks"`   // newest last
	Reports []Report            `json:"reports"` // not yet acknowledged by the hub, oldest first
	Count   uint64              `json:"count"`   // number of the last report
	Root    string              `json:"root"`    // last reported root result, such as "12 confirmed"
}

// In returns the binary in slot, or nil if the slot is empty.
func (s State) In(slot Slot) *InstalledBinary {
	switch slot {
	case SlotA:
		return s.A
	case SlotB:
		return s.B
	case Factory:
		return s.Factory
	}
	return nil
}

func (s *State) put(slot Slot, p *InstalledBinary) {
	switch slot {
	case SlotA:
		s.A = p
	case SlotB:
		s.B = p
	case Factory:
		s.Factory = p
	}
}

func (s State) mark(sum Hash) *RolledBackVersion {
	for i := range s.Marks {
		if s.Marks[i].SHA256 == sum {
			return &s.Marks[i]
		}
	}
	return nil
}

// check returns an error if s violates an invariant that Step maintains.
func (s State) check() error {
	bad := func(format string, args ...any) error {
		return fmt.Errorf("%w: slot state: "+format, append([]any{ErrFormat}, args...)...)
	}
	switch {
	case s.Format != stateFormat || s.Version != 1:
		return bad("format %q version %d; this program knows %q version 1", s.Format, s.Version, stateFormat)
	case s.Level < 1 || s.KeySet < 0 || s.KeySet > maxChain:
		return bad("level %d, key set %d", s.Level, s.KeySet)
	case s.Factory == nil || s.In(s.Current) == nil:
		return bad("no program in slot %q", s.Current)
	case s.Previous != "" && (s.Previous == s.Current || s.In(s.Previous) == nil):
		return bad("invalid previous slot %q", s.Previous)
	case s.Trial != nil && (s.In(s.Trial.Slot) == nil || s.Trial.Slot == s.Current && s.Current != Factory):
		return bad("invalid trial slot %q", s.Trial.Slot)
	case s.Trial != nil && (s.Trial.Tries < 0 || s.Trial.Tries > MaxTries || s.Trial.Failures < 0 || s.Trial.Failures > maxFailures):
		return bad("%d tries, %d failures", s.Trial.Tries, s.Trial.Failures)
	case len(s.Marks) > maxMarks || len(s.Reports) > maxReports:
		return bad("%d marks, %d reports", len(s.Marks), len(s.Reports))
	}
	return nil
}

// marshal encodes the slot state as canonical JSON with a checksum.
func (s State) marshal() ([]byte, error) {
	if err := s.check(); err != nil {
		return nil, err
	}
	b, err := canonical(s)
	if err != nil {
		return nil, err
	}
	return crcjson.AppendChecksum(b), nil
}

func parseState(b []byte) (State, error) {
	body, err := crcjson.Body(b)
	if err != nil {
		return State{}, fmt.Errorf("%w: slot state: %w", ErrFormat, err)
	}
	var s State
	if err := decode("slot state", body, maxState, &s); err != nil {
		return State{}, err
	}
	return s, s.check()
}
