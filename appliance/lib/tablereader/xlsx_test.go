package tablereader_test

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"

	"tramxa/appliance/lib/tablereader"
)

func mustRead(t testing.TB, file []byte) *tablereader.Table {
	t.Helper()
	got, err := tablereader.Read(bytes.NewReader(file))
	if err != nil {
		t.Fatal(err)
	}
	return got
}

// dump prints a table with its marks: ~struck, ^merged, (hidden) and !warnings.
func dump(got *tablereader.Table) string {
	var b strings.Builder
	for _, s := range got.Sheets {
		if len(got.Sheets) > 1 {
			fmt.Fprintf(&b, "[%s]", s.Name)
		}
		if s.Hidden {
			b.WriteString("(sheet)")
		}
		for i := range tablereader.MaxColumns {
			if s.ColumnHidden(i) {
				fmt.Fprintf(&b, "(%s)", tablereader.ColumnName(i))
			}
		}
		for r := range s.Rows() {
			if r.Hidden {
				fmt.Fprintf(&b, "(%d)", r.Line)
			} else {
				fmt.Fprint(&b, r.Line)
			}
			for _, c := range r.Cells {
				b.WriteString("|")
				if c.Merged {
					b.WriteString("^")
				}
				if c.Struck {
					b.WriteString("~")
				}
				b.WriteString(c.Text)
			}
			b.WriteString("\n")
		}
	}
	for _, w := range got.Warnings {
		fmt.Fprintf(&b, "!%s %s%d×%d\n", w.Reason, tablereader.ColumnName(w.Column), w.Line, w.Count)
	}
	return b.String()
}

func reasonOf(file []byte) tablereader.Reason {
	_, err := tablereader.Read(bytes.NewReader(file))
	if e, ok := errors.AsType[*tablereader.Error](err); ok {
		return e.Reason
	}
	return tablereader.Reason(fmt.Sprint(err))
}

// oneSheet returns the parts of a workbook with one worksheet. Style 1 is struck
// through, 2 is .VnTime, 3 is .VnTimeH, 4 is VNI-Times, 5 and 6 show leading zeros.
func oneSheet(worksheet string) map[string]string {
	parts := twoSheets()
	parts["xl/workbook.xml"] = `<workbook xmlns:r="r"><sheets><sheet name="S" r:id="rId1"/></sheets></workbook>`
	parts["xl/styles.xml"] = `<styleSheet><numFmts><numFmt numFmtId="170" formatCode="&quot;0&quot;#"/><numFmt numFmtId="171" formatCode="000\ 000"/></numFmts>
		<fonts><font><strike val="0"/></font><font><strike/></font><font><name val=".VnTime"/></font><font><name val=".VnTimeH"/></font><font><name val="VNI-Times"/></font></fonts>
		<cellStyleXfs><xf fontId="1"/></cellStyleXfs>
		<cellXfs><xf/><xf fontId="1"/><xf fontId="2"/><xf fontId="3"/><xf fontId="4"/><xf numFmtId="170"/><xf numFmtId="171"/></cellXfs>
		<dxfs><dxf><font><strike/></font><numFmt numFmtId="170" formatCode="yyyy"/></dxf></dxfs></styleSheet>`
	parts["xl/worksheets/sheet1.xml"] = "<worksheet>" + worksheet + "</worksheet>"
	return parts
}

func inline(style int, text string) string {
	return fmt.Sprintf(`<c s="%d" t="inlineStr"><is><t>%s</t></is></c>`, style, text)
}

func TestXLSXCells(t *testing.T) {
	for _, c := range []struct{ name, sheet, want string }{
		{"no addresses", `<row><c><v>1</v></c><c/><c s="1"></c><c t="str"><v/></c><c><v>2</v></c></row><row/><row><c/><c><v>3</v></c></row>`, "1|1||||2\n3||3\n"},
		{"some addresses", `<row><c r="C5"/><c><v>1</v></c><c r="$a$5"><v>2</v></c><c><v>3</v></c></row><row><c><v>4</v></c></row>`, "5|2|3||1\n6|4\n"},
		{"row in pieces", `<row r="2"><c r="A2"><v>1</v></c></row><row r="2"><c r="B2"><v>2</v></c></row>`, "2|1|2\n"},
		{"rows out of order", `<row r="5"><c r="A5"><v>1</v></c></row><row r="2"><c r="A2"><v>2</v></c></row>`, "5|1\n6|2\n"},
		{"two values", `<row><c r="A1"><v>1</v></c><c r="A1"><v>2</v></c></row>`, "1|2\n!two_values A1×1\n"},
		{"far columns", `<row><c><v>1</v></c><c r="OK1"><v>2</v></c><c r="XFD1"><v>3</v></c></row>`, "1|1\n!far_column OK1×2\n"},
		{"hidden", `<cols><col min="2" max="3" hidden="1"/><col min="4" max="4" width="9"/><col min="5" max="5" width="0"/></cols>
			<row hidden="true"><c><v>1</v></c></row><row ht="0" customHeight="1"><c><v>2</v></c></row><row hidden="0"><c><v>3</v></c></row>`, "(B)(C)(E)(1)|1\n(2)|2\n3|3\n"},
		{"struck", `<row>` + inline(1, "a") + inline(0, "b") + `<c s="1"><v>3</v></c>
			<c t="inlineStr"><is><r><rPr><strike/></rPr><t>d</t></r><r><t> </t></r></is></c>
			<c s="1" t="inlineStr"><is><r><rPr><b/></rPr><t>e</t></r></is></c>
			<c s="1" t="inlineStr"><is><r><t>Lan </t></r><r><rPr/><t>Lân</t></r></is></c></row>`, "1|~a|b|~3|~d|e|Lan Lân\n!partly_struck F1×1\n"},
		{"formulas", `<row><c><f>1+1</f><v>2</v></c><c t="str"><f>A1&amp;"x"</f><v>2x</v></c><c t="str"><f>""</f><v></v></c>
			<c><f>"014"</f></c><c><f>A1*2</f><v/></c><c><f t="shared" si="0"/><v>2.9999999999999996</v></c></row>`, "1|2|2x||014||3\n!no_result E1×1\n"},
		{"numbers", `<row><c s="5"><v>912345678</v></c><c s="6"><v>4</v></c><c><v>123456789012345678</v></c><c><v>Nan</v></c>
			<c t="d"><v>1980-02-03T00:00:00.000Z</v></c></row>`, "1|0912345678|000004|123456789012345678|Nan|1980-02-03\n"},
		{"legacy fonts", `<row>` + inline(2, "NguyÔn ThÞ") + inline(2, "Léc") + inline(3, "hä vµ tªn") + inline(4, "Nguyeãn Thò") + inline(0, "Léc") + `</row>`,
			"1|Nguyễn Thị|Lộc|HỌ VÀ TÊN|Nguyễn Thị|Léc\n"},
		{"Unicode in a legacy font", `<row>` + inline(2, "Lê Tám") + inline(2, "Nguyễn") + inline(4, "Hoàng Cô") + `</row>`, "1|Lê Tám|Nguyễn|Hoàng Cô\n"},
		{"merges", `<row>` + inline(1, "a") + `</row><row><c r="C2"><v>1</v></c></row><mergeCell ref="A1:B2"/>`, "1|~a|^~a\n2|^~a|^~a|1\n"},
	} {
		if got := dump(mustRead(t, workbook(t, oneSheet(c.sheet)))); got != c.want {
			t.Errorf("%s: got\n%swant\n%s", c.name, got, c.want)
		}
	}
}

func TestXLSXLargeAndUnusualParts(t *testing.T) {
	parts := oneSheet(`<row>` + inline(1, "Hộ") + `</row>`)
	padding := strings.Repeat("<x>"+strings.Repeat(" ", 1<<20)+"</x>", 5)
	parts["xl/styles.xml"] = strings.Replace(parts["xl/styles.xml"], "<fonts>", padding+"<fonts>", 1)
	parts["xl/workbook.xml"] = strings.Replace(parts["xl/workbook.xml"], "<sheets>", padding+"<sheets>", 1)
	utf16, err := unicode.UTF16(unicode.BigEndian, unicode.UseBOM).NewEncoder().String(`<?xml version="1.0" encoding="UTF-16"?>` + parts["xl/worksheets/sheet1.xml"])
	if err != nil {
		t.Fatal(err)
	}
	parts["xl/worksheets/sheet1.xml"] = utf16
	if got := dump(mustRead(t, workbook(t, parts))); got != "1|~Hộ\n" {
		t.Errorf("got %q", got)
	}
}

func TestLongCellsAreTruncatedWithWarning(t *testing.T) {
	long := strings.Repeat("ễ", 60_000)
	shared := oneSheet(`<row><c t="s"><v>0</v></c><c><v>7</v></c></row>`)
	shared["xl/sharedStrings.xml"] = "<sst><si><t>" + long + "</t></si></sst>"
	for name, file := range map[string][]byte{
		"inline": workbook(t, oneSheet(`<row>`+inline(0, long)+`<c><v>7</v></c></row>`)),
		"shared": workbook(t, shared),
		"CSV":    []byte(long + ",7"),
		"HTML":   []byte("<table><tr><td>" + long + "<td>7</table>"),
	} {
		want := "1|" + strings.Repeat("ễ", 32<<10/3) + "|7\n!truncated A1×1\n"
		if got := dump(mustRead(t, file)); got != want {
			t.Errorf("%s: %d bytes, ending in %q", name, len(got), got[max(len(got)-40, 0):])
		}
	}
}

func TestXLSXErrors(t *testing.T) {
	with := func(part, text string) []byte {
		parts := twoSheets()
		parts[part] = text
		return workbook(t, parts)
	}
	for name, c := range map[string]struct {
		file []byte
		want tablereader.Reason
	}{
		"truncated sheet": {with("xl/worksheets/sheet1.xml", `<worksheet><sheetData><row><c><v>1</v></c></row>`), tablereader.Damaged},
		"missing string":  {with("xl/sharedStrings.xml", `<sst><si><t>a</t></si></sst>`), tablereader.Damaged},
		"unknown sheet":   {with("xl/workbook.xml", `<workbook><sheet id="rId1"/><sheet id="rId9"/></workbook>`), tablereader.Damaged},
		"many sheets":     {with("xl/workbook.xml", `<workbook>`+strings.Repeat(`<sheet id="rId2"/>`, 501)+`</workbook>`), tablereader.TooManySheets},
		"huge string":     {with("xl/sharedStrings.xml", `<sst><si><t>`+strings.Repeat("a", 9<<20)+`</t></si></sst>`), tablereader.HugeCell},
	} {
		if got := reasonOf(c.file); got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}

func TestOversizeFileIsNotRead(t *testing.T) {
	f, err := os.Create(filepath.Join(t.TempDir(), "large.csv"))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if err := f.Truncate(tablereader.MaxFile + 1); err != nil {
		t.Fatal(err)
	}
	_, err = tablereader.Read(f)
	if offset, _ := f.Seek(0, io.SeekCurrent); err == nil || !strings.Contains(err.Error(), "64 MB") || offset != 0 {
		t.Errorf("read %d bytes: %v", offset, err)
	}
}

func TestRowStruck(t *testing.T) {
	plain, struck := tablereader.Cell{Text: "a"}, tablereader.Cell{Text: "a", Struck: true}
	if !(tablereader.Row{Cells: []tablereader.Cell{{Text: "a", Merged: true}, plain, struck, {}}}).Struck() || (tablereader.Row{Cells: []tablereader.Cell{plain, plain, struck}}).Struck() {
		t.Error("a row is struck if half of its own cells are")
	}
}

func FuzzWorksheet(f *testing.F) {
	f.Add(`<row r="2" hidden="1"><c r="B2" s="1" t="s"><v>1</v></c><c><f>"a"</f></c>` + inline(2, "ThÞ") + `</row><mergeCell ref="B2:C9"/>`)
	f.Fuzz(func(t *testing.T, sheet string) { checkRead(t, workbook(t, oneSheet(sheet))) })
}
