package enrolment

import (
	"crypto/hmac"
	"crypto/sha256"
	"crypto/tls"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"io"
	"time"

	"tramxa/appliance/journal"
	"tramxa/replication/identity"
)

const (
	maxMessage = 8 << 10
	visitTime  = time.Minute
)

// Refusal says why a visit came to nothing. Its words are part of the format.
type Refusal string

func (r Refusal) Error() string { return "gate: " + string(r) }

// What a hub says.
const (
	ErrNotInvited Refusal = "not_invited" // no invitation has this number, or it was withdrawn
	ErrUsed       Refusal = "used"        // by another PC
	ErrExpired    Refusal = "expired"
	ErrSuspended  Refusal = "suspended" // the invitation is older than a restore of the hub
	ErrOther      Refusal = "other"     // the invitation is for another station or commune
	ErrUnknown    Refusal = "unknown"   // no such station
	ErrClosed     Refusal = "closed"    // the station is fenced
	ErrWait       Refusal = "wait"      // another PC is the station until an operator says otherwise
	ErrNoKeys     Refusal = "no_keys"
	ErrBusy       Refusal = "busy" // this node cannot decide now
	ErrOld        Refusal = "old"  // the hub's program does not know the errand
)

// What a PC finds by itself.
const (
	ErrCode    Refusal = "code"    // the text is no invitation
	ErrAddress Refusal = "address" // the hub's address is missing or is none
	ErrProof   Refusal = "proof"   // the two ends do not share the secret
	ErrNobody  Refusal = "nobody"  // no node was reached
)

// Errand is what a PC comes for.
type Errand string

// The errands.
const (
	Look    Errand = "look"    // what does the invitation say? It stays unused.
	Join    Errand = "join"    // brings a registration and uses the invitation
	Deposit Errand = "deposit" // brings the sealed keys
	Return  Errand = "return"  // takes the sealed keys
)

// Knock opens a visit. Nothing in it is proven yet.
type Knock struct {
	Errand  Errand          `json:"errand"`
	Station journal.Station `json:"station"`
	Install []byte          `json:"install,omitempty"` // SHA-256 of the number of the installation
}

// From reports whether the knock names this installation.
func (k Knock) From(install [16]byte) bool { return hmac.Equal(k.Install, installMark(install[:])) }

func installMark(install []byte) []byte {
	sum := sha256.Sum256(install)
	return sum[:]
}

// Particulars are what a PC needs to be a station, beside its keys.
type Particulars struct {
	Station journal.Station `json:"station"`
	Mint    uint32          `json:"mint"`
	Unit    string          `json:"unit"`
	Commune string          `json:"commune,omitempty"` // the name of the unit
	Name    string          `json:"name,omitempty"`
	Hub     []string        `json:"hub"`
	Pin     string          `json:"pin"`
	Genesis []byte          `json:"genesis,omitempty"` // for Return
}

// message is any of the three after the knock.
type message struct {
	Refused     Refusal     `json:"refused,omitempty"`
	Pin         string      `json:"pin,omitempty"`
	Proof       []byte      `json:"proof,omitempty"`
	Load        []byte      `json:"load,omitempty"` // a registration, or sealed keys
	Particulars Particulars `json:"particulars,omitzero"`
}

func write(w io.Writer, v any) error {
	b, err := json.Marshal(v)
	if err != nil {
		return err
	}
	if len(b) > maxMessage {
		return fmt.Errorf("gate: a message of %d bytes", len(b))
	}
	_, err = w.Write(append(binary.BigEndian.AppendUint16(nil, uint16(len(b))), b...))
	return err
}

func read(r io.Reader, v any) error {
	var size uint16
	if err := binary.Read(r, binary.BigEndian, &size); err != nil {
		return err
	}
	if size > maxMessage {
		return fmt.Errorf("gate: a message of %d bytes", size)
	}
	b := make([]byte, size)
	if _, err := io.ReadFull(r, b); err != nil {
		return err
	}
	return json.Unmarshal(b, v)
}

// proofs are what the two ends of this connection show each other.
func proofs(c *tls.Conn, secret []byte, pin identity.Pin) (hub, station []byte, err error) {
	state := c.ConnectionState()
	bound, err := state.ExportKeyingMaterial("EXPORTER-tramxa-gate", nil, 32)
	of := func(side string) []byte {
		m := hmac.New(sha256.New, secret)
		m.Write(append([]byte(side+"\x00"), pin[:]...))
		m.Write(bound)
		return m.Sum(nil)
	}
	return of("tramxa gate hub"), of("tramxa gate station"), err
}
