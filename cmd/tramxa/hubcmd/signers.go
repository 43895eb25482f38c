package hubcmd

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"os"

	"github.com/spf13/cobra"

	"tramxa/appliance/exchange/signers"
	"tramxa/cmd/internal/cli"
	"tramxa/service/node/cliout"
)

func Signers(std cliout.Stdio) *cobra.Command {
	cmd, f := cli.New("signers", "Manage the certificate authorities that stations trust for signed PDF and XML files")
	c := newQueryCall(f, std)
	cli.SetDefault(cli.AddSubcommand(cmd, "list", "List the authorities", "--dir hub", func(ctx context.Context, _ []string) error {
		return queryHub(ctx, c, http.MethodGet, "/v1/signers", showSigners)
	}))
	cli.AddSubcommand(cmd, "import FILE", "Import authorities from a PEM, DER or PKCS #7 file",
		"roots.pem --dir hub", func(ctx context.Context, args []string) error {
			file, err := os.Open(args[0])
			if err != nil {
				return err
			}
			defer file.Close()
			c.body = io.LimitReader(file, signers.MaxRoots+1)
			return queryHub(ctx, c, http.MethodPost, "/v1/signers", showSigners)
		})
	cli.AddSubcommand(cmd, "remove FINGERPRINT", "Remove an authority", "e5:98:e8:dd --dir hub", func(ctx context.Context, args []string) error {
		c.query.Set("fingerprint", args[0])
		return queryHub(ctx, c, http.MethodDelete, "/v1/signers", showSigners)
	})
	return cmd
}

func showSigners(w io.Writer, list []signers.Authority) {
	if len(list) == 0 {
		fmt.Fprintln(w, "no certificate authority is imported; stations show \"signer not checked\"")
		return
	}
	fmt.Fprintln(w, "name\tvalid until\tSHA-256 fingerprint")
	for _, a := range list {
		fmt.Fprintf(w, "%s\t%s\t%s\n", a.Name, a.Until, a.Fingerprint)
	}
}
