package submissions

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/report"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
	"tramxa/replication/province/borders"
)

// ErrCommune means that the commune does not exist within the requested borders.
var ErrCommune = errors.New("the commune does not exist on the requested date")

// A monthRange holds a register's first month and its last closed month.
type monthRange struct {
	peopled       bool
	first, closed population.Period
}

func (r monthRange) begun(p population.Period) bool { return r.peopled && r.first <= p }

type reachKey struct{}

func monthRangeOf(h *hub.Hub, v *fsm.View, s fsm.StationRow) (monthRange, error) {
	return hub.CachedResult(h, v, s, reachKey{}, func(book *register.View) (monthRange, error) {
		r := monthRange{closed: book.LastClosed()}
		err := errors.Join(book.PersonSummaries(func(p *population.Person) bool {
			if r.peopled = len(p.Stays) > 0; r.peopled {
				r.first = p.Stays[0].FromPer
			}
			return !r.peopled
		}), book.EntriesAfter(0, func(l population.LiveEntry) bool {
			if population.GroupOf(l.Entry) == population.Office {
				return true
			}
			r.first = min(r.first, l.Entry.Counted())
			return false
		}))
		return r, err
	})
}

// source is a register that supplies a commune's figures for some months.
type source struct {
	fsm.StationRow
	monthRange
	months report.Months
	joined population.Period // when it was registered
}

// sourcesOf returns the registers of each commune for the months m. It omits stations that
// joined later or were fenced before their first month, unless the commune has no other.
func sourcesOf(h *hub.Hub, v *fsm.View, land *borders.Map, m report.Months) (map[string][]source, error) {
	books, err := hub.AllBooks(v)
	if err != nil {
		return nil, err
	}
	of, later := make(map[string][]source), make(map[string][]source)
	for _, b := range books {
		from, to, ok := b.Clip(m.From, m.To)
		if !ok {
			continue
		}
		r, err1 := monthRangeOf(h, v, b.StationRow)
		epoch, _, err2 := v.Epoch(b.Station, b.Epoch)
		if err := errors.Join(err1, err2); err != nil {
			return nil, err
		}
		into := of
		joined := population.PeriodOf(dayAt(epoch.At))
		if !r.begun(to) && (joined > to || b.Fenced) {
			into = later
		}
		for _, code := range land.Of(b.Station).Communes {
			into[code] = append(into[code], source{b.StationRow, r, report.Months{From: from, To: to}, joined})
		}
	}
	for code, list := range later {
		if of[code] == nil {
			of[code] = list
		}
	}
	return of, nil
}

// complete reports whether a commune's registers cover all requested months and have closed them. If
// one covers the first month, others may start when their station joined.
func complete(books []source) bool {
	return slices.ContainsFunc(books, func(k source) bool { return k.begun(k.months.From) }) &&
		!slices.ContainsFunc(books, func(k source) bool { return !k.begun(max(k.months.From, k.joined)) || k.closed < k.months.To })
}

func chosen(land *borders.Map, codes []string) ([]borders.Commune, error) {
	for _, code := range codes {
		if _, ok := land.Commune(code); !ok {
			return nil, fmt.Errorf("%w: %q on %s", ErrCommune, code, land.Day)
		}
	}
	return slices.DeleteFunc(slices.Clone(land.Communes), func(c borders.Commune) bool { return len(codes) > 0 && !slices.Contains(codes, c.Code) }), nil
}

// Coverage counts the communes that have closed the months m and lists the others. It considers
// the communes with the given codes, or all if there are none. It does not scan the registers.
func Coverage(h *hub.Hub, v *fsm.View, land *borders.Map, m report.Months, codes ...string) (report.Cover, error) {
	communes, err := chosen(land, codes)
	if err != nil {
		return report.Cover{}, err
	}
	of, err := sourcesOf(h, v, land, m)
	return coverOf(land, communes, of), err
}

func coverOf(land *borders.Map, communes []borders.Commune, of map[string][]source) report.Cover {
	c := report.Cover{Borders: land.Day, Communes: len(communes), Missing: []report.Commune{}}
	var names []string
	for _, commune := range communes {
		if names = append(names, commune.Title()); complete(of[commune.Code]) {
			c.Complete++
		} else {
			c.Missing = append(c.Missing, report.Commune{Code: commune.Code, Name: commune.Title()})
		}
	}
	if c.Place = strings.Join(names, ", "); len(communes) == len(land.Communes) && len(communes) != 1 {
		c.Place = strings.TrimSpace("Toàn tỉnh " + land.Province.Name)
	}
	return c
}
