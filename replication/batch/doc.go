// Package batch encodes and decodes batches: compressed, signed runs of consecutive records
// from one lane of a station's journal. The same bytes are sent over a link, written to courier
// files, and stored in the raft log and the hub's archive.
//
// A batch is bounded in size (MaxPacked, MaxRaw, MaxRecords) and contains the chain hashes
// before and after its records. The station signs those hashes and the sequence range, but not
// the compressed bytes. Decoding returns the journal's records byte for byte, so the hash chain
// can be verified.
//
// The package does not interpret entries; it compresses them as tuples of numbers, strings and
// lists. Package fsm decides whether to accept a batch. The format is in replication/DESIGN.md.
// PackText applies the same compressor to the short files of a station.
package batch
