package cost

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"text/tabwriter"
)

// A yearStep is a part of the measurement of kept books.
type yearStep struct {
	name     string
	do       func(*run)
	yearOne  bool // it also runs on the book of one year
	together bool // all stations run it at once, because it mostly waits or has no limit on its time
}

// yearSteps are in the order in which they run. The morning is last, because it moves the clock.
var yearSteps = []yearStep{
	{"open", (*run).openBook, true, true},
	{"pages", (*run).everydayPages, true, false},
	{"round", (*run).roundResult, true, false},
	{"save", (*run).saves, true, false},
	{"idle", (*run).idle, false, true},
	{"facts", (*run).deriveFacts, false, true},
	{"rebuild", (*run).rebuildView, false, true},
	{"jobs", (*run).allJobs, false, true},
	{"morning", (*run).morning, false, true},
}

// measureYears runs the selected steps with each program, on copies of the books of one year and of s.Years.
func (s *setup) measureYears(ctx context.Context, programs []string, w io.Writer) error {
	for _, name := range s.Steps {
		if name != "books" && !slices.ContainsFunc(yearSteps, func(s yearStep) bool { return s.name == name }) {
			return fmt.Errorf("unknown step %q: see --help", name)
		}
	}
	steps := slices.DeleteFunc(slices.Clone(yearSteps), func(step yearStep) bool {
		return step.name != "open" && !slices.Contains(s.Steps, step.name)
	})
	ages := []int{s.Years}
	if s.Years > 1 && !s.OnlyLastYear && slices.ContainsFunc(steps[1:], func(s yearStep) bool { return s.yearOne }) {
		ages = []int{1, s.Years}
	}
	fmt.Fprintln(w, s.limitMemory(ctx))
	var runs []*run
	for i, program := range programs {
		for _, years := range ages {
			r, err := s.copyRun(ctx, program, i, years)
			if err != nil {
				return err
			}
			defer r.stop(syscall.SIGKILL)
			fmt.Fprintf(w, "%s: %s, %d persons, %d records\n", r.label, program, r.sample.Persons, r.sample.Records)
			runs = append(runs, r)
		}
	}
	if slices.Equal(s.Steps, []string{"books"}) {
		return nil
	}
	for _, step := range steps {
		var all sync.WaitGroup
		for _, r := range runs {
			switch {
			case r.err != nil || r.Years != s.Years && !step.yearOne:
				r.stop(syscall.SIGKILL)
			case step.together:
				all.Go(func() { step.do(r) })
			default:
				step.do(r)
			}
		}
		all.Wait()
	}
	err := writeYears(w, runs, len(ages)) // also after a failure, because the other steps took long
	for _, r := range runs {
		if r.err != nil {
			err = errors.Join(err, fmt.Errorf("%s: %w", r.label, r.err))
		}
	}
	return err
}

// copyRun returns a run of the i'th program with its own port and its own copy of a kept book.
func (s *setup) copyRun(ctx context.Context, program string, i, years int) (*run, error) {
	own := *s
	own.Years = years
	r, err := own.newRun(ctx, program, fmt.Sprintf("%d-year-%d", i+1, years))
	if err != nil {
		return nil, err
	}
	if own.Port, err = freePort(); err != nil {
		return nil, err
	}
	kept, err := r.keepBook()
	if err != nil {
		return nil, err
	}
	return r, r.copyBook(kept)
}

// HouseholdPage returns the CPU seconds of a household's page, which is the unit of some of the hub's limits.
// It keeps a small book in the directory work.
func HouseholdPage(ctx context.Context, program, work string) (float64, error) {
	dir, err := os.MkdirTemp("", "fieldsim-")
	if err != nil {
		return 0, err
	}
	defer os.RemoveAll(dir)
	s, err := newSetup(Options{Dir: dir, Work: work, Persons: 2000, Settle: DefaultSettle, Log: io.Discard})
	if err != nil {
		return 0, err
	}
	s.limitMemory(ctx)
	r, err := s.copyRun(ctx, program, 0, 1)
	if err != nil {
		return 0, err
	}
	defer r.stop(syscall.SIGKILL)
	r.start("xa")
	r.login()
	r.settle(2)
	r.households()
	return r.cpu(householdPage) / 1e3, r.err
}

// writeYears writes the results and the limits whose steps ran. Each program has ages runs, the oldest book last.
func writeYears(out io.Writer, runs []*run, ages int) error {
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', tabwriter.AlignRight)
	rows := slices.MaxFunc(runs, func(a, b *run) int { return cmp.Compare(len(a.results), len(b.results)) }).results
	fmt.Fprintf(w, "\n%-60s\t", "step")
	for _, r := range runs {
		fmt.Fprintf(w, "%s: CPU ms\tpeak MB\t", r.label)
	}
	for i, row := range rows {
		fmt.Fprintf(w, "\n%-60s\t", row.name)
		for _, r := range runs {
			var x result
			if i < len(r.results) {
				x = r.results[i]
			}
			fmt.Fprintf(w, "%s\t%s\t", number(x.cpu), number(x.peak))
		}
	}
	fmt.Fprintf(w, "\n\n%-60s\tlimit\t", "CPU time")
	for i := 0; i < len(runs); i += ages {
		fmt.Fprintf(w, "%d: %s\t", i/ages+1, filepath.Base(runs[i].program))
	}
	baseline := runs[ages-1]
	limit := func(name string, limit float64, value func(young, old *run) float64) {
		var cells []string
		var last float64
		for one := range slices.Chunk(runs, ages) {
			last = value(one[0], one[ages-1])
			cells = append(cells, number(last))
		}
		if !(last > 0) {
			return
		}
		fmt.Fprintf(w, "\n%-60s\t≤ %g\t%s\t", name, limit, strings.Join(cells, "\t"))
		if last > limit {
			fmt.Fprint(w, " missed")
		}
	}
	for _, row := range rows {
		if row.kind == everyday && ages > 1 {
			limit(fmt.Sprintf("year %d ÷ year 1: %s", baseline.Years, row.name), 1.5, func(young, old *run) float64 { return old.cpu(row.name) / young.cpu(row.name) })
		}
	}
	limit(resultAfterAnswer+" ÷ "+householdPage, 8, func(young, old *run) float64 {
		return old.cpu(resultAfterAnswer) / young.cpu(householdPage) // a slower household page must not help
	})
	if len(runs) > ages { // these limits are for 0.5.0 as the first program
		limit("an ordinary morning ÷ that of 1", 0.125, func(_, r *run) float64 { return r.cpu(morningKind) / baseline.cpu(morningKind) })
		limit(idleSecond+" ÷ that of 1", 0.5, func(_, r *run) float64 { return r.cpu(idleSecond) / baseline.cpu(idleSecond) })
	}
	limit("peak memory of all steps, MB", 256, func(_, r *run) float64 { return r.peak() })
	fmt.Fprintln(w)
	return w.Flush()
}
