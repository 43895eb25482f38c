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

// bookYears is for how many years a book is made: 2026–2030.
const bookYears = 5

// firstYear is the first year of the book that a year is in.
func firstYear(year int) int { return (year-1)/bookYears*bookYears + 1 }

// gridYear is a line of the grid of mục II.
type gridYear struct {
	Year   int
	Months [12]gridCell
}

// gridCell is what the book says of a month: the code of the method, or a letter. An
// empty one says that the book does not know.
type gridCell struct{ Code, Class string }

// The letters of the grid, beside the codes of methods; 0 is no method.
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

// cell returns the state at the end of a month, as the paper book has it.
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
	switch s := g.r.On(g.p, day); {
	case s.Pregnancy != nil:
		return cellPregnant
	case s.Method != nil:
		return gridCell{strconv.Itoa(int(s.Method.Method)), "method"}
	case slices.ContainsFunc(g.own.Spells, func(s timeline.Spell) bool { return day.Before(cmp.Or(s.From, s.To)) != population.Yes }):
		return cellNone
	}
	return gridCell{}
}

// years returns the lines of the book that begins with a year.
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

// legend says what the codes of the grid mean.
func legend(w localui.Words, today population.Date) (out []localui.OptionView) {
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
