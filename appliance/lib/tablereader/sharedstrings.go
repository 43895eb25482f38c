package tablereader

import "strings"

// sharedStrings is the string table of an XLSX or XLS workbook.
type sharedStrings struct {
	cells []rawCell
	size  int
}

func (s *sharedStrings) add(c rawCell) error {
	const entrySize = 24 // of a rawCell, so that empty strings count too
	if len(c.text) > maxCell {
		c.text = strings.Clone(c.text[:maxCell+1]) // enough for sheetBuilder.set to warn
	}
	if s.size += entrySize + len(c.text); s.size > maxText {
		return newError(TooMuchData)
	}
	s.cells = append(s.cells, c)
	return nil
}

func (s *sharedStrings) get(i int) (rawCell, error) {
	if i < 0 || i >= len(s.cells) {
		return rawCell{}, newError(Damaged)
	}
	return s.cells[i], nil
}
