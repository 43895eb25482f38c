package opendata

import (
	"bytes"
	"fmt"
	"slices"
	"strconv"

	"tramxa/appliance/lib/tablewriter"
	"tramxa/appliance/reporting/disclosure"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
)

// The labels along each axis of the published tables, the total first.
var (
	sexes = []string{"all", "male", "female", "unknown"}
	flows = []string{"", "births", "deaths", "arrivals", "departures"}
	ages  = ageLabels()
)

// ageGroups counts the age groups: 16 of five years, one for 80 and over, and one for unknown age.
const ageGroups = 18

func ageLabels() []string {
	list := []string{"all"}
	for from := 0; from < 80; from += 5 {
		list = append(list, fmt.Sprintf("Y%d-%d", from, from+4)) // a spreadsheet reads 5-9 as a date
	}
	return append(list, "Y80+", "unknown")
}

// A unit is the commune or province that a row of the CSV file describes.
type unit struct {
	code, name string
	complete   bool
}

// commune holds a commune's counts for one year, by sex in the order of sexes.
type commune struct {
	unit
	stock                         [ageGroups][3]int
	flows                         [4][3]int
	households, married, divorced int
}

// A measure is a table of one statistic, such as population, with the CSV labels for its last axis.
type measure struct {
	*disclosure.Table
	label func(int) (measure, age string)
}

// measures returns the tables of a year, with their cells suppressed.
func measures(y provinceYear) []measure {
	units := 1 + len(y.communes)
	stock, flow := disclosure.NewTable(units, len(sexes), len(ages)), disclosure.NewTable(units, len(sexes), len(flows))
	flow.SetBalance([]int{0, 1, -1, 1, -1})
	all := []measure{
		{stock, func(i int) (string, string) { return "population", ages[i] }},
		{flow, func(i int) (string, string) { return flows[i], "all" }},
	}
	for _, name := range []string{"households", "married", "divorced"} {
		all = append(all, measure{disclosure.NewTable(units), func(int) (string, string) { return name, "all" }})
	}
	for u, c := range y.communes {
		for sex := range 3 {
			for i, n := range c.stock {
				stock.Add(disclosure.Cell{u + 1, sex + 1, i + 1}, n[sex])
			}
			for i, n := range c.flows {
				flow.Add(disclosure.Cell{u + 1, sex + 1, i + 1}, n[sex])
			}
		}
		for i, n := range []int{c.households, c.married, c.divorced} {
			all[2+i].Add(disclosure.Cell{u + 1}, n)
		}
	}
	if !disclosure.Small(stock.Count(disclosure.Cell{})) { // December's edition shows it
		stock.SetKnown(disclosure.Cell{})
	}
	for row := range units {
		if slices.Contains(y.withheld, y.codeOf(row)) {
			stock.HideRow(row)
		}
	}
	stock.HideUnknownSex()
	stock.Suppress()
	flow.HideUnknownSex()
	flow.HideEvents(func(row, sex int) bool {
		return stock.Hidden(disclosure.Cell{row, sex}) || y.hiddenTotals[disclosure.Key{Place: y.codeOf(row), Sex: sex}]
	})
	y.editions.Restrict(flow, y.months, 0)
	for _, m := range all[1:] {
		m.Suppress()
	}
	return all
}

// A file is one period's open data as CSV, with the number of its cells and of the suppressed ones.
type file struct {
	csv           []byte
	cells, hidden int
}

var header = []string{"year", "level", "unit_code", "unit_name", "complete", "measure", "sex", "age", "value", "status"}

const statusColumn = 9

// A value is one cell of a file.
type value struct {
	count  int
	hidden bool
}

func (v value) text() (count, status string) {
	if v.hidden {
		return "", "hidden"
	}
	return strconv.Itoa(v.count), "exact"
}

func unknown(sex, age string) bool { return sex == "unknown" || age == "unknown" }

// write builds the CSV file for one or more communes. It omits zero counts of unknown sex or age.
func write(province unit, y provinceYear) (f file, err error) {
	rows := [][]string{header}
	for _, m := range measures(y) {
		for p := range m.Cells() {
			u, level := province, "province"
			if p[0] > 0 {
				u, level = y.communes[p[0]-1].unit, "commune"
			}
			what, age := m.label(p[2])
			count, status := value{m.Count(p), m.Hidden(p)}.text()
			if m.Hidden(p) {
				f.hidden++
			}
			if count != "0" || !unknown(sexes[p[1]], age) {
				rows = append(rows, []string{y.months.String(), level, u.code, u.name, strconv.FormatBool(u.complete), what, sexes[p[1]], age, count, status})
			}
		}
	}
	f.cells = len(rows) - 1
	f.csv, err = asCSV(rows)
	return f, err
}

// periodHeader names the columns of a month's or quarter's file.
var periodHeader = []string{"period", "level", "unit_code", "unit_name", "complete", "measure", "value", "status"}

// writePeriod builds the CSV file of a month or quarter from the province's totals.
func writePeriod(province unit, m report.Months, s *indicator.Sum, shown bool) (f file, err error) {
	rows := [][]string{periodHeader}
	for i, n := range periodCounts(s) {
		v := value{n, i < 2 && !shown}
		if f.cells++; v.hidden {
			f.hidden++
		} else if disclosure.Small(n) {
			return f, errSmall
		}
		count, status := v.text()
		rows = append(rows, []string{m.String(), "province", province.code, province.name, strconv.FormatBool(province.complete), periodMeasures[i], count, status})
	}
	f.csv, err = asCSV(rows)
	return f, err
}

var periodMeasures = [...]string{"births", "deaths", "population"}

func periodCounts(s *indicator.Sum) [len(periodMeasures)]int {
	persons, _ := indicator.ByCode("population")
	return [...]int{int(s.Events[indicator.Births]), int(s.Events[indicator.Deaths]), persons.Of(s).Count}
}

func asCSV(rows [][]string) ([]byte, error) {
	var b bytes.Buffer
	out, err := tablewriter.New("csv", &b, "")
	if err != nil {
		return nil, err
	}
	for _, row := range rows {
		if err := out.Row(row...); err != nil {
			return nil, err
		}
	}
	err = out.Close()
	return b.Bytes(), err
}
