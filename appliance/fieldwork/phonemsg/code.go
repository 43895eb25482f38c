package phonemsg

import (
	"crypto/hkdf"
	"crypto/pbkdf2"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base32"
	"fmt"

	"tramxa/appliance/lib/aesgcm"
	"tramxa/appliance/lib/typedcode"
)

// A PairingCode is 16 letters and digits that a user types if the phone cannot scan an invitation. The
// ID, access secret and key of the mailbox that holds the invitation are derived from it.
type PairingCode struct {
	text string

	Box    MailboxID // the mailbox that holds the invitation
	Access [32]byte  // its access secret
	key    []byte    // encrypts the invitation
}

// crockford is Crockford's base32 encoding, which avoids easily confused characters.
var crockford = base32.NewEncoding("0123456789ABCDEFGHJKMNPQRSTVWXYZ").WithPadding(base32.NoPadding)

const codeBytes = 10

// codeRounds slows down guessing. The rounds take under a second on an old phone.
var codeRounds = 200_000

// UseCheapCodes makes pairing codes fast and weak in the whole process. The phones' app cannot pair with such
// a code, so only tests that simulate their phones call it.
func UseCheapCodes() { codeRounds = 1 }

// NewCode returns a random pairing code.
func NewCode() (PairingCode, error) {
	b := make([]byte, codeBytes)
	if _, err := rand.Read(b); err != nil {
		return PairingCode{}, err
	}
	return stretch(crockford.EncodeToString(b))
}

// ParseCode parses a typed pairing code. It ignores case, spaces and hyphens, and accepts O for
// 0 and I or L for 1.
func ParseCode(typed string) (PairingCode, error) {
	text := typedcode.Crockford(typed)
	if b, err := crockford.DecodeString(text); err != nil || len(b) != codeBytes {
		return PairingCode{}, fmt.Errorf("%w: a pairing code must have 16 letters and digits", ErrFormat)
	}
	return stretch(text)
}

func stretch(text string) (c PairingCode, err error) {
	long, err := pbkdf2.Key(sha256.New, text, []byte("tramxa code v1"), codeRounds, 32)
	if err != nil {
		return c, err
	}
	part := func(purpose string, n int) []byte {
		b, e := hkdf.Key(sha256.New, long, nil, purpose, n)
		if e != nil {
			err = e
		}
		return b
	}
	c.text = text
	copy(c.Box[:], part("id", len(c.Box)))
	copy(c.Access[:], part("access", len(c.Access)))
	c.key = part("key", 32)
	return c, err
}

// String returns the code in groups of four: "7KQ2-M0DX-9PAB-EHT4".
func (c PairingCode) String() string {
	return c.text[:4] + "-" + c.text[4:8] + "-" + c.text[8:12] + "-" + c.text[12:]
}

// Seal encrypts an invitation with the key derived from the pairing code.
func (c PairingCode) Seal(i Invitation) ([]byte, error) {
	a, err := aesgcm.New(c.key)
	if err != nil {
		return nil, err
	}
	nonce := make([]byte, a.NonceSize())
	if _, err := rand.Read(nonce); err != nil {
		return nil, err
	}
	return a.Seal(nonce, nonce, i.Marshal(), nil), nil
}

// Open decrypts an invitation encrypted by Seal.
func (c PairingCode) Open(sealed []byte) (Invitation, error) {
	a, err := aesgcm.New(c.key)
	if err != nil {
		return Invitation{}, err
	}
	if len(sealed) < a.NonceSize() {
		return Invitation{}, ErrDecrypt
	}
	b, err := a.Open(nil, sealed[:a.NonceSize()], sealed[a.NonceSize():], nil)
	if err != nil {
		return Invitation{}, ErrDecrypt
	}
	return ParseInvitation(b)
}
