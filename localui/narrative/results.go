package narrative

import (
	"slices"
	"strings"

	"tramxa/appliance/reporting/report"
	"tramxa/localui/printout/document"
	"tramxa/localui/reports"
	"tramxa/replication/province/yearplan"
)

// A section has a paragraph for each of its main figures, and then quotes further rows of the form.
type section struct {
	title      string
	main       []string // codes of yearplan.Items
	more       []string // codes of further indicators, which are left out if they are unknown
	paragraphs []paragraph
}

// A paragraph quotes some rows.
type paragraph struct {
	start  string
	quotes []quote
}

// A quote is a row in a sentence, with the words that follow its number.
type quote struct{ id, noun string }

const during, atEnd, ofBirths = "Trong kỳ có ", "Đến cuối kỳ có ", "Trong số trẻ sinh có "

var sections = []section{
	{"Mức sinh", []string{"fertility", "births", "birth_rate"}, []string{"third_births", "second_births", "young_mothers"}, []paragraph{
		{ofBirths, []quote{{"births_order_3", "trẻ là con thứ 3 trở lên"}, {"births_mother_under_20", "trẻ có mẹ dưới 20 tuổi"}}},
	}},
	{"Giới tính khi sinh", []string{"sex_ratio_at_birth"}, nil, []paragraph{
		{ofBirths, []quote{{"births_male", "trẻ nam"}, {"births_female", "trẻ nữ"}}},
	}},
	{"Già hóa dân số", []string{"ageing_index", "elderly_share", "elderly_check"}, nil, []paragraph{
		{atEnd, []quote{{"stock.age_60-up", "người từ 60 tuổi trở lên"}}},
	}},
	{"Quy mô và biến động dân số", []string{"population", "deaths", "death_rate", "natural_increase"}, []string{"net_migration", "sex_ratio", "marriage_rate", "early_marriage"}, []paragraph{
		{atEnd, []quote{{"households", "hộ"}, {"stock.age_15-49.married.women", "phụ nữ 15–49 tuổi có chồng"}}},
		{during, []quote{{"arrivals", "người chuyển đến từ xã khác"}, {"departures", "người chuyển đi khỏi xã"}, {"married", "người kết hôn"}, {"divorced", "người ly hôn"}}},
		{"Trong số người kết hôn có ", []quote{{"married_under_age", "người tảo hôn"}, {"married_kin", "người kết hôn cận huyết thống"}}},
	}},
	{"Kế hoạch hóa gia đình", []string{"modern_method", "couples_using", "new_coils", "new_implants"}, []string{"any_method"}, []paragraph{
		{during, []quote{{"contraception_started.how_1-2.method_3", "nữ mới triệt sản"}, {"contraception_started.how_1-2.method_2", "nam mới triệt sản"}}},
		{atEnd, []quote{{"stock.age_15-49.married.using_none.women", "cặp vợ chồng chưa dùng biện pháp tránh thai"}}},
	}},
	{"Nâng cao chất lượng dân số", []string{"prenatal_screening", "newborn_screening", "premarital_check"}, nil, nil},
	{"Truyền thông và cộng tác viên", nil, nil, []paragraph{
		{during, []quote{{"figure_1", "hộ được tư vấn tại nhà"}, {"figure_2", "lần tuyên truyền tại xã"}}},
		{atEnd, []quote{{"figure_14.last", "cộng tác viên dân số"}, {"figure_18.last", "thôn chưa có cộng tác viên"}}},
	}},
}

// checkCounts holds the form's row for each rate of health checks. The body quotes it only in a report with paper,
// because the books' rate counts other persons than the row.
var checkCounts = map[string]quote{
	"prenatal_screening": {reports.PrenatalID, "phụ nữ mang thai được sàng lọc trước sinh đủ 4 bệnh"},
	"newborn_screening":  {reports.NewbornID, "trẻ được sàng lọc sơ sinh đủ 5 bệnh"},
	"premarital_check":   {"health_checked.once.what_3", "người được tư vấn, khám sức khỏe trước khi kết hôn"},
	"elderly_check":      {"health_checked.once.what_4", "người cao tuổi được khám sức khỏe định kỳ"},
}

// results adds the sections. It leaves out the rows that the form does not have.
func (p *period) results() {
	p.add(document.Part("Kết quả thực hiện"))
	for _, s := range sections {
		p.add(document.Section(s.title))
		var unknown, sentences, ofBooks []string
		checks := paragraph{start: during}
		for _, code := range slices.Concat(s.main, s.more) {
			item := itemOf(code)
			text, clause := p.mainFigure(item), p.bookClause(item)
			switch target := p.plan.Targets[code]; {
			case text != "":
				p.say("- " + text)
			case !slices.Contains(s.main, code):
			case target > 0:
				ofBooks = append(ofBooks, clause)
				unknown = append(unknown, reports.Lower(item.Name.Vi)+" (kế hoạch năm: "+targetText(item, target)+")")
			case clause != "":
				ofBooks = append(ofBooks, clause)
			case item.Row == "" || p.hasRow(item.Row):
				unknown = append(unknown, reports.Lower(item.Name.Vi))
			}
			if q, ok := checkCounts[code]; ok && p.hasPaper() {
				checks.quotes = append(checks.quotes, q)
			}
		}
		for n, para := range append([]paragraph{checks}, s.paragraphs...) {
			said := "" // the checks always state their gap, because their shares may cover other places
			if n > 0 {
				said = p.gap(p.row("births")) // a gap of all rows would fill the paragraphs
			}
			text, lacking := p.quote(para, said)
			sentences, unknown = append(sentences, text), append(unknown, lacking...)
		}
		p.say(append(sentences, sentence("chưa đủ số liệu về ", unknown))...)
		p.say(sentence("riêng trong sổ điện tử ("+num(p.inBooks())+" người, chưa đại diện cho số chung), ", ofBooks))
		if s.main == nil {
			p.add(document.Prompt("Đơn vị ghi các hoạt động chính trong kỳ"))
		}
	}
}

// mainFigure returns an item's value, change and share of the plan, or "" if the value is unknown.
func (p *period) mainFigure(item yearplan.Item) string {
	if item.Row != "" {
		return p.total(item)
	}
	return p.rate(item)
}

// quote returns the sentences on the known rows of para, and the names of the unknown ones. said is as for rowRemark.
func (p *period) quote(para paragraph, said string) (text string, unknown []string) {
	var some, none []string
	for _, q := range para.quotes {
		switch row := p.row(q.id); {
		case p.known.isQuotable(row) && row.Value == 0:
			none = append(none, q.noun+p.rowRemark(row, said))
		case p.known.isQuotable(row):
			some = append(some, bound(row)+num(row.Value)+" "+q.noun+p.rowRemark(row, said))
		case p.hasRow(q.id):
			unknown = append(unknown, "số "+q.noun)
		}
	}
	if len(none) > 0 {
		text = "Không ghi nhận " + strings.Join(none, ", ") + "."
	}
	return sentence(para.start, some) + " " + text, unknown
}

// hasRow reports whether the form or the balance has the row with the given ID.
func (p *period) hasRow(id string) bool {
	return slices.Contains([]string{"end", "households", "deaths", "arrivals", "departures"}, id) ||
		slices.ContainsFunc(p.sum.Rows, func(r report.Row) bool { return r.ID == id })
}
