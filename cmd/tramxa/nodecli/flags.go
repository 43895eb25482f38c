// Package nodecli holds what the commands of tramxa share: common flags, and requests to the
// process that serves a data directory.
package nodecli

import (
	"cmp"
	"net/url"
	"os"
	"os/user"
	"strings"

	"github.com/spf13/pflag"

	"tramxa/service/node/cliout"
)

const JSONUsage = "print JSON"

func JSONFlag(f *pflag.FlagSet) *bool { return f.Bool("json", false, JSONUsage) }

func DirFlag(f *pflag.FlagSet, of string) *string {
	return f.String("dir", cmp.Or(os.Getenv("TRAMXA_DIR"), "tramxa-data"), "data directory of the "+of)
}

// ByFlag defines --by and returns a function that returns its value. The default, the system user's
// name, is looked up lazily because the lookup can be slow on Windows.
func ByFlag(f *pflag.FlagSet) func() string {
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

// OnlyFlags rejects all flags but --dir and --json, which a command would otherwise ignore.
func OnlyFlags(f *pflag.FlagSet, command string) (err error) {
	f.VisitAll(func(g *pflag.Flag) {
		if g.Changed && g.Name != "dir" && g.Name != "json" {
			err = cliout.Usagef("%s does not take --%s", command, g.Name)
		}
	})
	return err
}

func SplitList(list string) (items []string) {
	for item := range strings.SplitSeq(list, ",") {
		if item = strings.TrimSpace(item); item != "" {
			items = append(items, item)
		}
	}
	return items
}

func CommuneFlag(f *pflag.FlagSet, q url.Values) {
	f.Func("commune", "`codes` of communes, comma-separated or repeated (default: all)", func(s string) error {
		for code := range strings.SplitSeq(s, ",") {
			q.Add("commune", strings.TrimSpace(code))
		}
		return nil
	})
}
