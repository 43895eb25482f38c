package qualityview

import (
	"fmt"
	"net/url"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/shortfall"
	"tramxa/localui"
)

// maxFlagged is the number of flagged areas that a page shows before the user asks for more.
const maxFlagged = 10

var verdictKeys = map[shortfall.Verdict]string{
	shortfall.Low: "shortfall.verdict.low", shortfall.Unknown: "shortfall.verdict.unknown", shortfall.NoSign: "shortfall.verdict.no_sign",
}

// Shortfall is the data of the template "quality-shortfall".
type Shortfall struct {
	Summary       string
	Flagged, More []ShortfallLine
	Omitted       bool // the page lists only some of the areas
}

// A ShortfallLine is a table row about one area.
type ShortfallLine struct {
	Name, Months, Births, Deaths, Chance, Verdict string
	Low                                           bool
	RoundURL                                      string // of the editor of a round for the area, or ""
	BirthsURL, DeathsURL                          string // of the persons whose events were reported, or ""
}

// NewShortfall formats a ranking. It passes each line to finish, which may set its URLs or change its Name.
func NewShortfall(w localui.Localizer, r shortfall.Ranking, finish func(*ShortfallLine, shortfall.Area)) Shortfall {
	low, unknown, noSign := r.Verdicts[shortfall.Low], r.Verdicts[shortfall.Unknown], r.Verdicts[shortfall.NoSign]
	s := Shortfall{Summary: w.Text("shortfall.no_data"), Omitted: len(r.Areas) < low+unknown+noSign}
	if low+noSign > 0 {
		s.Summary = w.Text("shortfall.summary", "low", w.Num(low), "unknown", w.Num(unknown), "rest", w.Num(noSign))
	}
	for i, a := range r.Areas {
		l := shortfallLine(w, a)
		finish(&l, a)
		if l.Low && i < maxFlagged {
			s.Flagged = append(s.Flagged, l)
		} else {
			s.More = append(s.More, l)
		}
	}
	return s
}

func shortfallLine(w localui.Localizer, a shortfall.Area) ShortfallLine {
	unknown := w.Text("quality.unknown")
	l := ShortfallLine{Name: w.AreaName(&population.Area{Number: a.Number, Hamlet: a.Hamlet}), Births: unknown, Deaths: unknown, Chance: unknown,
		Verdict: w.Text(verdictKeys[a.Verdict]), Low: a.Verdict == shortfall.Low}
	if a.Months > 0 {
		count := func(c shortfall.Count) string { return w.Num(c.Reported) + " / " + decimal(w, c.Expected) }
		l.Months, l.Births, l.Deaths = w.Text("shortfall.months", "n", a.Months, "to", a.Through.Vi()), count(a.Births), count(a.Deaths)
	}
	if a.Tested() {
		l.Chance = Percent(w, 100*a.Chance)
	}
	return l
}

// RoundDraft returns the fields of the rounds' editor for asking an area's households about unrecorded events.
func RoundDraft(w localui.Localizer, a shortfall.Area) url.Values {
	who := url.Values{"subject": {"households"}, "area": {fmt.Sprint(a.Number)}}
	if a.Number == 0 { // imported from a list that names only hamlets
		who.Set("hamlet", a.Hamlet)
	}
	since := (a.Through - 11).Vi()
	return url.Values{
		"ten":    {w.Text("shortfall.round.title", "area", shortfallLine(w, a).Name)},
		"ai":     {who.Encode()},
		"cau":    {w.Text("shortfall.round.births", "from", since), w.Text("shortfall.round.deaths", "from", since), w.Text("shortfall.round.who")},
		"loai":   {"integer", "integer", "text"},
		"bo-qua": {"3"},
	}
}
