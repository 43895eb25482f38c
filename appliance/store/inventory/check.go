package inventory

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// A Fault says whether an item is damaged, missing or incomplete.
type Fault string

// The kinds of Fault.
const (
	Damaged    Fault = "damaged"    // the file cannot be read, or is shorter than it was
	Missing    Fault = "missing"    // the file is gone
	Incomplete Fault = "incomplete" // the file can be read, but lacks something that was saved
)

// A Problem describes an irreplaceable item that is damaged, missing or incomplete.
type Problem struct {
	Name  string `json:"name"`
	Kind  string `json:"kind"`
	Fault Fault  `json:"fault"`
}

func (p Problem) String() string { return fmt.Sprintf("%s: %s (%s)", p.Fault, p.Name, p.Kind) }

// Problems is a list of problems. As an error it wraps ErrDamaged.
type Problems []Problem

func (list Problems) Error() string {
	const most = 5
	var parts []string
	for _, p := range list[:min(len(list), most)] {
		parts = append(parts, p.String())
	}
	if len(list) > most {
		parts = append(parts, fmt.Sprintf("and %d more", len(list)-most))
	}
	return strings.Join(parts, "; ")
}

func (Problems) Unwrap() error { return ErrDamaged }

// Err returns list as an error, or nil if it is empty.
func (list Problems) Err() error {
	if len(list) == 0 {
		return nil
	}
	return list
}

// InBackups returns the problems that concern kinds of item included in backups.
func (list Problems) InBackups() Problems {
	return slices.DeleteFunc(slices.Clone(list), func(p Problem) bool { return !KindOf(p.Name).Backup })
}

func (inv *Inventory) setProblem(k *Kind, name string, f Fault, set bool) {
	if set && k.Class == Durable {
		inv.problems[name] = Problem{name, k.ID, f}
	} else {
		delete(inv.problems, name)
	}
}

// Check verifies every item and returns those that are damaged, missing or incomplete.
func (inv *Inventory) Check(ctx context.Context) (Problems, error) {
	defer inv.scan()()
	names, err := inv.names()
	if err != nil {
		return nil, err
	}
	for _, name := range names {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		inv.Recheck(name)
	}
	return inv.Problems(), nil
}

// Recheck verifies one item and updates its entry in Problems.
func (inv *Inventory) Recheck(name string) { _, _ = inv.Read(name) }

// Problems returns the problems found so far, sorted by name. It reads nothing.
func (inv *Inventory) Problems() Problems {
	inv.mu.Lock()
	defer inv.mu.Unlock()
	return slices.SortedFunc(maps.Values(inv.problems), func(a, b Problem) int { return strings.Compare(a.Name, b.Name) })
}
