package tablereader

import (
	"strconv"
	"strings"
)

// readSheet reads a worksheet part. Rows and cells may lack an address; each
// then follows the previous one, even if that was empty.
func (w *workbook) readSheet(part string, s *sheetBuilder) error {
	var (
		column   int  // of the next cell without an address
		inRow    bool // within a <row> element
		numbered bool // the row's line is known
	)
	err := w.walk(part, func(x *xmlReader, name string) error {
		switch name {
		case "col":
			if x.flag("hidden") || x.zero("width") {
				s.hideColumns(x.number("min")-1, x.number("max")-1)
			}
		case "row":
			line := x.number("r")
			inRow, numbered = true, line > 0
			if numbered && line == s.at {
				return nil // some programs write a row in several pieces
			}
			column = 0
			return s.startRow(line, x.flag("hidden") || x.zero("ht") && x.flag("customHeight"))
		case "/row":
			inRow = false
		case "c":
			if !inRow {
				return newError(Damaged)
			}
			if line, col, ok := parseRef(x.get("r")); ok {
				if !numbered && line > s.at {
					s.at = line
				}
				column, numbered = col, true
			}
			column++
			return w.readCell(x, s, column-1)
		case "mergeCell":
			from, to, _ := strings.Cut(x.get("ref"), ":")
			top, left, ok1 := parseRef(from)
			bottom, right, ok2 := parseRef(to)
			if ok1 && ok2 {
				return s.merge(MergedRange{Top: top, Bottom: bottom, Left: left, Right: right})
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	return s.finish()
}

func (w *workbook) readCell(x *xmlReader, s *sheetBuilder, column int) error {
	typ, style := x.get("t"), x.number("s")
	var (
		c                    rawCell
		formula              string
		hasFormula, hasValue bool
	)
	for depth := x.depth; x.depth >= depth; {
		name, err := x.next()
		switch name {
		case "f":
			hasFormula = true
			formula, err = x.text()
		case "v":
			var v string
			if v, err = x.text(); err == nil && strings.TrimSpace(v) != "" {
				c, err = w.value(typ, v, style)
			}
			hasValue = v != "" || typ == "str"
		case "is":
			hasValue = true
			c, err = x.richText()
		}
		if err != nil {
			return err
		}
	}
	if hasFormula && !hasValue {
		text, ok := stringLiteral(strings.TrimPrefix(formula, "="))
		if !ok {
			s.warn(NoResult, column)
		}
		c.text = tidy(text)
	}
	s.set(column, w.applyFont(c, style))
	return nil
}

// value interprets the text of a <v> element according to the cell's type.
func (w *workbook) value(typ, v string, style int) (rawCell, error) {
	v = tidy(unescape(v))
	switch typ {
	case "s":
		i, err := strconv.Atoi(v)
		if err != nil {
			return rawCell{}, err
		}
		return w.strings.get(i)
	case "str", "inlineStr", "b":
		return rawCell{text: v}, nil
	case "e":
		return rawCell{text: v, kind: KindError}, nil
	case "d":
		return rawCell{text: isoDate(v), kind: KindDate}, nil
	}
	n, err := strconv.ParseFloat(v, 64)
	switch {
	case err != nil || !strings.ContainsAny(v, "0123456789"): // ParseFloat accepts the name Nan
		return rawCell{text: v}, nil
	case len(v) > 15 && strings.Trim(v, "0123456789") == "": // more digits than a float64 holds
		return rawCell{text: v, kind: KindNumber}, nil
	}
	return w.number(n, style), nil
}

// parseRef parses "C12" as line 12, column 2.
func parseRef(ref string) (line, column int, ok bool) {
	ref = strings.ToUpper(strings.ReplaceAll(ref, "$", ""))
	i := 0
	for i < len(ref) && i < 4 && ref[i] >= 'A' && ref[i] <= 'Z' {
		column = column*26 + int(ref[i]-'A') + 1
		i++
	}
	if i == 0 {
		return 0, 0, false
	}
	line, err := strconv.Atoi(ref[i:])
	return line, column - 1, err == nil && line > 0 && line <= maxLine
}
