package backups

import (
	"errors"
	"fmt"

	"tramxa/appliance/journal"
	"tramxa/appliance/store"
)

// InfoName is the name of the file that holds a station's Info in its backup folder.
const InfoName = "station.json"

const infoVersion = 1

const maxInfo = 64 << 10

// ErrBadInfo is wrapped by errors about the contents of the InfoName file.
var ErrBadInfo = errors.New("station information file is damaged or has an unknown format")

// Info holds the settings that a restore needs in addition to the data and keys, so that the
// user need not retype them. It contains no secrets. Version 1.
type Info struct {
	Version  int      `json:"version"`
	Station  uint32   `json:"station"`
	Unit     string   `json:"unit"`
	Name     string   `json:"name,omitempty"`
	Language string   `json:"language,omitempty"`
	Hub      []string `json:"hub,omitempty"`     // host:port
	HubPin   string   `json:"hub_pin,omitempty"` // public key of the hub
	Metered  bool     `json:"metered,omitempty"`
	Locked   bool     `json:"locked,omitempty"`  // a restore must not write the keys in clear
	Program  string   `json:"program,omitempty"` // version that wrote the file; informational only
	Genesis  []byte   `json:"genesis,omitempty"` // signed; with the keys, it allows rebuilding the station from the hub's records
}

// Marshal encodes i as JSON with a checksum.
func (i Info) Marshal() ([]byte, error) {
	i.Version = infoVersion
	if err := i.check(); err != nil {
		return nil, err
	}
	return store.EncodeJSON(i)
}

// ParseInfo decodes the output of Info.Marshal. The error wraps ErrBadInfo or journal.ErrNewer.
func ParseInfo(b []byte) (Info, error) {
	if len(b) > maxInfo {
		return Info{}, fmt.Errorf("%w: %d bytes", ErrBadInfo, len(b))
	}
	if err := store.CheckFileVersion(b, infoVersion); err != nil {
		return Info{}, fmt.Errorf("%s: %w", InfoName, err)
	}
	var i Info
	if err := store.DecodeJSON(b, &i); err != nil {
		return Info{}, fmt.Errorf("%w: %w", ErrBadInfo, err)
	}
	return i, i.check()
}

func (i Info) check() error {
	switch {
	case i.Version != infoVersion:
		return fmt.Errorf("%w: version %d", ErrBadInfo, i.Version)
	case i.Station == 0 || len(i.Unit) != 5:
		return fmt.Errorf("%w: invalid station number or unit code", ErrBadInfo)
	case len(i.Name) > 200 || len(i.Hub) > 16 || len(i.HubPin) > 200 || len(i.Program) > 200 || len(i.Language) > 16:
		return fmt.Errorf("%w: a field is too long", ErrBadInfo)
	}
	if len(i.Genesis) > 0 {
		g, err := journal.ParseGenesis(i.Genesis)
		if err != nil || uint32(g.Origin.Station) != i.Station || g.Unit != i.Unit {
			return fmt.Errorf("%w: genesis", ErrBadInfo)
		}
	}
	for _, h := range i.Hub {
		if len(h) > 300 {
			return fmt.Errorf("%w: a field is too long", ErrBadInfo)
		}
	}
	return nil
}
