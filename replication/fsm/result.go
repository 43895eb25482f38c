package fsm

import (
	"tramxa/appliance/journal"
	"tramxa/replication/stationfiles"
)

// Outcome classifies the Result of a command.
type Outcome uint8

// The outcomes of a command. They are never stored in the state. Nodes send these numbers to each other
// for forwarded commands; package link has its own.
const (
	Done         Outcome = iota // a command other than SubmitBatch took effect, now or earlier
	Accepted                    // the batch advanced the watermark
	Duplicate                   // accepted earlier
	Gap                         // earlier records are missing, starting at Want
	Fork                        // the hub has a different history for this epoch
	Fenced                      // the epoch or installation may no longer send
	Unregistered                // station or epoch is not registered
	WrongMint                   // the batch's mint is not the epoch's
	BadSignature                // not signed by the epoch's key
	BadChain                    // the records do not hash from the pre-hash to the post-hash
	Malformed                   // not a batch, or over its limits
	Unsupported                 // the batch version is newer than the cluster supports
	Refused                     // the command conflicts with the state; see Reason
	Conflict                    // a document changed, or an invitation or message number was already used; Want is the sender's last number
	NoBox                       // there is no such mailbox
	BoxClosed                   // the mailbox is closed permanently
	MailFull                    // the sender's quota is used up until messages are read
)

var outcomeNames = [...]string{"done", "accepted", "duplicate", "gap", "fork", "fenced", "unregistered",
	"wrong mint", "bad signature", "bad chain", "malformed", "not understood", "refused",
	"differs", "no mailbox", "mailbox closed", "mailbox full"}

func (o Outcome) String() string {
	if int(o) < len(outcomeNames) {
		return outcomeNames[o]
	}
	return "unknown outcome"
}

// Result is the state machine's response to a command. For Accepted and Duplicate, Seq and Hash
// are the end of the batch, which is durably committed. For Gap and Fork they are the hub's
// watermark, and Want is the next sequence expected. For PutMessage, Seq is the message's
// number in the mailbox.
type Result struct {
	Outcome Outcome
	Seq     journal.Seq
	Hash    journal.Hash
	Want    journal.Seq
	Reason  string // plain English, lower case, no personal data

	Files *[]stationfiles.Result // for PutFiles; a pointer keeps Result comparable
}
