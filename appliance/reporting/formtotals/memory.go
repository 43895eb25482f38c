package formtotals

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/lib/tablereader"
)

// A Memory is what the user has said about a layout, for its next files. It holds no text of the file.
//
// Its keys are column letters, with a Meaning.ID or seenFilled, the keys of lines, with a Meaning.ID, and headerField.
type Memory map[string]string

const (
	headerField = "header-1" // the hash of all lines of the header; the number is the format's version
	linePrefix  = "label-"   // begins the key of a line; see lineKeys
	seenFilled  = "seen"     // the column had numbers, and the user did not choose it
)

// keyOf hashes lines of headings.
func keyOf(header ...line) string {
	h := sha256.New()
	for _, l := range header {
		for i := range l.cells {
			if text := l.own(i); text != "" {
				fmt.Fprintln(h, i, plain(text))
			}
		}
	}
	return fmt.Sprintf("%.12x", h.Sum(nil))
}

// memory returns the user's choices that also apply to the next file of f's layout. The choice of a period, a place, a
// comparison or several columns applies to one file only. unaided is the same sheet without the pointed columns.
func (f *Form) memory(pointed meanings, unaided *Form) Memory {
	if f.Key == "" || f.Columns == nil || f.table.pointedKinds&dated != 0 {
		return nil
	}
	forOneFile := slices.ContainsFunc(f.Columns, func(c Column) bool {
		isPart := c.isHamlet() || c.name != "" && unaided.hasSum() && !unaided.uses(c.Index)
		isPeriod := c.is(dated|comparison) || c.name != "" && c.mayBePeriod()
		return isPart || isPeriod || c.Place != "" || len(f.Columns) > 1
	})
	m := Memory{headerField: keyOf(f.table.header...)}
	for _, c := range f.all {
		if c.positive && !f.table.across {
			m[tablereader.ColumnName(c.Index)] = seenFilled
		}
	}
	for i, meaning := range pointed {
		isChoice := !f.table.across && (meaning == meansValue || meaning == meansIgnore)
		if !isChoice || !forOneFile {
			m[tablereader.ColumnName(i)] = meaning
		}
	}
	return m
}

// stored returns the memory of f's layout, or nil.
func (f *Form) stored() Memory {
	if f.Key == "" {
		return nil
	}
	return f.reader.recall(f.Key)
}

// withLines returns the memory to store, or nil. columns, unless nil, replaces the stored columns. The stored lines
// stay, because offices with different labels use the same headings.
func (f *Form) withLines(columns Memory) Memory {
	if f.Key == "" || f.Columns == nil || len(columns)+len(f.learned) == 0 {
		return nil
	}
	m := make(Memory)
	for key, meaning := range f.stored() {
		if columns == nil || strings.HasPrefix(key, linePrefix) {
			m[key] = meaning
		}
	}
	maps.Copy(m, columns)
	maps.Copy(m, f.learned)
	return m
}

// hasSum reports whether f's report is the sum of its named columns.
func (f *Form) hasSum() bool {
	if len(f.Columns) != 1 {
		return false
	}
	parts := filter(f.all, func(c Column) bool { return c.name != "" && !c.is(total) && !f.uses(c.Index) })
	adds, _ := f.table.sums(f.Columns[0], parts)
	return adds && len(parts) > 1
}

// recall reads g by the memory of its layout. It returns unaided if there is none that fits.
func (f Form) recall(g grid, unaided *Form) *Form {
	for _, l := range g[:min(len(g), maxTitleLines)] {
		m := f.reader.recall(keyOf(l))
		if m[headerField] == "" {
			continue
		}
		pointed := make(meanings)
		for i := range g.width() {
			if meaning := m[tablereader.ColumnName(i)]; meaning != "" && meaning != seenFilled {
				pointed[i] = meaning
			}
		}
		read := f.read(g, l.number, pointed)
		// A sheet that gains a column each month has its new report there.
		grown := pointed.column(meansValue) >= 0 && slices.ContainsFunc(read.all, func(c Column) bool {
			return c.positive && !c.is(remark|comparison) && !c.isHamlet() && m[tablereader.ColumnName(c.Index)] == ""
		})
		if read.Columns != nil && !grown && keyOf(read.table.header...) == m[headerField] {
			read.Notes = append(read.Notes, i18n.Text{Vi: "Đọc theo các cột đã chỉ lần trước.", En: "The columns are those that were chosen for an earlier file."})
			return read
		}
	}
	return unaided
}
