package size

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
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
	cpu, peak := make(map[[2]string][]float64), int64(0)
	fmt.Fprintf(w, "%10s %7s %7s %7s  %s\n", "CPU ms", "own MB", "+mapped", "disk MB", "step")
	o.Emit = func(r Row) error {
		n, name := r.Nodes[0], [2]string{r.Step, r.What}
		cpu[name], peak = append(cpu[name], n.CPU), max(peak, n.Own)
		_, err := fmt.Fprintf(w, "%10.1f %7d %7d %7d  %s %s\n", n.CPU*1e3, n.Own, n.Resident, n.Disk, r.Step, r.What)
		return err
	}
	if err := Measure(ctx, o); err != nil {
		return err
	}
	if peak == 0 {
		return errors.New("the targets are unknown: this system does not report a process's usage")
	}
	var met []bool
	check := func(what string, got, limit float64) {
		met = append(met, got <= limit)
		fmt.Fprintf(w, "%s: got %.2f, want at most %g\n", what, got, limit)
	}
	for _, t := range ratios {
		if cpu[t.row] != nil && cpu[t.base] != nil {
			check(fmt.Sprint(t.row, " over ", t.base), median(cpu[t.row])/median(cpu[t.base]), t.limit)
		}
	}
	check("peak MB without mapped files", float64(peak), maxOwnMB)
	if slices.Contains(met, false) {
		return errors.New("a target was missed")
	}
	return nil
}
