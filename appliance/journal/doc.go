// Package journal implements a station's append-only, encrypted, hash-chained log of records.
// The journal is the source of truth: a change is reported as saved only after it is durable
// here.
//
// The package defines the record envelope, the hash chain, the genesis of an epoch, and the
// segment files with their encryption and seals (signed trailers). DESIGN.md specifies the
// formats.
//
// One goroutine appends; any number may read. A group of records is written as one frame, with
// one write and one fsync, and becomes visible only after the fsync.
//
// The journal never interprets a body, orders records by time, appends to a segment of an
// earlier run, retries a failed fsync, or truncates bytes that a power cut cannot explain. It
// does not lock its directory; the caller (package store) ensures exclusive access.
package journal
