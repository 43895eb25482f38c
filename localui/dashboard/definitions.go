package dashboard

// definitionsPage explains the marks of the statistics pages and how each indicator is computed.
func (v *view) definitionsPage() *document {
	table := panel{Title: v.Text("atlas.indicators"), Heads: v.texts("atlas.indicator", "atlas.formula", "atlas.goal"), Prose: true}
	for _, i := range v.shown() {
		goal := ""
		if i.Goal > 0 && i.Health {
			goal = v.amount(i, i.Goal)
		} else if i.Goal > 0 {
			goal = "< " + v.Decimal(i.Goal, 0)
		}
		table.Rows = append(table.Rows, []cell{{Text: v.heading(i), Href: v.href(chartPath, "chi-so", i.Code)}, {Text: i.Formula.In(v.Lang)}, {Text: goal}})
	}
	marks := panel{Title: v.Text("atlas.how_to_read"),
		Sentences: v.texts("atlas.about_change", "atlas.about_trend", "atlas.about_finding", "atlas.star", "atlas.cross", "atlas.about_interval", "atlas.unranked")}
	return &document{Title: v.Text("atlas.definitions"), Panels: []panel{marks, table}}
}
