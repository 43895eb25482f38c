package a0

import (
	"cmp"
	"strconv"

	"tramxa/localui/printout/pdf"
)

// sheet is one page of a household.
type sheet struct {
	*Household
	number  string
	first   int // rows of part I on earlier sheets
	people  []Person
	wife    []Wife // one, or none
	births  []Birth
	changes []Change
}

func (s *sheet) draw(c *pdf.Canvas) {
	cell(c, pdf.Bold, 15, right-32, 5.5, 32, 8.5, middle, s.number)
	s.Place.draw(c)
	field(c, left, 24, 208, "Địa chỉ hộ:", s.Address)
	if s.OldNumber != "" {
		field(c, right-32, 24, 32, "Số cũ:", s.OldNumber)
	}

	for i, p := range s.people {
		y := float64(peopleTop + peopleHead + i*peopleRow)
		row(c, left, y, peopleRow, peopleColumns, strconv.Itoa(cmp.Or(p.Line, s.first+i+1)), p.Number, p.Name, p.Relation, p.Sex, p.Born, p.Ethnicity, p.Education, p.Marital, p.Residence)
		mark(c, left, y, peopleRow, p.New)
		if p.Left {
			c.Line(left+1, y+peopleRow/2.0, right-1, y+peopleRow/2.0, thick)
		}
	}
	s.drawMethods(c)
	for i, b := range s.births {
		y := birthsTop + birthsHead + float64(i)*birthsRow
		row(c, thirdLeft, y, birthsRow, birthsColumns, b.Name, b.Born, b.Place, b.Order, b.Screened)
		mark(c, thirdLeft, y, birthsRow, b.New)
	}
	for i, e := range s.changes {
		y := changesTop + changesHead + float64(i)*changesRow
		row(c, thirdLeft, y, changesRow, changesColumns, e.Date, e.What)
		mark(c, thirdLeft, y, changesRow, e.New)
	}
	if s.Closed {
		c.Line(left, footLine-6, right, peopleTop, 0.5)
	}
}

// draw draws the line with the commune, hamlet, area and collaborator.
func (p *Place) draw(c *pdf.Canvas) {
	x := float64(left)
	for _, f := range []struct {
		label, value string
		width        float64
	}{{"Xã, phường:", p.Commune, 78}, {"Thôn, tổ:", p.Hamlet, 83}, {"Địa bàn số:", p.Area, 32}, {"Cộng tác viên:", p.Collaborator, 82}} {
		field(c, x, 18.5, f.width-2, f.label, f.value)
		x += f.width
	}
}

// drawMethods fills part II.
func (s *sheet) drawMethods(c *pdf.Canvas) {
	var w Wife
	if len(s.wife) > 0 {
		w = s.wife[0]
	}
	const y = secondTop + 6.5
	field(c, left, y, 63, "Họ tên vợ (15–49 tuổi):", w.Name)
	field(c, left+65, y, 24, "Năm sinh:", w.Born)
	field(c, left+91, y, 42, "Bắt đầu dùng:", w.Since)
	for i, months := range w.Methods {
		for m, code := range months {
			cell(c, pdf.Regular, 10, left+yearWidth+float64(m)*monthWidth, methodsTop+methodsHead+float64(i)*methodsRow, monthWidth, methodsRow, middle, code)
		}
	}
}

func field(c *pdf.Canvas, x, y, w float64, label, value string) {
	const size = 9
	c.Text(pdf.Regular, size, x, y, label)
	from := x + pdf.Regular.Width(size, label) + 1
	if value == "" {
		c.Line(from, y+0.6, x+w, y+0.6, thin)
		return
	}
	cell(c, pdf.Bold, size, from-0.8, y-3.6, x+w-from+1.6, 5, start, value)
}

func row(c *pdf.Canvas, x, y, h float64, columns []column, values ...string) {
	for i, v := range values {
		a := start
		if columns[i].width <= 24 {
			a = middle
		}
		cell(c, pdf.Regular, 9.5, x, y, columns[i].width, h, a, v)
		x += columns[i].width
	}
}

func mark(c *pdf.Canvas, x, y, h float64, isNew bool) {
	if isNew {
		c.TextRight(pdf.Bold, 14, x-0.6, y+h/2+1.7, "•")
	}
}
