package paperentry

import (
	"cmp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/report"
	"tramxa/replication/docstore"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/paper"
	"tramxa/replication/province/submissions"
)

// IsPart reports whether c is a former commune that is known only by name.
func (c Commune) IsPart() bool {
	_, _, ok := paper.CutPart(c.Code)
	return ok
}

func partOf(whole Commune, name string) Commune {
	return communeOf(borders.Unit{Code: paper.PartCode(whole.Code, name), Kind: whole.Kind, Name: cmp.Or(whole.Name, whole.Code) + ", phần " + name})
}

// part returns a commune's part. It keeps the spelling of earlier reports, so that a part has one report for a period.
func (p *province) part(code, name string, m report.Months) (Commune, *i18n.Error) {
	whole, err := p.commune(code, m)
	if whole.IsOwn() {
		name = "" // it has no parts
	}
	name = strings.Join(strings.Fields(name), " ")
	if paper.PartKey(name) == "" || len(name) > population.MaxFormer || !utf8.ValidString(name) ||
		strings.ContainsFunc(name, func(r rune) bool { return r == '/' || unicode.IsControl(r) }) {
		return partOf(whole, "?"), i18n.NewError("Hãy chọn xã hiện nay và ghi tên một xã cũ, như Ia Dêr.", "Give the present commune and the name of one former commune, such as Ia Dêr.")
	}
	docs, failed := paper.Reports.List(p.v, docstore.Range{Prefix: paper.Key(paper.PartCode(code, ""), m)})
	p.err = cmp.Or(p.err, failed)
	for _, d := range docs { // the list of communes lacks a part whose reports are all withdrawn
		if _, known, _ := paper.CutPart(d.Value.Commune); paper.PartKey(known) == paper.PartKey(name) {
			return partOf(whole, known), err
		}
	}
	for _, c := range p.communes(m) {
		if of, known, ok := paper.CutPart(c.Code); ok && of == code && paper.PartKey(known) == paper.PartKey(name) {
			return c, nil
		}
	}
	return partOf(whole, name), err
}

func (p *province) match(r paper.Report) (m submissions.PartMatch) {
	h, v := submissions.HubOf(p.figures)
	if h == nil { // only communes have parts
		return m
	}
	if p.matcher == nil && p.err == nil {
		p.matcher, p.err = submissions.NewPartMatcher(h, v)
	}
	if p.err == nil {
		m, p.err = p.matcher.Match(r)
	}
	return m
}

// askAboutPart shows what the commune's books hold, because only a person can tell that two names mean one place.
// It asks about a saved report again if the books have gained a former commune.
func (p *province) askAboutPart(d *draft) {
	m := p.match(paper.Report{Commune: d.Commune.Code, To: d.Months.To, Excludes: d.old.Value.Excludes})
	if d.excludes = m.Unconfirmed; len(d.excludes) > 0 {
		d.ask("", "Sổ của trạm có: %s. %s là xã cũ khác, cần cộng thêm? Nếu là một nơi, đừng lưu: hãy nhờ trạm sửa tên.",
			"The station's book holds: %s. Is %s another former commune, to be added? If it is the same place, do not save: ask the station to correct the name.",
			strings.Join(d.excludes, ", "), m.Name)
	}
	switch _, _, isPart := paper.CutPart(d.Commune.Code); {
	case !isPart || d.old.Found():
	case !m.HasBook:
		d.ask("", "Kỳ này xã chưa có sổ, nên số của xã chỉ đủ khi có báo cáo toàn xã. Vẫn lưu phần %s?",
			"The commune has no book in this period, so only a report of all of it makes it complete. Save the part %s anyway?", m.Name)
	case m.Held:
		d.ask("", "Sổ của trạm đã có %s. Tháng nào sổ đã có thì không cộng số giấy. Vẫn lưu?",
			"The station's book holds %s. Paper is not added for the months in which it does. Save anyway?", m.Name)
	case m.Unnamed:
		d.ask("", "Chưa cộng được: không rõ sổ đã có %s chưa. Hãy nhờ trạm ghi xã cũ cho mọi địa bàn. Vẫn lưu?",
			"The book may hold %s, so this report is not added until the station names the former commune of every area. Save anyway?", m.Name)
	}
}

// askAboutWhole asks before a file is taken for all of a commune that reports in parts. The file of a part
// usually has the present commune in its title, and would replace the station's figures.
func (p *province) askAboutWhole(d *draft, s source) {
	c, err := p.commune(d.Commune.Code, d.Months)
	isOwnPart := func(o Commune) bool { return strings.HasPrefix(o.Code, paper.PartCode(c.Code, "")) }
	switch {
	case err != nil || !c.Merged.IsZero() || c.IsPart():
	case s.saysFormer():
		d.ask("", "Tệp ghi “cũ”. Đây có phải số của toàn %s không?", "The file says “cũ” (former). Does it cover all of %s?", c.Title())
	case slices.ContainsFunc(d.Choices, isOwnPart):
		d.ask("", "Xã này có xã cũ báo cáo riêng. Đây có phải số của toàn %s không?",
			"A former commune of this one reports separately. Does the file cover all of %s?", c.Title())
	}
}
