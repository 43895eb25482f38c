package query

import (
	"slices"
	"strconv"

	"tramxa/appliance/lib/i18n"
)

// personEvents lists the kinds of event that are counted as persons.
var personEvents = []string{"birth", "death", "arrival", "departure", "marriage", "divorce"}

// Amount returns a number of the things that q counts in words, such as "3 trẻ".
func (q Question) Amount(n int) i18n.Text {
	unit := text("lượt", "event")
	switch kinds := q.Filter("event"); {
	case q.Subject == Households:
		unit = text("hộ", "household")
	case slices.Equal(kinds, []string{"birth"}):
		unit = text("trẻ", "birth")
	case q.Subject != Events, kinds != nil && !slices.ContainsFunc(kinds, func(k string) bool { return !slices.Contains(personEvents, k) }):
		unit = text("người", "person")
	}
	if n != 1 {
		unit.En += "s"
	}
	return i18n.Sprintf("%s %s", "%s %s", formatCount(n), unit)
}

// answer returns the total in words. An answer without a total has the form "verdict: reason". If the reports
// count more, surplus is the clause that says why.
func (t *Table) answer(surplus i18n.Text) i18n.Text {
	q := t.Question
	if reason := q.inapplicable(); t.Total == 0 && !reason.IsZero() {
		return i18n.Sprintf("Không đếm được: %s.", "Cannot be counted: %s.", reason)
	}
	var fields []i18n.Text
	for _, m := range t.UndecidedBy {
		label := lower(FieldOf(q.Subject, m.Field).Label)
		if len(t.UndecidedBy) > 1 {
			label = i18n.Sprintf("%s (%s)", "%s (%s)", label, formatCount(m.Count))
		}
		fields = append(fields, label)
	}
	undecided, unknown := q.Amount(t.Undecided), join(fields, ", ", ", ")
	answer := i18n.Sprintf("Có %s", "Answer: %s", q.Amount(int(t.Total)))
	switch {
	case t.AtLeast && t.Total <= 0:
		return i18n.Sprintf("Chưa xác định được: %s chưa rõ %s%s.", "Not known: %s undecided for lack of data; unknown: %s%s.", undecided, unknown, surplus)
	case t.AtLeast:
		answer = i18n.Sprintf("Có ít nhất %s", "Answer: at least %s", q.Amount(int(t.Total)))
	case t.Total == NoData:
		answer = text("Chưa có số liệu", "No data")
	}
	answer = i18n.Sprintf("%s%s.", "%s%s.", answer, surplus)
	if t.Undecided == 0 {
		return answer
	}
	return i18n.Sprintf("%s Thêm %s chưa xác định được vì chưa rõ %s.", "%s Undecided for lack of data: %s; unknown: %s.", answer, undecided, unknown)
}

// vasectomy is the only code of the list contraception that is recorded for men.
const vasectomy = 2

// inapplicable returns the reason why a filter of q does not apply to anything that q selects, if there is one.
func (q Question) inapplicable() i18n.Text {
	men, kinds := q.Subject == Persons && slices.Equal(q.Filter("sex"), []string{"male"}), q.Filter("event")
	for _, filter := range q.Filters {
		switch f := FieldOf(q.Subject, filter.Field); {
		case slices.Contains(filter.Values, NotApplicable):
		case men && slices.Contains([]string{"children", "sons", "daughters"}, f.Code):
			return text("sổ chỉ tính số con của phụ nữ", "the book counts only women's children")
		case men && (f.Code == "pregnant" || f.Code == "prenatal-screening"):
			return i18n.Sprintf("sổ chỉ ghi “%s” cho phụ nữ", "the book records “%s” only for women", f.Label)
		case men && f.Code == "method" && !slices.Contains(filter.Values, strconv.Itoa(vasectomy)):
			return text("sổ ghi biện pháp tránh thai theo người vợ, trừ triệt sản nam", "the book records a couple's method for the wife, except for a vasectomy")
		case kinds != nil && f.Events != nil && !slices.ContainsFunc(kinds, func(k string) bool { return slices.Contains(f.Events, k) }):
			return i18n.Sprintf("sổ chỉ ghi “%s” cho %s", "the book records “%s” only for %s", f.Label, FieldOf(Events, "event").describe(f.Events, nil))
		}
	}
	return i18n.Text{}
}
