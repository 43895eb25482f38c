package report

import (
	"io"
	"strconv"

	"tramxa/appliance/sheet"
)

// WriteXLSX writes the lines of the form as a workbook, with the columns of the paper, and its Notes below.
func (r *Report) WriteXLSX(w io.Writer) error {
	out, err := sheet.New("xlsx", w, r.Form+" "+Months{r.From, r.To}.String())
	if err != nil {
		return err
	}
	const number = 3 // the column with the numbers
	out.(sheet.Numbers).Numbers(number)
	if err := out.Row("STT", "Tên chỉ tiêu", "Đơn vị tính", "Số lượng", "Ghi chú"); err != nil {
		return err
	}
	for _, row := range r.Rows {
		cells := []string{row.Code, row.Vi, row.UnitVi, strconv.Itoa(row.Value), ""}
		if row.Heading {
			cells[number] = ""
		}
		if err := out.Row(cells...); err != nil {
			return err
		}
	}
	for _, n := range r.Notes() {
		if err := out.Row("", n.Vi, "", "", ""); err != nil {
			return err
		}
	}
	return out.Close()
}
