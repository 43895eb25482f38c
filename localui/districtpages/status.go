package districtpages

import (
	"time"

	"tramxa/appliance/lib/check"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population"
	"tramxa/replication/district"
	"tramxa/replication/province/fleet"
)

// Status is the condition of a district server. It is also the output of 'district status'.
type Status struct {
	District district.ServerID `json:"district"`
	Name     string            `json:"name"`
	Province string            `json:"province,omitempty"`
	Version  string            `json:"version"`
	Address  string            `json:"address"`         // at which it accepts stations
	Roster   time.Time         `json:"roster,omitzero"` // when the province issued the list of stations
	district.Status
	Waiting  uint64     `json:"waiting"` // records that the province has not confirmed
	FreeMB   uint64     `json:"free_mb"`
	Checks   check.List `json:"checks"`
	Problems []Problem  `json:"problems"` // derived from Checks
	Stations []Station  `json:"stations"` // hides district.Status.Stations

	Fleet []fleet.Station `json:"-"` // in the order of Stations
}

// A Problem is a condition of the PC that needs attention.
type Problem struct {
	Code string    `json:"code"`
	Text i18n.Text `json:"text"`
}

// Station is what the server has of one station.
type Station struct {
	district.StationStatus
	fleet.Assessment
	Commune string            `json:"commune"`
	Summary population.Period `json:"summary,omitzero"` // the newest month with a summary
	Former  bool              `json:"former,omitempty"` // it is no longer on the roster

	Unconfirmed bool `json:"-"` // a summary counts records that the province has not confirmed
}
