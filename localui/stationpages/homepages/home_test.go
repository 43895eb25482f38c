package homepages

import (
	"slices"
	"strconv"
	"testing"

	"tramxa/localui/stationpages/pagekit"
)

// For every mix of up to eight lines, no line is lost and no warning is hidden.
func TestSplitTodo(t *testing.T) {
	for n := range 9 {
		for warns := range 1 << n {
			var all []pagekit.Todo
			for i := range n {
				all = append(all, pagekit.Todo{Text: strconv.Itoa(i), Warn: warns>>i&1 == 1})
			}
			shown, more := splitTodo(all)
			for _, l := range all {
				if !slices.Contains(shown, l) && (l.Warn || !slices.Contains(more, l)) {
					t.Fatalf("splitTodo(%v): got %v and %v, want %v among them, and shown if it is a warning", all, shown, more, l)
				}
			}
			if len(shown) < min(n, todoLines) || len(shown) > todoLines && !shown[len(shown)-1].Warn || len(shown)+len(more) != n {
				t.Fatalf("splitTodo(%v): got %d and %d lines, want %d shown unless there are more warnings", all, len(shown), len(more), todoLines)
			}
		}
	}
}
