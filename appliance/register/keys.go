package register

import (
	"encoding/binary"

	"tramxa/appliance/journal"
	"tramxa/appliance/population"
)

// table is the key byte that identifies a row's type. A key is the station (4 bytes), the table
// and the fields listed below. Numbers in keys are big endian, so keys sort numerically.
type table byte

// The tables, as key fields (with sizes in bytes) → value. The table bytes are part of the
// checkpoint format and must not be reused.
const (
	tabApplied   table = 'a' // — → last applied sequence (8), data level
	tabBody      table = 'b' // sequence (8) → envelope fields and body
	tabLinks     table = 'l' // sequence (8) → annulments and amendments of it
	tabRefs      table = 'e' // type (1) id (8) → sequences of the entries about it
	tabPerson    table = 'p' // id (8) → state
	tabHousehold table = 'h' // id (8) → state
	tabArea      table = 'r' // id (8) → state
	tabUser      table = 'u' // number (8) → state
	tabOperation table = 'o' // sequence (8) → state
	tabMembers   table = 'm' // household (8) → persons with their place in the A0 sheet
	tabToken     table = 'n' // word of a normalized name, 0x00, person (8) → —
	tabName      table = 'x' // full normalized name → persons
	tabBorn      table = 'd' // year (2) month (1) day (1) → persons
	tabNumber    table = 'i' // normalized personal identification number (số định danh) → persons
	tabInsurance table = 'j' // core of the insurance number → persons
	tabChildren  table = 'c' // mother (8) → persons
	tabSheet     table = 'w' // area (8) number (4) sheet (1) → households
	tabAreaNo    table = 't' // area number (8) → areas
	tabLogin     table = 'g' // login → user numbers
	tabCounted   table = 'f' // period (2) sequence (8) → kind (2)
	tabMonth     table = 'v' // month of the event (2) sequence (8) → kind (2)
	tabKey       table = 'k' // device (4) device sequence (8) → sequences
	tabSeries    table = 's' // operation (8) sequence (8) → —
	tabSerial    table = 'y' // mint (4) → highest serial seen
	tabClosed    table = 'z' // — → the entries that close periods: period<<48 | sequence
	tabOutside   table = 'q' // sequence (8) → SkipReason of a pending or quarantined record

	// Tables of data level 2. All tables must sort after tabApplied, because Hash reads the
	// level from the first row.
	tabHealth table = '{' // person (8) → state of contraception and pregnancies
)

// folded reports whether the table is derived from entity states, which a Tx computes lazily.
// The other tables are written with each record.
func (t table) folded() bool {
	switch t {
	case tabApplied, tabBody, tabLinks, tabRefs, tabCounted, tabMonth, tabKey, tabSeries, tabSerial, tabClosed, tabOutside:
		return false
	}
	return true
}

var tables = [...]table{
	tabApplied, tabBody, tabLinks, tabRefs, tabPerson, tabHousehold, tabArea, tabUser, tabOperation, tabMembers,
	tabToken, tabName, tabBorn, tabNumber, tabInsurance, tabChildren, tabSheet, tabAreaNo, tabLogin, tabCounted,
	tabMonth, tabKey, tabSeries, tabSerial, tabClosed, tabOutside, tabHealth,
}

// KeyPrefix returns the common prefix of a station's keys in the view.
func KeyPrefix(station journal.Station) []byte {
	return binary.BigEndian.AppendUint32(nil, uint32(station))
}

// key builds the database keys of one station's rows.
type key struct{ station journal.Station }

func (k key) of(t table, size int) []byte {
	b := make([]byte, 0, 5+size)
	b = binary.BigEndian.AppendUint32(b, uint32(k.station))
	return append(b, byte(t))
}

// num and refs are inlined, so that the key of a lookup stays on the stack.

func (k key) num(t table, n uint64) []byte {
	b := []byte{4: byte(t), 12: 0}
	binary.BigEndian.PutUint32(b, uint32(k.station))
	binary.BigEndian.PutUint64(b[5:], n)
	return b
}

func (k key) refs(r population.Ref) []byte {
	b := []byte{4: byte(tabRefs), 5: byte(r.Type), 13: 0}
	binary.BigEndian.PutUint32(b, uint32(k.station))
	binary.BigEndian.PutUint64(b[6:], uint64(r.ID))
	return b
}

func (k key) text(t table, s string) []byte { return append(k.of(t, len(s)), s...) }

func (k key) token(word string, id population.ID) []byte {
	b := append(append(k.of(tabToken, len(word)+9), word...), 0)
	return binary.BigEndian.AppendUint64(b, uint64(id))
}

func (k key) born(d population.Date) []byte {
	return append(k.year(d.Year), d.Month, d.Day)
}

func (k key) year(y uint16) []byte { return binary.BigEndian.AppendUint16(k.of(tabBorn, 4), y) }

func (k key) sheet(area population.ID, n population.HouseholdNumber) []byte {
	b := binary.BigEndian.AppendUint64(k.of(tabSheet, 13), uint64(area))
	return append(binary.BigEndian.AppendUint32(b, n.Number), n.Sheet)
}

func (k key) period(t table, p population.Period, seq uint64) []byte {
	b := binary.BigEndian.AppendUint16(k.of(t, 10), uint16(p))
	return binary.BigEndian.AppendUint64(b, seq)
}

func (k key) command(device uint32, seq uint64) []byte {
	b := binary.BigEndian.AppendUint32(k.of(tabKey, 12), device)
	return binary.BigEndian.AppendUint64(b, seq)
}

func (k key) series(op, seq uint64) []byte {
	return binary.BigEndian.AppendUint64(k.num(tabSeries, op), seq)
}

func (k key) serial(m population.Mint) []byte {
	return binary.BigEndian.AppendUint32(k.of(tabSerial, 4), uint32(m))
}
