package dhis2

import (
	"bytes"
	"cmp"
	"errors"
	"io"
	"regexp"
	"slices"
	"strings"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/lib/tablereader"
	"tramxa/appliance/lib/tablewriter"
)

// MaxFileSize is the maximum size of a mapping file in bytes.
const MaxFileSize = 1 << 20

// The kinds of lines in a Mapping.
const (
	kindScheme = "scheme"  // the id scheme of units or rows: uid or code
	kindUnit   = "unit"    // a commune's organisation unit
	kindSet    = "dataset" // a layout's data set; it may be left out
	kindRow    = "row"     // a row's data element; its key is the layout, a space and the row
)

var (
	heads   = []string{"kind", "key", "name", "dhis2_id", "category_option_combo"}
	uidForm = regexp.MustCompile(`^[A-Za-z][A-Za-z0-9]{10}$`)
	// DHIS2 limits codes to 50 characters.
	codeForm = regexp.MustCompile(`^\PC{1,50}$`)
)

// Line maps a commune, layout or report row to its DHIS2 id, or sets an id scheme.
type Line struct {
	Kind  string `json:"kind"`
	Key   string `json:"key"`
	Name  string `json:"name,omitempty"` // a label for the user; not stored
	ID    string `json:"dhis2_id"`
	Combo string `json:"category_option_combo,omitempty"`

	form string // of a data set or row in an editable mapping; each form has its own period type
}

// Mapping is the province's table of DHIS2 ids.
type Mapping []Line

func (m Mapping) find(kind, key string) Line {
	for _, l := range m {
		if l.Kind == kind && l.Key == key {
			return l
		}
	}
	return Line{}
}

// scheme returns how DHIS2 objects of a kind are identified: "UID" or "CODE". Data sets and option
// combinations are identified like report rows.
func (m Mapping) scheme(kind string) string {
	if kind == kindSet {
		kind = kindRow
	}
	return strings.ToUpper(cmp.Or(m.find(kindScheme, kind).ID, "uid"))
}

// Filled returns how many communes and how many report rows have a DHIS2 id.
func (m Mapping) Filled() (units, rows int) {
	n := make(map[string]int)
	for _, l := range m {
		if l.ID != "" {
			n[l.Kind]++
		}
	}
	return n[kindUnit], n[kindRow]
}

// Write writes the mapping as a table in one of tablewriter.Formats.
func (m Mapping) Write(w io.Writer, format string) error {
	out, err := tablewriter.New(format, w, "DHIS2")
	if err != nil {
		return err
	}
	if err := out.Row(heads...); err != nil {
		return err
	}
	for _, l := range m {
		if err := out.Row(l.Kind, l.Key, l.Name, l.ID, l.Combo); err != nil {
			return err
		}
	}
	return out.Close()
}

// parse reads the lines with a DHIS2 id from a user's mapping file. Each must be a line of offered.
func parse(file []byte, offered Mapping) (Mapping, error) {
	if len(file) > MaxFileSize {
		return nil, ErrTooLarge
	}
	t, err := tablereader.Read(bytes.NewReader(file))
	if e, ok := errors.AsType[*tablereader.Error](err); ok && e.Reason != tablereader.Empty {
		return nil, i18n.Errorf("Không đọc được bảng mã: %[1]s.", "cannot read the mapping: %[2]s", e.Text("vi"), e.Text("en"))
	} else if err != nil {
		return nil, errNoMapping
	}
	var m Mapping
	var numbers []int
	headed := false
	for row := range t.Sheets[0].Rows() {
		c := make([]string, len(heads))
		for i := range min(len(c), len(row.Cells)) {
			c[i] = strings.TrimSpace(tablewriter.UnescapeFormula(row.Cells[i].Text))
		}
		if !headed {
			headed = slices.Equal(c, heads)
		} else if c[3] != "" || c[4] != "" {
			m, numbers = append(m, lineOf(c)), append(numbers, row.Line)
		}
	}
	if !headed {
		return nil, errNoMapping
	}
	for i, n := range numbers {
		if f := m.check(i, offered); f != nil {
			return nil, i18n.Errorf("Dòng %d: %[2]s", "line %d: %[3]s", n, f.Vi, f.En)
		}
	}
	return m, nil
}

// ErrTooLarge means that a mapping file exceeds MaxFileSize.
var ErrTooLarge = i18n.Errorf("Tệp quá lớn: bảng mã tối đa %d MB.", "the file is too large: a mapping has at most %d MB", MaxFileSize>>20)

var errNoMapping = i18n.Errorf("Tệp này không phải bảng mã. Hãy tải bảng mã về, điền cột dhis2_id và giữ nguyên dòng đầu.",
	"this file is not a mapping: download the mapping, fill in the column dhis2_id and keep the first line")

func lineOf(cells []string) Line {
	l := Line{Kind: cells[0], Key: cells[1], ID: cells[3], Combo: cells[4]}
	if l.Kind == kindUnit { // a spreadsheet drops leading zeros
		l.Key = strings.Repeat("0", max(0, 5-len(l.Key))) + l.Key
	}
	return l
}

// check validates line i of the mapping, including conflicts with earlier lines.
func (m Mapping) check(i int, offered Mapping) *i18n.Error {
	l := m[i]
	fits := func(form *regexp.Regexp) bool {
		return form.MatchString(l.ID) && (l.Combo == "" || form.MatchString(l.Combo))
	}
	switch {
	case offered.find(l.Kind, l.Key).Kind == "":
		return i18n.Errorf("không có %.20q %.40q. Hãy giữ nguyên hai cột đầu.", "there is no %.20q %.40q: keep the first two columns", l.Kind, l.Key)
	case m[:i].find(l.Kind, l.Key).Kind != "":
		return i18n.Errorf("%s đã có ở trên. Hãy xóa một dòng.", "%s is a duplicate: remove one line", l.Key)
	case l.Combo != "" && l.Kind != kindRow:
		return i18n.Errorf("cột cuối chỉ dành cho dòng row.", "the last column is only for lines of kind row")
	case l.Kind == kindScheme:
		if s := m.scheme(l.Key); s != "UID" && s != "CODE" {
			return i18n.Errorf("hãy ghi uid hoặc code.", "write uid or code")
		}
	case m.scheme(l.Kind) == "UID" && !fits(uidForm):
		return i18n.Errorf("UID có 11 chữ và số, bắt đầu bằng chữ. Nếu dùng mã, hãy ghi code ở dòng scheme.",
			"a UID has 11 letters and digits, a letter first; for codes write code in the line of kind scheme")
	case !fits(codeForm):
		return i18n.Errorf("mã có từ 1 đến 50 ký tự.", "a code has 1 to 50 characters")
	case slices.ContainsFunc(m[:i], l.overwrites):
		return i18n.Errorf("%s đã dùng ở trên: số này sẽ đè lên số kia.", "%s is used above: one value would overwrite the other", l.ID)
	}
	return m.checkPeriodType(i, offered)
}

// checkPeriodType refuses line i if an earlier line uses its data set or element for another type of
// period. DHIS2 adds an element's months to its quarters, so it would count them twice.
func (m Mapping) checkPeriodType(i int, offered Mapping) *i18n.Error {
	l := m[i]
	for _, o := range m[:i] {
		if l.ID == "" || o.Kind != l.Kind || o.ID != l.ID {
			continue
		}
		if a, b := offered.find(o.Kind, o.Key).form, offered.find(l.Kind, l.Key).form; a != b && a != "" && b != "" {
			return i18n.Errorf("%s được dùng cho cả %s và %s. Tháng, quý và năm phải có mã riêng, nếu không DHIS2 sẽ cộng trùng.",
				"%s is used for both %s and %s: months, quarters and years need their own ids, or DHIS2 counts them twice", l.ID, o.Key, l.Key)
		}
	}
	return nil
}

// overwrites reports whether two mapping lines would write to the same DHIS2 value.
func (l Line) overwrites(o Line) bool {
	layout, _, _ := strings.Cut(l.Key, " ")
	return l.Kind == o.Kind && l.ID == o.ID && l.Combo == o.Combo && (l.Kind == kindUnit || strings.HasPrefix(o.Key, layout+" "))
}
