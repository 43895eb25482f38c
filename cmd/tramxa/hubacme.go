package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"tramxa/appliance/lib/hint"
	"tramxa/appliance/lib/vfs"
	"tramxa/replication/province/acmecert"
	"tramxa/service/node/cliout"
	"tramxa/service/node/config"
)

func hubACMEVerb() verb {
	return verb{name: "acme", args: "status|start --directory URL --agree-tos [--email ADDRESS] [--name NAME,…] [--roots FILE]|renew|stop --dir D [--json]",
		about: "obtain and renew the public certificate for all nodes", run: runHubACME}
}

func runHubACME(ctx context.Context, args []string, std cliout.Stdio) error {
	f := newFlags("hub acme", std)
	dir := dirFlag(f, "hub node")
	var s acmecert.Settings
	f.StringVar(&s.Directory, "directory", "", "start: URL of the CA's ACME directory; there is no default")
	f.StringVar(&s.Email, "email", "", "start: contact address for the CA")
	names := f.String("name", "", "start: DNS names, separated by commas; default: the names of the phones' site")
	roots := f.String("roots", "", "start: PEM file that verifies the directory's HTTPS, for a private CA")
	agreed := f.Bool("agree-tos", false, "start: accept the CA's terms of service")
	asJSON := f.Bool("json", false, "answer as JSON")
	words, err := f.parse(args, -1)
	if err != nil {
		return err
	}
	command := cmp.Or(strings.Join(words, " "), "status")
	switch command {
	case "start":
		if s.Directory == "" || !*agreed {
			return cliout.Usagef("name the CA with --directory URL, read its terms of service and accept them with --agree-tos")
		}
		if err := completeACME(&s, *dir, *names, *roots); err != nil {
			return err
		}
	case "status", "renew", "stop":
		if err := onlyFlags(f, command); err != nil {
			return err
		}
	default:
		return cliout.Usagef("hub acme takes one of: status, start, renew, stop")
	}
	return postToHub(ctx, *dir, "/v1/acme/"+command, nil, s, *asJSON, std.Out, showACME)
}

// completeACME fills in the names and the roots.
func completeACME(s *acmecert.Settings, dir, names, rootsFile string) error {
	c, err := config.HubPart(dir)
	if err != nil {
		return err
	}
	site := config.Site{Names: splitList(names)}
	if names == "" && c.Phones != nil {
		site = *c.Phones
	}
	if s.Names = site.Hosts(); len(s.Names) == 0 {
		return cliout.Usagef("this node has no phones' site: set it up with 'tramxa hub pages --phones … --phones-cert acme', or give --name")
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
