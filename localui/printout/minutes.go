package printout

import (
	"fmt"
	"math"
	"strings"

	"tramxa/appliance/exchange/eventlist"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/reporting/completeness"
	"tramxa/localui/printout/pdf"
)

// CompletenessText returns the estimate of the register's completeness for one kind of event, with its interval.
func CompletenessText(n eventlist.Counts) i18n.Text {
	e, ok := completeness.Chapman(n.Both, n.OnlyList, n.OnlyBook)
	if !ok {
		return i18n.Sprintf("%s: chưa ước tính được, vì sổ và danh sách không có biến động nào chung.",
			"%s: no estimate, because the book and the list have no event in common.", n.Kind.Label())
	}
	return i18n.Sprintf("%s: sổ tự ghi được khoảng %d%% (từ %d%% đến %d%%, độ tin cậy 95%%).",
		"%s: the book had about %d%% (95%% interval: %d%% to %d%%).", n.Kind.Label(),
		int(math.Round(100*e.Value)), int(math.Floor(100*e.Low)), int(math.Ceil(100*e.High)))
}

// CompletenessCaveat must accompany CompletenessText.
var CompletenessCaveat = i18n.Text{
	Vi: "Tính trước khi ghi bổ sung, trừ dòng đã bỏ qua. Nếu danh sách và sổ chép lẫn nhau, con số này cao hơn thực tế.",
	En: "Counted before the missed events were added, without dismissed rows. If the list and the book copy each other, it is too high.",
}

// LineText describes a row of a comparison, without its position.
func LineText(l eventlist.Line, lang string) string {
	parts := []string{strings.TrimSpace(l.Kind.Label().In(lang) + " " + l.Date.Vi()), l.Name}
	if !l.Born.IsZero() {
		parts[1] += " (" + l.Born.Vi() + ")"
	}
	if l.With != "" && l.Kind == eventlist.Birth {
		parts = append(parts, i18n.Sprintf("mẹ %s", "mother %s", l.With).In(lang))
	} else if l.With != "" {
		parts = append(parts, l.With)
	}
	if l.Reason != "" {
		parts = append(parts, l.Reason.Text().In(lang))
	}
	for _, d := range l.Differences {
		parts = append(parts, d.Text().In(lang))
	}
	return strings.Join(parts, " · ")
}

// Minutes returns the minutes of a comparison (biên bản đối chiếu) as an A4 PDF, in Vietnamese. officer is
// the name of the user who compared the list.
func Minutes(m *eventlist.Minutes, place, officer string) ([]byte, error) {
	p, err := newDocument("Biên bản đối chiếu · "+place, place+" · tramxa")
	if err != nil {
		return nil, err
	}
	p.text(style{face: pdf.Bold, size: 12, centered: true}, "CỘNG HÒA XÃ HỘI CHỦ NGHĨA VIỆT NAM")
	p.text(style{face: pdf.Bold, size: 12, centered: true}, "Độc lập - Tự do - Hạnh phúc")
	p.y += 5
	p.text(style{face: pdf.Bold, size: 16, centered: true}, "BIÊN BẢN ĐỐI CHIẾU BIẾN ĐỘNG DÂN SỐ")
	p.y += 3
	p.fact("Đơn vị", place)
	p.fact("Ngày đối chiếu", m.Date.Vi())
	p.fact("Danh sách của", m.Source.Label().Vi+" ("+m.File+")")
	p.fact("Thời kỳ", m.Span.From.Vi()+" – "+m.Span.To.Vi())
	p.fact("Người đối chiếu", officer)

	p.heading("Kết quả trong thời kỳ")
	counts := func(face pdf.Face, texts ...any) {
		var cells []cell
		for i, t := range texts {
			const width = textWidth / 6.0
			cells = append(cells, cell{margin + float64(i)*width, width - 2, style{face: face, size: 11, centered: i > 0}, fmt.Sprint(t)})
		}
		p.row(5.5, cells...)
	}
	counts(pdf.Bold, "Biến động", "Có ở cả hai", "Trong đó khác nhau", "Sổ còn thiếu", "Chỉ có trong sổ", "Chưa rõ")
	for _, n := range m.Counts {
		counts(pdf.Regular, n.Kind.Label().Vi, n.Both, n.Differ, n.OnlyList, n.OnlyBook, n.Unclear)
	}
	p.y += 2
	for _, n := range m.Counts {
		p.text(style{size: 11}, CompletenessText(n).Vi)
	}
	p.text(style{size: 10, colour: grey}, CompletenessCaveat.Vi)

	for _, g := range eventlist.Groups {
		if m.Rows[g] == 0 {
			continue
		}
		p.heading(fmt.Sprintf("%s: %d", g.Label().Vi, m.Rows[g]))
		for _, l := range m.Lines {
			if l.Group != g {
				continue
			}
			at := ""
			if l.Line != 0 {
				at = strings.TrimSpace(fmt.Sprintf("%s dòng %d", l.Sheet, l.Line))
			}
			// The fonts have no arrow.
			p.row(5.5, cell{margin, 24, style{size: 10, colour: grey}, at}, cell{margin + 26, textWidth - 26, style{size: 11}, strings.ReplaceAll(LineText(l, "vi"), "→", "->")})
		}
	}
	p.reserve(45)
	for i, who := range []string{"Đại diện cơ quan cung cấp", "Người đối chiếu", "Trưởng trạm"} {
		const width = textWidth / 3.0
		x := margin + float64(i)*width
		p.line(p.y+10, 6, cell{x, width, style{face: pdf.Bold, size: 11, centered: true}, who})
		p.line(p.y+16, 5, cell{x, width, style{size: 10, colour: grey, centered: true}, "(ký, ghi rõ họ tên)"})
	}
	return p.bytes()
}
