package opendata

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"slices"
	"strconv"

	"tramxa/appliance/lib/tablewriter"
	"tramxa/appliance/reporting/disclosure"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
)

// The labels of the published cells.
var (
	sexes = []string{"all", "male", "female", "unknown"}
	flows = []string{"births", "deaths", "arrivals", "departures"}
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

// A unit is the place that a row of the CSV file describes.
type unit struct {
	level, code, name string
	complete          bool // its books have closed all months
	covered           bool // closed books, carried totals and paper together have all months
}

// coveredIf returns u for a row, which is not covered unless ok is set.
func (u unit) coveredIf(ok bool) unit {
	u.covered = u.covered && ok
	return u
}

// counts holds a place's counts for one year, by sex in the order of sexes.
type counts struct {
	stock  [ageGroups][3]int
	flows  [4][3]int
	others [len(otherMeasures)]int

	communes int
	gaps     map[string]gap // by measure
}

var otherMeasures = [...]string{"households", "married", "divorced"}

func (c *counts) add(o counts) {
	c.communes += o.communes
	for measure, g := range o.gaps {
		c.addGap(measure, g)
	}
	for sex := range 3 {
		for i := range c.stock {
			c.stock[i][sex] += o.stock[i][sex]
		}
		for i := range c.flows {
			c.flows[i][sex] += o.flows[i][sex]
		}
	}
	for i, n := range o.others {
		c.others[i] += n
	}
}

type commune struct {
	unit
	counts
}

// A cell is one count of a year's file.
type cell struct {
	measure, sex, age string
	n                 int
}

func (c cell) isTotal() bool { return c.sex == "all" && c.age == "all" }

// tables returns the cells of the population, of the flows, and of each of the otherMeasures.
func (c *counts) tables() [][]cell {
	var stock, flow []cell
	for i, sex := range sexes {
		of := func(n [3]int) int { return [...]int{n[0] + n[1] + n[2], n[0], n[1], n[2]}[i] }
		all := len(stock)
		stock = append(stock, cell{"population", sex, "all", 0})
		for group, n := range c.stock {
			stock[all].n += of(n)
			stock = append(stock, cell{"population", sex, ages[1+group], of(n)})
		}
		for term, n := range c.flows {
			flow = append(flow, cell{flows[term], sex, "all", of(n)})
		}
	}
	tables := [][]cell{stock, flow}
	for i, n := range c.others {
		tables = append(tables, []cell{{otherMeasures[i], "all", "all", n}})
	}
	return tables
}

// missing is the status of a count that the registers do not give.
const missing disclosure.Status = "missing"

// columnsOf returns the columns "value" and "status".
func columnsOf(c disclosure.Count) []string {
	if c.Status == disclosure.Hidden || c.Status == missing {
		return []string{"", string(c.Status)}
	}
	return []string{strconv.Itoa(c.N), string(c.Status)}
}

// row returns the row of a count of u in the period m, with the given labels.
func (u unit) row(m report.Months, c disclosure.Count, labels ...string) []string {
	place := []string{m.String(), u.level, u.code, u.name, strconv.FormatBool(u.complete)}
	return slices.Concat(place, labels, columnsOf(c), []string{strconv.FormatBool(u.covered)})
}

var header = []string{"year", "level", "unit_code", "unit_name", "complete", "measure", "sex", "age", "value", "status", "covered"}

// rows returns the rows of some cells of from, which are missing unless known is set. It omits zero counts of unknown sex or age.
func (u unit) rows(year report.Months, from *counts, cells []cell, known bool) (rows [][]string) {
	level := disclosure.Province
	if u.level == "commune" {
		level = disclosure.Commune
	}
	for _, c := range cells {
		count := disclosure.Public.Count(c.n)
		undivided := !c.isTotal() && from.gaps[c.measure].undivided
		switch {
		case c.n == 0 && (c.sex == "unknown" || c.age == "unknown"):
			continue
		case !known, !from.knows(c.measure), undivided && c.n == 0:
			count.Status = missing
		case c.isTotal():
			count = disclosure.Public.Total(c.measure, level, c.n)
		}
		rows = append(rows, u.coveredIf(from.covers(c.measure) && !undivided).row(year, count, c.measure, c.sex, c.age))
	}
	return rows
}

// yearRows returns the rows of a year's file, table by table.
func yearRows(province unit, p provincePeriod) [][]string {
	var tables [2 + len(otherMeasures)][][]string
	for _, c := range append([]commune{{province, p.sum}}, p.communes...) {
		for i, cells := range c.tables() {
			tables[i] = append(tables[i], c.rows(p.months, &c.counts, cells, true)...)
		}
	}
	return append([][]string{header}, slices.Concat(tables[:]...)...)
}

// periodHeader names the columns of a month's or quarter's file.
var periodHeader = []string{"period", "level", "unit_code", "unit_name", "complete", "measure", "value", "status", "covered"}

var periodMeasures = []string{"births", "deaths", "population"}

// periodRows returns the rows of a month's or quarter's file: the province's totals, and a missing count of
// each for the late communes.
func periodRows(province unit, p provincePeriod) [][]string {
	rows := [][]string{periodHeader}
	for _, measure := range periodMeasures {
		i, _ := indicator.ByCode(measure)
		count := disclosure.Count{Status: missing}
		switch books := i.Of(p.total); {
		case hasLine(p.report, measure):
			if p.sum.knows(measure) {
				count = disclosure.Public.Total(measure, disclosure.Province, p.sum.total(measure))
			}
		case books.Known && p.cover.States.Paper == 0: // with paper, the books' count would pass for the province's
			if p.cover.Edition != nil {
				books.Count = p.report.Line(report.TotalLines[measure]).Total
			}
			count = disclosure.Public.Total(measure, disclosure.Province, books.Count)
		}
		rows = append(rows, province.coveredIf(p.sum.covers(measure)).row(p.months, count, measure))
	}
	for _, c := range p.late {
		for _, measure := range periodMeasures {
			rows = append(rows, unit{level: "commune", code: c.Code, name: c.Name}.row(p.months, disclosure.Count{Status: missing}, measure))
		}
	}
	return rows
}

// encode returns the CSV file of rows, which start with the header, and describes it in e.
func (e *Edition) encode(rows [][]string) ([]byte, error) {
	status := slices.Index(rows[0], "status")
	for _, row := range rows[1:] {
		e.Cells++
		if row[status] == string(disclosure.Hidden) {
			e.Hidden++
		}
	}
	csv, err := asCSV(rows)
	e.Rounded, e.HasCovered, e.SHA256 = true, true, fmt.Sprintf("%x", sha256.Sum256(csv))
	return csv, err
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
