package report

import (
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/register"
	"tramxa/appliance/reporting/coverage"
)

// Cell returns the row's value as spreadsheet text, or "" for a heading or a row whose value is not known.
func (r Row) Cell() string {
	if r.Heading || r.Blank || r.Unknown {
		return ""
	}
	return strconv.Itoa(r.Value)
}

// Printed is like [Row.Cell] but uses thousands separators, as on the printed form.
func (r Row) Printed() string {
	if r.Cell() == "" {
		return ""
	}
	return FormatNumber(r.Value)
}

// MissingFacts lists, in language "vi" or "en", the facts whose absence kept persons from being counted in r.
func (r Row) MissingFacts(lang string) string { return parseGap(r.Lacks).text(lang) }

// Remark returns the row's text for the remarks column (Ghi chú).
func (r Row) Remark() string {
	var parts []string
	if r.Incomplete {
		parts = append(parts, "chưa đủ kỳ")
	}
	if r.Carried != 0 {
		parts = append(parts, "chuyển sang "+FormatNumber(r.Carried))
	}
	if r.Paper != 0 {
		parts = append(parts, "báo cáo giấy "+FormatNumber(r.Paper))
	}
	switch {
	case r.RemarkSaysIncluded():
		parts = append(parts, "trong đó chưa rõ "+FormatNumber(r.Unclassified))
	case r.Unclassified != 0:
		parts = append(parts, "chưa rõ "+FormatNumber(r.Unclassified))
	}
	return strings.Join(parts, "; ")
}

// RemarkSaysIncluded reports whether the row's remark says that its value includes the unclassified persons,
// as in "126, trong đó chưa rõ 113".
func (r Row) RemarkSaysIncluded() bool { return r.MayOvercount() && r.SaysIncluded }

// keepRemarksOf makes r's rows print the remarks of a counting version, so that an edition prints as it was sent.
// Up to markedVersion, a remark did not say that the value includes the unclassified persons.
func (r *Report) keepRemarksOf(version int) {
	for i := range r.Rows {
		r.Rows[i].SaysIncluded = version > markedVersion && r.Rows[i].MayOvercount()
	}
}

// markUnreported sets r.Unreported.
func (r *Report) markUnreported(v *register.View) error {
	if r.NoData || slices.ContainsFunc(r.Rows, func(row Row) bool { return row.Carried != 0 }) {
		return nil
	}
	reported, err := coverage.Reported(v, r.From, r.To)
	r.Unreported = !reported
	return err
}

var unreportedNote = Note{"unreported", "Kỳ này chưa chốt và chưa ghi sinh, chết, đến, đi: số 0 nghĩa là chưa ghi.",
	"The period is open and has no births, deaths or moves: a 0 means that nothing is recorded yet."}

var partNote = Note{"part_of_commune", "Xã có nhiều trạm. Số liệu này chỉ gồm các thôn do trạm quản lý.",
	"The commune has several stations. These figures cover only this station's hamlets."}

var paperNote = Note{"paper_rows", "Báo cáo giấy: đã cộng vào số lượng. Cân đối dân số và nhóm tuổi chỉ tính từ sổ của các trạm.",
	"Paper reports are included in the values. The population balance and the age groups count only the stations' books."}

// Caveats returns the notes that explain the report's missing data and row remarks.
func (r *Report) Caveats() []Note {
	var notes []Note
	paper := r.Cover != nil && r.Cover.States.Paper > 0
	switch {
	case paper:
		notes = append(notes, paperNote)
	case r.NoData && r.Opened.IsZero():
		notes = append(notes, Note{"no_data", "Kỳ này chưa có số liệu trong sổ.", "The books have no data for this period."})
	case r.NoData:
		notes = append(notes, Note{"no_data", "Sổ mở ngày " + r.Opened.Vi() + ". Kỳ này chưa có số liệu trong sổ.",
			"The book opened on " + r.Opened.String() + " and has no data for this period."})
	case !r.Opened.IsZero():
		notes = append(notes, Note{"opened", "Sổ mở ngày " + r.Opened.Vi() + ".", "The book opened on " + r.Opened.String() + "."})
	}
	if r.PartOfCommune {
		notes = append(notes, partNote)
	}
	if r.Unreported {
		notes = append(notes, unreportedNote)
	}
	add := func(has func(Row) bool, n Note) {
		if slices.ContainsFunc(r.Rows, has) {
			notes = append(notes, n)
		}
	}
	add(func(x Row) bool { return x.Incomplete }, Note{"incomplete",
		"Chưa đủ kỳ: còn thiếu số liệu của một phần kỳ, một số xã hoặc cộng tác viên.", "Incomplete: part of the period, or some communes or collaborators, have no data."})
	add(func(x Row) bool { return x.Carried != 0 }, Note{"carried",
		"Chuyển sang: số xã đã báo cáo trước khi mở sổ, đã cộng vào số lượng.", "Carried in: reported before the book opened, included in the value."})
	add(func(x Row) bool { return x.Unclassified != 0 }, unclassifiedNote(r.gaps()))
	explainBlanks := paper || !r.NoData // otherwise the note no_data explains them
	add(func(x Row) bool { return x.Blank && explainBlanks || x.Unknown }, Note{"blank",
		"Ô để trống: chưa có số liệu, không phải bằng 0.", "A blank cell has no data. It is not 0."})
	return notes
}
