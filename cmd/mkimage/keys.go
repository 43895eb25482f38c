package main

import (
	"context"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"tramxa/cmd/internal/cli"
	"tramxa/service/update"
)

func keysCommand(out io.Writer) *cobra.Command {
	return cli.Group("keys", "Manage release signing keys and signatures",
		keysMake(out), keysRotate(out), keysSign(out), keysJoin(out), keysCheck(out))
}

const passphrasesUsage = "file with one passphrase per key, or - for standard input"

func keysMake(out io.Writer) *cobra.Command {
	cmd, f := cli.New("make", "Create the signing keys", "--out ../keys --passphrases ../passphrases.txt")
	dir := required(cmd, "out", "directory to create")
	passphrases := required(cmd, "passphrases", passphrasesUsage)
	n, threshold := f.Int("keys", 3, "number of keys"), f.Int("threshold", 2, "number of signatures that a release needs")
	return cli.Run(cmd, func(_ context.Context, _ []string) error {
		chain, err := makeKeys(*dir, *passphrases, *n, *threshold)
		if err != nil {
			return err
		}
		return printChain(out, chain)
	})
}

func keysRotate(out io.Writer) *cobra.Command {
	cmd, _ := cli.New("rotate", "Replace the signing keys with a new set", "--keys ../keys --passphrases ../old.txt --next ../keys-2 --next-passphrases ../new.txt")
	dir, next := required(cmd, "keys", "directory of the current keys"), required(cmd, "next", "directory of the new keys")
	passphrases := required(cmd, "passphrases", passphrasesUsage)
	nextPassphrases := required(cmd, "next-passphrases", "the same for the new keys")
	return cli.Run(cmd, func(_ context.Context, _ []string) error {
		chain, err := rotateKeys(*dir, *passphrases, *next, *nextPassphrases)
		if err != nil {
			return err
		}
		return printChain(out, chain)
	})
}

func keysSign(out io.Writer) *cobra.Command {
	cmd, _ := cli.New("sign RELEASE", "Sign a release with one key", "dist/0.7.0 --key ../keys/key-1.json --passphrases -")
	key := required(cmd, "key", "key file")
	passphrases := required(cmd, "passphrases", passphrasesUsage)
	return cli.Run(cmd, func(_ context.Context, args []string) error {
		return printFile(out)(signRelease(args[0], *key, *passphrases))
	})
}

func keysJoin(out io.Writer) *cobra.Command {
	cmd, _ := cli.New("join RELEASE", "Combine the signatures of a release", "dist/0.7.0 --chain ../keys/chain.json")
	chain := required(cmd, "chain", "chain.json of the signing keys")
	return cli.Run(cmd, func(_ context.Context, args []string) error {
		return printFile(out)(joinRelease(args[0], *chain))
	})
}

func keysCheck(out io.Writer) *cobra.Command {
	cmd, _ := cli.New("check RELEASE", "Verify the signatures and files of a release", "dist/0.7.0 --chain ../keys/chain.json")
	chain := required(cmd, "chain", "chain.json of the signing keys")
	return cli.Run(cmd, func(_ context.Context, args []string) error {
		r, err := checkRelease(args[0], *chain)
		if err != nil {
			return err
		}
		_, err = fmt.Fprintf(out, "release %s, sequence %d, signed with key set %d: every file is as it was signed\n", r.Version, r.Sequence, r.KeySet().Number)
		return err
	})
}

// printFile prints the name of a file that was created.
func printFile(out io.Writer) func(string, error) error {
	return func(name string, err error) error {
		if err == nil {
			_, err = fmt.Fprintln(out, name)
		}
		return err
	}
}

func printChain(out io.Writer, c update.Chain) error {
	var ids []string
	for _, k := range c.Last().Keys {
		ids = append(ids, k.ID())
	}
	_, err := fmt.Fprintf(out, "key set %d: %d of %d keys must sign: %s\n", c.Last().Number, c.Last().Threshold, len(ids), strings.Join(ids, " "))
	return err
}
