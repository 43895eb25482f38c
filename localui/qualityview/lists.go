package qualityview

import (
	"tramxa/appliance/reporting/completeness"
	"tramxa/localui"
)

// Lists is a register's completeness according to other offices' lists.
type Lists struct {
	Title  string     // the commune; "" at a station
	Newest []ListLine // the newest span of each source and event
	Older  []ListLine
}

// A ListLine is one comparison, formatted.
type ListLine struct {
	Event, Source, Span, Date string
	Value                     string // "93,5%", "0 trong 24" if the register had none of the events, or the text for unknown
	Interval                  string // "" if the value is unknown
	Counts                    string
}

// NewLists formats comparisons, which are in the order of [completeness.Comparisons].
func NewLists(w localui.Localizer, title string, comparisons []completeness.Comparison) Lists {
	out := Lists{Title: title}
	seen := make(map[[2]string]bool)
	for _, c := range comparisons {
		if k := [2]string{c.Source, c.Event}; seen[k] {
			out.Older = append(out.Older, NewListLine(w, c))
		} else {
			seen[k], out.Newest = true, append(out.Newest, NewListLine(w, c))
		}
	}
	return out
}

// NewListLine formats one comparison.
func NewListLine(w localui.Localizer, c completeness.Comparison) ListLine {
	l := ListLine{Event: w.Text("quality.event." + c.Event), Source: w.Text("quality.source." + c.Source), Span: w.Date(c.From) + " – " + w.Date(c.To),
		Date: w.Date(c.Date), Value: w.Text("quality.unknown"),
		Counts: w.Text("quality.list_counts", "both", w.Num(c.Both), "list", w.Num(c.OnlyList), "book", w.Num(c.OnlyBook))}
	if c.Office != "" {
		l.Source += " (" + c.Office + ")"
	}
	if c.Unclear > 0 {
		l.Counts += "; " + w.Text("quality.list_unclear", "n", w.Num(c.Unclear))
	}
	if c.Both == 0 && c.OnlyList > 0 {
		l.Value = w.Text("quality.list_missed", "n", w.Num(c.OnlyList))
	}
	if e := c.Estimate; e != nil {
		l.Value, l.Interval = Percent(w, 100*e.Value), decimal(w, 100*e.Low)+"–"+decimal(w, 100*e.High)
		if completeness.IsSmall(uint32(c.Both), uint32(c.OnlyList)) {
			l.Counts += "; " + w.Text("quality.list_small")
		}
	}
	return l
}
