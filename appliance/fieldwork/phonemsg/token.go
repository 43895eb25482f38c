package phonemsg

import (
	"crypto/ed25519"
	"encoding/binary"
	"errors"
	"fmt"
	"time"
)

// ErrFormat is wrapped by errors about malformed input.
var ErrFormat = errors.New("invalid format")

// Token is a station's signed permission for a phone to create one mailbox at the hub. The hub accepts
// it from any bearer and learns no user name. A token works only once, because it contains the mailbox
// ID.
type Token struct {
	Station uint32
	Epoch   uint32 // of the station whose key signed it
	Box     MailboxID
	Until   uint32 // last valid day, in days since 1970

	signature [ed25519.SignatureSize]byte
}

// TokenSize is the size of an encoded token.
const TokenSize = 1 + 4 + 4 + 16 + 4 + ed25519.SignatureSize

const tokenPurpose = "tramxa invitation v1\x00"

// UnixDay converts t to days since 1970, the unit of Token.Until.
func UnixDay(t time.Time) uint32 { return uint32(max(t.Unix(), 0) / 86400) }

func (t Token) text() []byte {
	b := binary.BigEndian.AppendUint32([]byte{1}, t.Station)
	b = binary.BigEndian.AppendUint32(b, t.Epoch)
	return binary.BigEndian.AppendUint32(append(b, t.Box[:]...), t.Until)
}

// Marshal encodes the token with its signature.
func (t Token) Marshal() []byte { return append(t.text(), t.signature[:]...) }

// SignToken returns t signed with the station's key.
func (s *Station) SignToken(t Token) Token {
	copy(t.signature[:], ed25519.Sign(s.signer, append([]byte(tokenPurpose), t.text()...)))
	return t
}

// ParseToken decodes a token. Use SignedBy to verify it.
func ParseToken(b []byte) (t Token, err error) {
	if len(b) != TokenSize || b[0] != 1 {
		return t, fmt.Errorf("%w: token", ErrFormat)
	}
	t.Station, t.Epoch, t.Until = binary.BigEndian.Uint32(b[1:]), binary.BigEndian.Uint32(b[5:]), binary.BigEndian.Uint32(b[25:])
	copy(t.Box[:], b[9:])
	copy(t.signature[:], b[29:])
	return t, nil
}

// SignedBy reports whether the station with that key signed the token.
func (t Token) SignedBy(key ed25519.PublicKey) bool {
	return len(key) == ed25519.PublicKeySize && ed25519.Verify(key, append([]byte(tokenPurpose), t.text()...), t.signature[:])
}
