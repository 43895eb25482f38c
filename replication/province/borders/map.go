package borders

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"

	"tramxa/appliance/codelist"
	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/replication/docstore"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
)

// Unit is the code, kind and name of a commune.
type Unit struct {
	Code string `json:"code"`           // five digits
	Kind string `json:"kind,omitempty"` // "xa", "phuong", "dac-khu"; "" unknown
	Name string `json:"name,omitempty"` // without the prefix for Kind; "" if unknown
}

var kinds = map[string]string{"xa": "Xã ", "phuong": "Phường ", "dac-khu": "Đặc khu "}

// Title returns the display name of the commune, such as "Xã Ia Grai".
func (u Unit) Title() string {
	if u.Name == "" {
		return "Xã " + u.Code
	}
	return kinds[u.Kind] + u.Name
}

// Commune is a unit with the stations that currently hold its households.
type Commune struct {
	Unit
	Stations []journal.Station `json:"stations"`
}

// Province is the province to which most of the hub's stations belong. Before the first station joins,
// it is the only province in the list of communes. Unknown fields are empty.
type Province struct {
	Code string `json:"code"`
	Name string `json:"name"` // without "tỉnh"
}

// Map holds the province's communes on one day. It is immutable and remains valid after its
// view is closed.
type Map struct {
	Day      population.Date `json:"day"`
	Province Province        `json:"province"`
	Communes []Commune       `json:"communes"` // ordered by code; includes communes without a station
	Stamp    string          `json:"stamp"`    // maps with equal stamps differ only in Day

	shares map[journal.Station]Assignment
}

// Assign sets the result of Of for a station. It is for maps that were not returned by MapOn.
func (m *Map) Assign(s journal.Station, a Assignment) {
	if m.shares == nil {
		m.shares = make(map[journal.Station]Assignment)
	}
	m.shares[s] = a
}

// Of maps a station's households to communes. It also works for a station that was replaced.
func (m *Map) Of(s journal.Station) Assignment { return m.shares[s] }

// Commune finds a commune by its code.
func (m *Map) Commune(code string) (Commune, bool) {
	i, ok := slices.BinarySearchFunc(m.Communes, code, func(c Commune, code string) int { return cmp.Compare(c.Code, code) })
	if !ok {
		return Commune{}, false
	}
	return m.Communes[i], true
}

// MapOn returns the province's communes and their stations on a day. It reads households only from
// registers that span several communes, and caches the result.
func MapOn(h *hub.Hub, v *fsm.View, day population.Date) (*Map, error) {
	return MapOf(h, v, day, "")
}

// MapOf is like MapOn, but takes the communes of the province with the given code, unless that is empty.
func MapOf(h *hub.Hub, v *fsm.View, day population.Date, province string) (*Map, error) {
	l, err := readUnitHistory(v)
	if err != nil {
		return nil, err
	}
	m := &Map{Day: day.Last(), Province: l.province(), Communes: []Commune{}, shares: make(map[journal.Station]Assignment)}
	if province != "" {
		m.Province = ProvinceOf(province)
	}
	sum := sha256.New()
	for _, s := range l.stations {
		if m.shares[s.Station], err = l.assignmentOf(h, v, s, m.Day); err != nil {
			return nil, err
		}
		fmt.Fprintln(sum, s.Station, m.shares[s.Station].Stamp)
	}
	books, err := hub.Books(v)
	if err != nil {
		return nil, err
	}
	units, stations := l.unitsOn(m.Day, m.Province.Code), make(map[string][]journal.Station)
	for _, s := range books {
		for _, code := range m.shares[s.Station].Communes {
			if _, ok := units[code]; !ok {
				units[code] = l.nameOf(code, s)
			}
			stations[code] = append(stations[code], s.Station)
		}
	}
	for _, code := range slices.Sorted(maps.Keys(units)) {
		m.Communes = append(m.Communes, Commune{units[code], append([]journal.Station{}, stations[code]...)})
	}
	fmt.Fprintln(sum, m.Province, m.Communes)
	m.Stamp = fmt.Sprintf("%x", sum.Sum(nil)[:12])
	return m, nil
}

// unitHistory holds the hub's data on administrative units for all dates.
type unitHistory struct {
	table    map[string][]fsm.UnitRow // by code, oldest first
	changes  []Change
	stations []fsm.StationRow
	follows  []hub.Succession
	home     string // see Home
	name     string // see NameKey
}

// Home holds, under HomeKey, the code of the province for which the hub was set up. It counts until the hub has stations.
const Home docstore.Collection[string] = "province"

// The keys of the documents in Home.
const (
	HomeKey = "own"
	NameKey = "name" // the name of a province that is not in the national list, like the demo's
)

func readUnitHistory(v *fsm.View) (l unitHistory, err error) {
	l.table = make(map[string][]fsm.UnitRow)
	follows, unread := hub.Successions.Get(v, hub.SuccessionsKey)
	home, homeErr := Home.Get(v, HomeKey)
	name, nameErr := Home.Get(v, NameKey)
	l.follows, l.home, l.name = follows.Value, home.Value, name.Value
	l.changes, err = Changes(v)
	err = cmp.Or(err, unread, homeErr, nameErr, v.Units(func(u fsm.UnitRow) error {
		l.table[u.Code] = append(l.table[u.Code], u)
		return nil
	}), v.Stations(func(s fsm.StationRow) error {
		l.stations = append(l.stations, s)
		return nil
	}))
	return l, err
}

// province returns the province that has the most stations. Without stations, it is the configured one,
// or else the only one in the list of units.
func (l unitHistory) province() (p Province) {
	votes := make(map[string]int)
	for _, s := range l.stations {
		if rows := l.table[s.Unit]; len(rows) > 0 {
			code := rows[len(rows)-1].Province
			if votes[code]++; votes[code] > votes[p.Code] {
				p.Code = code
			}
		}
	}
	if len(l.stations) == 0 {
		for _, rows := range l.table {
			p.Code = rows[len(rows)-1].Province
			votes[p.Code]++
		}
		if len(votes) > 1 {
			p.Code = ""
		}
		p.Code = cmp.Or(l.home, p.Code)
	}
	p.Name = cmp.Or(ProvinceOf(p.Code).Name, l.name)
	return p
}

// ProvinceOf returns the province with the given code. Its name is empty if the code is unknown.
func ProvinceOf(code string) Province {
	for _, known := range codelist.Provinces() {
		if known.Code == code {
			return Province{code, known.Name}
		}
	}
	return Province{Code: code}
}

// unitsOn returns the communes on a day: the imported unit list, with later changes reverted
// and earlier ones applied.
func (l unitHistory) unitsOn(day population.Date, province string) map[string]Unit {
	units := make(map[string]Unit)
	since := make(map[string]string) // the first day of each unit's row; "" if the row is undated
	iso := day.String()
	for code, rows := range l.table {
		for _, r := range rows {
			inForce := r.From <= iso && (r.To == "" || iso <= r.To)
			if r.Province == province && inForce {
				units[code] = Unit{code, r.Kind, r.Name}
				since[code] = r.From
			}
		}
	}
	done := doneBy(l.changes, day)
	for _, c := range slices.Backward(l.changes[done:]) {
		if c.Founds && since[c.To.Code] == "" {
			delete(units, c.To.Code)
		}
		for _, u := range c.From {
			if since[u.Code] == "" { // a dated row takes precedence
				units[u.Code] = u
			}
		}
	}
	for _, c := range l.changes[:done] {
		for _, u := range c.From {
			if c.Kind == Merge && u.Code != c.To.Code {
				delete(units, u.Code)
			}
		}
		if since[c.To.Code] <= c.Day.String() {
			units[c.To.Code] = c.To
		}
	}
	return units
}

// RegisteredUnit returns the commune under which a station was registered. That commune may have ended.
func RegisteredUnit(v *fsm.View, s fsm.StationRow) (Unit, error) {
	l, err := readUnitHistory(v)
	return l.nameOf(s.Unit, s), err
}

// nameOf returns the best available name for a commune that has households but is not in the unit list.
func (l unitHistory) nameOf(code string, s fsm.StationRow) Unit {
	if rows := l.table[code]; len(rows) > 0 {
		return Unit{code, rows[0].Kind, rows[0].Name}
	}
	for _, c := range l.changes {
		if c.To.Code == code {
			return c.To
		}
	}
	if s.Unit == code {
		return Unit{Code: code, Name: s.Name}
	}
	return Unit{Code: code}
}
