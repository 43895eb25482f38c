package batch

import (
	"crypto/ed25519"
	"fmt"

	"tramxa/appliance/journal"
)

// A suffix of a batch is a batch of its records from some sequence to the last. The hub accepts
// only a batch that starts right after its watermark, and it cannot sign. With the station's
// signatures for the suffixes, it can cut off the records that it already has.

// Hashes returns the chain hash before the first record and after each record.
func (b *Batch) Hashes(secret journal.Secret) []journal.Hash {
	chain := journal.Chain{Secret: secret, Lane: b.Origin.Lane, Seq: b.First - 1, Hash: b.PreHash}
	hashes := append(make([]journal.Hash, 0, len(b.Records)+1), b.PreHash)
	for _, r := range b.Records {
		hashes = append(hashes, chain.Add(r.Head, r.Body))
	}
	return hashes
}

// SignSuffixes signs each shorter batch that results from dropping leading records of b. It returns the
// concatenated signatures of those that start at First+1 to Last.
func (b *Batch) SignSuffixes(secret journal.Secret, signer ed25519.PrivateKey) []byte {
	var signatures []byte
	h := b.Header
	for _, pre := range b.Hashes(secret)[1:len(b.Records)] {
		h.First, h.PreHash = h.First+1, pre
		signatures = append(signatures, ed25519.Sign(signer, h.statement())...)
	}
	return signatures
}

// Suffix encodes b's records from first on as a batch. It takes the signature, without verifying it,
// from signatures, the result of SignSuffixes.
func (b *Batch) Suffix(secret journal.Secret, first journal.Seq, signatures []byte) ([]byte, error) {
	if first <= b.First || first > b.Last || len(signatures) != (len(b.Records)-1)*ed25519.SignatureSize {
		return nil, fmt.Errorf("the batch of records %d to %d has no signature for its records from %d on", b.First, b.Last, first)
	}
	skip := int(first - b.First)
	src := Source{Origin: b.Origin, Secret: secret, PreHash: b.Hashes(secret)[skip], Records: b.Records[skip:]}
	h, err := buildHeader(src)
	if err != nil {
		return nil, err
	}
	packed, err := pack(src.Records, &h)
	if err != nil {
		return nil, err
	}
	return assemble(h, packed, signatures[(skip-1)*ed25519.SignatureSize:][:ed25519.SignatureSize]), nil
}
