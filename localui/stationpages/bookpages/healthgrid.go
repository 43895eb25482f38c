package bookpages

import (
	"cmp"
	"slices"
	"strconv"

	"tramxa/appliance/codelist"
	"tramxa/appliance/population"
	"tramxa/appliance/register/timeline"
	"tramxa/localui"
)

// bookYears is the number of years that a paper book covers, for example 2026–2030.
const bookYears = 5

// firstYear returns the first year of the paper book that covers year.
func firstYear(year int) int { return (year-1)/bookYears*bookYears + 1 }

type gridYear struct {
	Year   int
	Months [12]gridCell
}

// gridCell is one month in a couple's family planning table. The zero value means unknown.
type gridCell struct{ Code, Class string }

// Cells of the family planning table for no method, pregnancy, birth and a pregnancy that ended otherwise.
var (
	cellNone     = gridCell{"0", "none"}
	cellPregnant = gridCell{"T", "pregnant"}
	cellBirth    = gridCell{"S", "birth"}
	cellEnded    = gridCell{"H", "ended"}
)

// grid draws a person's timeline month by month.
type grid struct {
	r     *timeline.Reader
	p     *population.Person
	own   timeline.Timeline
	today population.Date
}

// cell returns a person's family planning state at the end of a month, in the notation of the paper book.
func (g grid) cell(month population.Period) gridCell {
	day := month.Last()
	switch now := population.PeriodOf(g.today); {
	case month > now:
		return gridCell{}
	case month == now:
		day = g.today
	}
	for _, ended := range g.own.Pregnancies {
		switch {
		case population.PeriodOf(ended.To) != month || ended.End == timeline.Switched:
		case ended.End == timeline.ByBirth || ended.Outcome == timeline.BornElsewhere:
			return cellBirth
		default:
			return cellEnded
		}
	}
	switch s := g.r.StatusOn(g.p, day); {
	case s.Pregnancy != nil:
		return cellPregnant
	case s.Method != nil:
		return gridCell{strconv.Itoa(int(s.Method.Method)), "method"}
	case slices.ContainsFunc(g.own.Spells, func(s timeline.MethodUse) bool { return day.Before(cmp.Or(s.From, s.To)) != population.Yes }):
		return cellNone
	}
	return gridCell{}
}

// years returns the family planning table's rows for the five years that start with the given one.
func (g grid) years(first int) (out []gridYear) {
	for y := first; y < first+bookYears; y++ {
		line := gridYear{Year: y}
		for i := range line.Months {
			line.Months[i] = g.cell(population.MonthPeriod(y, i+1))
		}
		out = append(out, line)
	}
	return out
}

func legend(w localui.Localizer, today population.Date) (out []localui.OptionView) {
	add := func(c gridCell, key string) { out = append(out, localui.OptionView{Value: c.Code, Label: w.Text(key)}) }
	add(cellNone, "two.none")
	for _, it := range codelist.Items(codelist.Contraception, today) {
		out = append(out, localui.OptionView{Value: strconv.Itoa(int(it.Code)), Label: w.Code(string(codelist.Contraception), it.Code)})
	}
	add(cellPregnant, "two.pregnant")
	add(cellBirth, "two.birth")
	add(cellEnded, "two.ended")
	return out
}
