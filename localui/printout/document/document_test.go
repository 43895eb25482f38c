package document_test

import (
	"fmt"
	"io"
	"regexp"
	"strings"
	"testing"

	"golang.org/x/text/unicode/norm"

	"tramxa/localui/printout/document"
	"tramxa/localui/printout/document/documenttest"
)

const (
	typed = "A&B <w:br/> ]]> \"x\" %s {PAGE} \x13 DATE \x14\x15\x00\uFFFE\u202E_x0041_ =1+1"
	shown = "A&B <w:br/> ]]> \"x\" %s {PAGE} DATE _x0041_ =1+1"
	rows  = 70
)

// sample returns a document with text in every field, and a table that is longer than a page.
func sample(text string) *document.Document {
	table := &document.Table{Columns: []document.Column{{Head: "Tên xã", Width: 3}, {Head: "Số trẻ", Width: 1, Align: document.Right}}}
	for i := range rows {
		table.Add(fmt.Sprintf("dòng-%d.", i), "1.234")
	}
	table.Add(text)
	table.Add(strings.Repeat("rất-dài ", 900) + "hết-ô")
	return &document.Document{Parent: text, Office: text, Symbol: "BC", Town: text, Kind: "Báo cáo", Subject: text, Remark: text, Addressee: text,
		Recipients: []string{text, "Lưu: VT"}, SignerTitle: "KT. Giám đốc / Phó giám đốc", Signer: text, Footer: text,
		Body: []document.Block{document.Part("Kết quả"), document.Section(text), document.Paragraph(text), document.Paragraph(norm.NFD.String("Nguyễn Thị Huyền")),
			document.Paragraph(strings.Repeat("W", 300)), document.Prompt(text), table, document.Note(text), document.Part("Đánh giá"), document.Section("Ưu điểm"), document.Paragraph("Hết.")},
		Annexes: []document.Annex{{Title: "Từng xã", Body: []document.Block{table}}}}
}

func written(t testing.TB, write func(io.Writer) error) string {
	t.Helper()
	var b strings.Builder
	if err := write(&b); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

// checkPages checks the pages of sample(typed).
func checkPages(t *testing.T, pages []string) {
	t.Helper()
	all := strings.Join(pages, " ")
	documenttest.Holds(t, all, "CỘNG HÒA XÃ HỘI CHỦ NGHĨA VIỆT NAM", "I. KẾT QUẢ 1. "+shown+" "+shown+" Nguyễn Thị Huyền", "["+shown+"]",
		"II. ĐÁNH GIÁ 1. Ưu điểm Hết. Nơi nhận: - Như trên;", "- Lưu: VT.", "KT. GIÁM ĐỐC PHÓ GIÁM ĐỐC", "Phụ lục TỪNG XÃ")
	for text, want := range map[string]int{"dòng-": 2 * rows, "rất": 2 * 900, "hết-ô": 2, "WW": 150} {
		if got := strings.Count(all, text); got != want && (text != "WW" || got < want-5) { // a line may end within a pair
			t.Errorf("got %q %d times, want %d", text, got, want)
		}
	}
	number := 0
	for i, page := range pages {
		number++
		if strings.Contains(page, "Phụ lục") {
			number = 1
		}
		if got := regexp.MustCompile(fmt.Sprintf(`^%d | %[1]d$`, number)).MatchString(page); got != (number > 1) {
			t.Errorf("page %d: got number %d shown = %t, want it from the second page of the text or annex:\n%s", i+1, number, got, page)
		}
		if strings.Contains(page, "dòng-") && !strings.Contains(page, "Tên xã Số trẻ") {
			t.Errorf("page %d: got rows without the table's heading, want both", i+1)
		}
	}
}

func TestPDF(t *testing.T) {
	checkPages(t, documenttest.Pages(t, written(t, sample(typed).WritePDF)))
}

func TestNumberStaysOnOneLine(t *testing.T) {
	table := &document.Table{Columns: []document.Column{{Head: "Nơi", Width: 15}, {Head: "Số", Width: 1, Align: document.Right}}}
	table.Rows = []document.Row{{Cells: []string{"Cả nước", "*101.343.751"}, Bold: true}}
	d := &document.Document{Kind: "Báo cáo", Body: []document.Block{table}}
	documenttest.Holds(t, documenttest.Pages(t, written(t, d.WritePDF))[0], "Cả nước *101.343.751")
}

func TestDOCXSetsPageAndLanguage(t *testing.T) {
	docx := written(t, sample(typed).WriteDOCX)
	if again := written(t, sample(typed).WriteDOCX); again != docx {
		t.Error("got another file the second time, want the same")
	}
	body, styles := documenttest.Part(t, docx, "word/document.xml"), documenttest.Part(t, docx, "word/styles.xml")
	documenttest.Holds(t, body, `w:w="11906" w:h="16838"`, `w:top="1134" w:right="850" w:bottom="1134" w:left="1701"`)
	documenttest.Holds(t, styles, `<w:lang w:val="vi-VN"/>`, `w:ascii="Times New Roman"`, `w:styleId="Heading1"><w:name w:val="heading 1"/>`)
	for _, m := range regexp.MustCompile(`Style w:val="([^"]+)"`).FindAllStringSubmatch(body, -1) {
		if !strings.Contains(styles, `w:styleId="`+m[1]+`"`) {
			t.Fatalf("got the undefined style %s, want only defined ones", m[1])
		}
	}
}

// FuzzTextStaysText checks that no text adds an element to any part of a DOCX file, or breaks a PDF.
func FuzzTextStaysText(f *testing.F) {
	for _, s := range []string{typed, "\xff\xed\xa0\x80", "</w:t></w:r><w:fldSimple w:instr=\"DATE\"/>", "\n\u0301"} {
		f.Add(s)
	}
	plain := written(f, sample("x").WriteDOCX)
	f.Fuzz(func(t *testing.T, text string) {
		if len(text) > 200 { // a taller row has other properties
			return
		}
		d := sample("x" + text)
		docx := written(t, d.WriteDOCX)
		documenttest.Text(t, docx) // fails on invalid XML
		for _, part := range []string{"word/document.xml", "word/footer1.xml", "docProps/core.xml"} {
			if got, want := strings.Count(documenttest.Part(t, docx, part), "<"), strings.Count(documenttest.Part(t, plain, part), "<"); got != want {
				t.Errorf("%s: got %d tags, want %d", part, got, want)
			}
		}
		written(t, d.WritePDF)
	})
}
