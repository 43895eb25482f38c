package narrative

import (
	"fmt"
	"slices"
	"strings"

	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/report"
	"tramxa/localui/printout/document"
	"tramxa/replication/province/submissions"
)

// scope says once which places the figures cover, so that the other sections need not name them for each number.
func (p *period) scope() {
	c := p.sum.Cover
	p.add(document.Part("Phạm vi số liệu"))
	p.say(p.coverageSentence())
	var open, doubted, partial, blanks, absent []string
	for _, l := range p.sum.Lines {
		switch {
		case !hasFigures(l):
			absent = append(absent, l.Title())
		case l.Doubted:
			doubted = append(doubted, l.Title())
		case p.isPartial(l):
			partial = append(partial, l.Title())
		case !l.Reported:
			open = append(open, l.Title())
		}
		if hasFigures(l) && !p.isPartial(l) && p.leavesBlanks(l) {
			blanks = append(blanks, l.Title())
		}
	}
	name := func(list []string, what string) {
		if len(list) > 0 {
			p.say(fmt.Sprintf("- %d %s %s: %s.", len(list), p.parts, what, names(list, partsAnnex)))
		}
	}
	name(open, "chưa chốt sổ, số liệu còn có thể thay đổi")
	name(doubted, "chưa đủ số liệu vì dân số trong sổ khác xa báo cáo giấy, đang chờ chọn sổ hay giấy")
	name(partial, "còn thiếu một phần số liệu, chỉ tính phần đã có")
	if n := len(blanks); n > 0 {
		text := fmt.Sprintf("- %d %s để trống một số chỉ tiêu trong cả kỳ hoặc một phần kỳ, nên tổng của chỉ tiêu đó chưa đủ (dấu * ở Phụ lục I)", n, p.parts)
		if n <= maxNames {
			text += ": " + strings.Join(blanks, ", ")
		}
		p.say(text + ".")
	}
	name(absent, "chưa có số liệu nên không nằm trong tổng")

	var notes []string
	if p.unfinished() {
		notes = append(notes, "Kỳ báo cáo chưa kết thúc; đây là số liệu đã nhận đến ngày "+p.today.Vi()+".")
	}
	switch {
	case p.hasPaper() && p.inBooks() == 0:
		notes = append(notes, "Chưa nơi nào có sổ điện tử nên chưa tính được những chỉ số cần đến sổ (Phụ lục III).")
	case p.rates.FewBooks("", p.query.Months):
		notes = append(notes, "Sổ điện tử mới có "+num(p.inBooks())+" người, chưa đến một nửa dân số, nên những chỉ số cần đến sổ (Phụ lục III) chỉ để tham khảo.")
	}
	if f := p.figure(itemOf("birth_rate")); f.Known && f.LacksMonths && !f.ExceedsBooks {
		notes = append(notes, "Các tỷ suất chỉ tính những tháng đã chốt sổ, rồi quy ra một năm.")
	}
	notes = append(notes, p.comparisonNote())
	for _, n := range append(c.EditionNotes(), c.LevelNotes()...) {
		if n.Key != "absent" && n.Key != "inner_moves" { // said above, and with the moves
			notes = append(notes, n.Vi)
		}
	}
	p.say(notes...)
	if p.plan.Year != 0 && len(p.plan.Targets) == 0 {
		p.add(document.Prompt(fmt.Sprintf("Chưa có kế hoạch năm %d để so sánh: nhập ở Báo cáo → Kế hoạch năm, rồi tải lại báo cáo", p.plan.Year)))
	}
}

// isPartial reports whether a line lacks months or places. Its rows do not show a place that has no book.
func (p *period) isPartial(l submissions.Line) bool {
	return !l.Reported && p.sum.Cover.ByCommune[l.Code] != coverage.Open
}

// leavesBlanks reports whether a line lacks all or some months of a row that the sum has.
func (p *period) leavesBlanks(l submissions.Line) bool {
	hasAllMonths := l.Reported || !p.lacks(l, "births")
	return slices.ContainsFunc(l.Report.Rows, func(r report.Row) bool {
		_, known := p.sum.Total(r.ID)
		return !r.Heading && known && (r.Blank || hasAllMonths && p.lacks(l, r.ID))
	})
}

func (p *period) coverageSentence() string {
	c, m := p.sum.Cover, p.query.Months
	s := c.States
	complete := fmt.Sprintf("%d/%d %s đủ số liệu", c.Reported(), c.Communes, p.parts)
	if s.Communes > 0 {
		complete += fmt.Sprintf(" (%s/%s xã, phường)", num(s.CommunesClosed+s.CommunesPaperComplete), num(s.Communes))
	}
	if s.Paper > 0 {
		complete += "; tổng số đã gồm " + s.PaperSenders() + " báo cáo giấy"
	}
	return fmt.Sprintf("Báo cáo tổng hợp số liệu từ ngày %s đến ngày %s (phạm vi: %s), có %s.", m.From.First().Vi(), m.To.Last().Vi(), c.Place, complete)
}

func (p *period) unfinished() bool { return p.today.Days() <= p.query.Months.To.Last().Days() }

// hasPaper reports whether some line has figures from paper reports.
func (p *period) hasPaper() bool {
	return slices.ContainsFunc(p.known, func(l submissions.Line) bool { return l.Paper })
}

// inBooks returns the population of the books at the end of the period.
func (p *period) inBooks() int { return p.books("", p.query.Months).End.Total() }
