package main

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"os"

	"tramxa/appliance/exchange/signers"
	"tramxa/service/node/cliout"
)

func hubSignersVerb() verb {
	return verb{name: "signers", args: "list|import FILE|remove FINGERPRINT --dir D [--json]", about: "the certificate authorities by which stations check who signed a PDF or XML file", run: runHubSigners}
}

func runHubSigners(ctx context.Context, args []string, std cliout.Stdio) error {
	c := newMonthsCall("hub signers", std)
	words, err := c.parse(args, -1)
	if err != nil {
		return err
	}
	method := http.MethodGet
	switch {
	case len(words) == 0, len(words) == 1 && words[0] == "list":
	case len(words) == 2 && words[0] == "import":
		file, err := os.Open(words[1])
		if err != nil {
			return err
		}
		defer file.Close()
		method, c.body = http.MethodPost, io.LimitReader(file, signers.MaxRoots+1)
	case len(words) == 2 && words[0] == "remove":
		method = http.MethodDelete
		c.query.Set("fingerprint", words[1])
	default:
		return cliout.Usagef("hub signers takes: list, import FILE, or remove FINGERPRINT")
	}
	return askMonths(ctx, c, method, "/v1/signers", func(w io.Writer, list []signers.Authority) {
		if len(list) == 0 {
			fmt.Fprintln(w, "no certificate authority is imported; stations show \"signer not checked\"")
			return
		}
		fmt.Fprintln(w, "name\tvalid until\tSHA-256 fingerprint")
		for _, a := range list {
			fmt.Fprintf(w, "%s\t%s\t%s\n", a.Name, a.Until, a.Fingerprint)
		}
	})
}
