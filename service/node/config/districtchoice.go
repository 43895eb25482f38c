package config

import (
	"cmp"
	"encoding/json"
	"path/filepath"
	"strings"

	"tramxa/appliance/lib/crcjson"
	"tramxa/replication/district"
	"tramxa/replication/link"
)

// WithDistrict returns the settings c of the stopped station in dir, with its district's address and the hub's
// key. It ignores unreadable files, as the running station does.
func WithDistrict(dir string, c Station) Station {
	var document struct {
		Content district.Assignment `json:"content"`
	}
	b, _ := ReadIfExists(filepath.Join(dir, link.DistrictDocument.Name+".json"), link.MaxLargeDocument)
	b, _ = crcjson.Body(b)
	_ = json.Unmarshal(b, &document)
	b, _ = ReadIfExists(DistrictChoice(dir).Name, 1<<10)
	setting := strings.TrimSpace(string(b))
	a, err := district.ParseAssignment(setting)
	switch {
	case setting == "none":
		return c
	case setting == "auto" || err != nil:
		a = document.Content
	}
	c.District, c.HubPin = a.Address, cmp.Or(c.HubPin, a.Pin, document.Content.Pin)
	return c
}
