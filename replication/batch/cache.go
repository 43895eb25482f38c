package batch

import (
	"crypto/ed25519"
	"slices"

	"github.com/klauspost/compress/snappy"

	"tramxa/appliance/journal"
)

const cacheVersion = 1

// DecodedCache returns b's records in a form that is three times as large but much faster to decode, so
// that other hub nodes can skip decoding: u8 version ‖ the records as one Snappy block. It returns nil
// if b's own compression method is fast to decode.
func (b *Batch) DecodedCache() []byte {
	if b.Packing != Modelled {
		return nil
	}
	return append([]byte{cacheVersion}, snappy.Encode(nil, packRows(b.Records, b.Raw))...)
}

// DecodeFromCache is like Decode, but takes the records from the result of DecodedCache. ok is
// false unless they match the chain hashes in b. It does not check that b itself can be
// decoded.
func DecodeFromCache(b, cache []byte, secret journal.Secret) (_ *Batch, ok bool) {
	if len(cache) == 0 || cache[0] != cacheVersion {
		return nil, false
	}
	h, _, err := split(b)
	if err != nil {
		return nil, false
	}
	if n, err := snappy.DecodedLen(cache[1:]); err != nil || n > h.Raw+h.Count()*maxRowPrefix {
		return nil, false
	}
	rows, err := snappy.Decode(nil, cache[1:])
	if err != nil {
		return nil, false
	}
	whole := &Batch{Header: h, Signature: slices.Clone(b[len(b)-ed25519.SignatureSize:])}
	if whole.Records, err = unpackRows(rows, h); err != nil || whole.VerifyChain(secret) != nil {
		return nil, false
	}
	return whole, true
}
