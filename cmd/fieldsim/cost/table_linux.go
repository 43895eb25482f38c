package cost

import (
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"
	"text/tabwriter"
)

// writeTable writes the results of all runs, and then the speed targets. The kind of a result has up to two words:
// "page" or "start" for the target that it counts in, and last its key in floor.
func writeTable(out io.Writer, runs []*run, floor map[string]float64) error {
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', tabwriter.AlignRight)
	line := func(name, first string, cells func(i int, r *run) string) {
		fmt.Fprintf(w, "%-46s\t%s\t", name, first)
		for i, r := range runs {
			fmt.Fprint(w, cells(i+1, r), "\t")
		}
		fmt.Fprintln(w)
	}
	fmt.Fprintln(w)
	line("step", "n\tSQLite ms", func(i int, _ *run) string { return fmt.Sprintf("%d: CPU ms\tpeak MB\twritten kB", i) })
	for j, x := range runs[0].results {
		line(x.name, fmt.Sprintf("%d\t%s", x.n, number(floor[strings.TrimPrefix(x.kind, "page ")])), func(_ int, r *run) string {
			return number(r.results[j].cpu) + "\t" + number(r.results[j].peak) + "\t" + number(r.results[j].written)
		})
	}
	fmt.Fprintln(w)
	line("CPU time", "target", func(i int, _ *run) string { return strconv.Itoa(i) })
	target := func(name, limit string, value func(*run) float64) {
		if (runs[0].OnlyImport || runs[0].OnlyRound || runs[0].OnlyBackup) && !(value(runs[0]) > 0) {
			return
		}
		line(name, limit, func(_ int, r *run) string { return number(value(r)) })
	}
	relative := func(name, limit, step string) {
		target(name+" ÷ that of 1", limit, func(r *run) float64 { return r.cpu(step) / runs[0].cpu(step) })
	}
	target("slowest page ÷ household page", "≤ 8", func(r *run) float64 { return r.slowestPage().cpu / r.cpu(householdPage) })
	relative("start and first home page", "≤ 0.033", "start")
	relative("slip row", "≤ 0.167", "slip row")
	target("slip rows 38–40 ÷ rows 1–3", "≤ 1.5", func(r *run) float64 { return r.cpu("slip rows 38–40") / r.cpu("slip rows 1–3") })
	relative("approving 15 rows", "≤ 0.167", "submit and approve 15 rows")
	target("import ÷ SQLite", "≤ 6", func(r *run) float64 { return r.cpu("import CSV") / floor["import"] })
	target("import page until idle ÷ SQLite", "", func(r *run) float64 { return r.cpu("upload") / floor["import"] })
	relative("import page until idle", "≤ 0.5", "upload")
	relative("a decision", "≤ 0.1", "a decision in the review")
	relative("undo until idle", "≤ 0.5", "undo")
	target("export XLSX ÷ SQLite", "≤ 3", func(r *run) float64 { return r.cpu("export XLSX") / floor["export"] })
	relative("second daily backup", "≤ 0.1", "second daily backup")
	if runs[0].OnlyBackup {
		for _, step := range []string{firstBackup, laterBackup} {
			target(step+" ÷ SQLite", "", func(r *run) float64 { return r.cpu(step) / floor["backup"] })
			relative(step, "", step)
		}
	}
	target("peak memory of all steps, MB", "≤ 220", (*run).peak)
	fmt.Fprintln(w)
	for i, r := range runs {
		if !r.OnlyImport {
			fmt.Fprintf(w, "slowest page of %d: %s\n", i+1, r.slowestPage().name)
		}
	}
	return w.Flush()
}

// cpu returns the sum of the CPU times of the steps with the given name or kind.
func (r *run) cpu(step string) (ms float64) {
	for _, x := range r.results {
		if x.name == step || x.kind == step {
			ms += x.cpu
		}
	}
	return ms
}

func (r *run) peak() (mb float64) {
	for _, x := range r.results {
		mb = max(mb, x.peak)
	}
	return mb
}

func (r *run) slowestPage() (slowest result) {
	for _, x := range r.results {
		if slices.Contains(strings.Fields(x.kind), "page") && x.cpu > slowest.cpu {
			slowest = x
		}
	}
	return slowest
}

// number formats x with at least three significant digits. A value that was not measured is a dash.
func number(x float64) string {
	if !(x > 0) || math.IsInf(x, 0) {
		return "-"
	}
	return strconv.FormatFloat(x, 'f', min(3, max(0, 2-int(math.Floor(math.Log10(x))))), 64)
}
