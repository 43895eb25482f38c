package narrative

import (
	"math"
	"strconv"
	"strings"

	"tramxa/appliance/reporting/indicator"
	"tramxa/localui/rates"
	"tramxa/localui/reports"
	"tramxa/replication/province/yearplan"
)

// round rounds x to the decimals with which the report prints an item.
func round(item yearplan.Item, x float64) float64 {
	scale := math.Pow10(item.Decimals)
	return math.Round(x*scale) / scale
}

func digits(item yearplan.Item, x float64) string {
	switch item.Decimals {
	case 0:
		return num(int(x))
	case 1:
		return reports.Decimal(x)
	}
	return strings.Replace(strconv.FormatFloat(round(item, x), 'f', item.Decimals, 64), ".", ",", 1)
}

func withUnit(item yearplan.Item, number string) string {
	if item.Unit.Vi == "%" || item.Unit.Vi == "‰" {
		return number + item.Unit.Vi
	}
	return number + " " + item.Unit.Vi
}

func amount(item yearplan.Item, x float64) string { return withUnit(item, digits(item, x)) }

func indicatorOf(item yearplan.Item) indicator.Indicator {
	i, _ := indicator.ByCode(item.Code)
	return i
}

// itemOf returns the item with the given code, or else an item for the indicator, which cannot have a target.
func itemOf(code string) yearplan.Item {
	if item, ok := yearplan.ByCode(code); ok {
		return item
	}
	i, _ := indicator.ByCode(code)
	return yearplan.Item{Code: code, Name: i.Name, Unit: i.Unit, Decimals: i.Decimals}
}

// isCeiling reports whether the item should stay below its target.
func isCeiling(item yearplan.Item) bool { return item.Code == "sex_ratio_at_birth" }

// figure returns the value of an item that is no row, for all lines.
func (p *period) figure(item yearplan.Item) rates.Figure {
	return p.rates.Of(indicatorOf(item), "", p.query.Months)
}

// rate is mainFigure for an indicator. It also returns "" for a figure of only a few books.
func (p *period) rate(item yearplan.Item) string {
	f := p.figure(item)
	if !f.Known || f.Minor {
		return ""
	}
	clauses := []string{item.Name.Vi + " là " + amount(item, f.Value) + p.rateRemark(item, f), p.rateChange(item, f)}
	if p.plan.Targets[item.Code] > 0 {
		if reached := p.rates.Of(indicatorOf(item), "", p.yearToDate()); reached.Known && !reached.Minor {
			clauses = append(clauses, p.planShare(item, f.Value, reached.Value, ""))
		}
	}
	if !f.ExceedsBooks || 2*f.Parts >= f.Reporting {
		clauses = append(clauses, goalClause(item, f.Figure))
	}
	return sentence("", clauses) + " " + p.extremes(item, f.Value)
}

// bookClause returns the value of an item if it is only that of a few books, or else "".
func (p *period) bookClause(item yearplan.Item) string {
	if item.Row != "" {
		return ""
	}
	f := p.figure(item)
	if !f.Known || !f.Minor {
		return ""
	}
	text := reports.Lower(item.Name.Vi) + " là " + amount(item, f.Value)
	if f.Small {
		text += " (ít trường hợp)"
	}
	return text
}

// rateRemark says what f, the value of an item, covers.
func (p *period) rateRemark(item yearplan.Item, f rates.Figure) string {
	var remarks []string
	i := indicatorOf(item)
	born, allBorn := f.Count+int(f.Of), p.known.row("births").Value
	switch {
	case item.Code == "sex_ratio_at_birth" && born < allBorn:
		remarks = append(remarks, "tính trên "+num(born)+"/"+num(allBorn)+" trẻ sinh")
	case !f.ExceedsBooks && p.hasPaper():
		remarks = append(remarks, "ở những nơi có sổ")
	case f.Parts > 0 && len(p.sum.Lines) > 1 && (i.PerYear || f.ExceedsBooks && f.Parts < f.Reporting):
		remarks = append(remarks, "tính trên "+num(f.Parts)+" "+p.parts)
	}
	if p.sum.Cover.States.Level.OfProvinces() && f.ExceedsBooks && f.Parts > 0 && f.Parts < f.Reporting {
		remarks = append(remarks, p.provincesOf(i))
	}
	if f.LacksMonths && (i.PerYear || f.ExceedsBooks) {
		remarks = append(remarks, "chỉ tính những tháng đã chốt sổ hoặc đã báo cáo")
	}
	if m := p.query.Months; i.PerYear && (m.To-m.From != 11 || f.LacksMonths) {
		remarks = append(remarks, "quy ra một năm")
	}
	if i.Health && f.Count > int(f.Of) {
		remarks = append(remarks, "số được khám, sàng lọc nhiều hơn số trong diện của kỳ")
	}
	if f.Unrecorded > 0 && !(f.ExceedsBooks && f.Parts < f.Reporting) { // otherwise said above
		remarks = append(remarks, "không gồm "+num(f.Unrecorded)+" sổ chưa ghi mục này")
	}
	if countsCouples := i.Code == "any_method" || i.Code == "modern_method"; countsCouples && f.Unknown > 0 {
		remarks = append(remarks, "không gồm "+num(f.Unknown)+" cặp ở địa bàn chưa có danh sách KHHGĐ")
	}
	if f.Small {
		remarks = append(remarks, "ít trường hợp, chỉ để tham khảo")
	}
	return parenthesis(remarks)
}

// provincesOf names the provinces that have a report and are left out of i, or the others if they are fewer.
func (p *period) provincesOf(i indicator.Indicator) string {
	var in, out []string
	for _, l := range p.known {
		if p.rates.Of(i, l.Code, p.query.Months).Parts > 0 {
			in = append(in, l.Title())
		} else {
			out = append(out, l.Title())
		}
	}
	if len(in) < len(out) {
		return "chỉ gồm " + strings.Join(in, ", ")
	}
	return "không gồm " + strings.Join(out, ", ") + " vì chưa đủ số liệu"
}

// goalClause compares f with the national goal. It returns "" if the item has none.
func goalClause(item yearplan.Item, f indicator.Figure) string {
	goal := indicatorOf(item).Goal
	text, met := withUnit(item, num(int(goal))), round(item, f.Value) >= goal
	if isCeiling(item) {
		text, met = "dưới "+num(int(goal)), !met
	}
	switch {
	case goal == 0:
		return ""
	case f.Small:
		return "mục tiêu quốc gia năm 2030 là " + text
	case met:
		return "đã đạt mục tiêu quốc gia năm 2030 (" + text + ")"
	}
	return "chưa đạt mục tiêu quốc gia năm 2030 (" + text + ")"
}
