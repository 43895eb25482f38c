package submissions

import (
	"cmp"
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/summary"
	"tramxa/replication/province/borders"
)

// A mergeCheck finds out whether the registers of a merged commune hold all its former communes.
type mergeCheck struct {
	books []source
	areas []summary.Areas // by index in books
}

// markMerged sets partMissing in the sources of each commune that has absorbed one without a register.
func (v communeView) markMerged(day population.Date, of map[string][]source) error {
	changes, err := v.Changes()
	if err != nil {
		return err
	}
	changes = slices.DeleteFunc(changes, func(c borders.Change) bool { return c.Day.Days() > day.Days() })
	for code, books := range of {
		if lastMerger(changes, code) < 0 {
			continue
		}
		c := mergeCheck{books: books}
		for _, k := range books {
			a, err := v.areas(k)
			if err != nil {
				return err
			}
			c.areas = append(c.areas, a)
		}
		all, former := c.holds(changes, code)
		for i := range books {
			books[i].partMissing = !all
		}
		// No other register covers a former commune, so its own must cover the whole period,
		// however late its station joined.
		for _, i := range former {
			books[i].joined = 0
		}
	}
	return nil
}

func lastMerger(changes []borders.Change, code string) int {
	for i, c := range slices.Backward(changes) {
		if c.Kind == borders.Merge && c.To.Code == code {
			return i
		}
	}
	return -1
}

// holds reports whether the registers hold all of the commune code as it was after changes.
// former has the indexes in c.books of the registers that stand for its former communes.
func (c mergeCheck) holds(changes []borders.Change, code string) (all bool, former []int) {
	at := lastMerger(changes, code)
	if at < 0 {
		for i, k := range c.books {
			if k.Begun(k.months.To) && (k.station.Unit == code || slices.Contains(c.areas[i].Units, code)) {
				return true, []int{i}
			}
		}
		return slices.ContainsFunc(changes, func(ch borders.Change) bool { return ch.Kind == borders.Split && ch.Founds && ch.To.Code == code }), nil
	}

	// One register may hold the whole merged commune.
	merger := changes[at]
	for i, k := range c.books {
		if from, ok := holdsMergerFrom(k, c.areas[i], merger); ok && from <= k.months.To && k.Begun(k.months.To) {
			return true, nil
		}
	}

	// Otherwise each commune that went into the merger needs its own.
	all = true
	for _, code := range mergedCodes(merger) {
		held, books := c.holds(changes[:at], code)
		all = all && held
		former = append(former, books...)
	}
	return all, former
}

// mergedCodes returns the codes of the communes that went into a merger.
func mergedCodes(merger borders.Change) (codes []string) {
	if !merger.Founds {
		codes = append(codes, merger.To.Code)
	}
	for _, u := range merger.From {
		if !slices.Contains(codes, u.Code) { // From may name the commune that keeps its code
			codes = append(codes, u.Code)
		}
	}
	return codes
}

// holdsMergerFrom reports whether a register holds all the communes of a merger. from is the month in which
// the others were imported, or 0 if it has always held them.
func holdsMergerFrom(k source, areas summary.Areas, merger borders.Change) (from population.Period, ok bool) {
	sinceMerger := func(d population.Date) bool { return d.Last().Days() >= merger.Day.Days() }
	opened := cmp.Or(k.station.Opened, k.Span.Opened)
	if k.Station == merger.Station {
		return 0, true
	}
	if k.station.Unit == merger.To.Code && (merger.Founds || sinceMerger(opened)) {
		return 0, true
	}
	for _, d := range areas.Added {
		month := population.PeriodOf(d.First())
		imported := sinceMerger(d) && !sinceMerger(opened)
		if imported && (!ok || month < from) {
			from, ok = month, true
		}
	}
	return from, ok
}
