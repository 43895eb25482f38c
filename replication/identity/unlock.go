package identity

import (
	"bytes"
	"encoding/binary"
	"regexp"
	"strings"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/hint"
	"tramxa/appliance/lib/typedcode"
)

// An UnlockRequest carries a locked station's second recovery code to the hub's authority. The station is named inside
// the encryption, so that a thief cannot present the request as another station's.
type UnlockRequest struct {
	Station    journal.Station
	Generation uint32 // of the station's access keys
	Code       string
	Copy       bool // the code opens backups and old disks, not a login page
}

// One of these labels begins the plaintext, version 1. The two numbers, big-endian, and the code follow.
const (
	unlockLabel = "TXU1"
	copyLabel   = "TXC1"
)

// ErrUnlockRequest is returned for a request that does not decrypt.
var ErrUnlockRequest = hint.New("the request is mistyped, or is not for this hub's authority key", typedcode.Advice)

var requestGroups = regexp.MustCompile(`.{1,6}`)

// Seal returns r, encrypted for the authority of pin, as groups of letters and digits.
func (r UnlockRequest) Seal(pin Pin) (string, error) {
	label := unlockLabel
	if r.Copy {
		label = copyLabel
	}
	b := binary.BigEndian.AppendUint32([]byte(label), uint32(r.Station))
	b, err := Seal(pin[:], append(binary.BigEndian.AppendUint32(b, r.Generation), r.Code...))
	return strings.Join(requestGroups.FindAllString(pinText().EncodeToString(b), -1), " "), err
}

// OpenUnlockRequest decrypts the output of UnlockRequest.Seal. It ignores case and spaces.
func (c *CA) OpenUnlockRequest(text string) (UnlockRequest, error) {
	b, err := pinText().DecodeString(strings.ToUpper(strings.Join(strings.Fields(text), "")))
	if err == nil {
		b, err = Unseal(c.key, b)
	}
	b, isCopy := bytes.CutPrefix(b, []byte(copyLabel))
	ok := isCopy
	if !ok {
		b, ok = bytes.CutPrefix(b, []byte(unlockLabel))
	}
	if err != nil || !ok || len(b) < 8 {
		return UnlockRequest{}, ErrUnlockRequest
	}
	return UnlockRequest{journal.Station(binary.BigEndian.Uint32(b)), binary.BigEndian.Uint32(b[4:]), string(b[8:]), isCopy}, nil
}
