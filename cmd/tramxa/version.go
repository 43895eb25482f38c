package main

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"tramxa/cmd/internal/cli"
	"tramxa/service/node/cliout"
)

// The release build sets them (-ldflags "-X main.version=… -X main.commit=…"). It does
// not ask the repository: a clean clone, a worktree and an unpacked archive give the
// same program.
var version, commit = "dev", ""

func init() { cliout.Version, cliout.Commit = version, commit }

func versionCommand(std cliout.Stdio) *cobra.Command {
	cmd, f := cli.New("version", "Print this program's version and hash", "--json")
	asJSON := jsonFlag(f)
	is := f.String("is", "", "exit with 3 unless the SHA-256 of this program is `HASH`")
	return cli.Run(cmd, func(_ context.Context, _ []string) error {
		v, err := cliout.ReadBuild()
		if err != nil && *is != "" {
			return err
		}
		// A chroot without /proc does not show a program its own bytes; the rest is
		// known all the same.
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
