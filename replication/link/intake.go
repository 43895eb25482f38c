package link

import (
	"context"
	"crypto/ed25519"
	"time"

	"tramxa/appliance/journal"
)

// Intake handles the hellos and batches that arrive over links. It must be safe for concurrent use.
type Intake interface {
	// Hello responds to an authenticated station. The welcome's Status determines whether the
	// station may send batches. An error is temporary: the link is closed and the station
	// retries.
	Hello(ctx context.Context, h Hello) (Welcome, error)
	// Submit validates a batch and, if it is accepted, returns after it is committed and
	// applied. The batch is complete and names the authenticated station, but is not verified;
	// Submit may retain it. An error means that the outcome is unknown: the link is closed and
	// the station sends the batch again.
	Submit(ctx context.Context, batch []byte) (Result, error)
}

// A Revoker is an Intake that can revoke a station's key while its link is open.
type Revoker interface {
	// IsKeyRevoked is called for every message and must not block.
	IsKeyRevoked(journal.Station, ed25519.PublicKey) bool
}

// ResultKind is the outcome of submitting a batch.
type ResultKind uint8

// The result kinds. The numbers are part of the wire format.
const (
	ResultAccepted     ResultKind = 1  // committed and applied
	ResultDuplicate    ResultKind = 2  // was committed before, with the same hash
	ResultGap          ResultKind = 3  // send from Want
	ResultFork         ResultKind = 4  // other records are committed at these sequences
	ResultFenced       ResultKind = 5  // the epoch is closed or superseded
	ResultUnregistered ResultKind = 6  // station or epoch is not registered
	ResultBadSignature ResultKind = 7  // not signed with the key of the epoch
	ResultBadChain     ResultKind = 8  // the records do not hash to the stated value
	ResultWrongMint    ResultKind = 9  // not the mint number granted to the epoch
	ResultUnsupported  ResultKind = 10 // malformed, or newer than the hub
	ResultNotLeader    ResultKind = 11 // retry at Leader
	ResultUnknown      ResultKind = 12 // outcome unknown: send the same batch again
	ResultBusy         ResultKind = 13 // send again after RetryAfter
)

func (k ResultKind) String() string {
	names := [...]string{"none", "accepted", "duplicate", "gap", "fork", "fenced", "unregistered", "bad-signature",
		"bad-chain", "wrong-mint", "not-understood", "not-leader", "unknown", "busy"}
	if int(k) < len(names) {
		return names[k]
	}
	return "newer"
}

// Result is the hub's response to a batch.
type Result struct {
	Kind       ResultKind
	Seq        journal.Seq   // the watermark: the last sequence committed in this lane
	Hash       journal.Hash  // the chain hash at Seq
	Want       journal.Seq   // the sequence the hub wants next; 0: Seq+1
	Leader     string        // NotLeader: link address of the leader, "" when unknown
	RetryAfter time.Duration // Busy, or NotLeader without address: minimum delay, in whole milliseconds
}

// Status is the outcome of a hello.
type Status uint8

// The statuses of a Welcome. The numbers are part of the wire format.
const (
	StatusWelcome      Status = 1 // batches may follow
	StatusNotLeader    Status = 2 // retry at Leader
	StatusFenced       Status = 3 // the epoch or this installation may not send
	StatusRewound      Status = 4 // the station's head is below the watermark
	StatusForked       Status = 5 // the station's head differs from the hub's record at that sequence
	StatusUnregistered Status = 6 // station, epoch or key not known
	StatusUpgrade      Status = 7 // no common protocol version
	StatusBusy         Status = 8 // retry after RetryAfter
)

func (s Status) String() string {
	names := [...]string{"none", "welcome", "not-leader", "fenced", "rewound", "forked", "unregistered", "upgrade", "busy"}
	if int(s) < len(names) {
		return names[s]
	}
	return "newer"
}
