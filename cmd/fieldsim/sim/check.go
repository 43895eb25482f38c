package sim

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"slices"
	"strconv"
	"time"

	"tramxa/cmd/fieldsim/sim/model"
)

// checkAll checks a province that has been healed.
func (w *world) checkAll() {
	for _, c := range w.stations {
		if problem := c.compareBook(); problem != "" {
			violate(ruleSaved, "%s", problem)
		}
		c.checkReports()
		(&turn{commune: c}).ask()
	}
	w.checkQuestions()
	w.checkLevels()
}

// compareBook returns the first difference between the station's export and the model, or "".
func (c *commune) compareBook() string {
	table := must(csv.NewReader(bytes.NewReader(c.command("GET /v1/export?as=lan&format=csv", nil))).ReadAll())
	name, insurance := slices.Index(table[0], "Họ và tên"), slices.Index(table[0], "Số thẻ BHYT")
	rows := make(map[string][][]string)
	for _, row := range table[1:] {
		if rows[row[name]] = append(rows[row[name]], row); c.w.model.Named(row[name]) == nil {
			return fmt.Sprintf("%s: got %s, want only persons who were entered", c, row[name])
		}
	}
	for _, p := range c.w.model.Persons {
		switch got, want := rows[p.Name], c.Record(p); {
		case len(got) != want.Count:
			return fmt.Sprintf("%s: got %d records of %s, want %d", c, len(got), p.Name, want.Count)
		case want.Count != 1 || want.Doubled:
		case got[0][0] != strconv.Itoa(c.AreaOf(want.Home)):
			return fmt.Sprintf("%s: got %s in area %s, want %d", c, p.Name, got[0][0], c.AreaOf(want.Home))
		case want.Insurance != "" && got[0][insurance] != want.Insurance:
			return fmt.Sprintf("%s: got the insurance number %q for %s, want %s", c, got[0][insurance], p.Name, want.Insurance)
		}
	}
	return ""
}

// A report has the figures of a report's JSON.
type report struct {
	Rows []struct {
		Code  string
		Value int
	}
	Balance []struct {
		Term  string
		Total int
	}
}

func (r report) String() string { return fmt.Sprint(r.Rows, r.Balance) }

func reportRoute(month time.Time) string {
	return "GET /v1/report?format=json&period=" + month.Format("2006-01")
}

func (c *commune) report(month time.Time) report {
	return decode[report](c.command(reportRoute(month), nil))
}

func (c *commune) checkTally(month time.Time) {
	r, got := c.report(month), make(map[string]int)
	for _, term := range r.Balance {
		got[term.Term] = term.Total
	}
	want := c.Tally(month)
	if merged := want["end"] - got["end"]; 0 < merged && merged <= c.EarlyMerges(month) {
		want["end"] -= merged
	}
	for term, n := range want {
		if total, ok := got[term]; !ok || total != n {
			violate(ruleTally, "%s, %s: got %v, want %v", c, month.Format("2006-01"), r.Balance, want)
		}
	}
}

func (w *world) months() (list []time.Time) {
	for month := opened; !month.After(w.today); month = month.AddDate(0, 1, 0) {
		list = append(list, month)
	}
	return list
}

// checkReports checks each month's report, and that the hub computes the same from its replica.
func (c *commune) checkReports() {
	for _, e := range c.Live() {
		if e.Kind != model.Sign {
			continue
		}
		if got := c.report(e.Month).String(); got != e.Value {
			violate(ruleSigned, "%s, %s: got %s, want %s", c, e.Month.Format("2006-01"), got, e.Value)
		}
	}
	for _, month := range c.w.months() {
		if !month.Before(c.FirstOpen()) {
			c.checkTally(month)
		}
		c.w.await(ruleLevels, func() string {
			return differ(fmt.Sprint(c, " at the hub"), month, decode[report](c.w.atHub(fmt.Sprint(reportRoute(month), "&station=", c.number), nil)).String(), c.report(month).String())
		})
	}
}

func differ(where string, month time.Time, got, want string) string {
	if got == want {
		return ""
	}
	return fmt.Sprintf("%s, %s: got %s, want %s", where, month.Format("2006-01"), got, want)
}

// checkQuestions checks that a station asks about each person whom the books count wrongly.
func (w *world) checkQuestions() {
	var open []*model.Person
	for _, p := range w.model.Persons {
		if i := slices.IndexFunc(w.stations, func(c *commune) bool { return unmerged(c.Record(p)) }); i >= 0 {
			w.stations[i].awaitPair(w.stations[i].as(head), p)
		} else if w.model.Miscounted(p) != "" {
			open = append(open, p)
		}
	}
	w.await(ruleOnce, func() string {
		if len(open) > 0 {
			w.notify()
		}
		for _, c := range w.stations {
			if len(open) > 0 {
				c.sync()
				for _, q := range c.questions(c.as(head)) {
					open = slices.DeleteFunc(open, func(p *model.Person) bool { return p == q.person })
				}
			}
		}
		if len(open) == 0 {
			return ""
		}
		return fmt.Sprintf("%s %s: got no question at any station, want one", open[0].Name, w.model.Miscounted(open[0]))
	})
}

// checkLevels compares the sums of district, hub and nation with the stations' reports, in the months that
// all of a level's stations have signed.
func (w *world) checkLevels() {
	type level struct {
		name     string
		stations []*commune
		report   func(route string) []byte
	}
	levels := []level{
		{"the hub", w.stations, func(route string) []byte { return w.atHub(route, nil) }},
		{"the district", w.stations[1:], func(route string) []byte { return w.atDistrict(route, nil) }},
	}
	if w.nation != nil {
		levels = append(levels, level{"the nation", w.stations, w.atNation})
	}
	for _, l := range levels {
		for _, month := range w.months() {
			if slices.ContainsFunc(l.stations, func(c *commune) bool { return !month.Before(c.FirstOpen()) }) {
				break
			}
			want := make(map[string]int)
			for _, c := range l.stations {
				c.report(month).addTo(want)
			}
			w.await(ruleLevels, func() string {
				got := make(map[string]int)
				decode[report](l.report(reportRoute(month))).addTo(got)
				problem := differ(l.name, month, fmt.Sprint(got), fmt.Sprint(want))
				for _, c := range l.stations {
					if problem != "" {
						c.sync()
					}
				}
				return problem
			})
		}
	}
}

func (r report) addTo(sum map[string]int) {
	for _, row := range r.Rows {
		sum[row.Code] += row.Value
	}
	for _, term := range r.Balance {
		sum[term.Term] += term.Total
	}
}
