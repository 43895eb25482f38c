package document

import "strings"

// settings keeps Word out of its compatibility mode.
const settings = `<w:compat><w:compatSetting w:name="compatibilityMode" w:uri="http://schemas.microsoft.com/office/word" w:val="15"/></w:compat>` +
	`<w:themeFontLang w:val="vi-VN"/><w:decimalSymbol w:val=","/><w:listSeparator w:val=";"/>`

const baseStyles = `<w:docDefaults><w:rPrDefault><w:rPr>` +
	`<w:rFonts w:ascii="Times New Roman" w:hAnsi="Times New Roman" w:eastAsia="Times New Roman" w:cs="Times New Roman"/>` +
	`<w:sz w:val="26"/><w:szCs w:val="26"/><w:lang w:val="vi-VN"/></w:rPr></w:rPrDefault>` +
	`<w:pPrDefault><w:pPr><w:widowControl/><w:spacing w:after="0" w:line="240" w:lineRule="auto"/></w:pPr></w:pPrDefault></w:docDefaults>` +
	`<w:style w:type="paragraph" w:default="1" w:styleId="Normal"><w:name w:val="Normal"/><w:qFormat/></w:style>` +
	`<w:style w:type="character" w:styleId="Strong"><w:name w:val="Strong"/><w:qFormat/><w:rPr><w:b/></w:rPr></w:style>` +
	`<w:style w:type="character" w:styleId="PlaceholderText"><w:name w:val="Placeholder Text"/>` +
	`<w:rPr><w:i/><w:shd w:val="clear" w:color="auto" w:fill="FFF299"/></w:rPr></w:style>` +
	`<w:style w:type="table" w:default="1" w:styleId="TableNormal"><w:name w:val="Normal Table"/></w:style>`

const border = ` w:val="single" w:sz="4" w:space="0" w:color="auto"/>`

// id returns the ID of s in a DOCX file, such as "Heading1".
func (s *style) id() string {
	return strings.ToUpper(s.name[:1]) + strings.ReplaceAll(s.name[1:], " ", "")
}

func styleSheet() string {
	var m markup
	m.WriteString(baseStyles + `<w:style w:type="table" w:styleId="TableGrid"><w:name w:val="Table Grid"/><w:basedOn w:val="TableNormal"/><w:tblPr><w:tblBorders>`)
	for _, side := range []string{"top", "left", "bottom", "right", "insideH", "insideV"} {
		m.WriteString("<w:" + side + border)
	}
	m.WriteString(`</w:tblBorders></w:tblPr></w:style>`)
	for _, s := range styles {
		m.printf(`<w:style w:type="paragraph" w:styleId="%s"><w:name w:val="%s"/><w:basedOn w:val="Normal"/>`, s.id(), s.name)
		m.writeIf(s.level > 0, `<w:next w:val="`+bodyStyle.id()+`"/>`)
		m.writeIf(s.indented, `<w:qFormat/>`) // the gallery offers the headings and the body text
		m.WriteString(`<w:pPr>`)
		m.writeIf(s.keep, `<w:keepNext/>`)
		m.writeIf(s == ruleStyle, `<w:pBdr><w:top`+border+`</w:pBdr>`)
		m.printf(`<w:spacing w:before="%.0f" w:after="%.0f"/>`, s.before*20, s.after*20)
		if s.indented {
			m.printf(`<w:ind w:firstLine="%d"/>`, twips(firstLineIndent))
		}
		m.printf(`<w:jc w:val="%s"/>`, [...]string{Left: "left", Center: "center", Right: "right", justified: "both"}[s.align])
		if s.level > 0 {
			m.printf(`<w:outlineLvl w:val="%d"/>`, s.level-1)
		}
		m.WriteString(`</w:pPr><w:rPr>`)
		m.writeIf(s.bold, `<w:b/>`)
		m.writeIf(s.italic, `<w:i/>`)
		m.printf(`<w:sz w:val="%.0f"/></w:rPr></w:style>`, s.size*2)
	}
	return m.String()
}
