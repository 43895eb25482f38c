package auth

import (
	"crypto/rand"
	"math/big"
	"strings"
)

// The parts of 1,024 Vietnamese syllables without diacritics.
const (
	onsets = "b ch d h kh l m n nh ph s t th tr v x"
	rhymes = `a ac ach ai am an ang anh ao ap at au ay e em en enh eo ep et eu i ia ich iem ien ieng iep iet ieu im in
		inh it iu o oa oai oan oang oc oi om on ong op ot u ua uan uc ue ui um un ung uoc uoi uon uong uot ut uy uyen`
)

// NewPassphrase returns five random syllables, which have 50 bits.
func NewPassphrase() string {
	pick := func(list string) string {
		parts := strings.Fields(list)
		n, _ := rand.Int(rand.Reader, big.NewInt(int64(len(parts)))) // rand.Reader never fails
		return parts[n.Int64()]
	}
	words := make([]string, 5)
	for i := range words {
		words[i] = pick(onsets) + pick(rhymes)
	}
	return strings.Join(words, " ")
}
