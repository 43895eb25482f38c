package rules

import (
	"slices"
	"strings"

	"tramxa/appliance/population"
)

// Finding is a rule's error or warning about an entry.
type Finding struct {
	Rule  string            `json:"rule"`            // id, e.g. "B03"
	Hard  bool              `json:"hard"`            // rejects the entry; otherwise the user must confirm
	Field string            `json:"field,omitempty"` // JSON path in the entry, such as "child.born"; "" for the whole entry
	Args  map[string]string `json:"args,omitempty"`  // values for the {name} placeholders of the message; names of persons only in A12 and A13
	About []population.ID   `json:"about,omitempty"` // other persons or households that the finding refers to
	// Who is the person concerned, unless the entry itself adds that person. Callers display
	// the person's name before the message.
	Who     population.ID `json:"who,omitempty"`
	Entries []uint64      `json:"entries,omitempty"` // conflicting entries, to be amended or annulled first
}

// In returns f as a finding of entry i in a command of n entries. If n > 1, it prefixes Field
// with "entries[i].".
func (f Finding) In(i, n int) Finding {
	if n > 1 {
		f.Field = strings.TrimSuffix("entries["+itoa(i)+"]."+f.Field, ".")
	}
	return f
}

// WithVietnameseDates returns f with the dates in its Args in Vietnamese format.
func WithVietnameseDates(f Finding) Finding {
	args := make(map[string]string, len(f.Args))
	for k, v := range f.Args {
		if d, err := population.ParseDate(v); err == nil && len(v) >= 7 {
			v = d.Vi()
		}
		args[k] = v
	}
	f.Args = args
	return f
}

// AnyHard reports whether any of the findings is hard.
func AnyHard(fs []Finding) bool {
	return slices.ContainsFunc(fs, func(f Finding) bool { return f.Hard })
}
