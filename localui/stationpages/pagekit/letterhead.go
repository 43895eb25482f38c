package pagekit

import (
	"strings"

	"tramxa/appliance/reporting/circular"
	"tramxa/localui"
)

// Letterhead returns the heading of a station's reports. If place names no commune, only office is set.
func Letterhead(settings circular.ReportSettings, place string) (parent, office, town string) {
	unit := localui.UnitName(place)
	if unit == "" {
		return "", place, ""
	}
	town = unit
	for _, kind := range [...]string{"Xã ", "Phường ", "Đặc khu "} {
		town = strings.TrimPrefix(town, kind)
	}
	return settings.ParentOffice(unit), localui.StationName(unit), town
}
