package main

import (
	"errors"
	"flag"
	"io"
	"strings"

	"tramxa/appliance/lib/hint"
	"tramxa/service/node/cliout"
)

// flags is a flag set of one verb whose errors are wrong use, not a crash.
type flags struct {
	*flag.FlagSet
	io cliout.Stdio
}

func newFlags(name string, std cliout.Stdio) *flags {
	fs := flag.NewFlagSet("tramxa "+name, flag.ContinueOnError)
	fs.SetOutput(io.Discard) // parse says it once, as every other error is said
	return &flags{FlagSet: fs, io: std}
}

// given says whether a flag stands on the command line.
func (f *flags) given(name string) (is bool) {
	f.Visit(func(g *flag.Flag) { is = is || g.Name == name })
	return is
}

// parse reads args and demands exactly n words after the flags; n < 0 leaves
// the number to the verb. Flags may stand before and after the words.
func (f *flags) parse(args []string, n int) ([]string, error) {
	var words []string
	for {
		if err := f.Parse(args); err != nil {
			if errors.Is(err, flag.ErrHelp) {
				f.SetOutput(f.io.Out)
				f.Usage()
				return nil, cliout.ErrHelp
			}
			return nil, &cliout.Coded{Code: cliout.ExitWrongUse, Err: hint.Wrap(err, "'"+f.Name()+" --help' lists the flags")}
		}
		if f.NArg() == 0 {
			break
		}
		words = append(words, f.Arg(0))
		args = f.Args()[1:]
	}
	if n >= 0 && len(words) != n {
		return nil, cliout.Usagef("%s takes %d words beside its flags, %d given", strings.TrimPrefix(f.Name(), "tramxa "), n, len(words))
	}
	return words, nil
}
