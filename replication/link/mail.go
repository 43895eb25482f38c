package link

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"

	"tramxa/appliance/journal"
)

// Letters travel beside links too, as plain requests on the same port and under the same
// certificates. Any node answers all of them.
//
//	GET    /v1/mail?after=N                  204, or 200 and the letters after N of the station's own mailbox
//	POST   /v1/mail/letter?to=BOX&number=N   a sealed letter; 204 when it is committed
//	PUT    /v1/mail/box                      a Box as JSON; 204 when it is open
//	DELETE /v1/mail/box/BOX                  204 when it is closed for ever
//	GET    /v1/mail/site                     the address of the phones' site as text, 204 when there is none
//
// after tells the hub that the station has the letters up to N, durably. Letters are
//
//	u64 number · 16 from · u64 sent · u64 at · u32 length · sealed bytes
//
// big-endian, behind each other up to the end of the answer. 409 with JSON {last}: see
// NumberError. 404: no such mailbox. 410: it is closed. 507: it is full.
const (
	MailPath   = "/v1/mail"
	LetterPath = MailPath + "/letter"
	BoxPath    = MailPath + "/box"
	SitePath   = MailPath + "/site"

	// MaxLetter bounds the bytes of a sealed letter of a station.
	MaxLetter = 240 << 10

	letterHead = 8 + 16 + 8 + 8 + 4
	maxBoxJSON = 1 << 10
)

// CapMail is the capability of a station that wants to hear of letters. A hub that has
// mailboxes names in its welcome the newest letter in the station's own, as mail-17, and
// tells of each that comes while the link is open.
const CapMail = "mail"

// MailName is the capability of a welcome that names the newest letter.
func MailName(newest uint64) string { return CapMail + "-" + strconv.FormatUint(newest, 10) }

// Mail is the number of the newest letter in the station's mailbox; false when the hub
// has no mailboxes.
func (w Welcome) Mail() (newest uint64, ok bool) {
	for _, name := range w.Capabilities {
		if digits, is := strings.CutPrefix(name, CapMail+"-"); is {
			if n, err := strconv.ParseUint(digits, 10, 63); err == nil {
				newest, ok = n, true
			}
		}
	}
	return newest, ok
}

// BoxID names a mailbox: random, or that of a station.
type BoxID [16]byte

// HubBox is the hub itself, as a sender.
var HubBox BoxID

// StationBox is a station's own mailbox.
func StationBox(s journal.Station) (id BoxID) {
	binary.BigEndian.PutUint32(id[12:], uint32(s))
	return id
}

// Box is a mailbox that a station opens.
type Box struct {
	ID     BoxID
	Access [32]byte  // SHA-256 of the secret by which its reader is known
	Until  time.Time // when it goes, letters and all; zero: never
}

// Letter is a sealed letter as its reader gets it.
type Letter struct {
	Number uint64 // in the mailbox: rises, with gaps
	From   BoxID
	Sent   uint64 // the sender's own number
	At     int64  // when the hub took it, in seconds since 1970
	Sealed []byte
}

// Post is the hub behind the requests about mail. Its methods are called from many
// goroutines at once. Errors: those below, ErrFencedOut, ErrNotYet, ErrSenseless.
type Post interface {
	// OpenBox opens a mailbox of a station.
	OpenBox(ctx context.Context, p Peer, b Box) error
	// ShutBox closes one for ever.
	ShutBox(ctx context.Context, p Peer, id BoxID) error
	// PutLetter returns when the letter is committed.
	PutLetter(ctx context.Context, p Peer, to BoxID, number uint64, sealed []byte) error
	// TakeLetters returns the next letters of the station's own mailbox after a number,
	// some at a time; nil when there is none. From the first call for an answer on, the
	// station is known to have those up to after.
	TakeLetters(ctx context.Context, p Peer, after uint64, first bool) ([]Letter, error)
	// Newest is the number of the newest letter in a station's own mailbox, as far as this
	// node knows; 0 none.
	Newest(s journal.Station) uint64
	// Site is the address of the phones' site, "" when there is none.
	Site() string
	// Watch has tell called with each letter that comes for a station to this node, soon
	// and without order.
	Watch(tell func(s journal.Station, number uint64))
}

// What a Post answers.
var (
	// ErrNoBox: there is no such mailbox, or it is somebody else's.
	ErrNoBox = errors.New("there is no such mailbox")
	// ErrBoxClosed: the mailbox was closed, for ever.
	ErrBoxClosed = errors.New("the mailbox is closed")
	// ErrMailFull: the reader has to take letters first.
	ErrMailFull = errors.New("the mailbox is full")
	// ErrNoMail: the hub has no mailboxes yet.
	ErrNoMail = errors.New("the hub has no mailboxes yet")
)

// BoxKey is what a phone shows to use its mailbox.
type BoxKey struct {
	Box    BoxID
	Secret [32]byte
}

// What phones hear besides.
var (
	// ErrInvitation: it is not signed by a station of this hub, or its time is over.
	ErrInvitation = errors.New("the invitation is not good, or not any more")
	// ErrTaken: another phone has used the invitation.
	ErrTaken = errors.New("the invitation was used by another phone")
	// ErrSecret: who asks does not know the secret of the mailbox.
	ErrSecret = errors.New("not the secret of this mailbox")
)

// NumberError says that a letter's number is not above the newest one that its sender has
// sent to the mailbox, and was another letter's: a station that was restored has to go on
// from Last+1.
type NumberError struct {
	Last uint64 `json:"last"`
}

func (e *NumberError) Error() string {
	return fmt.Sprintf("another letter has this number; the last was %d", e.Last)
}

// appendLetter writes one letter.
func appendLetter(b []byte, l Letter) []byte {
	b = binary.BigEndian.AppendUint64(b, l.Number)
	b = append(b, l.From[:]...)
	b = binary.BigEndian.AppendUint64(b, l.Sent)
	b = binary.BigEndian.AppendUint64(b, uint64(l.At))
	b = binary.BigEndian.AppendUint32(b, uint32(len(l.Sealed)))
	return append(b, l.Sealed...)
}

// ReadLetter reads the next letter of an answer; io.EOF at its end.
func ReadLetter(r io.Reader) (l Letter, err error) {
	var head [letterHead]byte
	if _, err := io.ReadFull(r, head[:]); err != nil {
		return l, err
	}
	l.Number, l.From = binary.BigEndian.Uint64(head[:]), BoxID(head[8:24])
	l.Sent, l.At = binary.BigEndian.Uint64(head[24:]), int64(binary.BigEndian.Uint64(head[32:]))
	size := binary.BigEndian.Uint32(head[40:])
	if l.Number == 0 || l.Number > 1<<62 || l.At < 0 || size == 0 || size > MaxLetter {
		return l, fmt.Errorf("%w: a letter of %d bytes with number %d", ErrProtocol, size, l.Number)
	}
	l.Sealed = make([]byte, size)
	if _, err = io.ReadFull(r, l.Sealed); errors.Is(err, io.EOF) {
		err = io.ErrUnexpectedEOF
	}
	return l, err
}
