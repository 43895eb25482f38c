package batch

import (
	"crypto/ed25519"
	"slices"

	"github.com/klauspost/compress/snappy"

	"tramxa/appliance/journal"
)

const cribVersion = 1

// Crib returns the records in a form that is about three times as large as the batch and
// costs next to nothing to read: u8 version ‖ the rows as one block of Snappy. Who has
// unpacked a batch spares others the work with it. It is nil for a cheap packing.
func (b *Batch) Crib() []byte {
	if b.Packing != Modelled {
		return nil
	}
	return append([]byte{cribVersion}, snappy.Encode(nil, packRows(b.Records, b.Raw))...)
}

// DecodeCrib gives the batch b with the records of a crib. ok is false unless those are
// the very records whose chain b states. It does not say that b itself can be unpacked.
func DecodeCrib(b, crib []byte, secret journal.Secret) (_ *Batch, ok bool) {
	if len(crib) == 0 || crib[0] != cribVersion {
		return nil, false
	}
	h, _, err := split(b)
	if err != nil {
		return nil, false
	}
	if n, err := snappy.DecodedLen(crib[1:]); err != nil || n > h.Raw+h.Count()*maxRowPrefix {
		return nil, false
	}
	rows, err := snappy.Decode(nil, crib[1:])
	if err != nil {
		return nil, false
	}
	whole := &Batch{Header: h, Signature: slices.Clone(b[len(b)-ed25519.SignatureSize:])}
	if whole.Records, err = unpackRows(rows, h); err != nil || whole.VerifyChain(secret) != nil {
		return nil, false
	}
	return whole, true
}
