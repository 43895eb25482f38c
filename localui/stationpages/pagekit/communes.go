package pagekit

import (
	"tramxa/appliance/exchange/communes"
	"tramxa/localui"
)

// Communes stores a station's copies of the national list of communes.
type Communes interface {
	// Lists returns the list to use, and the part of it that was imported at the station. Either may be nil.
	Lists() (merged, local *communes.List)
	// SetLocal replaces the list that was imported at the station. A nil list removes it.
	SetLocal(*communes.List) error
}

// CommuneList returns the national list of communes, which may be empty.
func (s *Station) CommuneList() (list *communes.List) {
	if s.Communes != nil {
		list, _ = s.Communes.Lists()
	}
	return list
}

// OwnProvince returns the code of the station's province, or "" if the national list lacks its commune.
func (s *Station) OwnProvince() string {
	c, _ := s.CommuneList().ByCode(communes.ParseCode(s.Status().Unit))
	return c.Province
}

// FormerName describes the former commune by which m was found, or else the former districts that tell m from
// communes of the same name. It returns "" if there are neither.
func FormerName(w localui.Localizer, m communes.Match) string {
	switch {
	case m.Districts != "":
		return w.Text("place.former_district", "name", m.Districts)
	case m.Former == nil:
		return ""
	case m.Divided:
		return w.Text("place.former_part", "name", m.Former.Title())
	}
	return w.Text("place.former", "name", m.Former.Title())
}

// MatchLabel returns m's name and province, followed by its FormerName.
func MatchLabel(w localui.Localizer, m communes.Match) string {
	if former := FormerName(w, m); former != "" {
		return m.Title() + " (" + former + ")"
	}
	return m.Title()
}
