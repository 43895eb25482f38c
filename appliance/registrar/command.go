package registrar

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"tramxa/appliance/access"
	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/rules"
)

// Limits of a command.
const (
	MaxEntries = population.MaxCommandEntries
	MaxConfirm = 32
)

// Errors returned by the registrar, in addition to those of the store.
var (
	ErrForbidden  = access.ErrForbidden
	ErrBadCommand = errors.New("command is not understood")
	ErrConflict   = errors.New("the register changed concurrently") // the caller may retry
)

// Key is the idempotency key of a command: a device number assigned by the station and the
// device's own counter, both starting at 1. A command with the zero Key is never deduplicated.
type Key struct {
	Device uint32
	Seq    uint64
}

func (k Key) String() string {
	if k == (Key{}) {
		return ""
	}
	return strconv.FormatUint(uint64(k.Device), 10) + ":" + strconv.FormatUint(k.Seq, 10)
}

// ParseKey parses the output of [Key.String].
func ParseKey(s string) (Key, error) {
	if s == "" {
		return Key{}, nil
	}
	d, n, ok := strings.Cut(s, ":")
	device, err1 := strconv.ParseUint(d, 10, 32)
	seq, err2 := strconv.ParseUint(n, 10, 56)
	k := Key{Device: uint32(device), Seq: seq}
	parsed := ok && err1 == nil && err2 == nil
	canonical := k.String() == s // no leading zeros
	if !parsed || !canonical || device == 0 || seq == 0 {
		return Key{}, fmt.Errorf(`%w: a key is "device:number", both from 1`, ErrBadCommand)
	}
	return k, nil
}

// Command is a list of entries to record atomically.
//
// The registrar mints an id for each new person, household or area whose id is zero. Later entries of
// the same command refer to it with PlaceholderID.
type Command struct {
	Key     Key
	Entries []population.Entry
	Confirm []population.Confirmation // confirmations of soft findings
	// ConfirmAll, if not empty, confirms every soft finding with this reason. It is for
	// commands that cannot prompt the user, such as those of an import.
	ConfirmAll string
	Op         journal.Seq // the operation that the command belongs to, or 0
	// Reserved lets the entries specify the ids of new entities, in any order, with the
	// station's own id prefix. The caller takes them from a range that starts at
	// store.Tx.NextID. An id that has been used meanwhile is replaced.
	Reserved bool
	// OwnYear makes a late event count in the December of its year instead of the first open month,
	// as long as that year's report is not signed. December then needs a new edition.
	OwnYear bool
	// AskPlace makes rules.MoveInsideRule need a confirmation. Otherwise its finding is only reported, because
	// scripts and replayed commands of earlier releases cannot answer it.
	AskPlace bool
	// AskYear is like AskPlace for rules.LastJanuaryRule.
	AskYear bool
	// CompleteBirths applies entail.Birth, for callers that have no form to propose its values.
	// If the rules object to the result, the births are taken as given, but with the mother's residence.
	CompleteBirths bool
	// Consequences adds the entries of entail.After. Scripts must ask for them, because those of earlier releases
	// send such entries themselves, and rely on the sequence numbers.
	Consequences bool
	// ReportOmitted gives a command without Consequences a finding for each entry that it therefore lacks.
	ReportOmitted bool
	// FromDevice marks an answer to a round from a paired device, which may be recorded in a collaborator's name.
	FromDevice bool

	original *journal.Envelope // envelope of a replayed command (see Replayer); nil for a new one
	planned  uint64            // for an annulment of UndoOperation: the newest record that its plan has seen
	month    population.Period // for the amendments of ReturnToSignedMonth and CountInOwnYear: the month in which they count

	onlyResidence bool // the rules have objected to another value that CompleteBirths derives
}

// PlaceholderID returns a placeholder for the n-th id (starting at 1) that the command mints.
func PlaceholderID(n int) population.ID { return population.PlaceholderID(n) }

// Status is the outcome of a command.
type Status string

// The values of Status.
const (
	StatusRecorded Status = "recorded" // durable
	StatusAsk      Status = "ask"      // soft findings need confirmation; nothing was written
	StatusRefused  Status = "refused"  // there is a hard finding; nothing was written
	StatusPassed   Status = "passed"   // returned by DryRun for a command that would be recorded
)

// Result is the outcome of a command, with its findings and the sequence numbers and ids that it received.
type Result struct {
	Status   Status          `json:"status"`
	Seqs     []uint64        `json:"seqs,omitempty"`     // sequence numbers of the recorded entries
	IDs      []population.ID `json:"ids,omitempty"`      // the minted ids, in order
	Findings []rules.Finding `json:"findings,omitempty"` // with several entries, Field starts with "entries[i]."
	Repeat   bool            `json:"repeat,omitempty"`   // the command had already been recorded under this key

	// Period is the month in which the command counts or would count. It is 0 for a repeat.
	Period population.Period `json:"-"`
	// December is the month to which Command.OwnYear moves or would move the command, or 0.
	December population.Period `json:"-"`
}
