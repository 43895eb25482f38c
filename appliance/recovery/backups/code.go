package backups

import (
	"errors"
	"fmt"
	"io"
	"log/slog"
	"strings"
	"unicode"

	"tramxa/appliance/lib/hint"
	"tramxa/appliance/lib/typedcode"
)

// The characters of a recovery code: no 0, O, 1 and I, which people confuse.
const codeAlphabet = "ABCDEFGHJKLMNPQRSTUVWXYZ23456789"

const (
	codeGroups = 5
	groupSize  = 5 // the last character of a group checks the four before it
)

// ErrBadCode is wrapped by every *CodeError.
var ErrBadCode = errors.New("recovery code is not right")

// A CodeError reports where a typed recovery code is wrong. It never includes the input.
type CodeError struct {
	Group int    // 1 to 5; 0 if the error is not in a single group
	What  string // description in English
}

func (e *CodeError) Error() string { return e.Unwrap().Error() }

func (e *CodeError) Unwrap() error {
	if e.Group == 0 {
		return hint.Wrap(fmt.Errorf("%w: %s", ErrBadCode, e.What), "it has five groups of five characters, as the recovery sheet shows; "+typedcode.Advice)
	}
	return hint.Wrap(fmt.Errorf("%w: group %d: %s", ErrBadCode, e.Group, e.What), "compare that group with the recovery sheet; "+typedcode.Advice)
}

// A RecoveryCode decrypts a station's keys after its machine is lost. It has 100 random bits in
// five groups of five characters, each ending in a check character, and is kept only on paper.
// String hides the code so that it is never logged; Reveal returns it.
type RecoveryCode struct{ text string } // 25 characters, checked

// NewRecoveryCode generates a code from rand, which should be crypto/rand.Reader.
func NewRecoveryCode(rand io.Reader) (RecoveryCode, error) {
	raw := make([]byte, codeGroups*(groupSize-1))
	if _, err := io.ReadFull(rand, raw); err != nil {
		return RecoveryCode{}, fmt.Errorf("generate a recovery code: %w", err)
	}
	var b strings.Builder
	for g := range codeGroups {
		var vals [groupSize - 1]byte
		for i := range vals {
			vals[i] = raw[g*len(vals)+i] & 31 // 32 characters, so the choice is uniform
			b.WriteByte(codeAlphabet[vals[i]])
		}
		b.WriteByte(codeAlphabet[checkValue(g, vals)])
	}
	return RecoveryCode{b.String()}, nil
}

// checkValue returns the check value of one five-character group of a recovery code. It detects one
// wrong character, two swapped characters, and a group in the wrong position.
func checkValue(group int, vals [groupSize - 1]byte) byte {
	sum := pow32(group)
	for i, v := range vals {
		sum ^= mul32(v, pow32(i+1))
	}
	return sum
}

// ParseRecoveryCode parses a typed code, ignoring case, spaces and separators such as dashes.
// It undoes Telex and VNI if the check characters leave one reading. Any error is a *CodeError.
//
// If the input method has dropped a key, that reading may be another valid code. Callers must therefore compare the
// result with a known code or decrypt with it before they store it, and give [typedcode.Advice] if that fails.
func ParseRecoveryCode(s string) (RecoveryCode, error) {
	if len(s) > 1024 {
		return RecoveryCode{}, &CodeError{What: "far too long"}
	}
	keys, _ := typedcode.Undo(s, func(keys string) bool {
		_, err := checkCode(keys)
		return err == nil
	})
	return checkCode(keys)
}

// checkCode verifies the characters of a code in the form of typedcode.Clean.
func checkCode(keys string) (RecoveryCode, error) {
	var text []byte
	for _, r := range keys {
		if r > unicode.MaxASCII || strings.IndexByte(codeAlphabet, byte(r)) < 0 {
			e := &CodeError{Group: len(text)/groupSize + 1, What: "invalid character (a code never contains 0, O, 1 or I)"}
			if e.Group > codeGroups {
				e.Group = 0
			}
			return RecoveryCode{}, e
		}
		text = append(text, byte(r))
	}
	if len(text) != codeGroups*groupSize {
		return RecoveryCode{}, &CodeError{What: fmt.Sprintf("%d characters instead of %d", len(text), codeGroups*groupSize)}
	}
	c := RecoveryCode{string(text)}
	for g, group := range c.Groups() {
		if !ValidCodeGroup(g, group) {
			return RecoveryCode{}, &CodeError{Group: g + 1, What: "a character is wrong, or it is not group " + fmt.Sprint(g+1)}
		}
	}
	return c, nil
}

// ValidCodeGroup reports whether the five characters in group are valid as part n (0 to 4) of a
// recovery code, according to their check character.
func ValidCodeGroup(n int, group string) bool {
	if n < 0 || n >= codeGroups || len(group) != groupSize {
		return false
	}
	var vals [groupSize]byte
	for i := range vals {
		at := strings.IndexByte(codeAlphabet, group[i])
		if at < 0 {
			return false
		}
		vals[i] = byte(at)
	}
	return checkValue(n, [groupSize - 1]byte(vals[:groupSize-1])) == vals[groupSize-1]
}

// Groups returns the recovery code as five groups of five characters, for printing.
func (c RecoveryCode) Groups() [codeGroups]string {
	var g [codeGroups]string
	for i := range g {
		if c.text != "" {
			g[i] = c.text[i*groupSize : (i+1)*groupSize]
		}
	}
	return g
}

// Reveal returns the code with dashes between the groups. Use it only for the recovery sheet.
func (c RecoveryCode) Reveal() string {
	g := c.Groups()
	return strings.Join(g[:], "-")
}

func (RecoveryCode) String() string { return "recovery code (secret)" }

// GoString hides the code, like String.
func (c RecoveryCode) GoString() string { return c.String() }

// LogValue hides the code, like String.
func (c RecoveryCode) LogValue() slog.Value { return slog.StringValue(c.String()) }
