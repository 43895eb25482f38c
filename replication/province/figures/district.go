package figures

import (
	"cmp"
	"encoding/json"
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/calendar"
	"tramxa/appliance/reporting/geo"
	"tramxa/replication/district"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
	"tramxa/replication/orders"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/stations"
	"tramxa/replication/province/submissions"
)

// DescribeDistrict adds to a roster what a district's pages need to know about its stations and
// their communes, and returns the outlines as JSON, or nil if the province has none.
func DescribeDistrict(h *hub.Hub, r *district.Roster) ([]byte, error) {
	today := submissions.VietnamDate(h.Now())
	deadlines, err1 := fullCalendar(h, population.PeriodOf(today))
	text, err2 := json.Marshal(deadlines)
	if err := cmp.Or(err1, err2); err != nil {
		return nil, err
	}
	r.Calendar = text
	var shapes []geo.Shape
	err := h.View(func(v *fsm.View) error {
		land, err := borders.MapOn(h, v, today)
		if err != nil {
			return err
		}
		r.Province = land.Province.Name
		for i, m := range r.Stations {
			s, err := stations.SettingsOf(v, fsm.StationRow{Station: m.Station})
			if err != nil {
				return err
			}
			r.Stations[i].BackupDays = s.Settings[orders.BackupDays].Province
		}
		own := map[string]bool{}
		for _, c := range land.Communes {
			for i, m := range r.Stations {
				if m.Unit != c.Code && slices.Contains(c.Stations, m.Station) {
					r.Stations[i].Commune = c.Code
				}
				own[c.Code] = own[c.Code] || m.Unit == c.Code || slices.Contains(c.Stations, m.Station)
			}
			if own[c.Code] {
				phone, err := submissions.Phone(v, c.Code) // not the name, which may come from a register
				if err != nil {
					return err
				}
				r.Communes = append(r.Communes, district.Commune{Code: c.Code, Name: c.Name, Kind: c.Kind, Phone: phone})
			}
		}
		if err := addEndedCommunes(v, r); err != nil {
			return err
		}
		all, err := outlinesOn(v, land)
		for _, s := range all {
			if own[s.Code] {
				s.Neighbours = slices.DeleteFunc(s.Neighbours, func(code string) bool { return !own[code] })
				shapes = append(shapes, s)
			}
		}
		return err
	})
	if err != nil || shapes == nil {
		return nil, err
	}
	return json.Marshal(shapes)
}

// addEndedCommunes adds the stations' communes that a merger has ended. A district knows no border changes, so
// it counts each station under the code with which it was registered.
func addEndedCommunes(v *fsm.View, r *district.Roster) error {
	for _, m := range r.Stations {
		if slices.ContainsFunc(r.Communes, func(c district.Commune) bool { return c.Code == m.Unit }) {
			continue
		}
		u, err1 := borders.RegisteredUnit(v, fsm.StationRow{Unit: m.Unit, Name: m.Name})
		phone, err2 := submissions.Phone(v, cmp.Or(m.Commune, m.Unit))
		if err := cmp.Or(err1, err2); err != nil {
			return err
		}
		r.Communes = append(r.Communes, district.Commune{Code: u.Code, Name: u.Name, Kind: u.Kind, Phone: phone})
	}
	return nil
}

// fullCalendar returns the province's calendar, with the circulars' deadline as the rule for the months
// before its first one.
func fullCalendar(h *hub.Hub, month population.Period) (calendar.Calendar, error) {
	c, err := submissions.ReadCalendar(h)
	const first = population.MinYear * 12
	if len(c.Rules) > 0 {
		month = c.Rules[0].From.Prev()
	}
	if err != nil || month < first {
		return c, err
	}
	due, err := submissions.Deadlines(h, month, 1)
	if err == nil {
		c.Rules = append([]calendar.Rule{{From: first, Days: due[0].Days}}, c.Rules...)
	}
	return c, err
}
