// Package apinames lists the routes and JSON names of a program, so that a test can compare them with a release's.
//
// It reads the source, because a running program registers many routes only in some states, and
// prints many fields only after a fault.
package apinames

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Names holds a set of names for each owner. An owner is a kind and a place in the source, such as "json station.Status".
type Names map[string]map[string]bool

// optional ends the name of a JSON field that may be omitted.
const optional = " optional"

// Add adds a name to an owner's set.
func (n Names) Add(owner, name string) {
	if n[owner] == nil {
		n[owner] = make(map[string]bool)
	}
	n[owner][name] = true
}

// String returns each owner on a line, followed by its names, which are indented with a tab.
func (n Names) String() string {
	var b strings.Builder
	for _, owner := range slices.Sorted(maps.Keys(n)) {
		fmt.Fprintf(&b, "%s\n\t%s\n", owner, strings.Join(slices.Sorted(maps.Keys(n[owner])), "\n\t"))
	}
	return b.String()
}

// Parse is the inverse of String. It ignores lines that start with #.
func Parse(text string) Names {
	names, owner := Names{}, ""
	for line := range strings.SplitSeq(text, "\n") {
		if name, ok := strings.CutPrefix(line, "\t"); ok {
			names.Add(owner, name)
		} else if !strings.HasPrefix(line, "#") {
			owner = line
		}
	}
	return names
}

// Missing returns the released names that n lacks. Users do not see Go's names, so an owner
// may be replaced by a new one of the same kind that has all its names.
func (n Names) Missing(released Names) Names {
	missing := Names{}
	for owner, names := range released {
		if n[owner] == nil && n.renamed(owner, released) {
			continue
		}
		for _, name := range n.lacks(owner, names) {
			missing.Add(owner, name)
		}
	}
	return missing
}

func (n Names) renamed(old string, released Names) bool {
	kind, _, _ := strings.Cut(old, " ")
	for owner := range n {
		if released[owner] == nil && strings.HasPrefix(owner, kind+" ") && n.lacks(owner, released[old]) == nil {
			return true
		}
	}
	return false
}

// lacks returns those of names that owner does not have. A field may stop being optional.
func (n Names) lacks(owner string, names map[string]bool) (list []string) {
	for name := range names {
		if !n[owner][name] && !n[owner][strings.TrimSuffix(name, optional)] {
			list = append(list, name)
		}
	}
	return list
}
