package sheetgrid

import "tramxa/localui"

// RowPlace names a row of an uploaded file. sheet is "" if the file has only one.
func RowPlace(w localui.Localizer, sheet string, line int) string {
	place := w.Text("grid.row", "n", line)
	if sheet == "" {
		return place
	}
	return sheet + " · " + place
}
