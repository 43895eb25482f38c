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
	verb := ""
	if len(args) > 0 {
		verb, args = args[0], args[1:]
	}
	switch verb {
	case "book":
		return book(args, stdout)
	case "quality":
		return measureQuality(args, stdout)
	case "wire":
		return wire(ctx, args, stdout)
	case "phones":
		return measurePhones(ctx, args, stdout)
	case "size":
		return measureSize(ctx, args, stdout)
	case nodeVerb:
		return phonesNode(ctx, args, stdout)
	case "dictionary":
		return dictionary(args, stdout)
	}
	return fmt.Errorf("unknown verb %q: there are wire, phones, size, quality, book and dictionary", verb)
}
