package hubcmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"tramxa/appliance/lib/hint"
	"tramxa/appliance/lib/vfs"
	"tramxa/cmd/internal/cli"
	"tramxa/cmd/tramxa/nodecli"
	"tramxa/replication/province/acmecert"
	"tramxa/service/node/cliout"
	"tramxa/service/node/config"
)

func ACME(std cliout.Stdio) *cobra.Command {
	cmd, f := cli.New("acme", "Obtain and renew the public certificate for all nodes")
	dir := nodecli.DirFlag(f, "hub node")
	var s acmecert.Settings
	f.StringVar(&s.Directory, "directory", "", "URL of the CA's ACME directory (required)")
	f.StringVar(&s.Email, "email", "", "contact address for the CA")
	names := f.String("name", "", "comma-separated DNS names (default: those of the phones' site)")
	roots := f.String("roots", "", "PEM file with the root certificates of a private CA's directory")
	agreed := f.Bool("agree-tos", false, "accept the CA's terms of service")
	asJSON := nodecli.JSONFlag(f)
	cli.LimitFlagsTo(f, "start", "directory", "email", "name", "roots", "agree-tos")
	withoutFlags := func(name string) cli.Action {
		return func(ctx context.Context, _ []string) error {
			if err := nodecli.OnlyFlags(f, name); err != nil {
				return err
			}
			return nodecli.PostToHub(ctx, *dir, "/v1/acme/"+name, nil, s, *asJSON, std.Out, showACME)
		}
	}
	cli.SetDefault(cli.AddSubcommand(cmd, "status", "Show the certificate; exit with 1 after a failed attempt", "--dir hub", withoutFlags("status")))
	cli.AddSubcommand(cmd, "start", "Obtain a certificate and keep renewing it",
		"--directory https://ca.example/acme/directory --agree-tos --dir hub", func(ctx context.Context, _ []string) error {
			if s.Directory == "" || !*agreed {
				return cliout.Usagef("name the CA with --directory URL, read its terms of service and accept them with --agree-tos")
			}
			if err := completeACME(&s, *dir, *names, *roots); err != nil {
				return err
			}
			return nodecli.PostToHub(ctx, *dir, "/v1/acme/start", nil, s, *asJSON, std.Out, showACME)
		})
	cli.AddSubcommand(cmd, "renew", "Order a new certificate now", "--dir hub", withoutFlags("renew"))
	cli.AddSubcommand(cmd, "stop", "Stop renewing the certificate", "--dir hub", withoutFlags("stop"))
	return cmd
}

// completeACME fills in the DNS names and root certificates of s from the flags and the configuration.
func completeACME(s *acmecert.Settings, dir, names, rootsFile string) error {
	c, err := config.ReadHub(dir)
	if err != nil {
		return err
	}
	site := config.Site{Names: nodecli.SplitList(names)}
	if names == "" && c.Phones != nil {
		site = *c.Phones
	}
	if s.Names = site.Hosts(); len(s.Names) == 0 {
		return cliout.Usagef("this node serves no site for phones: set it up with 'tramxa hub pages --phones … --phones-cert acme', or give --name")
	}
	if rootsFile == "" {
		return nil
	}
	pem, err := vfs.ReadFile(vfs.OS, rootsFile, 64<<10)
	if s.Roots = string(pem); err == nil && s.Roots == "" {
		return cliout.Usagef("%s is empty", rootsFile)
	}
	return err
}

func showACME(w io.Writer, s acmecert.Status) error {
	var b strings.Builder
	if s.State == acmecert.Off {
		b.WriteString("ACME is off\n")
	} else {
		fmt.Fprintf(&b, "ACME is on for %s at %s\n", strings.Join(s.Names, ", "), s.Directory)
	}
	if s.Serial != "" {
		fmt.Fprintf(&b, "certificate %s is valid until %s\n", s.Serial, cliout.ShortTime(s.Until.Local()))
	}
	switch s.State {
	case acmecert.Valid:
		fmt.Fprintf(&b, "next renewal: %s\n", cliout.ShortTime(s.NextAttempt.Local()))
	case acmecert.Ordering:
		b.WriteString("a certificate is being ordered; this needs a leader that runs this version\n")
	case acmecert.Failing:
		fmt.Fprintf(&b, "failed attempts: %d; next attempt: %s\n", s.Failures, cliout.ShortTime(s.NextAttempt.Local()))
	}
	if _, err := io.WriteString(w, b.String()); err != nil || s.State != acmecert.Failing {
		return err
	}
	return hint.Wrap(errors.New(s.Error),
		"the nodes must reach the CA, and the CA must reach the site by its name on port 443 or 80; 'tramxa hub acme renew' retries now")
}
