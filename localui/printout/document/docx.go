package document

import (
	"archive/zip"
	"encoding/xml"
	"fmt"
	"io"
	"math"
	"strings"
	"time"
)

// DOCXType is the media type of a DOCX file.
const DOCXType = wordType + "document"

const (
	wordType     = "application/vnd.openxmlformats-officedocument.wordprocessingml."
	schemas      = "http://schemas.openxmlformats.org/"
	relationType = schemas + "officeDocument/2006/relationships"
	namespaces   = `xmlns:w="` + schemas + `wordprocessingml/2006/main" xmlns:r="` + relationType + `"`
)

// markup builds WordprocessingML (ECMA-376). Word refuses a file whose elements are not in the schema's order.
type markup struct {
	strings.Builder
	prompts int
}

func (m *markup) printf(format string, args ...any) { fmt.Fprintf(m, format, args...) }

func (m *markup) writeIf(ok bool, s string) {
	if ok {
		m.WriteString(s)
	}
}

func escape(s string) string {
	var b strings.Builder
	_ = xml.EscapeText(&b, []byte(s)) // a strings.Builder never fails
	return b.String()
}

// twips converts millimeters to twentieths of a point.
func twips(mm float64) int { return int(math.Round(mm / point * 20)) }

// WriteDOCX writes d to w as a Word file. The same document always gives the same bytes.
func (d *Document) WriteDOCX(w io.Writer) error {
	var footer markup
	footer.paragraph(footerStyle.of(d.Footer), textWidth, "")
	header := `<w:p><w:pPr><w:pStyle w:val="` + pageNumberStyle.id() + `"/></w:pPr>`
	parts := []struct{ name, kind, root, content string }{ // the name is also the ID of the relationship
		{"document", "document.main", "document", d.body()},
		{"styles", "styles", "styles", styleSheet()},
		{"settings", "settings", "settings", settings},
		{"header1", "header", "hdr", header + `<w:fldSimple w:instr=" PAGE "><w:r><w:t>2</w:t></w:r></w:fldSimple></w:p>`},
		{"header2", "header", "hdr", header + `</w:p>`},
		{"footer1", "footer", "ftr", footer.String()},
		{"footer2", "footer", "ftr", footer.String()},
	}
	var types, relations markup
	var files [][2]string
	for i, p := range parts {
		types.printf(`<Override PartName="/word/%s.xml" ContentType="%s+xml"/>`, p.name, wordType+p.kind)
		if i > 0 {
			relations.WriteString(relation(p.name, relationType+"/"+p.kind, p.name+".xml"))
		}
		files = append(files, [2]string{"word/" + p.name + ".xml", "<w:" + p.root + " " + namespaces + ">" + p.content + "</w:" + p.root + ">"})
	}
	const relationships = `<Relationships xmlns="` + schemas + `package/2006/relationships">%s</Relationships>`
	return writeZip(w, append([][2]string{
		{"[Content_Types].xml", `<Types xmlns="` + schemas + `package/2006/content-types">` +
			`<Default Extension="rels" ContentType="application/vnd.openxmlformats-package.relationships+xml"/><Default Extension="xml" ContentType="application/xml"/>` +
			`<Override PartName="/docProps/core.xml" ContentType="application/vnd.openxmlformats-package.core-properties+xml"/>` + types.String() + `</Types>`},
		{"_rels/.rels", fmt.Sprintf(relationships, relation("document", relationType+"/officeDocument", "word/document.xml")+
			relation("core", schemas+"package/2006/relationships/metadata/core-properties", "docProps/core.xml"))},
		{"word/_rels/document.xml.rels", fmt.Sprintf(relationships, relations.String())},
		{"docProps/core.xml", `<cp:coreProperties xmlns:cp="` + schemas + `package/2006/metadata/core-properties" xmlns:dc="http://purl.org/dc/elements/1.1/">` +
			`<dc:title>` + escape(d.title()) + `</dc:title><dc:language>vi-VN</dc:language></cp:coreProperties>`},
	}, files...))
}

func relation(id, kind, target string) string {
	return `<Relationship Id="` + id + `" Type="` + kind + `" Target="` + target + `"/>`
}

// writeZip writes XML files, each given as its name and its root element.
func writeZip(w io.Writer, files [][2]string) error {
	z := zip.NewWriter(w)
	for _, f := range files {
		part, err := z.CreateHeader(&zip.FileHeader{Name: f[0], Method: zip.Deflate, Modified: time.Date(1980, 1, 1, 0, 0, 0, 0, time.UTC)})
		if err == nil {
			_, err = io.WriteString(part, `<?xml version="1.0" encoding="UTF-8" standalone="yes"?>`+"\n"+f[1])
		}
		if err != nil {
			return err
		}
	}
	return z.Close()
}

// body has a section for each flow. A section's last paragraph holds its properties, except in the last section.
func (d *Document) body() string {
	var m markup
	section := fmt.Sprintf(`<w:sectPr><w:headerReference w:type="default" r:id="header1"/><w:headerReference w:type="first" r:id="header2"/>`+
		`<w:footerReference w:type="default" r:id="footer1"/><w:footerReference w:type="first" r:id="footer2"/><w:pgSz w:w="%d" w:h="%d"/>`+
		`<w:pgMar w:top="%d" w:right="%d" w:bottom="%d" w:left="%d" w:header="%d" w:footer="%d" w:gutter="0"/><w:pgNumType w:start="1"/><w:titlePg/></w:sectPr>`,
		twips(pageWidth), twips(pageHeight), twips(marginTop), twips(marginRight), twips(marginBottom), twips(marginLeft), twips(marginTop/2), twips(marginBottom/2))
	for i, f := range d.flows() {
		if i > 0 {
			m.paragraph(endStyle.of(""), textWidth, section)
		}
		for _, it := range f.items {
			if it.grid != nil {
				m.grid(it.grid)
			} else {
				m.paragraph(it.paragraph, textWidth, "")
			}
		}
	}
	m.paragraph(endStyle.of(""), textWidth, "") // a document cannot end with a table
	return "<w:body>" + m.String() + section + "</w:body>"
}

// paragraph writes p, which is set in the given width. section is "", or the properties of the section that p ends.
func (m *markup) paragraph(p paragraph, width float64, section string) {
	m.printf(`<w:p><w:pPr><w:pStyle w:val="%s"/>`, p.id())
	m.writeIf(p.keepNext, `<w:keepNext/>`)
	if p.rule > 0 {
		m.printf(`<w:ind w:left="%d" w:right="%[1]d"/>`, twips((width-p.rule)/2))
	}
	m.WriteString(section + `</w:pPr>`)
	switch text := `<w:t>` + escape(p.text) + `</w:t></w:r>`; {
	case p.prompt: // a content control, which the first keystroke replaces with ordinary text
		m.prompts++
		m.printf(`<w:sdt><w:sdtPr><w:id w:val="%d"/><w:temporary/><w:showingPlcHdr/></w:sdtPr><w:sdtContent>`+
			`<w:r><w:rPr><w:rStyle w:val="PlaceholderText"/></w:rPr>%s</w:sdtContent></w:sdt>`, m.prompts, text)
	case p.text == "":
	case p.strong:
		m.WriteString(`<w:r><w:rPr><w:rStyle w:val="Strong"/></w:rPr>` + text)
	default:
		m.WriteString(`<w:r>` + text)
	}
	m.WriteString(`</w:p>`)
}

func (m *markup) grid(g *grid) {
	m.WriteString(`<w:tbl><w:tblPr>`)
	m.writeIf(g.ruled, `<w:tblStyle w:val="TableGrid"/>`)
	m.printf(`<w:tblW w:w="%d" w:type="dxa"/><w:tblLayout w:type="fixed"/>`+
		`<w:tblCellMar><w:left w:w="%d" w:type="dxa"/><w:right w:w="%[2]d" w:type="dxa"/></w:tblCellMar></w:tblPr><w:tblGrid>`, twips(textWidth), twips(g.padding()))
	for _, width := range g.widths {
		m.printf(`<w:gridCol w:w="%d"/>`, twips(width))
	}
	m.WriteString(`</w:tblGrid>`)
	for i, row := range g.rows {
		_, tall := g.cutRow(g.lines(row))
		m.WriteString(`<w:tr><w:trPr>`)
		m.writeIf(!tall, `<w:cantSplit/>`) // Word would cut off a row that is taller than the page
		m.writeIf(g.ruled && i == 0, `<w:tblHeader/>`)
		m.WriteString(`</w:trPr>`)
		for n, cell := range row {
			m.printf(`<w:tc><w:tcPr><w:tcW w:w="%d" w:type="dxa"/>`, twips(g.widths[n]))
			m.writeIf(g.ruled, `<w:vAlign w:val="center"/>`)
			m.WriteString(`</w:tcPr>`)
			for _, p := range cell {
				m.paragraph(p, g.widths[n], "")
			}
			m.WriteString(`</w:tc>`)
		}
		m.WriteString(`</w:tr>`)
	}
	m.WriteString(`</w:tbl>`)
}
