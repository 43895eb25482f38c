package query_test

import (
	"bytes"
	"cmp"
	"fmt"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"testing"

	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/facts"
	"tramxa/appliance/reporting/query"
)

// A province of benchBooks copies of one commune has 3.6 million persons.
const (
	benchPersons = 5000
	benchBooks   = 720
	wardBooks    = 30
)

// benchQueries pairs questions with SQL that returns the count of each cell. $M is the month, and
// $Y is January of its year.
var benchQueries = []struct{ name, question, sql string }{
	{"ethnicity×sex×age", "rows=ethnicity,age&columns=sex",
		"SELECT count(*) FROM spell WHERE first <= $M AND $M < next GROUP BY ethnicity, sex, least(($M - born) // 60, 17)"},
	{"commune×marital", "rows=commune&columns=marital",
		"SELECT count(*) FROM spell WHERE first <= $M AND $M < next GROUP BY book, marital"},
	{"chairman", "sex=female&age=15-49&daughters=2&rows=commune",
		"SELECT count(*) FROM spell WHERE first <= $M AND $M < next AND sex = 2 AND $M - born BETWEEN 180 AND 599 AND daughters = 2 GROUP BY book"},
	{"household size", "subject=households&rows=household-size",
		"SELECT count(*) FROM (SELECT count(*) AS n FROM spell WHERE first <= $M AND $M < next GROUP BY book, household) GROUP BY least(n, 10)"},
	{"births", "subject=events&event=birth&rows=month&columns=sex",
		fmt.Sprintf("SELECT count(*) FROM event WHERE month BETWEEN $Y AND $M AND kind = %d GROUP BY month, sex", facts.Birth)},
	{"one ethnicity", "ethnicity=2&age=60-&rows=sex",
		"SELECT count(*) FROM spell WHERE first <= $M AND $M < next AND ethnicity = 2 AND $M - born >= 720 GROUP BY sex"},
	{"deaths of men", "subject=events&event=death&sex=male&rows=commune",
		fmt.Sprintf("SELECT count(*) FROM event WHERE month BETWEEN $Y AND $M AND kind = %d AND sex = 1 GROUP BY book", facts.Death)},
}

// BenchmarkDuckDB prints the CPU time of cross-tables beside that of DuckDB on one thread over the same rows,
// and fails if their counts differ. It needs the program duckdb and 3 GB of memory. Run it with -benchtime 1x.
func BenchmarkDuckDB(b *testing.B) {
	if _, err := exec.LookPath("duckdb"); err != nil {
		b.Skip(err)
	}
	b.Run("OneYear", func(b *testing.B) { compareWithDuckDB(b, 1) })
	b.Run("TenYears", func(b *testing.B) { compareWithDuckDB(b, 10) })
}

func compareWithDuckDB(b *testing.B, years int) {
	last := population.MonthPeriod(2025+years, 12)
	book := bookOf(newRegister(b, syntheticEntries(benchPersons, 12*years)), last.Last())
	asked := slices.Compact([]int{2026, last.Year()})
	theirs := runDuckDB(b, book.Facts, asked)
	province, ward := copies(book, benchBooks, last.Last()), copies(book, wardBooks, last.Last())
	for _, year := range asked {
		persons := book.Facts.Residents.Count(population.MonthPeriod(year, 12))
		fmt.Printf("%d years of history, %d spells; in %d, %d persons (ward: %d)\n", years, len(book.Facts.Residents)*benchBooks, year, persons*benchBooks, persons*wardBooks)
		for _, q := range benchQueries {
			question := fmt.Sprint(q.question, "&when=", year)
			first, ms, counts := measure(b, province, question)
			wardFirst, wardMS, _ := measure(b, ward, question)
			fmt.Printf("  %-18s %6.1f ms (first %5.1f), DuckDB %6.1f ms, ratio %.2f; ward %4.1f ms (first %4.1f)\n",
				q.name, ms, first, theirs[0].ms, ms/theirs[0].ms, wardMS, wardFirst)
			if !slices.Equal(counts, theirs[0].counts) {
				b.Errorf("%s: the counts are %v, but DuckDB has %v", question, counts, theirs[0].counts)
			}
			theirs = theirs[1:]
		}
	}
}

// copies returns a province of n communes, each with its own copy of a book's facts.
func copies(book query.Book, n int, today population.Date) query.Source {
	r := query.Region{AtHub: true}
	var file bytes.Buffer
	must(0, facts.Write(&file, book.Facts, journal.Hash{}))
	for i := range n {
		f, _, err := facts.Read(bytes.NewReader(file.Bytes()), int64(file.Len()))
		b, code := book, fmt.Sprintf("%05d", i)
		b.Facts, b.Communes = must(f, err), []string{code}
		r.Books, r.Communes = append(r.Books, b), append(r.Communes, query.Commune{Code: code, Name: code, State: coverage.Open})
	}
	return sourceOf(today, r)
}

const benchRuns = 5

// measure returns the first and the least CPU time of a question in milliseconds, and its sorted counts without zeros.
// The first run builds the columns that no earlier question has used.
func measure(b *testing.B, src query.Source, question string) (first, ms float64, counts []int) {
	used := func() float64 {
		var u syscall.Rusage
		must(0, syscall.Getrusage(syscall.RUSAGE_SELF, &u))
		return float64(u.Utime.Nano()+u.Stime.Nano()) / 1e6
	}
	runtime.GC()
	var table *query.Table
	ms = math.Inf(1)
	for range benchRuns {
		start := used()
		table = ask(b, src, question)
		ms = min(ms, used()-start)
		first = cmp.Or(first, ms)
	}
	for _, row := range table.Rows {
		if row.Counts == nil {
			row.Counts = []query.Count{row.Total}
		}
		for _, n := range row.Counts {
			if n > 0 {
				counts = append(counts, int(n))
			}
		}
	}
	slices.Sort(counts)
	return first, ms, counts
}

type duckResult struct {
	ms     float64
	counts []int
}

// runDuckDB loads benchBooks copies of f into DuckDB's memory, and runs benchQueries for each year.
func runDuckDB(b *testing.B, f *facts.Facts, years []int) (results []duckResult) {
	var spells, events, script bytes.Buffer
	for _, s := range f.Residents {
		daughters := -1
		if s.Flags.Has(facts.ChildrenKnown) && s.Sons+s.Daughters == s.Children {
			daughters = int(s.Daughters)
		}
		fmt.Fprintf(&spells, "%d,%d,%d,%d,%d,%d,%d,%d\n", s.Household, s.From, min(s.To, math.MaxInt16), population.PeriodOf(s.Born.First()), s.Sex, s.Ethnicity, s.Marital, daughters)
	}
	for e := range f.Events.All() {
		fmt.Fprintf(&events, "%d,%d,%d\n", e.Period, e.Kind, e.Sex)
	}
	script.WriteString("SET threads = 1;\n")
	load := func(table, columns string, rows []byte) {
		name := filepath.Join(b.TempDir(), "rows.csv")
		must(0, os.WriteFile(name, rows, 0o600))
		fmt.Fprintf(&script, "CREATE TABLE one (%s); COPY one FROM '%s' (HEADER false); CREATE TABLE %s (book int2, %[1]s);\n", columns, name, table)
		for book := range benchBooks {
			fmt.Fprintf(&script, "INSERT INTO %s SELECT %d, * FROM one;\n", table, book)
		}
		script.WriteString("DROP TABLE one;\n")
	}
	load("spell", "household int4, first int2, next int2, born int2, sex int1, ethnicity int1, marital int1, daughters int1", spells.Bytes())
	load("event", "month int2, kind int1, sex int1", events.Bytes())
	script.WriteString(".timer on\n")
	for _, year := range years {
		months := strings.NewReplacer("$M", fmt.Sprint(year*12+11), "$Y", fmt.Sprint(year*12))
		for _, q := range benchQueries {
			script.WriteString(strings.Repeat(months.Replace(q.sql)+";\n", benchRuns))
		}
	}
	cmd := exec.Command("duckdb", "-batch", "-bail", "-csv", "-noheader")
	cmd.Stdin, cmd.Stderr = &script, os.Stderr
	var runs []duckResult
	var r duckResult
	for line := range strings.Lines(string(must(cmd.Output()))) {
		var n int
		var wall, user, system float64
		if _, err := fmt.Sscanf(line, "Run Time (s): real %f user %f sys %f", &wall, &user, &system); err != nil {
			must(fmt.Sscan(line, &n))
			r.counts = append(r.counts, n)
			continue
		}
		r.ms = 1000 * (user + system)
		slices.Sort(r.counts)
		runs, r = append(runs, r), duckResult{}
	}
	for same := range slices.Chunk(runs, benchRuns) {
		results = append(results, slices.MinFunc(same, func(a, b duckResult) int { return int(1000 * (a.ms - b.ms)) }))
	}
	return results
}
