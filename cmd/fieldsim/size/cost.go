package size

import (
	"context"
	"errors"
	"fmt"
	"io"
)

// maxOwnMB is the target for a node's peak memory without mapped files.
const maxOwnMB = 2000

// ratios are the targets for the CPU time of one row over another's. A row is named by its step and What.
var ratios = []struct {
	row, base [2]string
	limit     float64
}{
	{[2]string{"api", byNumber}, [2]string{"api", byID}, 4},
	{[2]string{"update", "/"}, [2]string{"restart", "/"}, 2},
}

// Cost is like Measure for a hub of one node. It writes the rows to w as a table, and then the targets whose steps
// ran. It fails if one is missed.
func Cost(ctx context.Context, o Options, w io.Writer) error {
	t := newTable(w)
	o.Emit = t.add
	if err := Measure(ctx, o); err != nil {
		return err
	}
	if t.peak == 0 {
		return errors.New("the targets are unknown: this system does not report a process's usage")
	}
	for _, r := range ratios {
		if t.cpu[r.row] != nil && t.cpu[r.base] != nil {
			t.check(fmt.Sprint(r.row, " over ", r.base), median(t.cpu[r.row])/median(t.cpu[r.base]), r.limit)
		}
	}
	t.check("peak MB without mapped files", float64(t.peak), maxOwnMB)
	if t.missed {
		return ErrMissed
	}
	return nil
}

// ErrMissed means that all steps ran, but a figure is above its target.
var ErrMissed = errors.New("a target was missed")

// A table prints the rows of one node, and keeps their figures for the targets.
type table struct {
	w      io.Writer
	cpu    map[[2]string][]float64 // by step and What
	peak   int64
	missed bool
}

func newTable(w io.Writer) *table {
	fmt.Fprintf(w, "%10s %7s %7s %7s %7s  %s\n", "CPU ms", "own MB", "+mapped", "disk MB", "wall s", "step")
	return &table{w: w, cpu: make(map[[2]string][]float64)}
}

func (t *table) add(r Row) error {
	n, name := r.Nodes[0], [2]string{r.Step, r.What}
	t.cpu[name], t.peak = append(t.cpu[name], n.CPU), max(t.peak, n.Own)
	if r.Records > 0 {
		r.What += fmt.Sprintf("%d persons, %d records", r.Persons, r.Records)
	}
	if r.Bytes > 0 {
		r.What += fmt.Sprintf(": %.1f MB", float64(r.Bytes)/1e6)
	}
	_, err := fmt.Fprintf(t.w, "%10.1f %7d %7d %7d %7.1f  %s %s\n", n.CPU*1e3, n.Own, n.Resident, n.Disk, r.Seconds, r.Step, r.What)
	return err
}

// sum returns the CPU seconds of a step.
func (t *table) sum(step string) (seconds float64) {
	for name, cpu := range t.cpu {
		if name[0] == step {
			seconds += median(cpu)
		}
	}
	return seconds
}

func (t *table) check(what string, got, limit float64) {
	t.missed = t.missed || !(got <= limit)
	fmt.Fprintf(t.w, "%s: got %.2f, want at most %g\n", what, got, limit)
}
