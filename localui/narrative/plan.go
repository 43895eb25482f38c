package narrative

import (
	"context"
	"fmt"

	"tramxa/appliance/reporting/report"
	"tramxa/localui/reports"
	"tramxa/replication/province/submissions"
	"tramxa/replication/province/yearplan"
)

// yearToDate returns the months that count toward the plan.
func (p *period) yearToDate() report.Months {
	last := p.query.Months.To
	return report.Months{From: report.YearOf(last).From, To: last}
}

// readPlan reads the plan and the totals since January. Only a hub has a plan, which is for all its communes.
func (p *period) readPlan(ctx context.Context) error {
	m := p.yearToDate()
	if len(p.sum.Lines) < len(p.region.Parts) {
		return nil
	}
	err := p.source.View(ctx, func(v submissions.View) (err error) {
		if h, state := submissions.HubOf(v); h != nil {
			p.plan, err = yearplan.Get(state, m.To.Year())
		}
		return err
	})
	if err != nil || len(p.plan.Targets) == 0 {
		return err
	}
	sum := p.sum
	if m != p.query.Months {
		if sum, err = p.read(ctx, m, p.formOf(m)); err != nil {
			return err
		}
	}
	p.sinceJanuary = withFigures(sum.Lines)
	return nil
}

// planShare compares reached, an item's value since January, with its target. value is that of the period.
// prefix is the result of bound for reached. planShare returns "" if there is no target.
func (p *period) planShare(item yearplan.Item, value, reached float64, prefix string) string {
	target := p.plan.Targets[item.Code]
	if target == 0 {
		return ""
	}
	reached = round(item, reached) // readers check the share against the printed numbers
	share, verdict := prefix+reports.Decimal(100*reached/target)+"%", ""
	if isCeiling(item) {
		// Above 100% would otherwise read as a success.
		verdict = "trong giới hạn, "
		if reached > target {
			verdict = "cao hơn giới hạn, "
		}
	}
	text := fmt.Sprintf("%sbằng %s kế hoạch năm (%s)", verdict, share, targetText(item, target))
	if reached != round(item, value) {
		return "tính từ đầu năm là " + prefix + amount(item, reached) + ", " + text
	}
	return text
}

func targetText(item yearplan.Item, target float64) string {
	switch {
	case item.Row != "":
		return amount(item, target)
	case isCeiling(item):
		return "không quá " + withUnit(item, yearplan.Format(target, "vi"))
	}
	return withUnit(item, yearplan.Format(target, "vi"))
}
