package tablereader_test

import (
	"bytes"
	"encoding/binary"
	"math"
	"os"
	"slices"
	"testing"
	"unicode/utf16"

	"tramxa/appliance/lib/tablereader"
)

// wide is text that rec writes as UTF-16. A plain string is written as its bytes.
type wide string

// rec encodes a BIFF record. An int takes two bytes.
func rec(typ int, fields ...any) []byte {
	var data []byte
	for _, f := range fields {
		switch v := f.(type) {
		case int:
			f = uint16(v)
		case string:
			f = []byte(v)
		case wide:
			f = utf16.Encode([]rune(v))
		}
		var err error
		if data, err = binary.Append(data, binary.LittleEndian, f); err != nil {
			panic(err)
		}
	}
	return append([]byte{byte(typ), byte(typ >> 8), byte(len(data)), byte(len(data) >> 8)}, data...)
}

func biffFont(flags int, name string) []byte {
	return rec(0x31, 200, flags, make([]byte, 10), byte(len(name)), byte(0), name)
}

// biff returns a workbook stream with one sheet. Style 1 is struck through, 2 is
// a date, 3 has twelve digits and 4 is .VnTime.
func biff(globals, sheet [][]byte) []byte {
	head := slices.Concat(rec(0x809, 0x600, 5), biffFont(0, "Arial"), biffFont(0, "Arial"), biffFont(0, "Arial"), biffFont(0, "Arial"),
		biffFont(8, "Arial"), biffFont(0, ".VnTime"), rec(0x41E, 170, 12, byte(0), "000000000000"),
		rec(0xE0, 0, 0), rec(0xE0, 5, 0), rec(0xE0, 0, 14), rec(0xE0, 0, 170), rec(0xE0, 6, 0), slices.Concat(globals...))
	const boundSheetAndEOF = 13 + 4
	return slices.Concat(head, rec(0x85, uint32(len(head)+boundSheetAndEOF), 0, byte(1), byte(0), "S"), rec(0x0A),
		rec(0x809, 0x600, 0x10), slices.Concat(sheet...), rec(0x0A))
}

// sampleBIFF has every kind of cell record. Its shared strings are split at each
// place where the format allows it.
func sampleBIFF() []byte {
	const narrow, broad, phonetic, rich = byte(0), byte(1), byte(4), byte(8)
	formula := func(column int, result any) []byte { return rec(0x06, 2, column, 0, result, make([]byte, 8)) }
	return biff([][]byte{
		rec(0xFC, uint32(5), uint32(99), 11, narrow, "Nguy"),
		rec(0x3C, broad, wide("ễn Thị")), rec(0x3C, narrow, "!", 2, broad),
		rec(0x3C, narrow, "L\xea"),
		rec(0x3C, 2, rich|phonetic, 2, uint32(3), "ab", 0, 5), rec(0x3C, 1, 5, "x"),
		rec(0x3C, "yz", 0, narrow, 2, rich, 1, "cd", 1, 5),
	}, [][]byte{
		rec(0x7D, 1, 2, 2000, 0, 1, 0), rec(0x208, 1, 0, 0, 255, 0, 0, 0x120, 0),
		rec(0xBD, 1, 0, 0, uint32(7<<2|2), 0, uint32(1234<<2|3), 1, uint32(0x3FF80000), 0, int32(-5<<2|2), 3),
		rec(0x27E, 1, 4, 2, uint32(28890<<2|2)), rec(0x203, 1, 5, 3, 64076003127.0),
		rec(0xFD, 0, 0, 0, uint32(0)), rec(0xFD, 0, 1, 1, uint32(1)), rec(0xFD, 0, 2, 0, uint32(2)), rec(0xFD, 0, 3, 0, uint32(3)), rec(0xFD, 0, 4, 0, uint32(4)),
		formula(0, math.Nextafter(3, 0)),
		formula(1, uint64(0xFFFF<<48)), rec(0x4BC, 0), rec(0x207, 3, narrow, "01"), rec(0x3C, broad, wide("ơ")),
		formula(2, uint64(0xFFFF<<48|1<<16|1)), formula(3, uint64(0xFFFF<<48|7<<16|2)), formula(4, uint64(0xFFFF<<48|3)), formula(5, uint64(0xFFFF<<48)),
		rec(0x204, 3, 0, 4, 6, narrow, "Nguy\xd4n"), rec(0x205, 3, 2, 0, byte(0x2A), byte(1)), rec(0xD6, 3, 3, 0, 1, narrow, "r", 1, 0, 5),
		rec(0x809, 0x600, 0x20), rec(0x203, 9, 0, 0, 1.0), rec(0x0A), // a chart
		rec(0xE5, 1, 3, 3, 0, 1),
	})
}

func TestXLSRecords(t *testing.T) {
	const want = `(B)(C)1|Nguyễn Thị!|~Lê|~ab||cd
(2)|7|12.34|~1.5|-5|1979-02-04|064076003127
3|3|01ơ|1|#DIV/0!
4|Nguyễn|^Nguyễn|#N/A|~r
!partly_struck E1×1
!no_result F3×1
`
	if got := dump(mustRead(t, sampleBIFF())); got != want {
		t.Errorf("got\n%s", got)
	}
	from1904 := biff([][]byte{rec(0x22, 1)}, [][]byte{rec(0x203, 0, 0, 2, 28890.0)})
	if got := dump(mustRead(t, from1904)); got != "1|1983-02-05\n" {
		t.Errorf("dates from 1904: %s", got)
	}
}

// sampleXLS returns the six-person list that LibreOffice saved as Excel 97–2003.
func sampleXLS(t testing.TB) []byte {
	t.Helper()
	b, err := os.ReadFile("testdata/excel-97.xls")
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func TestXLSFileEqualsItsCSV(t *testing.T) {
	csv, err := os.ReadFile("testdata/excel-97.csv")
	if err != nil {
		t.Fatal(err)
	}
	if got, want := dump(mustRead(t, sampleXLS(t))), dump(mustRead(t, csv)); got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}

func TestXLSErrors(t *testing.T) {
	// renamed gives the container's workbook stream another name.
	renamed := func(name string) []byte {
		b := sampleXLS(t)
		entry := b[bytes.Index(b, rec(0, wide("Workbook"))[4:]):]
		copy(entry, rec(0, wide(name), make([]byte, 64-2*len(name)), 2*len(name)+2)[4:])
		return b
	}
	for name, c := range map[string]struct {
		file []byte
		want tablereader.Reason
	}{
		"Excel 95":       {renamed("Book"), tablereader.OldExcel},
		"BIFF5 stream":   {slices.Concat(rec(0x809, 0x500, 5), rec(0x0A)), tablereader.OldExcel},
		"BIFF2":          {rec(0x09, 2, 0x10), tablereader.OldExcel},
		"encrypted XLS":  {biff([][]byte{rec(0x2F, 1)}, nil), tablereader.Encrypted},
		"encrypted XLSX": {renamed("EncryptedPackage"), tablereader.Encrypted},
		"Word":           {renamed("WordDocument"), tablereader.Document},
		"missing string": {biff(nil, [][]byte{rec(0xFD, 0, 0, 0, uint32(0))}), tablereader.Damaged},
		"short string":   {biff(nil, [][]byte{rec(0x204, 0, 0, 0, 9, byte(0), "ab")}), tablereader.Damaged},
	} {
		if got := reasonOf(c.file); got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
	whole := sampleBIFF()
	for n := 2; n < len(whole); n++ {
		if got := reasonOf(whole[:n]); got != tablereader.Damaged {
			t.Fatalf("the first %d of %d bytes: %s", n, len(whole), got)
		}
	}
}

func FuzzXLSRecords(f *testing.F) {
	f.Add(sampleBIFF())
	f.Fuzz(checkRead)
}

func FuzzXLSContainer(f *testing.F) {
	f.Add(sampleXLS(f))
	f.Fuzz(checkRead)
}
