package localui

import (
	"bytes"
	"net/http"

	"tramxa/appliance/lib/tablewriter"
)

// ServeWorkbook sends tables as the sheets of the file name.xlsx.
func ServeWorkbook(w http.ResponseWriter, name string, tables []tablewriter.Table) error {
	var b bytes.Buffer
	if err := tablewriter.WriteWorkbook(&b, tables); err != nil {
		return err
	}
	SetAttachment(w, tablewriter.ContentType("xlsx"), name+".xlsx")
	_, _ = b.WriteTo(w) // the client may have gone
	return nil
}

// Texts returns the text of each key, as for the headings of a table.
func (w Localizer) Texts(keys ...string) (list []string) {
	for _, key := range keys {
		list = append(list, w.Text(key))
	}
	return list
}

// TextCells returns a workbook's cell for each text.
func TextCells(list ...string) (cells []tablewriter.Cell) {
	for _, s := range list {
		cells = append(cells, tablewriter.Cell{Text: s})
	}
	return cells
}

// CountCell returns a workbook's cell with a whole number.
func CountCell(n int) tablewriter.Cell { return tablewriter.Cell{Number: true, Value: float64(n)} }

// DecimalCell returns a workbook's cell that shows two decimals.
func DecimalCell(x float64) tablewriter.Cell {
	return tablewriter.Cell{Number: true, Value: x, Decimals: 2}
}
