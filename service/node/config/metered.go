package config

import (
	"bytes"
	"os"
	"reflect"
	"regexp"
	"strconv"

	"github.com/pelletier/go-toml/v2"

	"tramxa/appliance/lib/textenc"
	"tramxa/service/node/cliout"
)

var (
	meteredLine = regexp.MustCompile(`(?m)^metered[ \t]*=.*$`)
	stationLine = regexp.MustCompile(`(?m)^\[station\][^\n]*\n`)
)

// SetMetered sets the metered option in a station's configuration file. It preserves the rest
// of the file, including comments, unless the layout is unusual.
func SetMetered(dir string, metered bool) error {
	if os.Getenv("TRAMXA_METERED") != "" {
		return cliout.Usagef("TRAMXA_METERED is set for this station and overrides %s", FileName)
	}
	old, _, err := readText(dir)
	if err != nil {
		return err
	}
	old = textenc.UTF8(old)
	line := []byte("metered = " + strconv.FormatBool(metered))
	text := meteredLine.ReplaceAllLiteral(old, line)
	if !meteredLine.Match(old) {
		at := stationLine.FindIndex(old)
		if at == nil {
			at = []int{0, 0} // the check below catches this
		}
		text = append(append(append(bytes.Clone(old[:at[1]]), line...), '\n'), old[at[1]:]...)
	}
	var before, after File
	if err := toml.Unmarshal(old, &before); err != nil {
		return err
	}
	if before.Station == nil {
		return cliout.Usagef("%s holds a hub node, not a station", dir)
	}
	before.Station.Metered = metered
	if toml.Unmarshal(text, &after) != nil || !reflect.DeepEqual(before, after) { // unusual layout: rewrite the file
		if text, err = toml.Marshal(before); err != nil {
			return err
		}
	}
	return Spare(dir).Write(text)
}
