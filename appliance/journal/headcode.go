package journal

import (
	"encoding/base32"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"tramxa/appliance/lib/typedcode"
)

// headLetters is the base32 encoding of a HeadCode. It omits the easily confused I, L, O and U.
var headLetters = base32.NewEncoding("0123456789ABCDEFGHJKMNPQRSTVWXYZ").WithPadding(base32.NoPadding)

// ErrHeadCode is returned by CheckHeadCode for text that is not in the format of a HeadCode.
var ErrHeadCode = errors.New("invalid code: expected the printed form, such as 1042-7KQ2MA3X")

// HeadCode returns the short code that identifies, on a printout, the journal state it was
// printed from: the sequence of the last record and 40 bits of the chain hash.
func HeadCode(seq Seq, h Hash) string {
	return strconv.FormatUint(uint64(seq), 10) + "-" + headLetters.EncodeToString(h[:5])
}

// HeadCodeAt returns the short printable code (see HeadCode) that identifies the journal up to record seq.
func (j *Journal) HeadCodeAt(seq Seq) (string, error) {
	h, err := j.HashAt(seq)
	return HeadCode(seq, h), err
}

// CheckHeadCode parses a HeadCode that a user has typed from a printout, and reports whether
// this journal has that record with that chain hash. It returns an error only if the code is
// malformed or the journal cannot be read.
func (j *Journal) CheckHeadCode(code string) (seq Seq, ok bool, err error) {
	number, mark, _ := strings.Cut(strings.TrimSpace(code), "-")
	n, err := strconv.ParseUint(number, 10, 64)
	if err != nil {
		return 0, false, fmt.Errorf("%w: %q", ErrHeadCode, code)
	}
	h, err := j.HashAt(Seq(n))
	if err == nil && typedcode.Matches(mark, headLetters.EncodeToString(h[:5])) {
		return Seq(n), true, nil
	}
	if b, err := headLetters.DecodeString(typedcode.Crockford(mark)); err != nil || len(b) != 5 {
		return 0, false, fmt.Errorf("%w: %q; %s", ErrHeadCode, code, typedcode.Advice)
	}
	if errors.Is(err, ErrNotFound) {
		err = nil
	}
	return Seq(n), false, err
}
