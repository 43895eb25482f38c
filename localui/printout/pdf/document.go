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

// Document is a PDF being written. The first error of the stream stays and is
// returned by Page and Close. One goroutine uses it.
type Document struct {
	// Verbatim turns off the conversion of texts to NFC, to reproduce the pages of earlier releases.
	Verbatim bool

	w       *bufio.Writer
	at      int64
	err     error
	objects []int64 // where each object begins; object 1 is the first
	pages   []int   // their objects
	fonts   [faces]*subset
	canvas  Canvas // kept, for its bytes
	packed  bytes.Buffer
	packer  *zlib.Writer
}

// Objects with a fixed number; fonts follow the last.
const (
	objCatalog = iota + 1
	objPages
	objInfo
	objFonts // resources; each face takes one
)

// Stamp is a drawing that is put on many pages and stands in the file once.
type Stamp int

// New begins a document; title is for the reader's window.
func New(w io.Writer, title string) *Document {
	d := &Document{w: bufio.NewWriter(w), objects: make([]int64, objFonts+int(faces)-1)}
	d.packer = zlib.NewWriter(&d.packed)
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
		d.at += int64(n)
	}
}

// begin opens an object; 0 takes the next number.
func (d *Document) begin(number int) int {
	if number == 0 {
		d.objects = append(d.objects, 0)
		number = len(d.objects)
	}
	d.objects[number-1] = d.at
	d.print("%d 0 obj\n", number)
	return number
}

// stream writes an object of packed bytes, with more entries for its dictionary.
func (d *Document) stream(b []byte, more string) int {
	d.packed.Reset()
	d.packer.Reset(&d.packed)
	_, _ = d.packer.Write(b) // into memory
	_ = d.packer.Close()
	n := d.begin(0)
	d.print("<</Filter/FlateDecode/Length %d%s>>stream\n", d.packed.Len(), more)
	if d.err == nil {
		_, d.err = d.w.Write(d.packed.Bytes())
		d.at += int64(d.packed.Len())
	}
	d.print("\nendstream\nendobj\n")
	return n
}

// Stamp draws what will stand on many pages of that size, in millimetres.
func (d *Document) Stamp(width, height float64, draw func(*Canvas)) Stamp {
	b, res := d.draw(height, draw)
	return Stamp(d.stream(b, fmt.Sprintf("/Type/XObject/Subtype/Form/BBox[0 0 %.2f %.2f]/Resources%s", width*perMM, height*perMM, res)))
}

// Page draws a page and writes it out.
func (d *Document) Page(width, height float64, draw func(*Canvas)) error {
	b, res := d.draw(height, draw)
	content := d.stream(b, "")
	page := d.begin(0)
	d.pages = append(d.pages, page)
	d.print("<</Type/Page/Parent %d 0 R/MediaBox[0 0 %.2f %.2f]/Contents %d 0 R/Resources%s>>\nendobj\n", objPages, width*perMM, height*perMM, content, res)
	return d.err
}

// draw returns the operators and the resources they use.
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

// Close ends the document. Without it the file is no PDF.
func (d *Document) Close() error {
	if len(d.pages) == 0 && d.err == nil {
		d.err = errors.New("pdf: a document without a page")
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
	table := d.at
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

// font writes a face with the letters that were used.
func (d *Document) font(number int, name string, s *subset) {
	em := s.font.em
	scale := func(n int) int { return n * 1000 / em }
	file := s.font.subset(s.glyphs)
	data := d.stream(file, "/Length1 "+strconv.Itoa(len(file)))
	text := d.stream(s.toText(), "")
	name = fmt.Sprintf("%s+%s", s.tag(), name)
	head, hhea := s.font.tables["head"], s.font.tables["hhea"]
	about := d.begin(0)
	d.print("<</Type/FontDescriptor/FontName/%s/Flags 4/FontBBox[%d %d %d %d]/ItalicAngle 0/Ascent %d/Descent %d/CapHeight 660/StemV 80/FontFile2 %d 0 R>>\nendobj\n",
		name, scale(i16(head, 36)), scale(i16(head, 38)), scale(i16(head, 40)), scale(i16(head, 42)), scale(i16(hhea, 4)), scale(i16(hhea, 6)), data)
	glyphs := d.begin(0)
	d.print("<</Type/Font/Subtype/CIDFontType2/BaseFont/%s/CIDSystemInfo<</Registry(Adobe)/Ordering(Identity)/Supplement 0>>/CIDToGIDMap/Identity/FontDescriptor %d 0 R/DW 0/W[0[", name, about)
	for _, g := range s.glyphs {
		d.print("%d ", scale(s.font.width(g)))
	}
	d.print("]]>>\nendobj\n")
	d.begin(number)
	d.print("<</Type/Font/Subtype/Type0/BaseFont/%s/Encoding/Identity-H/DescendantFonts[%d 0 R]/ToUnicode %d 0 R>>\nendobj\n", name, glyphs, text)
}

// hex16 writes a text as the hexadecimal digits of UTF-16.
func hex16(s string) string {
	out := ""
	for _, u := range utf16.Encode([]rune(s)) {
		out += fmt.Sprintf("%04X", u)
	}
	return out
}
