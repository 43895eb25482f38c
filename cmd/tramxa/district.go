package main

import (
	"strings"

	"github.com/spf13/cobra"

	"tramxa/service/node/config"
)

// rejectDistrict fails if a command of a station or hub is given a district server's directory. The
// exceptions are 'doctor' and the service's 'station run --base'.
func rejectDistrict(cmd *cobra.Command, _ []string) (err error) {
	dir, base := cmd.Flag("dir"), cmd.Flag("base")
	switch {
	case dir == nil || !config.IsDistrict(dir.Value.String()):
	case cmd.Name() == "doctor" || base != nil && base.Changed:
	case strings.HasPrefix(cmd.CommandPath(), "tramxa hub "):
		_, err = config.ReadHub(dir.Value.String())
	default:
		_, err = config.ReadStation(dir.Value.String())
	}
	return err
}
