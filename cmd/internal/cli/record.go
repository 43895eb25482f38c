package cli

import (
	"strings"

	"github.com/spf13/cobra"

	"tramxa/appliance/lib/evidence"
)

// Record declares cmd and its subcommands to package evidence, makes them record their success, and
// returns cmd. It is not part of Setup, because tests of the parser replace the actions.
func Record(cmd *cobra.Command) *cobra.Command {
	if !evidence.Enabled() {
		return cmd
	}
	name := cmd.CommandPath()
	for _, sub := range cmd.Commands() {
		Record(sub)
		if strings.HasSuffix(sub.Short, defaultSuffix) {
			name = sub.CommandPath() // cmd is only a shorter name for sub
		}
	}
	if run := cmd.RunE; run != nil {
		evidence.Declare(name)
		cmd.RunE = func(cmd *cobra.Command, args []string) error {
			err := run(cmd, args)
			if err == nil {
				evidence.Succeeded(name)
			}
			return err
		}
	}
	return cmd
}
