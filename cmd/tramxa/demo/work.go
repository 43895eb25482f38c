package demo

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"tramxa/appliance/fieldwork/slip"
	"tramxa/appliance/fieldwork/slipentry"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/appliance/reporting/report"
	"tramxa/appliance/reporting/summary"
	"tramxa/appliance/synthetic"
	"tramxa/service/node/station"
)

// officer is the user number of a synthetic commune's population officer.
const officer = 2

// recordMonths records, closes and signs each month from first until last month.
func (d *Demo) recordMonths(ctx context.Context, first population.Period) error {
	for month := first; month <= d.Month; month++ {
		list := append(d.monthCommands(month), []population.Entry{population.PeriodClosed{Period: month}})
		err := d.Station.Registrar().RunSteps(ctx, officer, len(list), func(b registrar.Batch, i int) error {
			r, err := b.Record(registrar.Command{Entries: list[i], ConfirmAll: "demo"})
			if err == nil && r.Status != registrar.StatusRecorded {
				return fmt.Errorf("the rules rejected a generated %s of %s: %v", list[i][0].Kind(), month, r.Findings)
			}
			return err
		})
		if err != nil {
			return err
		}
		if err := signReports(ctx, d.Station, synthetic.Command{Sign: month, Day: month.Next().First()}); err != nil {
			return err
		}
	}
	return nil
}

// signReports signs the month c.Sign, and the quarter and year that end with it.
func signReports(ctx context.Context, n *station.Node, c synthetic.Command) error {
	longer := summary.Ending(c.Sign)[1:]
	for _, m := range longer {
		if err := enterFigures(ctx, n, m); err != nil {
			return err
		}
	}
	err := n.View(ctx, func(book *register.View) (err error) {
		c.Entries, err = c.SignReport(book)
		for _, m := range longer {
			e, failed := synthetic.NextEdition(book, m, c.Day)
			c.Entries, err = append(c.Entries, e), errors.Join(err, failed)
		}
		return err
	})
	if err != nil || len(c.Entries) == 0 {
		return err
	}
	return n.RecordConfirmed(ctx, c.Entries...)
}

// manualFigures holds a synthetic quarter's visits, talks, broadcasts, posters and staff, by their codes
// in the list "figure". All other figures are 0.
var manualFigures = map[population.Code]uint64{1: 10, 2: 2, 3: 45, 6: 6, 7: 120, 9: 4, 19: 1, 20: 1}

// enterFigures records the figures of a quarter or year that the register cannot count.
func enterFigures(ctx context.Context, n *station.Node, m report.Months) error {
	e := population.FiguresGiven{Period: m.To}
	err := n.View(ctx, func(book *register.View) error {
		list, err := report.ManualFigures(book, m)
		for _, f := range list {
			if !f.Known {
				e.Figures = append(e.Figures, population.Figure{What: f.What, Value: manualFigures[f.What]})
			}
		}
		return err
	})
	if err != nil || len(e.Figures) == 0 {
		return err
	}
	return n.RecordConfirmed(ctx, population.Normalize(e))
}

// setPasswords gives the demo's password to the users other than the head, who has it already.
func setPasswords(ctx context.Context, n *station.Node) error {
	var users []*population.User
	err := n.View(ctx, func(book *register.View) error { users = book.Users(); return book.Err() })
	for _, u := range users {
		if err == nil && u.Login != Login {
			err = n.Auth.SetPassword(ctx, u.Number, u.Login, Password)
		}
	}
	return err
}

// birthsTable is the number of a slip's table of births.
const birthsTable = 1

// slipBirths counts the births on this month's slips.
type slipBirths struct{ approved, all int }

// handInSlips submits this month's slip of each area, and approves all but the first.
func handInSlips(ctx context.Context, n *station.Node) (births slipBirths, _ error) {
	a, err := n.Approver()
	if err != nil {
		return births, err
	}
	var slips []slip.Slip
	err = n.View(ctx, func(book *register.View) error {
		for i, area := range book.Areas() {
			slips = append(slips, newSlip(slipentry.Book{V: book, Today: a.Today()}, area.ID, i%4 == 0))
		}
		return book.Err()
	})
	if err != nil {
		return births, err
	}
	for i, s := range slips {
		for _, row := range s.Rows {
			if _, err := a.Slips.Put(s.Key, officer, row); err != nil {
				return births, err
			}
		}
		if _, err = a.Slips.SetState(s.Key, officer, slip.HandedIn, ""); err == nil && i > 0 {
			_, err = a.Approve(ctx, officer, s.Key, "demo")
			births.approved += s.NumRows(birthsTable)
		}
		births.all += s.NumRows(birthsTable)
		if err != nil {
			return births, err
		}
	}
	return births, nil
}

// newSlip returns an area's slip with two health checks of elderly persons and, if birth is set, a birth.
// The rows are dated today, because the generator's month has no events yet on its first day.
func newSlip(b slipentry.Book, area population.ID, birth bool) slip.Slip {
	const elderly = 11 // table
	s := slip.Slip{Key: slip.Key{Area: area, Month: population.PeriodOf(b.Today)}}
	age := func(p *population.Person) int { return int(b.Today.Year) - int(p.Born.Year) }
	for _, h := range b.V.HouseholdsOf(area) {
		add := func(table int, p *population.Person, values map[string][]string) {
			values[slipentry.ColHome] = []string{h.ID.String()}
			values[slipentry.ColPerson] = []string{p.ID.String()}
			values["place"] = []string{"1"}
			s.Rows = append(s.Rows, b.Resolve(s.Key, slip.Row{Ref: fmt.Sprint("demo-row-", len(s.Rows)), Table: table, Values: values}))
		}
		var wife *population.Person
		children, infant := 0, false
		for _, id := range b.V.Members(h.ID) {
			switch p := b.V.Person(id); {
			case p == nil: // the view has the error
			case age(p) > 65 && s.NumRows(elderly) < 2:
				add(elderly, p, map[string][]string{"date": {b.Today.Vi()}})
			case p.Relation == population.RelSpouse && p.Sex == population.Female && age(p) > 20 && age(p) < 40:
				wife = p
			case p.Relation == population.RelChild:
				children++
				infant = infant || age(p) < 3
			}
		}
		if birth && wife != nil && !infant && s.NumRows(birthsTable) == 0 {
			add(birthsTable, wife, map[string][]string{
				"child.name":      {wife.Name[:strings.LastIndex(wife.Name, " ")+1] + "Nhiên"},
				"child.sex":       {"female"},
				"child.born":      {b.Today.Vi()},
				"child.ethnicity": {strconv.Itoa(int(wife.Ethnicity))},
				"order":           {strconv.Itoa(children + 1)},
			})
		}
	}
	return s
}
