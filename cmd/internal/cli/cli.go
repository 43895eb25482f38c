// Package cli builds the cobra command trees of tramxa and its tools.
//
// It adds two things to cobra. Command lines keep the syntax of the standard flag package,
// which released versions used (see Execute). Wrong use of a command is reported as a
// cliout usage error.
package cli

import (
	"context"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"tramxa/appliance/lib/hint"
	"tramxa/service/node/process/cliout"
)

// An Action runs a command with its positional arguments.
type Action func(ctx context.Context, args []string) error

// Group returns a command that only holds subcommands.
func Group(name, short string, subcommands ...*cobra.Command) *cobra.Command {
	cmd := &cobra.Command{Use: name, Short: short}
	cmd.AddCommand(subcommands...)
	return cmd
}

// AddSection adds subcommands to a Group, whose help then lists them briefly under title.
func AddSection(group *cobra.Command, title string, subcommands ...*cobra.Command) {
	group.AddGroup(&cobra.Group{ID: title})
	for _, cmd := range subcommands {
		cmd.GroupID = title
	}
	group.AddCommand(subcommands...)
}

// New returns a command and its flags, which its subcommands inherit.
//
// use is the command's name followed by its arguments, as in "confirm KIND [KEY...]", and
// determines how many arguments it accepts. Each example is what follows the command's name.
func New(use, short string, examples ...string) (*cobra.Command, *pflag.FlagSet) {
	cmd := &cobra.Command{Use: use, Short: short, Example: strings.Join(examples, "\n"), Args: checkArgs}
	return cmd, cmd.PersistentFlags()
}

// Run sets the action of cmd and returns cmd.
func Run(cmd *cobra.Command, action Action) *cobra.Command {
	cmd.RunE = func(cmd *cobra.Command, args []string) error { return action(cmd.Context(), args) }
	return cmd
}

// AddSubcommand adds a subcommand to parent and returns it. The parameters are those of New and Run.
func AddSubcommand(parent *cobra.Command, use, short, example string, action Action) *cobra.Command {
	cmd, _ := New(use, short, example)
	parent.AddCommand(Run(cmd, action))
	return cmd
}

// defaultSuffix ends the description of a default subcommand.
const defaultSuffix = " (default)"

// SetDefault makes sub's parent run sub when no subcommand, or an empty one, is given.
func SetDefault(sub *cobra.Command) {
	sub.Short += defaultSuffix
	sub.Parent().RunE = sub.RunE
	sub.Parent().Args = func(cmd *cobra.Command, args []string) error {
		if len(args) == 1 && args[0] == "" {
			return nil
		}
		return checkArgs(cmd, args)
	}
}

// DefaultOf returns the subcommand that cmd runs by default, or cmd if it has none.
func DefaultOf(cmd *cobra.Command) *cobra.Command {
	for _, sub := range cmd.Commands() {
		if strings.HasSuffix(sub.Short, defaultSuffix) {
			return sub
		}
	}
	return cmd
}

// AllowArgFirst lets the first argument of cmd precede the name of a subcommand, so that
// "station 7 close" means "station close 7".
func AllowArgFirst(cmd *cobra.Command) { cmd.Annotations = map[string]string{argFirstKey: "true"} }

// LimitFlagsTo records that the named flags apply only to the commands in the space-separated
// list. Other subcommands leave them out of their help but still accept them.
func LimitFlagsTo(f *pflag.FlagSet, commands string, names ...string) {
	for _, name := range names {
		f.Lookup(name).Annotations = map[string][]string{commandsKey: strings.Fields(commands)}
	}
}

// Keys in the annotations of cobra commands and flags.
const (
	argFirstKey = "arg-first"
	commandsKey = "commands"
)

// checkArgs compares the number of arguments with the command's Use line.
func checkArgs(cmd *cobra.Command, args []string) error {
	_, want, _ := strings.Cut(cmd.Use, " ")
	most := len(strings.Fields(want))
	least := most - strings.Count(want, "[")
	switch name := strings.TrimPrefix(cmd.CommandPath(), cmd.Root().Name()+" "); {
	case len(args) >= least && (len(args) <= most || strings.Contains(want, "...")):
		return nil
	case most == 0 && cmd.HasSubCommands():
		return unknownCommand(cmd, args[0])
	case most == 0:
		return usageError(cmd, "%s takes no arguments, %d given", name, len(args))
	default:
		return usageError(cmd, "%s takes %s; %d given", name, want, len(args))
	}
}

func unknownCommand(parent *cobra.Command, name string) error {
	err := cliout.Usagef("unknown command %q after %q; '%[2]s help' lists them", name, parent.CommandPath())
	// cobra does not rank its suggestions, so the distance grows until there are some.
	for distance := 1; distance <= 2 && name != ""; distance++ {
		parent.SuggestionsMinimumDistance = distance
		if near := parent.SuggestionsFor(name); len(near) > 0 {
			return hint.Wrap(err, "did you mean '"+parent.CommandPath()+" "+strings.Join(near, "' or '")+"'?")
		}
	}
	return err
}

// usageError returns a usage error with a hint that points to the help of cmd.
func usageError(cmd *cobra.Command, format string, args ...any) error {
	return hint.Wrap(cliout.Usagef(format, args...), "'"+cmd.CommandPath()+" --help' lists the flags and arguments")
}
