package stationfiles

import (
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"math"

	"tramxa/appliance/lib/tuple"
)

// Size limits of the requests and replies that copy a station's files to the hub.
const (
	// MaxSize bounds the stored bytes of one file.
	MaxSize = 32 << 20
	// MaxPuts bounds the puts of a request.
	MaxPuts = 200
	// MaxBases bounds the bases of a put.
	MaxBases = 64
	// MaxIDs bounds the IDs of a request.
	MaxIDs = 64
	// MaxEntries bounds the entries of a reply.
	MaxEntries = 500
	// LinkData bounds the puts of a request on a link, as measured by Put.Len, and the data of a reply.
	LinkData = 14 << 10
	// CourierData bounds the puts of a request in a courier's file.
	CourierData = 240 << 10
)

// Limits of the bytes that a hub stores for one station. They are part of the hub's state machine,
// so changing one needs a new fold version.
const (
	// Quota bounds all files.
	Quota = 256 << 20
	// LargeQuota is the usage above which large files are refused, so that signed reports cannot
	// crowd out slips.
	LargeQuota = 160 << 20
)

// QuotaFor returns the usage up to which a hub stores a file of size bytes.
func QuotaFor(size uint32, appended bool) int64 {
	if !appended && size > 32<<10 {
		return LargeQuota
	}
	return Quota
}

// ErrMalformed is wrapped by every decoding error.
var ErrMalformed = errors.New("malformed file replication message")

// An ID identifies a file of one station. It is a keyed hash of the file's name.
type ID [8]byte

// A Tag identifies one version of a file. It is a keyed hash of version and content.
type Tag [8]byte

// An Entry describes a file at the hub.
type Entry struct {
	ID      ID
	Version uint32 // 0: a placeholder that holds only the name; any later version replaces it
	Tag     Tag
	Size    uint32 // stored bytes; 0: the hub has no such file
}

// Exists reports whether the hub has the file.
func (e Entry) Exists() bool { return e.Size > 0 }

// Cost returns the bytes that the file counts against the quota. A charge for each file bounds their number.
func (e Entry) Cost() int64 {
	if !e.Exists() {
		return 0
	}
	return int64(e.Size) + 128
}

// Digest returns a checksum of the file's ID and tag. XORed over all files, it summarizes what the hub has.
func (e Entry) Digest() uint32 {
	if !e.Exists() {
		return 0
	}
	sum := sha256.Sum256(append(e.ID[:], e.Tag[:]...))
	return binary.BigEndian.Uint32(sum[:])
}

// A Put asks the hub to store a version of a file, or one chunk of an upload that needs several requests.
type Put struct {
	ID      ID
	Version uint32
	Tag     Tag
	Bases   []Tag // the versions that may be replaced
	Data    []byte
	Append  bool // Data extends the stored bytes of the only base

	// The remaining fields are set only for a part. A part without Data asks where to resume.
	Total  uint32  // stored bytes of the whole upload
	Offset uint32  // of Data
	Sum    [8]byte // start of the SHA-256 of the whole upload
}

// Len returns an upper bound of p's encoded length.
func (p Put) Len() int { return len(p.Data) + len(p.Bases)*len(Tag{}) + 64 }

// An Op is the operation of a request. The numbers are part of the format.
type Op uint8

// The operations on a station's files at the hub.
const (
	OpPut  Op = 1 // apply Puts in order; the reply has a Result for each
	OpList Op = 2 // list MaxEntries entries after IDs[0], or from the start; fewer end the list
	OpStat Op = 3 // return an entry for each of IDs
	OpGet  Op = 4 // return the entries and the concatenated bytes of IDs, the first from Offset, up to LinkData
)

// A Request asks the hub to store, list or return a station's files.
type Request struct {
	Op     Op
	Puts   []Put
	IDs    []ID
	Offset uint32
}

// A Status is the outcome of storing a file at the hub. The numbers are part of the wire format.
type Status uint8

// The values of Status.
const (
	Stored   Status = 1 // the hub has this version, now or from an earlier request
	Partial  Status = 2 // the upload continues at Result.Offset
	Conflict Status = 3 // the hub has a version that is not among the bases
	Full     Status = 4 // the station's quota is used up
)

// A Result is the hub's response to one Put.
type Result struct {
	Status Status
	Offset uint32
}

// A Reply is the hub's answer to a request.
type Reply struct {
	Results []Result
	Entries []Entry
	Data    []byte
}

// Marshal encodes the request in the binary format of package tuple.
func (r Request) Marshal() []byte {
	var w tuple.Writer
	w.Uint(uint64(r.Op))
	WritePuts(&w, r.Puts)
	w.Bytes(join(r.IDs))
	w.Uint(uint64(r.Offset))
	return w.Tuple()
}

// ParseRequest decodes the output of Request.Marshal. The result aliases b.
func ParseRequest(b []byte) (Request, error) {
	r := tuple.NewReader(b)
	q := Request{Op: Op(r.Uint(uint64(OpGet))), Puts: ReadPuts(r), IDs: split[ID](r, MaxIDs), Offset: uint32(r.Uint(MaxSize))}
	if q.Op == 0 {
		r.Fail(errors.New("the request has no operation"))
	}
	return q, finish(r)
}

// WritePuts encodes file uploads to w as one list.
func WritePuts(w *tuple.Writer, puts []Put) {
	w.List(len(puts))
	for _, p := range puts {
		w.Begin()
		w.Bytes(p.ID[:])
		w.Uint(uint64(p.Version))
		w.Bytes(p.Tag[:])
		w.Bytes(join(p.Bases))
		w.Bytes(p.Data)
		w.Bool(p.Append)
		if p.Total > 0 {
			w.Uint(uint64(p.Total))
			w.Uint(uint64(p.Offset))
			w.Bytes(p.Sum[:])
		}
		w.End()
	}
}

// ReadPuts decodes the file uploads that WritePuts encoded. An invalid one sets r's error.
func ReadPuts(r *tuple.Reader) (puts []Put) {
	for range r.List(MaxPuts) {
		r.Begin(9)
		p := Put{ID: fixed(r), Version: uint32(r.Uint(math.MaxUint32)), Tag: fixed(r), Bases: split[Tag](r, MaxBases),
			Data: r.Bytes(CourierData), Append: r.Bool(), Total: uint32(r.Uint(MaxSize))}
		valid := len(p.Data) > 0 && (!p.Append || len(p.Bases) == 1)
		if p.Total > 0 {
			p.Offset, p.Sum = uint32(r.Uint(MaxSize)), fixed(r)
			valid = !p.Append && int(p.Offset)+len(p.Data) <= int(p.Total)
		}
		if !valid {
			r.Fail(errors.New("a file upload has missing data or inconsistent fields"))
		}
		r.End()
		puts = append(puts, p)
	}
	r.End()
	return puts
}

// Marshal encodes the reply in the binary format of package tuple.
func (r Reply) Marshal() []byte {
	var w tuple.Writer
	w.List(len(r.Results))
	for _, res := range r.Results {
		w.Begin()
		w.Uint(uint64(res.Status))
		w.Uint(uint64(res.Offset))
		w.End()
	}
	w.List(len(r.Entries))
	for _, e := range r.Entries {
		w.Begin()
		e.Write(&w)
		w.End()
	}
	w.Bytes(r.Data)
	return w.Tuple()
}

// ParseReply decodes the output of Reply.Marshal. The result aliases b.
func ParseReply(b []byte) (a Reply, err error) {
	r := tuple.NewReader(b)
	for range r.List(MaxPuts) {
		r.Begin(2)
		res := Result{Status: Status(r.Uint(uint64(Full))), Offset: uint32(r.Uint(MaxSize))}
		if res.Status == 0 {
			r.Fail(errors.New("an upload result has no status"))
		}
		a.Results = append(a.Results, res)
		r.End()
	}
	r.End()
	for range r.List(MaxEntries) {
		r.Begin(4)
		a.Entries = append(a.Entries, ReadEntry(r))
		r.End()
	}
	r.End()
	a.Data = r.Bytes(LinkData)
	return a, finish(r)
}

// Write encodes the file's ID, version, tag and size to w.
func (e Entry) Write(w *tuple.Writer) {
	w.Bytes(e.ID[:])
	w.Uint(uint64(e.Version))
	w.Bytes(e.Tag[:])
	w.Uint(uint64(e.Size))
}

// ReadEntry reads the values that Entry.Write wrote.
func ReadEntry(r *tuple.Reader) Entry {
	return Entry{ID: fixed(r), Version: uint32(r.Uint(math.MaxUint32)), Tag: fixed(r), Size: uint32(r.Uint(MaxSize))}
}

func finish(r *tuple.Reader) error {
	if err := r.Close(); err != nil {
		return fmt.Errorf("%w: %w", ErrMalformed, err)
	}
	return nil
}

func fixed(r *tuple.Reader) (v [8]byte) {
	if copy(v[:], r.Bytes(len(v))) != len(v) {
		r.Fail(errors.New("a file ID, tag or checksum is truncated"))
	}
	return v
}

func join[T ~[8]byte](list []T) (b []byte) {
	for _, v := range list {
		b = append(b, v[:]...)
	}
	return b
}

func split[T ~[8]byte](r *tuple.Reader, limit int) (list []T) {
	b := r.Bytes(8 * limit)
	for ; len(b) >= 8; b = b[8:] {
		list = append(list, T(b[:8]))
	}
	if len(b) > 0 {
		r.Fail(errors.New("a list of file IDs or tags is truncated"))
	}
	return list
}
