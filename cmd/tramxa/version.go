package main

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"tramxa/service/node/cliout"
)

// The release build sets them (-ldflags "-X main.version=… -X main.commit=…"). It does
// not ask the repository: a clean clone, a worktree and an unpacked archive give the
// same program.
var version, commit = "dev", ""

func init() { cliout.Version, cliout.Commit = version, commit }

func versionVerb() verb {
	return verb{name: "version", args: "[--is SHA256] [--json]", about: "say which program this is; with --is, whether its bytes have that hash", run: runVersion}
}

func runVersion(_ context.Context, args []string, io cliout.Stdio) error {
	f := newFlags("version", io)
	asJSON := f.Bool("json", false, "answer as JSON")
	is := f.String("is", "", "refuse unless the SHA-256 of this program is `HASH`")
	if _, err := f.parse(args, 0); err != nil {
		return err
	}
	v, err := cliout.ReadBuild()
	if err != nil && *is != "" {
		return err
	}
	// A chroot without /proc does not show a program its own bytes; the rest is
	// known all the same.
	if err != nil {
		fmt.Fprintf(io.Err, "tramxa: %v\n", err)
	}
	if *is != "" && !strings.EqualFold(*is, v.Build) {
		return cliout.Refusedf("this program has the hash %s, not %s", v.Build, *is)
	}
	if *asJSON {
		return cliout.WriteJSON(io.Out, v)
	}
	words := []string{"tramxa", v.Version, v.Commit, v.Go, v.System, v.Build}
	_, err = fmt.Fprintln(io.Out, strings.Join(slices.DeleteFunc(words, func(w string) bool { return w == "" }), " "))
	return err
}
