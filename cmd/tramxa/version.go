package main

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"tramxa/cmd/internal/cli"
	"tramxa/service/licenses"
	"tramxa/service/node/process/cliout"
)

// The release build sets these with -ldflags "-X main.version=… -X main.commit=…". It does not use
// VCS stamping, so a clone, a worktree and an unpacked archive build the same binary.
var version, commit = cliout.SourceVersion, ""

func init() { cliout.Version, cliout.Commit = version, commit }

func versionCommand(std cliout.Stdio) *cobra.Command {
	cmd, f := cli.New("version", "Print this program's version and hash", "--json")
	asJSON := jsonFlag(f)
	is := f.String("is", "", "exit with 3 unless the SHA-256 of this program is `HASH`")
	showLicenses := f.Bool("licenses", false, "print the licenses and sources of the third-party works in this program")
	return cli.Run(cmd, func(_ context.Context, _ []string) error {
		if *showLicenses {
			if *asJSON || *is != "" {
				return cliout.Usagef("--licenses takes no other flag")
			}
			_, err := fmt.Fprint(std.Out, licenses.Text)
			return err
		}
		v, err := cliout.ReadBuild()
		if err != nil && *is != "" {
			return err
		}
		// In a chroot without /proc the binary cannot be hashed. Print the rest anyway.
		if err != nil {
			fmt.Fprintf(std.Err, "tramxa: %v\n", err)
		}
		if *is != "" && !strings.EqualFold(*is, v.Build) {
			return cliout.Refusedf("this program has the hash %s, not %s", v.Build, *is)
		}
		if *asJSON {
			return cliout.WriteJSON(std.Out, v)
		}
		words := []string{"tramxa", v.Version, v.Commit, v.Go, v.System, v.Build}
		_, err = fmt.Fprintln(std.Out, strings.Join(slices.DeleteFunc(words, func(w string) bool { return w == "" }), " "))
		return err
	})
}
