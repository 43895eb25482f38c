package qualitypages

import (
	"tramxa/appliance/fieldwork/sample"
	"tramxa/appliance/lib/tablewriter"
	"tramxa/appliance/reporting/completeness"
	"tramxa/appliance/reporting/shortfall"
	"tramxa/localui"
	"tramxa/localui/qualityview"
	"tramxa/replication/province/quality"
)

// QualityTables returns an overview as the sheets of a workbook. An unknown figure is text, never 0.
func QualityTables(w localui.Localizer, o *quality.Overview) []tablewriter.Table {
	rates := tablewriter.Table{Title: w.Text("quality.sheet.rates"), Notes: []string{w.Text("quality.rates_about"), totalCovers(w, o)},
		Heads: w.Texts("quality.commune", "quality.code", "quality.status", "quality.drawn_on", "quality.sheet.note")}
	for _, r := range qualityview.ListRates(w, nil) {
		rates.Heads = append(rates.Heads, r.Label+" (%)", w.Text("quality.sheet.low", "what", r.Label), w.Text("quality.sheet.high", "what", r.Label))
	}
	fieldwork := tablewriter.Table{Title: w.Text("quality.sheet.fieldwork"), Heads: w.Texts("quality.commune", "quality.code", "quality.sheet.persons",
		"quality.sheet.households", "quality.sheet.sampled", "quality.sheet.resolved", "quality.sheet.absent", "quality.sheet.not_found", "quality.sheet.segments",
		"quality.sheet.walked", "quality.sheet.missed_households", "quality.missed", "quality.duplicated", "quality.out", "quality.wrong", "quality.seed")}
	shares := tablewriter.Table{Title: w.Text("quality.shares"), Notes: []string{w.Text("quality.shares_about"), joinedText(w, o)},
		Heads: w.Texts("quality.commune", "quality.code")}
	for _, s := range qualityview.ListShares(w, nil) {
		shares.Heads = append(shares.Heads, s.Label+" (%)", w.Text("quality.sheet.count", "what", s.Label), w.Text("quality.sheet.of", "what", s.Label))
	}

	for _, c := range o.Communes {
		var day, note string
		if s := c.Sample; s != nil {
			day, note = w.Date(c.Round.Day), qualityview.Caveat(w, s)
			row := localui.TextCells(c.Title(), c.Code)
			for _, n := range []int{s.Frame.Persons, s.Frame.Households, s.Households, s.Resolved, s.Absent, s.NotFound, s.Segments, s.Walked,
				s.MissedHouseholds, s.Found.Missed, s.Found.Duplicated, s.Found.OutOfScope, s.Found.WrongData} {
				row = append(row, localui.CountCell(n))
			}
			fieldwork.Rows = append(fieldwork.Rows, append(row, localui.TextCells(c.Round.Seed)...))
		}
		rates.Rows = append(rates.Rows, append(localui.TextCells(c.Title(), c.Code, sampleState(w, c).Text, day, note), rateCells(w, c.Sample)...))
		shares.Rows = append(shares.Rows, append(localui.TextCells(c.Title(), c.Code), shareCells(w, c.Completeness)...))
	}
	total := func(n int) string { return w.Text("quality.total", "x", w.Num(n), "y", w.Num(o.Total.Communes)) }
	note := ""
	if o.Total.Sample != nil {
		note = qualityview.Caveat(w, o.Total.Sample)
	}
	rates.Rows = append(rates.Rows, append(localui.TextCells(total(len(o.Total.Covers)), "", "", "", note), rateCells(w, o.Total.Sample)...))
	shares.Rows = append(shares.Rows, append(localui.TextCells(total(o.Total.Joined), ""), shareCells(w, o.Total.Completeness)...))
	return []tablewriter.Table{rates, fieldwork, shares, listsTable(w, o), shortfallTable(w, o)}
}

// shortfallTable has a row for each area that reports unusually few births and deaths.
func shortfallTable(w localui.Localizer, o *quality.Overview) tablewriter.Table {
	t := tablewriter.Table{Title: w.Text("shortfall.sheet"), Heads: w.Texts("quality.commune", "quality.code", "shortfall.area", "quality.sheet.span",
		"shortfall.result", "shortfall.chance", "shortfall.sheet.births", "shortfall.sheet.births_expected", "shortfall.sheet.deaths", "shortfall.sheet.deaths_expected")}
	s := qualityview.NewShortfall(w, o.Shortfall, func(l *qualityview.ShortfallLine, a shortfall.Area) {
		t.Rows = append(t.Rows, append(localui.TextCells(areaCommune(w, o, a), a.Commune, l.Name, l.Months, l.Verdict, l.Chance),
			localui.CountCell(a.Births.Reported), localui.DecimalCell(a.Births.Expected), localui.CountCell(a.Deaths.Reported), localui.DecimalCell(a.Deaths.Expected)))
	})
	t.Notes = append([]string{s.Summary}, w.Texts("shortfall.about", "shortfall.omitted")...)
	return t
}

// listsTable has a row for each comparison with another office's list, and for each commune without one.
func listsTable(w localui.Localizer, o *quality.Overview) tablewriter.Table {
	t := tablewriter.Table{Title: w.Text("quality.lists"), Notes: w.Texts("quality.lists_about", "quality.lists_copy"),
		Heads: w.Texts("quality.commune", "quality.code", "quality.list_event", "quality.list_source", "quality.sheet.span", "quality.list_date", "quality.count")}
	what := w.Text("quality.complete")
	t.Heads = append(t.Heads, what+" (%)", w.Text("quality.sheet.low", "what", what), w.Text("quality.sheet.high", "what", what))
	unknown := localui.TextCells(w.Text("quality.unknown"), "", "")
	for _, c := range o.Communes {
		if len(c.Lists) == 0 {
			t.Rows = append(t.Rows, append(localui.TextCells(c.Title(), c.Code, "", "", "", "", ""), unknown...))
		}
		for _, book := range c.Lists {
			for _, one := range book.Comparisons {
				l, figures := qualityview.NewListLine(w, one), unknown
				if e := one.Estimate; e != nil {
					figures = []tablewriter.Cell{localui.DecimalCell(100 * e.Value), localui.DecimalCell(100 * e.Low), localui.DecimalCell(100 * e.High)}
				}
				t.Rows = append(t.Rows, append(localui.TextCells(listsTitle(w, c, book), c.Code, l.Event, l.Source, l.Span, l.Date, l.Counts), figures...))
			}
		}
	}
	return t
}

func rateCells(w localui.Localizer, s *sample.Summary) (cells []tablewriter.Cell) {
	for _, r := range qualityview.ListRates(w, s) {
		if r.Rate == nil {
			cells = append(cells, localui.TextCells(w.Text("quality.unknown"), "", "")...)
		} else {
			cells = append(cells, localui.DecimalCell(r.Rate.Value), localui.DecimalCell(r.Rate.Low), localui.DecimalCell(r.Rate.High))
		}
	}
	return cells
}

func shareCells(w localui.Localizer, c *completeness.Counts) (cells []tablewriter.Cell) {
	for _, s := range qualityview.ListShares(w, c) {
		if x, ok := s.Percent(); ok {
			cells = append(cells, localui.DecimalCell(x), localui.CountCell(s.Count), localui.CountCell(s.Of))
		} else {
			cells = append(cells, localui.TextCells(w.Text("quality.unknown"), "", "")...)
		}
	}
	return cells
}
