package a0

import (
	"strconv"

	"tramxa/localui/printout/pdf"
)

// Cover is the data for an area's cover page and list of streets.
type Cover struct {
	Place
	From, To string // first and last household number
	Homes    int
	Streets  []Street
}

// Street is a row of the street list: consecutive households at one location.
type Street struct {
	Parts    [4]string // thôn or phố, xóm or ngõ, ngách, hẻm
	From, To string    // household numbers
	Homes    int
}

const (
	streetsTop = 31
	streetsRow = 7.5
	streets    = 21 // rows per sheet
)

var streetColumns = []column{{"TT", 12}, {"Thôn, phố", 70}, {"Xóm, ngõ", 54}, {"Ngách", 40}, {"Hẻm", 40}, {"Số hộ", 19}, {"Từ hộ số", 20}, {"Đến hộ số", 20}}

// Cover draws the cover of an area's book and its list of streets.
func (b *Book) Cover(o Cover) error {
	err := b.page(func(c *pdf.Canvas) { o.title(c, FirstYear(b.o.Year)) })
	for i := 0; err == nil && i < len(o.Streets); i += streets {
		err = b.page(func(c *pdf.Canvas) { o.list(c, i) })
	}
	return err
}

func (o *Cover) title(c *pdf.Canvas, firstYear int) {
	c.Box(left, 10, right-left, 186, 0.7)
	c.Box(left+1.5, 11.5, right-left-3, 183, thin)
	const mid = (left + right) / 2.0
	c.TextCentered(pdf.Bold, 24, mid, 48, "SỔ GHI CHÉP BAN ĐẦU VỀ DÂN SỐ")
	c.TextCentered(pdf.Bold, 16, mid, 60, "(SỔ A0/CTV)")
	c.TextCentered(pdf.Bold, 20, mid, 74, strconv.Itoa(firstYear)+"–"+strconv.Itoa(firstYear+years-1))
	const from, width = 78.0, 150.0
	y := 98.0
	for _, f := range [][2]string{{"Tỉnh, thành phố:", ""}, {"Xã, phường:", o.Commune}, {"Thôn, tổ dân phố:", o.Hamlet}, {"Địa bàn số:", o.Area},
		{"Họ và tên cộng tác viên:", o.Collaborator}, {"Từ hộ số:", o.From + " đến hộ số: " + o.To + " (" + strconv.Itoa(o.Homes) + " hộ)"}, {"Địa chỉ chi tiết:", ""}} {
		large(c, from, y, width, f[0], f[1])
		y += 13
	}
}

// large draws a labeled field in the cover's font size.
func large(c *pdf.Canvas, x, y, w float64, label, value string) {
	const size = 13
	c.Text(pdf.Regular, size, x, y, label)
	at := x + pdf.Regular.Width(size, label) + 2
	if value == "" {
		c.Line(at, y+0.8, x+w, y+0.8, thin)
		return
	}
	cell(c, pdf.Bold, size, at, y-5, x+w-at, 7, start, value)
}

// list draws one page of the street list, starting at row i.
func (o *Cover) list(c *pdf.Canvas, i int) {
	c.Text(pdf.Bold, 11, left, 11, "BẢNG KÊ ĐỊA BÀN")
	o.Place.draw(c)
	table(c, left, streetsTop-7, 7, streetsRow, streets, streetColumns)
	for k, s := range part(o.Streets, i/streets, streets) {
		row(c, left, streetsTop+float64(k)*streetsRow, streetsRow, streetColumns, strconv.Itoa(i+k+1), s.Parts[0], s.Parts[1], s.Parts[2], s.Parts[3],
			strconv.Itoa(s.Homes), s.From, s.To)
	}
}
