package config

import (
	"github.com/pelletier/go-toml/v2"

	"tramxa/appliance/lib/textenc"
	"tramxa/service/node/cliout"
)

// SetHub stores the hub's addresses and public key in a station's configuration file. It
// preserves the other values but not comments.
func SetHub(dir string, hub []string, pin string) error {
	b, _, err := readText(dir)
	if err != nil {
		return err
	}
	var c File
	if err := toml.Unmarshal(textenc.UTF8(b), &c); err != nil {
		return err
	}
	if c.Station == nil {
		return cliout.Usagef("%s holds a hub node, not a station", dir)
	}
	c.Station.Hub, c.Station.HubPin = hub, pin
	if b, err = toml.Marshal(c); err != nil {
		return err
	}
	return Spare(dir).Write(b)
}
