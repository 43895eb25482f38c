package coverage

import (
	"fmt"
	"strings"

	"tramxa/appliance/lib/i18n"
)

// A State says how well the books of a commune cover a period.
type State string

// The values of State.
const (
	NotJoined State = "not_joined" // no book had opened by the end of the period
	Partial   State = "partial"    // some months, or a part of the commune, are not reported
	Open      State = "open"       // all is reported, but events can still be added
	Closed    State = "closed"     // all months are closed
)

// States lists the states from the most to the least complete.
var States = [...]State{Closed, Open, Partial, NotJoined}

var stateLabels = map[State]i18n.Text{
	NotJoined: {Vi: "chưa tham gia", En: "not joined"},
	Partial:   {Vi: "thiếu một phần", En: "partial"},
	Open:      {Vi: "chưa chốt", En: "open"},
	Closed:    {Vi: "đã chốt", En: "closed"},
}

// Label returns the name of s, in lower case.
func (s State) Label() i18n.Text { return stateLabels[s] }

// Counts holds the number of a territory's parts in each state. The parts are communes, or provinces.
type Counts struct {
	Closed    int `json:"closed"`
	Open      int `json:"open"`
	Partial   int `json:"partial"`
	NotJoined int `json:"not_joined"`

	// The states above describe books. Only reports and boards count paper.
	Paper         int `json:"paper,omitempty"`          // communes, at every level, with figures from paper reports
	PaperOnly     int `json:"paper_only,omitempty"`     // parts that have such figures and no book
	PaperComplete int `json:"paper_complete,omitempty"` // parts that are not closed, but complete with paper

	// The hub's API has only provinces, so its schema hides these fields.
	Level          Level `json:"level,omitempty" hidden:"true"`
	Communes       int   `json:"communes,omitempty" hidden:"true"`        // if the parts are provinces: their communes
	CommunesJoined int   `json:"communes_joined,omitempty" hidden:"true"` // those of them that have a book
	CommunesClosed int   `json:"communes_closed,omitempty" hidden:"true"` // and those that have closed the period

	CommunesPaperOnly     int `json:"communes_paper_only,omitempty" hidden:"true"`     // the sum of the provinces' PaperOnly
	CommunesPaperComplete int `json:"communes_paper_complete,omitempty" hidden:"true"` // the sum of their PaperComplete

	PaperProvinces        int `json:"paper_provinces,omitempty" hidden:"true"`         // provinces whose own paper reports the nation uses
	PaperProvinceCommunes int `json:"paper_province_communes,omitempty" hidden:"true"` // their communes, which Paper includes
}

// AddPaper counts the paper reports of a part whose books are in state s. They come from the given number of communes.
func (c *Counts) AddPaper(s State, communes int, complete bool) {
	c.Paper += communes
	if s == NotJoined {
		c.PaperOnly++
	}
	if complete && s != Closed {
		c.PaperComplete++
	}
}

// Reported returns the number of parts that are complete, from closed books or with paper.
func (c Counts) Reported() int { return c.Closed + c.PaperComplete }

// WithFigures returns the number of parts that have a book or a paper report.
func (c Counts) WithFigures() int { return c.Joined() + c.PaperOnly }

// IsPilot reports whether under half of the communes have figures.
func (c Counts) IsPilot() bool { return 2*c.WithFigures() < c.Total() }

// PaperSenders returns how many provinces and other communes are on paper, such as "32 tỉnh, thành phố và 5 xã, phường".
func (c Counts) PaperSenders() string {
	var list []string
	if c.PaperProvinces > 0 {
		list = append(list, fmt.Sprint(c.PaperProvinces, " ", Nation.Parts().Vi))
	}
	if n := c.Paper - c.PaperProvinceCommunes; n > 0 {
		list = append(list, fmt.Sprint(n, " ", Province.Parts().Vi))
	}
	return strings.Join(list, " và ")
}

// PaperNote returns the sentence that says how many provinces and communes are on paper. It is empty if there are none.
func (c Counts) PaperNote() i18n.Text {
	if c.Paper == 0 {
		return i18n.Text{}
	}
	var en []string
	if c.PaperProvinces > 0 {
		en = append(en, fmt.Sprintf("Provinces on paper: %d.", c.PaperProvinces))
	}
	if n := c.Paper - c.PaperProvinceCommunes; n > 0 {
		en = append(en, fmt.Sprintf("Communes on paper: %d.", n))
	}
	return i18n.Text{Vi: "Có " + c.PaperSenders() + " báo cáo giấy.", En: strings.Join(en, " ")}
}

// AddCommunes counts the communes of a part that is a province or region.
func (c *Counts) AddCommunes(of Counts) {
	c.Communes, c.CommunesJoined, c.CommunesClosed = c.Communes+of.Total(), c.CommunesJoined+of.Joined(), c.CommunesClosed+of.Closed
	c.CommunesPaperOnly += of.PaperOnly
	c.CommunesPaperComplete += of.PaperComplete
	c.PaperProvinces += of.PaperProvinces
	c.PaperProvinceCommunes += of.PaperProvinceCommunes
}

// Merge adds the states that o counts.
func (c *Counts) Merge(o Counts) {
	for _, s := range States {
		*c.field(s) += o.Of(s)
	}
	c.Paper += o.Paper
	c.PaperOnly += o.PaperOnly
	c.PaperComplete += o.PaperComplete
	c.PaperProvinces += o.PaperProvinces
	c.PaperProvinceCommunes += o.PaperProvinceCommunes
}

func (c *Counts) field(s State) *int {
	switch s {
	case Closed:
		return &c.Closed
	case Open:
		return &c.Open
	case Partial:
		return &c.Partial
	}
	return &c.NotJoined
}

// Add counts one commune.
func (c *Counts) Add(s State) { *c.field(s)++ }

// Of returns the number of communes in state s.
func (c Counts) Of(s State) int { return *c.field(s) }

// Joined returns the number of communes that have a book.
func (c Counts) Joined() int { return c.Closed + c.Open + c.Partial }

// Total returns the number of communes.
func (c Counts) Total() int { return c.Joined() + c.NotJoined }

// State returns the state of all the communes together.
func (c Counts) State() State {
	switch {
	case c.Joined() == 0:
		return NotJoined
	case c.Partial+c.NotJoined > 0:
		return Partial
	case c.Open > 0:
		return Open
	}
	return Closed
}

var singleBanners = map[State]i18n.Text{
	NotJoined: {Vi: "Chưa tham gia hoặc chưa có sổ trong kỳ này.", En: "Not joined, or without a book for this period."},
	Partial:   {Vi: "Thiếu một phần: có tháng hoặc địa bàn chưa mở sổ hay chưa chốt sổ, số liệu tạm tính.", En: "Partial: some months or areas are not reported, so the figures are provisional."},
	Open:      {Vi: "Chưa chốt sổ, số liệu tạm tính.", En: "Open: the figures are provisional."},
	Closed:    {Vi: "Đã chốt sổ.", En: "Closed."},
}

// Banner returns the sentence that goes above a figure, such as "Đủ số liệu 2/135 xã, phường: 2 đã chốt,
// 1 chưa chốt, 132 chưa tham gia hoặc chưa có sổ." For a single commune it gives that commune's state.
func (c Counts) Banner() i18n.Text {
	if c.Paper > 0 {
		return c.paperBanner()
	}
	if c.Total() <= 1 && !c.Level.OfProvinces() {
		return singleBanners[c.State()]
	}
	list, parts := c.List(), c.Level.Parts()
	if c.NotJoined > 0 && c.Level == Province { // the last state of the list
		list.Vi = strings.TrimSuffix(list.Vi, ".") + " hoặc chưa có sổ."
		list.En = strings.TrimSuffix(list.En, ".") + " or without a book."
	}
	if c.CommunesJoined < c.Communes {
		list.Vi += fmt.Sprintf(" Có số liệu của %d/%d xã, phường.", c.CommunesJoined, c.Communes)
		list.En += fmt.Sprintf(" %d of %d communes have figures.", c.CommunesJoined, c.Communes)
	}
	if n := c.CommunesJoined - c.CommunesClosed; n > 0 {
		list.Vi += fmt.Sprintf(" Còn %d xã, phường chưa chốt sổ hoặc thiếu số liệu.", n)
		list.En += fmt.Sprintf(" Communes with open or partial figures: %d.", n)
	}
	return i18n.Text{
		Vi: fmt.Sprintf("Đủ số liệu %d/%d %s: %s", c.Closed, c.Total(), parts.Vi, list.Vi),
		En: fmt.Sprintf("%d of %d %s complete: %s", c.Closed, c.Total(), parts.En, list.En),
	}
}

// paperBanner omits the states of the books, because they would call a commune on paper not joined.
func (c Counts) paperBanner() i18n.Text {
	parts, note := c.Level.Parts(), c.PaperNote()
	vi := fmt.Sprintf("Đủ số liệu %d/%d %s", c.Reported(), c.Total(), parts.Vi)
	en := fmt.Sprintf("%d of %d %s complete", c.Reported(), c.Total(), parts.En)
	if c.Level.OfProvinces() {
		n := c.CommunesClosed + c.CommunesPaperComplete
		vi += fmt.Sprintf(" (%d/%d xã, phường)", n, c.Communes)
		en += fmt.Sprintf(" (%d of %d communes)", n, c.Communes)
	}
	return i18n.Text{Vi: vi + ". " + note.Vi, En: en + ". " + note.En}
}

// List returns the counts that are not zero, such as "2 đã chốt, 132 chưa tham gia."
func (c Counts) List() i18n.Text {
	var vi, en []string
	for _, s := range States {
		if n := c.Of(s); n > 0 {
			vi, en = append(vi, fmt.Sprint(n, " ", c.Level.Label(s).Vi)), append(en, fmt.Sprint(n, " ", c.Level.Label(s).En))
		}
	}
	return i18n.Text{Vi: strings.Join(vi, ", ") + ".", En: strings.Join(en, ", ") + "."}
}

// A Basis says whether a figure comes from signed reports or from the register as it is today.
type Basis string

// The values of Basis.
const (
	AsSigned   Basis = "as_signed"
	AsKnownNow Basis = "as_known_now" // includes corrections made after signing
	Mixed      Basis = "mixed"        // a sum of signed reports and of books that have none
)

var basisLabels = map[Basis]i18n.Text{
	AsSigned:   {Vi: "theo báo cáo đã ký", En: "as signed"},
	AsKnownNow: {Vi: "theo sổ hiện nay", En: "as known now"},
	Mixed:      {Vi: "theo báo cáo đã ký; nơi chưa ký theo sổ hiện nay", En: "as signed where signed, otherwise as known now"},
}

// Label returns the name of b, in lower case.
func (b Basis) Label() i18n.Text { return basisLabels[b] }

// BasisOf returns the basis of a sum of reports, of which some are signed.
func BasisOf(signed, reports int) Basis {
	switch signed {
	case 0:
		return AsKnownNow
	case reports:
		return AsSigned
	}
	return Mixed
}
