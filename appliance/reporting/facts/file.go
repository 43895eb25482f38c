package facts

import (
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"slices"
	"sync"
	"unsafe"

	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
)

// Version identifies the layout and the meaning of the rows. It must change whenever the same register
// would give other facts, so that stored ones are derived again.
const Version = 8

// ErrFile means that stored facts are damaged or of another version, and must be derived again.
var ErrFile = errors.New("stored facts are damaged or of another version")

// A file holds a header, the tables and rows as they are in memory, and the CRC-32C of all that. It is a cache
// and not an exchange format: a machine with another byte order rejects the magic number.
type header struct {
	Magic, Version uint32
	Seq            uint64
	Chain          journal.Hash
	Sizes          [sections]uint64 // in bytes
	Opened         population.Date
	OpenedIn       population.Period
	Moving, Level  uint8
}

const (
	magic    = 0x74786661
	sections = 9 + linkKinds
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// A section is one list of a Facts, as bytes.
type section interface {
	parts() [][]byte
	// load fills the list with size bytes from read. It reports whether that is a whole number of elements.
	load(size uint64, read func([]byte)) bool
}

func sizeOf(s section) (size uint64) {
	for _, b := range s.parts() {
		size += uint64(len(b))
	}
	return size
}

// sliceBytes returns the memory of s, which must hold no pointers.
func sliceBytes[T any](s []T) []byte {
	return unsafe.Slice((*byte)(unsafe.Pointer(unsafe.SliceData(s))), uintptr(len(s))*unsafe.Sizeof(*new(T)))
}

type sliceSection[S ~[]T, T any] struct{ slice *S }

func sectionOf[S ~[]T, T any](slice *S) section { return sliceSection[S, T]{slice} }

func (s sliceSection[S, T]) parts() [][]byte { return [][]byte{sliceBytes(*s.slice)} }

func (s sliceSection[S, T]) load(size uint64, read func([]byte)) bool {
	each := uint64(unsafe.Sizeof(*new(T)))
	*s.slice = make(S, size/each)
	read(sliceBytes(*s.slice))
	return size%each == 0
}

type eventSection struct{ events *Events }

func (s eventSection) parts() (parts [][]byte) {
	for _, block := range *s.events {
		parts = append(parts, sliceBytes(block))
	}
	return parts
}

// load gives each block its own array, so that a replaced block can be freed.
func (s eventSection) load(size uint64, read func([]byte)) bool {
	const each = uint64(unsafe.Sizeof(Event{}))
	var buffer []Event
	for left := size / each; left > 0; {
		kept := len(buffer)
		n := int(min(left, uint64(max(kept, blockRows))))
		buffer = slices.Grow(buffer, n)[:kept+n]
		read(sliceBytes(buffer[kept:]))
		blocks := EventsOf(buffer)
		var unfinished []Event
		if left -= uint64(n); left > 0 {
			blocks, unfinished = blocks[:len(blocks)-1], blocks[len(blocks)-1]
		}
		for _, block := range blocks {
			*s.events = append(*s.events, slices.Clone(block))
		}
		buffer = append(buffer[:0], unfinished...)
	}
	return size%each == 0
}

func (f *Facts) sections() [sections]section {
	return [...]section{
		sectionOf(&f.Persons), sectionOf(&f.Households), sectionOf(&f.Areas), sectionOf(&f.Details),
		sectionOf(&f.Residents), sectionOf(&f.Visitors), eventSection{&f.Events}, sectionOf(&f.recorded), sectionOf(&f.revisions),
		sectionOf(&f.links[toHousehold]), sectionOf(&f.links[toRelative]), sectionOf(&f.links[toDuplicate]),
	}
}

// bytesOf returns the memory of *p, which must hold no pointers.
func bytesOf[T any](p *T) []byte { return unsafe.Slice((*byte)(unsafe.Pointer(p)), unsafe.Sizeof(*p)) }

// Size returns the number of bytes that Write writes, which is about the memory that f takes.
func (f *Facts) Size() int64 {
	size := int64(unsafe.Sizeof(header{}) + crc32.Size)
	for _, s := range f.sections() {
		size += int64(sizeOf(s))
	}
	return size
}

// Write writes f to w, stamped with the journal's chain hash after record f.Seq. It does not encrypt.
func Write(w io.Writer, f *Facts, chain journal.Hash) error {
	h := header{
		Magic: magic, Version: Version, Seq: f.Seq, Chain: chain, Level: f.Level,
		Opened: f.Opening.Date, OpenedIn: f.Opening.Period, Moving: when(f.Opening.Moving, uint8(1)),
	}
	parts := [][]byte{bytesOf(&h)}
	for i, s := range f.sections() {
		h.Sizes[i], parts = sizeOf(s), append(parts, s.parts()...)
	}
	var sum uint32
	for _, b := range parts {
		sum = crc32.Update(sum, castagnoli, b)
	}
	for _, b := range append(parts, bytesOf(&sum)) {
		if _, err := w.Write(b); err != nil {
			return err
		}
	}
	return nil
}

// Read reads what Write wrote, allocating about size bytes. The caller must check that chain is its
// journal's hash after record f.Seq. Any error wraps ErrFile.
func Read(r io.Reader, size int64) (f *Facts, chain journal.Hash, err error) {
	var h header
	var sum, stored uint32
	read := func(b []byte) {
		if err == nil {
			_, err = io.ReadFull(r, b)
			sum = crc32.Update(sum, castagnoli, b)
		}
	}
	read(bytesOf(&h))
	if err == nil && (h.Magic != magic || h.Version != Version) {
		return nil, chain, ErrFile
	}
	f = &Facts{Seq: h.Seq, Level: h.Level, Opening: register.Opening{Date: h.Opened, Period: h.OpenedIn, Moving: h.Moving != 0}}
	f.places, f.memos = new(placesCache), new(sync.Map)
	left := uint64(max(size, 0))
	for i, s := range f.sections() {
		if err == nil && (h.Sizes[i] > left || !s.load(h.Sizes[i], read)) {
			return nil, chain, ErrFile
		}
		left -= h.Sizes[i]
	}
	want := sum
	read(bytesOf(&stored))
	if err != nil {
		return nil, chain, fmt.Errorf("%w: %w", ErrFile, err)
	}
	if stored != want || !f.valid() {
		return nil, chain, ErrFile
	}
	f.sumRecorded()
	f.deferHealthList()
	return f, h.Chain, nil
}

// valid reports whether all indexes in f are in range, and the rows that are searched are sorted.
func (f *Facts) valid() bool {
	persons, households, areas := uint32(len(f.Persons)), uint32(len(f.Households)), len(f.Areas)
	ok := persons > 0 && households > 0 && areas > 0 && len(f.Details) > 0
	for _, spells := range []Spells{f.Residents, f.Visitors} {
		var last uint64
		for i := range spells {
			s := &spells[i]
			key, _ := s.key()
			inTables := s.Person < persons && s.Household < households && int(s.Area) < areas
			inOrder := key >= last && s.From < s.To
			ok = ok && inTables && inOrder && max(s.Sex, s.StatedSex) <= population.Female
			last = key
		}
	}
	ok = ok && f.Events.ordered()
	for e := range f.Events.All() {
		inTables := max(e.Person, e.Mother) < persons &&
			max(e.Household, e.FromHousehold) < households &&
			int(max(e.Area, e.FromArea)) < areas &&
			e.Detail < uint32(len(f.Details))
		ok = ok && inTables && e.Sex <= population.Female && e.Kind <= Other
	}
	for _, r := range f.recorded {
		ok = ok && r.Person < persons
	}
	for _, r := range f.revisions {
		ok = ok && r.Person < persons
	}
	for kind, links := range f.links {
		others := persons
		if kind == toHousehold {
			others = households
		}
		for _, l := range links {
			ok = ok && l.Person < persons && l.Other < others
		}
	}
	return ok
}
