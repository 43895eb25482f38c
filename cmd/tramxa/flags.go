package main

import (
	"github.com/spf13/pflag"

	"tramxa/cmd/tramxa/nodecli"
	"tramxa/service/installdir"
)

func jsonFlag(f *pflag.FlagSet) *bool { return nodecli.JSONFlag(f) }

func baseFlag(f *pflag.FlagSet) *string {
	return f.String("base", string(installdir.Default()), "installation directory, which holds data, program versions and backups")
}
