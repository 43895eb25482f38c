package figures

import (
	"cmp"
	"context"
	"io"
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/geo"
	"tramxa/replication/docstore"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
	"tramxa/replication/province/borders"
)

// outlines is the collection of commune outlines, each set keyed by a date on which it was valid.
const outlines docstore.Collection[[]geo.Shape] = "outlines"

// ImportResult is the result of ImportOutlines.
type ImportResult struct {
	Outlines int      `json:"outlines"`
	Missing  []string `json:"missing"` // names of the communes without an outline
}

// ImportOutlines stores a map of the borders on a day, replacing other maps of the same
// borders. An invalid file returns an error from package geo.
func ImportOutlines(ctx context.Context, h *hub.Hub, file io.Reader, day population.Date) (ImportResult, error) {
	var land *borders.Map
	var edits []docstore.Edit
	err := h.View(func(v *fsm.View) (err error) {
		if land, err = borders.MapOn(h, v, day); err != nil {
			return err
		}
		maps, err := mapsFor(v, day)
		for _, m := range maps {
			if len(m.changed) == 0 && m.Key != day.String() {
				edits = append(edits, outlines.Remove(m.Doc))
			}
		}
		return err
	})
	if err != nil {
		return ImportResult{}, err
	}
	var codes []string
	for _, c := range land.Communes {
		codes = append(codes, c.Code)
	}
	shapes, err := geo.Read(file, codes)
	if err != nil {
		return ImportResult{}, err
	}
	done := ImportResult{Outlines: len(shapes), Missing: []string{}}
	for _, c := range land.Communes {
		if !slices.ContainsFunc(shapes, func(s geo.Shape) bool { return s.Code == c.Code }) {
			done.Missing = append(done.Missing, c.Title())
		}
	}
	return done, docstore.Write(ctx, h, append(edits, outlines.Set(day.String(), shapes))...)
}

// A storedMap is a stored set of outlines, with the communes whose borders differ on the requested day.
type storedMap struct {
	docstore.Doc[[]geo.Shape]
	changed []string
}

func mapsFor(v *fsm.View, day population.Date) (maps []storedMap, err error) {
	changes, err := borders.Changes(v)
	if err != nil {
		return nil, err
	}
	docs, err := outlines.List(v, docstore.Range{Backward: true})
	for _, d := range docs {
		m := storedMap{Doc: d}
		for _, c := range changes {
			if on := c.Day.String(); c.Kind == borders.Rename || (on <= d.Key) == (on <= day.String()) {
				continue
			}
			for _, u := range append(slices.Clone(c.From), c.To) {
				m.changed = append(m.changed, u.Code)
			}
		}
		maps = append(maps, m)
	}
	return maps, err
}

// outlinesOn returns the outlines for a day from the best-matching map. It omits communes that
// were merged or split between the map's date and day.
func outlinesOn(v *fsm.View, day population.Date) ([]geo.Shape, error) {
	maps, err := mapsFor(v, day)
	if err != nil || len(maps) == 0 {
		return nil, err
	}
	best := slices.MinFunc(maps, func(a, b storedMap) int { return cmp.Compare(len(a.changed), len(b.changed)) })
	return slices.DeleteFunc(best.Value, func(s geo.Shape) bool { return slices.Contains(best.changed, s.Code) }), nil
}
