package link

import (
	"net/http"
	"slices"
	"strings"
)

// Extended is the prefix of every new capability, as in "+tasks-1x4k2p".
//
// Released programs reject a Hello or Welcome with more than 16 capabilities, and a Welcome can have
// that many. So extended capabilities travel next to the message, in an HTTP header or a courier
// file's chunk that released programs ignore. The receiver finds them in Capabilities with the others.
const Extended = "+"

const (
	extendedHeader  = "Tx-Caps"
	extendedVersion = 1

	// maxExtended limits the encoded list, so that a request with the largest hello and health record
	// stays within the 8 KiB of headers that released hubs read.
	maxExtended = 3 << 10
)

func isExtended(name string) bool { return strings.HasPrefix(name, Extended) }

// MarshalExtended encodes the extended capabilities among names. It returns nil if there are none.
func MarshalExtended(names []string) []byte {
	if !slices.ContainsFunc(names, isExtended) {
		return nil
	}
	var w writer
	w.u8(extendedVersion)
	for _, name := range names {
		if isExtended(name) {
			w.str(name)
		}
	}
	return w.b
}

// ParseExtended decodes the output of MarshalExtended. For any other input, such as a later format, it
// returns nil: the peer then counts as a released program, and records still get through.
func ParseExtended(b []byte) (names []string) {
	r := reader{b: b}
	r.must(len(b) <= maxExtended && r.u8() == extendedVersion)
	for !r.bad && len(r.b) > 0 {
		name := r.str(maxName)
		r.must(isExtended(name))
		names = append(names, name)
	}
	if r.bad {
		return nil
	}
	return names
}

func setExtended(h http.Header, names []string) {
	if b := MarshalExtended(names); b != nil {
		h.Set(extendedHeader, header(b))
	}
}

func getExtended(h http.Header) []string {
	b, _ := fromHeader(h.Get(extendedHeader), maxExtended) // an invalid header counts as missing
	return ParseExtended(b)
}
