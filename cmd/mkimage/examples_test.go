package main

import (
	"context"
	"io"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"tramxa/cmd/internal/cli"
	"tramxa/cmd/internal/manual"
	"tramxa/images"
)

// TestExamples parses the examples of every command and of the manual, and reads the plans that they name.
func TestExamples(t *testing.T) {
	var lines [][]string
	for _, cmd := range runnable(rootCommand(io.Discard)) {
		for _, example := range cli.Examples(cmd) {
			lines = append(lines, strings.Fields(example)[1:])
		}
	}
	if len(lines) < 9 {
		t.Fatalf("got %d examples, want at least 9", len(lines))
	}
	for _, text := range manual.Pages(t, "../..") {
		for _, c := range manual.Commands(text, "mkimage") {
			// A sentence may give only the name of a command.
			if _, rest, err := rootCommand(io.Discard).Find(c.Args); !c.Inline || err != nil || len(rest) > 0 && rest[0] != "--help" {
				lines = append(lines, c.Args)
			}
		}
	}
	for _, line := range lines {
		root, ran := rootCommand(io.Discard), false
		for _, cmd := range runnable(root) {
			cli.Run(cmd, func(_ context.Context, args []string) (err error) {
				ran = true
				if strings.Contains(cmd.Use, "PLAN") && strings.HasSuffix(args[0], ".toml") {
					_, err = images.ReadPlan(filepath.Join("../..", args[0]))
				}
				return err
			})
		}
		if err := cli.Execute(t.Context(), cli.Setup(root, io.Discard, io.Discard), line); err != nil || !ran {
			t.Errorf("%s: got error %v and ran %t, want it to run", line, err, ran)
		}
	}
}

func runnable(cmd *cobra.Command) (list []*cobra.Command) {
	if cmd.Runnable() {
		list = append(list, cmd)
	}
	for _, sub := range cmd.Commands() {
		list = append(list, runnable(sub)...)
	}
	return list
}
