package document

// The A4 page and the decree's margins, in millimeters.
const (
	pageWidth, pageHeight   = 210.0, 297.0
	marginLeft, marginRight = 30.0, 15.0
	marginTop, marginBottom = 20.0, 20.0
	textWidth               = pageWidth - marginLeft - marginRight

	firstLineIndent = 10.0
	cellPadding     = 1.2 // left and right, in a table with borders
)

// A style is a paragraph style. Sizes and spaces are in points.
type style struct {
	name          string // Word shows its built-in styles, such as "heading 1", in the user's language
	size          float64
	bold, italic  bool
	align         Align
	indented      bool // the first line
	before, after float64
	keep          bool // on the same page as the next paragraph
	level         int  // of a heading, from 1
}

// styles lists the results of newStyle.
var styles []*style

func newStyle(s style) *style {
	styles = append(styles, &s)
	return &s
}

// The decree allows two sets of sizes, which must not be mixed. These are the smaller.
var (
	parentStyle    = newStyle(style{name: "Parent Office", size: 12, align: Center})
	officeStyle    = newStyle(style{name: "Office", size: 12, bold: true, align: Center})
	countryStyle   = newStyle(style{name: "Country", size: 12, bold: true, align: Center})
	mottoStyle     = newStyle(style{name: "Motto", size: 13, bold: true, align: Center})
	numberStyle    = newStyle(style{name: "Number", size: 13, align: Center, before: 6})
	dateStyle      = newStyle(style{name: "Date", size: 13, italic: true, align: Center, before: 6})
	kindStyle      = newStyle(style{name: "Title", size: 13, bold: true, align: Center, before: 18, keep: true})
	subjectStyle   = newStyle(style{name: "Subtitle", size: 13, bold: true, align: Center, keep: true})
	remarkStyle    = newStyle(style{name: "Remark", size: 13, italic: true, align: Center, keep: true})
	addresseeStyle = newStyle(style{name: "Salutation", size: 13, align: Center, before: 12, after: 6})

	partStyle    = newStyle(style{name: "heading 1", size: 13, bold: true, indented: true, before: 10, keep: true, level: 1})
	sectionStyle = newStyle(style{name: "heading 2", size: 13, bold: true, indented: true, before: 6, keep: true, level: 2})
	bodyStyle    = newStyle(style{name: "Body Text", size: 13, align: justified, indented: true, before: 6})
	noteStyle    = newStyle(style{name: "Note", size: 11, italic: true, align: justified, before: 4})
	annexStyle   = newStyle(style{name: "Annex", size: 14, bold: true, align: Center, keep: true, level: 1})

	headStyle  = newStyle(style{name: "Table Heading", size: 11, bold: true, align: Center, before: 2, after: 2, keep: true})
	cellStyles = [...]*style{
		Left:   newStyle(style{name: "Table Text", size: 11, before: 2, after: 2}),
		Center: newStyle(style{name: "Table Center", size: 11, align: Center, before: 2, after: 2}),
		Right:  newStyle(style{name: "Table Number", size: 11, align: Right, before: 2, after: 2}),
	}

	recipientsStyle  = newStyle(style{name: "Recipients Heading", size: 12, bold: true, italic: true})
	recipientStyle   = newStyle(style{name: "Recipient", size: 11})
	signerTitleStyle = newStyle(style{name: "Signer Title", size: 13, bold: true, align: Center})
	signerStyle      = newStyle(style{name: "Signature", size: 13, bold: true, align: Center, before: 66})

	pageNumberStyle = newStyle(style{name: "header", size: 13, align: Center})
	footerStyle     = newStyle(style{name: "footer", size: 8})
	ruleStyle       = newStyle(style{name: "Rule", size: 1, before: 2, keep: true})
	gapStyle        = newStyle(style{name: "Gap", size: 1, before: 5, keep: true})
	endStyle        = newStyle(style{name: "Section End", size: 1})
)
