package communelist

import (
	"context"
	_ "embed"
	"fmt"
	"slices"
	"strings"

	"tramxa/appliance/clock"
	"tramxa/appliance/population"
	"tramxa/replication/docstore"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/paper"
	"tramxa/replication/province/staff"
)

//go:embed changes.txt
var changes string

// A Correction is a commune that differs between the list that a hub adopted and this release's.
type Correction struct {
	Province string       `json:"province"`
	Old      borders.Unit `json:"old"`
	New      borders.Unit `json:"new"`

	// Day is the first day of New; zero if New applies to all dates.
	Day    population.Date `json:"day,omitzero"`
	Source string          `json:"source"`

	dated bool // the hub needs a border change to keep Old before Day
}

// Corrections returns the corrections that the hub has not taken. It omits the communes that a file has
// replaced, and those that the province's own border changes have made something else.
func Corrections(h *hub.Hub) (list []Correction, err error) {
	err = h.View(func(v *fsm.View) error {
		adopted, err := borders.BuiltIn.List(v, docstore.Range{})
		if err != nil {
			return err
		}
		for _, d := range adopted {
			found, err := applicable(h, v, compare(d.Value, Of(d.Key)))
			if err != nil {
				return err
			}
			list = append(list, found...)
		}
		return nil
	})
	return list, err
}

func unitOf(r fsm.UnitRow) borders.Unit {
	return borders.Unit{Code: r.Code, Kind: r.Kind, Name: r.Name}
}

// compare pairs a province's adopted rows with the current ones: by code, or else by kind and name.
// A row without a partner is a merger, which only the province can describe.
func compare(adopted, current []fsm.UnitRow) (list []Correction) {
	for _, old := range adopted {
		i := slices.IndexFunc(current, func(r fsm.UnitRow) bool { return r.Code == old.Code })
		if i < 0 {
			i = slices.IndexFunc(current, func(r fsm.UnitRow) bool {
				return r.Kind == old.Kind && r.Name == old.Name && !slices.Contains(adopted, r)
			})
		}
		if i < 0 || current[i] == old {
			continue
		}
		c := Correction{Province: old.Province, Old: unitOf(old), New: unitOf(current[i]), Source: Source}
		for line := range strings.Lines(changes) {
			if fields := strings.SplitN(strings.TrimSpace(line), " ", 3); fields[0] == c.New.Code {
				c.Day, _ = population.ParseDate(fields[1]) // a test checks the file
				c.Source = fields[2]
			}
		}
		list = append(list, c)
	}
	return list
}

// applicable returns those of one province's corrections that agree with the hub's borders, with their days.
func applicable(h *hub.Hub, v *fsm.View, all []Correction) (list []Correction, err error) {
	if len(all) == 0 {
		return nil, nil
	}
	afterAllChanges := population.Date{Year: 2150, Month: 12, Day: 31}
	land, err := borders.MapOn(h, v, afterAllChanges)
	if err != nil {
		return nil, err
	}
	if land.Province.Code != all[0].Province { // another province's communes have no figures here
		return all, nil
	}
	for _, c := range all {
		old, _ := land.Commune(c.Old.Code)
		current, _ := land.Commune(c.New.Code)
		switch {
		case old.Unit == c.Old && c.Old.Code != c.New.Code:
			if c.Day, err = firstFreeDay(h, v, c.Old.Code); err != nil {
				return nil, err
			}
			c.dated = true
		case old.Unit == c.Old:
			c.dated = !c.Day.IsZero()
		case current.Unit == c.New: // the province, or an interrupted Correct, has entered the change
			if c.Day, err = dayEntered(v, c); err != nil {
				return nil, err
			}
		default:
			continue
		}
		list = append(list, c)
	}
	return list, nil
}

// firstFreeDay returns the first day of this month, or of the month after the code's last paper report if that
// is later. A report must stay within the days of its code, or no sum would count it.
func firstFreeDay(h *hub.Hub, v *fsm.View, code string) (population.Date, error) {
	now := h.Now().In(clock.Country)
	month := population.MonthPeriod(now.Year(), int(now.Month()))
	reports, err := paper.Reports.List(v, docstore.Range{})
	for _, r := range reports {
		if commune, _, _ := paper.CutPart(r.Value.Commune); commune == code {
			month = max(month, r.Value.To.Next())
		}
	}
	return month.First(), err
}

// dayEntered returns the day of the border change that has made the correction c, or else c.Day.
func dayEntered(v *fsm.View, c Correction) (population.Date, error) {
	entered, err := borders.Changes(v)
	for _, change := range entered {
		if change.To == c.New && slices.Contains(change.From, c.Old) {
			return change.Day, err
		}
	}
	return c.Day, err
}

// Correct applies the hub's [Corrections] and returns them. After an error, a second call completes the work.
//
// A change in law becomes a dated renaming, so earlier months keep their figures. A new code becomes a merger of
// the old code into it, which the commune's stations, paper reports and outline follow.
func Correct(ctx context.Context, h *hub.Hub, by staff.Actor) ([]Correction, error) {
	if err := by.MayManage(); err != nil {
		return nil, err
	}
	h.CatchUp(ctx) // the day of a new code depends on the last paper report
	list, err := Corrections(h)
	if err != nil || len(list) == 0 {
		return nil, err
	}
	var rows []fsm.UnitRow
	for _, c := range list {
		r := borders.Request{Kind: borders.Rename, Day: c.Day.String(), From: []string{c.Old.Code}, To: c.New.Code + " " + c.New.Title(), Source: c.Source}
		if c.Old.Code != c.New.Code {
			r.Kind = borders.Merge
			ended := c.row(c.Old)
			ended.To = borders.DayBeforeBuiltIn
			if !c.Day.IsZero() {
				ended.To = c.Day.AddDays(-1).String()
			}
			rows = append(rows, ended)
		}
		rows = append(rows, c.row(c.New))
		if !c.dated {
			continue
		}
		if _, err := borders.Apply(ctx, h, by, r); err != nil {
			return nil, fmt.Errorf("%s: %w", c.Old.Title(), err)
		}
	}
	if err := h.AddUnits(ctx, rows); err != nil {
		return nil, err
	}
	if _, err := h.PublishCommunes(ctx, nil); err != nil {
		return nil, err
	}
	return list, markCorrected(ctx, h, by, list)
}

func (c Correction) row(u borders.Unit) fsm.UnitRow {
	return fsm.UnitRow{Code: u.Code, Kind: u.Kind, Name: u.Name, Province: c.Province}
}

// markCorrected puts the new rows in the adopted lists, which ends the offer.
func markCorrected(ctx context.Context, h *hub.Hub, by staff.Actor, list []Correction) error {
	return by.Change(ctx, h, "units.import", func(v *fsm.View, about *string) (edits []docstore.Edit, err error) {
		*about = fmt.Sprint(len(list))
		adopted, err := borders.BuiltIn.List(v, docstore.Range{})
		for _, d := range adopted {
			for _, c := range list {
				if i := slices.Index(d.Value, c.row(c.Old)); i >= 0 {
					d.Value[i] = c.row(c.New)
				}
			}
			edits = append(edits, borders.BuiltIn.Put(d))
		}
		return edits, err
	})
}
