package inventory

import "slices"

// Matches reports whether one of k's patterns matches name. A hub node has its own list of kinds.
func (k *Kind) Matches(name string) bool {
	return name != "" && slices.ContainsFunc(k.Patterns, func(p string) bool { return match(p, name) })
}
