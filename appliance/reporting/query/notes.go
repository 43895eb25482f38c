package query

import (
	"slices"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/coverage"
)

// describe sets the texts and the coverage of t.
func (p *plan) describe(t *Table) error {
	var communes []*Commune
	for _, s := range p.slots {
		if s.rejected || s.missing != 0 {
			continue
		}
		if communes == nil || communes[len(communes)-1] != s.commune { // the slots are sorted by commune
			communes = append(communes, s.commune)
			t.Coverage.Add(s.commune.State)
		}
	}
	switch {
	case !p.region.AtHub:
		communes = []*Commune{&p.region.Communes[0]}
		t.Coverage = coverage.Counts{}
		t.Coverage.Add(communes[0].State)
		fallthrough
	case len(communes) == 1:
		t.Place = text(communes[0].Name, communes[0].Name)
	case len(communes) == len(p.region.Communes):
		t.Place = t.Coverage.Title(p.region.Province)
	default:
		t.Place = i18n.Sprintf("%d xã, phường được chọn", "Communes selected: %d", len(communes))
	}
	t.AtLeast = t.Undecided > int(max(t.Total, 0))
	surplus, err := p.surplus()
	t.Sentence = p.q.sentence(p.today, p.placeNames)
	t.Answer = t.answer(surplus)
	banner := t.Coverage.Banner()
	if p.unopened(t.Coverage.State()) {
		banner = text("Kỳ này chưa mở sổ.", "The book was not open in this period.")
	}
	t.Notes = append([]i18n.Text{i18n.Sprintf("%s, số liệu %s. %s", "%s, figures %s. %s", t.Place, t.Basis.Label(), banner)}, p.notes()...)
	if day := p.region.OldBorders; !day.IsZero() {
		t.Notes[0] = i18n.Sprintf("%s Theo địa giới ngày %s.", "%s Using the borders as of %s.", t.Notes[0], text(day.Vi(), day.String()))
	}
	if t.hasNoData() {
		t.Notes = append(t.Notes, text("Dấu “–” là chưa có số liệu, không phải bằng 0.", "A dash means no data, not zero."))
	}
	return err
}

// unopened reports whether a coverage state means that a station's own book had not opened yet.
func (p *plan) unopened(s coverage.State) bool { return !p.region.AtHub && s == coverage.NotJoined }

func (t *Table) hasNoData() bool {
	return t.Total == NoData || slices.ContainsFunc(t.Columns, func(c Heading) bool { return c.Total == NoData }) ||
		slices.ContainsFunc(t.Rows, func(r Row) bool { return r.Total == NoData || slices.Contains(r.Counts, NoData) })
}

// notes returns what a reader must know about the way the table was counted.
func (p *plan) notes() (notes []i18n.Text) {
	add := func(vi, en string, args ...any) { notes = append(notes, i18n.Sprintf(vi, en, args...)) }
	notes = p.q.AgeNotes(p.today)
	if p.limit != nil {
		add("Chỉ tính các địa bàn được giao, với những hộ và người hiện thuộc các địa bàn ấy.", "Only the assigned areas are counted, with the households and persons that are in them today.")
	}
	switch {
	case p.countsVisitors():
		add("Có tính người tạm trú dưới 6 tháng hoặc chưa rõ thời hạn; báo cáo không tính những người này.",
			"The count includes visitors and temporary residents with an unknown length of stay; reports do not.")
	case p.uses("residence"):
		add("Như báo cáo, bảng không tính người tạm trú dưới 6 tháng hoặc chưa rõ thời hạn. Muốn đếm họ, hãy đếm nhân khẩu với điều kiện Cư trú.",
			"Like reports, the table leaves out visitors and temporary residents with an unknown length of stay. To count them, filter persons by residence.")
	}
	if p.q.Subject == Events {
		add("Mỗi việc tính vào tháng có báo cáo ghi việc đó; việc báo muộn tính vào tháng chưa chốt kế tiếp.",
			"An event counts in the month whose report has it; a late event counts in the next open month.")
	} else if p.to < population.PeriodOf(p.today) {
		add("Như báo cáo, việc sinh, chết, đi, đến ghi muộn chỉ làm đổi số liệu từ tháng được tính.",
			"As in reports, a late birth, death or move changes the figures only from the month in which it counts.")
	}
	if p.uses("children", "sons", "daughters") {
		add("Số con là số con còn sống của người phụ nữ.", "Children are a woman's living children.")
	}
	if p.q.Subject == Persons && p.uses("method") && !slices.Equal(p.q.Filter("sex"), []string{"female"}) {
		add("Triệt sản nam tính cho cả chồng và vợ. Muốn đếm số cặp, hãy chọn giới tính nữ.", "A vasectomy counts for both husband and wife. To count couples, select women.")
	}

	var silent, unrecorded, unlisted int
	health := p.healthData()
	for _, b := range p.selectedBooks() {
		if b.first > b.last {
			continue
		}
		if p.q.Subject != Events && b.Span.State(p.to, p.to) == coverage.Partial {
			silent++
		}
		switch lacks := b.unrecorded(health); {
		case lacks != 0 && (p.q.Subject != Events || lacks == health):
			unrecorded++
		case p.q.Subject != Persons:
		case b.healthList(health) != nil && len(b.Facts.UnlistedAreas(b.last)) > 0:
			unlisted++
		}
	}
	books := func(n int) i18n.Text {
		if p.region.AtHub {
			return i18n.Sprintf("%d sổ", "Books (%d)", n)
		}
		return text("Sổ", "The book")
	}
	if silent > 0 {
		add("%s chưa có báo cáo đến tháng này: bảng tính những người đang có trong sổ.", "%s had not reported up to this month: the table counts the persons last known.", books(silent))
	}
	if unrecorded > 0 {
		add("%s chưa từng ghi loại thông tin sức khỏe được hỏi: số liệu đó là chưa rõ, không phải bằng 0.",
			"%s had never recorded the requested health data: it is unknown, not zero.", books(unrecorded))
	}
	if unlisted > 0 {
		add("%s có địa bàn chưa nhập danh sách KHHGĐ: phụ nữ ở đó chưa có ghi chép nào là chưa rõ, không phải “không”.",
			"%s had areas without a family planning list: their women who have no entry are unknown, not “no”.", books(unlisted))
	}
	return notes
}
