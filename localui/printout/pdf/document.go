package pdf

import (
	"bufio"
	"bytes"
	"compress/zlib"
	"errors"
	"fmt"
	"io"
	"strconv"
	"unicode/utf16"
)

// Document is a PDF being written. The first write error is kept and returned by
// [Document.Page] and [Document.Close]. A Document is not safe for concurrent use.
type Document struct {
	// Verbatim turns off the conversion of texts to NFC, to reproduce the pages of earlier releases.
	Verbatim bool

	w          *bufio.Writer
	offset     int64
	err        error
	objects    []int64 // file offsets, indexed by object number minus 1
	pages      []int   // object numbers
	fonts      [faces]*subset
	canvas     Canvas // reused to avoid allocations
	compressed bytes.Buffer
	compressor *zlib.Writer
}

// Numbers of the PDF objects that every document has.
const (
	objCatalog = iota + 1
	objPages
	objInfo
	objFonts // first font; each face has one object
)

// Stamp is a drawing that is stored once and used on many pages (a form XObject).
type Stamp int

// New starts a document. PDF viewers show title in their title bar.
func New(w io.Writer, title string) *Document {
	d := &Document{w: bufio.NewWriter(w), objects: make([]int64, objFonts+int(faces)-1)}
	d.compressor = zlib.NewWriter(&d.compressed)
	for f := range d.fonts {
		d.fonts[f] = newSubset(faceFonts[f]())
	}
	d.print("%%PDF-1.4\n%%\xe2\xe3\xcf\xd3\n")
	d.begin(objCatalog)
	d.print("<</Type/Catalog/Pages %d 0 R/Lang(vi)>>\nendobj\n", objPages)
	d.begin(objInfo)
	d.print("<</Title<%s>/Producer(tramxa)>>\nendobj\n", hex16("\uFEFF"+title))
	return d
}

func (d *Document) print(format string, args ...any) {
	if d.err == nil {
		var n int
		n, d.err = fmt.Fprintf(d.w, format, args...)
		d.offset += int64(n)
	}
}

// begin starts an object and returns its number. If number is 0, it allocates the next one.
func (d *Document) begin(number int) int {
	if number == 0 {
		d.objects = append(d.objects, 0)
		number = len(d.objects)
	}
	d.objects[number-1] = d.offset
	d.print("%d 0 obj\n", number)
	return number
}

// stream writes b as a compressed stream object and returns its number. more holds
// extra dictionary entries.
func (d *Document) stream(b []byte, more string) int {
	d.compressed.Reset()
	d.compressor.Reset(&d.compressed)
	_, _ = d.compressor.Write(b) // a bytes.Buffer never fails
	_ = d.compressor.Close()
	n := d.begin(0)
	d.print("<</Filter/FlateDecode/Length %d%s>>stream\n", d.compressed.Len(), more)
	if d.err == nil {
		_, d.err = d.w.Write(d.compressed.Bytes())
		d.offset += int64(d.compressed.Len())
	}
	d.print("\nendstream\nendobj\n")
	return n
}

// Stamp writes a reusable drawing for pages of the given size in millimeters.
func (d *Document) Stamp(width, height float64, draw func(*Canvas)) Stamp {
	b, res := d.draw(height, draw)
	return Stamp(d.stream(b, fmt.Sprintf("/Type/XObject/Subtype/Form/BBox[0 0 %.2f %.2f]/Resources%s", width*perMM, height*perMM, res)))
}

// Page calls draw for a new page of the given size in millimeters and writes the page.
func (d *Document) Page(width, height float64, draw func(*Canvas)) error {
	b, res := d.draw(height, draw)
	content := d.stream(b, "")
	page := d.begin(0)
	d.pages = append(d.pages, page)
	d.print("<</Type/Page/Parent %d 0 R/MediaBox[0 0 %.2f %.2f]/Contents %d 0 R/Resources%s>>\nendobj\n", objPages, width*perMM, height*perMM, content, res)
	return d.err
}

// draw runs a drawing function and returns its content stream and resource dictionary.
func (d *Document) draw(height float64, draw func(*Canvas)) (operators []byte, resources string) {
	c := &d.canvas
	c.doc, c.height, c.b, c.stamps = d, height, c.b[:0], c.stamps[:0]
	draw(c)
	resources = "<</Font<<"
	for f := range d.fonts {
		resources += fmt.Sprintf("/F%d %d 0 R", f, objFonts+f)
	}
	resources += ">>"
	if len(c.stamps) > 0 {
		resources += "/XObject<<"
		for _, s := range c.stamps {
			resources += fmt.Sprintf("/S%d %d 0 R", s, s)
		}
		resources += ">>"
	}
	return c.b, resources + ">>"
}

// Close writes the fonts, the page tree and the cross-reference table, without which
// the file is invalid. It does not close the underlying writer.
func (d *Document) Close() error {
	if len(d.pages) == 0 && d.err == nil {
		d.err = errors.New("pdf: document has no pages")
	}
	for f, s := range d.fonts {
		d.font(objFonts+f, faceNames[f], s)
	}
	d.begin(objPages)
	d.print("<</Type/Pages/Count %d/Kids[", len(d.pages))
	for _, p := range d.pages {
		d.print("%d 0 R ", p)
	}
	d.print("]>>\nendobj\n")
	table := d.offset
	d.print("xref\n0 %d\n0000000000 65535 f \n", len(d.objects)+1)
	for _, at := range d.objects {
		d.print("%010d 00000 n \n", at)
	}
	d.print("trailer\n<</Size %d/Root %d 0 R/Info %d 0 R>>\nstartxref\n%d\n%%%%EOF\n", len(d.objects)+1, objCatalog, objInfo, table)
	if d.err == nil {
		d.err = d.w.Flush()
	}
	return d.err
}

// font embeds the glyphs of a face that the document uses.
func (d *Document) font(number int, name string, s *subset) {
	em := s.font.em
	scale := func(n int) int { return n * 1000 / em }
	file := s.font.subset(s.glyphs)
	data := d.stream(file, "/Length1 "+strconv.Itoa(len(file)))
	text := d.stream(s.toUnicode(), "")
	name = fmt.Sprintf("%s+%s", s.tag(), name)
	head, hhea := s.font.tables["head"], s.font.tables["hhea"]
	descriptor := d.begin(0)
	d.print("<</Type/FontDescriptor/FontName/%s/Flags 4/FontBBox[%d %d %d %d]/ItalicAngle 0/Ascent %d/Descent %d/CapHeight 660/StemV 80/FontFile2 %d 0 R>>\nendobj\n",
		name, scale(i16(head, 36)), scale(i16(head, 38)), scale(i16(head, 40)), scale(i16(head, 42)), scale(i16(hhea, 4)), scale(i16(hhea, 6)), data)
	glyphs := d.begin(0)
	d.print("<</Type/Font/Subtype/CIDFontType2/BaseFont/%s/CIDSystemInfo<</Registry(Adobe)/Ordering(Identity)/Supplement 0>>/CIDToGIDMap/Identity/FontDescriptor %d 0 R/DW 0/W[0[", name, descriptor)
	for _, g := range s.glyphs {
		d.print("%d ", scale(s.font.width(g)))
	}
	d.print("]]>>\nendobj\n")
	d.begin(number)
	d.print("<</Type/Font/Subtype/Type0/BaseFont/%s/Encoding/Identity-H/DescendantFonts[%d 0 R]/ToUnicode %d 0 R>>\nendobj\n", name, glyphs, text)
}

func hex16(s string) string {
	out := ""
	for _, u := range utf16.Encode([]rune(s)) {
		out += fmt.Sprintf("%04X", u)
	}
	return out
}
