package reports

import (
	"cmp"
	"fmt"
	"strings"
	"unicode/utf8"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/report"
	"tramxa/localui/printout/document"
)

// Section is a section of a report's cover letter. It is drafted in Vietnamese, and the officer
// edits it.
type Section struct {
	Name    string   // name of its form field
	Part    string   // heading of the part that contains it
	Title   string   // "" if it is the only section of its part
	Text    string   // one paragraph per line; "" omits the section
	Figures []Figure // numbers in Text that link to lists of persons

	Prompt string          // marks a place for the office's own text, after Text
	Table  *document.Table // follows the text; may be nil
}

// Figure is a number quoted in a draft letter.
type Figure struct {
	Label string
	N     int
	Code  string // selects the list of persons on the report page
}

// Headings of the cover letter's parts that have several sections.
const (
	partDone = "Kết quả thực hiện"
	partView = "Đánh giá"
)

// LetterData holds the figures of a cover letter.
type LetterData struct {
	Now          *report.Report
	Before, Year *report.Report // of the previous period and of a year earlier; nil if they cannot be compared with Now
	Unfinished   bool           // Now's period has not ended, or has months that were not reported
	Targets      []Target
	TargetsTo    population.Period // the last month that counts toward Targets
}

// DraftLetter returns a deterministic draft of a report's cover letter.
func DraftLetter(d LetterData) []Section {
	own := Assessment()
	for i, s := range own {
		switch s.Name {
		case "chua-duoc":
			own[i].Text = shortcomings(d.Now)
		case "toi":
			own[i].Text = nextTasks(d.Now)
		}
	}
	return append([]Section{people(d.Now), rows(d.Now, d.Before, d.Year), lastYear(d), targets(d)}, own...)
}

// lastYear drafts the comparison with the same months of the year before.
func lastYear(d LetterData) Section {
	s := Section{Name: "cung-ky", Part: partDone, Title: "So với cùng kỳ năm trước"}
	then := d.Year
	if d.Unfinished {
		then = nil
	}
	currentRow := func(id string) report.Row {
		row := RowOf(d.Now, id)
		// A stock is no lower bound, because a missing month may reduce it.
		stock := id == "end" || id == "households" || id == UsingID
		row.Incomplete = row.Incomplete || d.Now.Unreported && !stock
		return row
	}
	earlierRow := func(id string) report.Row { return RowOf(then, id) }
	sentences, table := Compare(report.Months{From: d.Now.From, To: d.Now.To}, currentRow, earlierRow)
	s.Table = table
	switch {
	case d.Unfinished && d.Year != nil:
		s.Text, s.Table = "Kỳ này chưa có số liệu của đủ các tháng nên chưa so sánh với cùng kỳ năm trước.", nil
	case len(sentences) == 0:
		s.Text = "Chưa có đủ số liệu cùng phạm vi của cả hai kỳ nên chưa so sánh với cùng kỳ năm trước."
	default:
		s.Text = strings.Join(sentences, " ")
	}
	return s
}

// targets drafts the section on the yearly targets.
func targets(d LetterData) Section {
	s := Section{Name: "chi-tieu-nam", Part: partDone, Title: fmt.Sprintf("Thực hiện chỉ tiêu năm %d", d.Now.To.Year()), Text: "Chưa có chỉ tiêu năm để so sánh."}
	if len(d.Targets) > 0 {
		s.Text = "Lũy kế từ đầu năm đến tháng " + d.TargetsTo.Vi() + ", theo sổ hiện nay:"
	}
	for _, t := range d.Targets {
		s.Text += "\n- " + t.Sentence()
	}
	return s
}

// termPhrases replaces the balance labels that do not fit into a sentence.
var termPhrases = map[string]string{
	"registered":    "ghi vào sổ lần đầu",
	"missed":        "thêm do trước đây bỏ sót",
	"double":        "bớt do ghi trùng",
	"out_of_scope":  "bớt do không thuộc diện",
	"corrected_in":  "thêm do đính chính kỳ trước",
	"corrected_out": "bớt do đính chính kỳ trước",
}

// people drafts the section on the population and its changes.
func people(now *report.Report) Section {
	s := Section{Name: "dan-so", Part: partDone, Title: "Dân số và biến động"}
	if now.NoData {
		s.Text = now.Caveats()[0].Vi
		return s
	}
	var start, end int
	var changes []string
	for _, l := range now.Balance {
		switch {
		case l.Term == "start":
			start = l.Total
		case l.Term == "end":
			end = l.Total
		case l.Total > 0:
			changes = append(changes, cmp.Or(termPhrases[l.Term], Lower(l.Vi))+" "+report.FormatNumber(l.Total)+" người")
			s.Figures = append(s.Figures, Figure{l.Vi, l.Total, "balance." + l.Term})
		}
	}
	change := "không thay đổi so với đầu kỳ"
	if now.OpensBook() {
		change = "theo sổ mở trong kỳ"
	} else if end != start {
		word := "tăng"
		if end < start {
			word = "giảm"
		}
		change = fmt.Sprintf("%s %s người so với đầu kỳ", word, report.FormatNumber(max(end-start, start-end)))
	}
	place := "toàn xã"
	if now.PartOfCommune {
		place = "các thôn do trạm quản lý"
	}
	s.Text = fmt.Sprintf("Đến cuối kỳ, %s có %s hộ, %s người, %s.", place, report.FormatNumber(now.Households), report.FormatNumber(end), change)
	if len(changes) == 0 {
		return s
	}
	// The balance covers only the book. The rows add the totals from before it opened.
	if now.Opened.IsZero() {
		s.Text += "\nTrong kỳ: " + strings.Join(changes, "; ") + "."
		return s
	}
	s.Text += "\nRiêng phần ghi trong sổ, mở ngày " + now.Opened.Vi() + " (không phải số cả kỳ): " + strings.Join(changes, "; ") + "."
	return s
}

// rows drafts the section that compares the form's rows with earlier periods. It omits rows
// that are 0 in all periods.
func rows(now, before, year *report.Report) Section {
	s := Section{Name: "chi-tieu", Part: partDone, Title: "Các chỉ tiêu của biểu " + now.Form}
	var lines []string
	for i, row := range now.Rows {
		if row.Heading || strings.Contains(row.Code, ".") {
			continue
		}
		var asides []string
		most := row.Value
		for _, other := range []struct {
			name string
			r    *report.Report
		}{{"kỳ trước", before}, {"cùng kỳ năm trước", year}} {
			if other.r == nil || other.r.Layout != now.Layout {
				continue
			}
			if earlier := other.r.Rows[i]; earlier.Cell() != "" && !earlier.Incomplete {
				asides = append(asides, other.name+" "+Amount(earlier))
				most = max(most, earlier.Value)
			}
		}
		if most == 0 {
			continue
		}
		line := fmt.Sprintf("- %s: %s %s", row.Vi, Amount(row), row.UnitVi)
		if !IsKnown(row) {
			line = "- " + row.Vi + ": " + Unknown
		}
		if remark := letterRemark(row); remark != "" {
			asides = append(asides, remark)
		}
		if len(asides) > 0 {
			line += " (" + strings.Join(asides, "; ") + ")"
		}
		lines = append(lines, line+".")
		if n := row.Value - row.Carried; n > 0 { // carried totals have no persons to list
			label := row.Vi
			if row.Carried != 0 {
				label += " (phần ghi trong sổ)"
			}
			s.Figures = append(s.Figures, Figure{label, n, row.Code})
		}
	}
	for _, n := range now.Caveats() {
		if len(lines) > 0 && (n.Key == "incomplete" || n.Key == "carried" || n.Key == "unclassified") {
			lines = append(lines, n.Vi)
		}
	}
	s.Text = strings.Join(lines, "\n")
	return s
}

// letterRemark returns a row's remark for a line of the letter. The line gives only the persons who certainly belong
// in the row, so a remark about the form's larger value names it: "ít nhất 13 cặp (biểu ghi 126, trong đó chưa rõ 113)".
func letterRemark(row report.Row) string {
	if row.RemarkSaysIncluded() && row.Printed() != "" {
		return "biểu ghi " + row.Printed() + ", " + row.Remark()
	}
	return row.Remark()
}

// shortcomings drafts the section on the corrections made during the period.
func shortcomings(now *report.Report) string {
	late := 0
	for _, l := range now.Balance {
		switch l.Term {
		case "missed", "double", "out_of_scope", "corrected_in", "corrected_out":
			late += l.Total
		}
	}
	if late == 0 {
		return ""
	}
	return fmt.Sprintf("Còn %s trường hợp ghi sót, ghi trùng hoặc ghi muộn, đã điều chỉnh trong kỳ.", report.FormatNumber(late))
}

// nextTasks drafts the section on the tasks of the next period.
func nextTasks(now *report.Report) string {
	lines := []string{"- Thu phiếu của cộng tác viên, cập nhật sổ A0 và gửi báo cáo đúng hạn."}
	for _, row := range now.Rows {
		if row.Formula == "stock(women, pregnant)" && row.Value > 0 {
			lines = append(lines, fmt.Sprintf("- Theo dõi %s phụ nữ đang mang thai, tư vấn sàng lọc trước sinh và sơ sinh.", Amount(row)))
		}
	}
	return strings.Join(lines, "\n")
}

// Lower returns s with its first letter in lower case.
func Lower(s string) string { return mapFirst(strings.ToLower, s) }

// Upper returns s with its first letter in upper case.
func Upper(s string) string { return mapFirst(strings.ToUpper, s) }

func mapFirst(f func(string) string, s string) string {
	_, n := utf8.DecodeRuneInString(s)
	return f(s[:n]) + s[n:]
}
