// Command fieldsim measures tramxa with synthetic communes: sync traffic compared with plain
// HTTPS (wire), hub load from collaborators' phones (phones), hub load from a whole province
// (size), a district server's traffic and memory (district), the CPU time and memory of a station (cost) and a hub (hub-cost),
// the national store (country), and the share of register errors that a station detects (quality).
// It also looks for faults in a province with random work (province).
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
		sizeCommand(stdout), costCommand(stdout), hubCostCommand(stdout), countryCommand(stdout), qualityCommand(stdout), bookCommand(stdout), districtCommand(stdout), provinceCommand(stdout), dictionaryCommand(), phonesNodeCommand(stdout))
	return cli.Execute(ctx, cli.Setup(root, stdout, os.Stderr), args)
}
