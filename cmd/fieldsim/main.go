// Command fieldsim measures with invented communes: what the wire costs, beside a
// plain peer (wire), what the collaborators' phones ask of a hub (phones), what a whole
// province asks of it (size), and which errors of a book a station finds (quality).
package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/signal"
	"syscall"

	"tramxa/cmd/internal/cli"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := run(ctx, os.Args[1:], os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, "fieldsim:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, args []string, stdout io.Writer) error {
	root := cli.Group("fieldsim", "Measure tramxa with synthetic communes", wireCommand(stdout), phonesCommand(stdout),
		sizeCommand(stdout), qualityCommand(stdout), bookCommand(stdout), dictionaryCommand(), phonesNodeCommand(stdout))
	return cli.Execute(ctx, cli.Setup(root, stdout, os.Stderr), args)
}
