package main

import (
	"cmp"
	"os"
	"os/user"
	"strings"

	"github.com/spf13/pflag"

	"tramxa/service/installdir"
	"tramxa/service/node/cliout"
)

const jsonUsage = "print JSON"

func jsonFlag(f *pflag.FlagSet) *bool { return f.Bool("json", false, jsonUsage) }

func dirFlag(f *pflag.FlagSet, of string) *string {
	return f.String("dir", cmp.Or(os.Getenv("TRAMXA_DIR"), "tramxa-data"), "data directory of the "+of)
}

func baseFlag(f *pflag.FlagSet) *string {
	return f.String("base", string(installdir.Default()), "installation directory, which holds data, program versions and backups")
}

// byFlag defines --by and returns a function that returns its value. The default, the system user's
// name, is looked up lazily because the lookup can be slow on Windows.
func byFlag(f *pflag.FlagSet) func() string {
	by := f.String("by", "", "operator name to record (default: the current system user)")
	return func() string {
		if f.Changed("by") {
			return *by
		}
		if u, err := user.Current(); err == nil && u.Username != "" {
			return u.Username[:min(len(u.Username), 64)]
		}
		return "operator"
	}
}

// onlyFlags rejects all flags but --dir and --json, which a command would otherwise ignore.
func onlyFlags(f *pflag.FlagSet, command string) (err error) {
	f.VisitAll(func(g *pflag.Flag) {
		if g.Changed && g.Name != "dir" && g.Name != "json" {
			err = cliout.Usagef("%s does not take --%s", command, g.Name)
		}
	})
	return err
}

func splitList(list string) (items []string) {
	for item := range strings.SplitSeq(list, ",") {
		if item = strings.TrimSpace(item); item != "" {
			items = append(items, item)
		}
	}
	return items
}
