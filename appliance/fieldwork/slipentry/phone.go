//go:build !js

package slipentry

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"maps"
	"strconv"
	"strings"

	"tramxa/appliance/fieldwork/slip"
)

// A row that came from a phone has what the station must know of it in columns that no
// paper has. So it lies in the slip's file like every row, and older programs pass it by.
const (
	ColMark = "phone"      // number of its last change, and the sum of what came
	ColBack = "phone.back" // why it was returned
	// RemovedByHer stands in ColBack for a row that she removed after the office had
	// changed it.
	RemovedByHer = "-"

	colNewer = "phone.newer:" // and a column: what the phone says now, where the office has changed the row
)

// PhoneRef names a row of a collaborator's phone in the slip. Whichever phone she has, it
// is the same row.
func PhoneRef(user uint32, ref string) string {
	return strconv.FormatUint(uint64(user), 10) + "." + ref
}

// FromPhone returns whose phone a row is from, and its name there.
func FromPhone(r slip.Row) (user uint32, ref string, ok bool) {
	who, ref, ok := strings.Cut(r.Ref, ".")
	n, err := strconv.ParseUint(who, 10, 32)
	return uint32(n), ref, ok && err == nil
}

// Mark makes a row one that came from a phone as it is; n numbers its last change there.
func Mark(r slip.Row, n uint64) slip.Row {
	r.Values = Paper(r)
	r.Values[ColMark] = []string{strconv.FormatUint(n, 10), sum(r)}
	return r
}

// Change is the number of a row's last change on the phone, 0 not known.
func Change(r slip.Row) uint64 {
	if len(r.Values[ColMark]) == 0 {
		return 0
	}
	n, _ := strconv.ParseUint(r.Values[ColMark][0], 10, 64) // not ours: not known
	return n
}

// Touched reports whether the office has changed a row since it came from the phone.
func Touched(r slip.Row) bool { return len(r.Values[ColMark]) != 2 || r.Values[ColMark][1] != sum(r) }

// Paper is what a row says, without what the station knows of it.
func Paper(r slip.Row) map[string][]string {
	out := maps.Clone(r.Values)
	if out == nil {
		out = make(map[string][]string)
	}
	maps.DeleteFunc(out, func(name string, _ []string) bool { return strings.HasPrefix(name, ColMark) })
	return out
}

func sum(r slip.Row) string {
	b, err := json.Marshal(struct {
		Table  int
		Values map[string][]string
	}{r.Table, Paper(r)})
	if err != nil {
		return ""
	}
	h := sha256.Sum256(b)
	return hex.EncodeToString(h[:6])
}

// Same reports whether two rows say the same.
func Same(a, b slip.Row) bool { return sum(a) == sum(b) }

// Kept is a row as the office corrects it: it stays the phone's, and is not returned any
// more.
func Kept(old, now slip.Row) slip.Row {
	if mark, ok := old.Values[ColMark]; ok {
		now.Values = maps.Clone(now.Values)
		now.Values[ColMark] = mark
	}
	return now
}

// Back is why a row was returned to the collaborator, "" it was not.
func Back(r slip.Row) string { return strings.Join(r.Values[ColBack], " ") }

// Return returns a row to the collaborator with a reason; "" takes that back.
func Return(r slip.Row, why string) slip.Row {
	r.Values = maps.Clone(r.Values)
	if delete(r.Values, ColBack); why != "" {
		r.Values[ColBack] = []string{why}
	}
	return r
}

// Offer keeps beside a row that the office has changed what the phone says now.
func Offer(r, newer slip.Row, n uint64) slip.Row {
	mark := []string{strconv.FormatUint(n, 10)}
	if old := r.Values[ColMark]; len(old) == 2 {
		mark = append(mark, old[1])
	}
	r.Values = Paper(r)
	r.Values[ColMark] = mark
	for name, list := range Paper(newer) {
		r.Values[colNewer+name] = list
	}
	return r
}

// Offered is what the phone says of a row that the office has changed; false: nothing
// that is still to be decided.
func Offered(r slip.Row) (slip.Row, bool) {
	newer := slip.Row{Ref: r.Ref, Table: r.Table, Values: make(map[string][]string)}
	for name, list := range r.Values {
		if of, ok := strings.CutPrefix(name, colNewer); ok {
			newer.Values[of] = list
		}
	}
	return newer, len(newer.Values) > 0
}

// Decide ends an offer: the row is what the phone says, or stays.
func Decide(r slip.Row, phone bool) slip.Row {
	newer, ok := Offered(r)
	switch {
	case !ok:
		return r
	case phone:
		newer.Seen = r.Seen
		return Mark(newer, Change(r))
	}
	return Kept(r, slip.Row{Ref: r.Ref, Table: r.Table, Values: Paper(r), Seen: r.Seen})
}

// held reports whether a row stays out of the book for now: it was returned, or what the
// phone says of it waits for a decision.
func held(r slip.Row) bool {
	_, offered := Offered(r)
	return offered || Back(r) != ""
}

// Waiting counts the rows that are not in the book and stay out of it for now.
func Waiting(now slip.Slip) (n int) {
	for _, r := range now.Rows {
		if !now.Taken[r.Ref] && held(r) {
			n++
		}
	}
	return n
}
