package localui

// OptionView is one option of a select, radio or checkbox list.
type OptionView struct {
	Value, Label string
	On           bool
}

// Link is a hyperlink.
type Link struct{ Href, Label string }

// Pill is the badge that shows a station's sync state as symbol, text and color. Offline is gray
// because it is normal.
type Pill struct {
	Class string `json:"class"` // good, wait, off, bad
	Sign  string `json:"sign"`
	Text  string `json:"text"`
	Href  string `json:"-"` // the page that it opens; "": /trang-thai
}

// CheckResult is the result of one status check, as symbol, text and color.
type CheckResult struct {
	Label string
	Class string // good, warn, bad
	Sign  string
	Text  string
	Href  string // "" if Text is no link
}

// ImportPath is the path of the register import page, to which the setup redirects.
const ImportPath = "/nhap"
