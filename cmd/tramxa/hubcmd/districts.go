package hubcmd

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"tramxa/appliance/lib/check"
	"tramxa/appliance/lib/vfs"
	"tramxa/cmd/internal/cli"
	"tramxa/cmd/tramxa/nodecli"
	"tramxa/replication/district"
	"tramxa/replication/province/districts"
	"tramxa/service/node/cliout"
	"tramxa/service/node/control"
	"tramxa/service/node/hubnode"
)

// Districts returns the command 'hub districts'.
func Districts(std cliout.Stdio) *cobra.Command {
	cmd, f := cli.New("districts", "Invite district servers and assign stations to them")
	c := nodecli.NewHubCall(f, std)
	name := f.String("name", "", "name of the district on the pages")
	address := f.String("address", "", "HOST:PORT at which stations reach the district server")
	out := f.String("out", "", "file to write: credentials instead of a code, or the reply to a bundle")
	giveUp := f.Bool("give-up-files", false, "proceed although a district server may have records that the hub lacks")
	cli.LimitFlagsTo(f, "invite edit", "name", "address")
	cli.LimitFlagsTo(f, "invite replace import", "out")
	cli.LimitFlagsTo(f, "remove", "give-up-files")
	change := func(ctx context.Context, do string, q url.Values) error {
		q.Set("do", do)
		return nodecli.Show(ctx, c, "POST /v1/districts/change", q, showDistricts)
	}
	cli.SetDefault(cli.AddSubcommand(cmd, "list", "List the districts, their stations and their backlog", "--dir hub", func(ctx context.Context, _ []string) error {
		return nodecli.Show(ctx, c, "GET /v1/districts", nil, showDistricts)
	}))
	cli.AddSubcommand(cmd, "invite", "Add a district and create its invitation, valid for one PC and 72 hours",
		"--name 'Ia Grai' --address 10.52.3.2:7445 --dir hub", func(ctx context.Context, _ []string) error {
			if *name == "" || *address == "" {
				return cliout.Usagef("hub districts invite takes --name NAME and --address HOST:PORT")
			}
			return inviteDistrict(ctx, c, url.Values{"name": {*name}, "address": {*address}}, *out)
		})
	cli.AddSubcommand(cmd, "assign DISTRICT STATION...", "Move stations to a district", "1 7 8 9 --dir hub", func(ctx context.Context, args []string) error {
		return change(ctx, "assign", url.Values{"district": args[:1], "station": args[1:]})
	})
	cli.AddSubcommand(cmd, "unassign STATION...", "Take stations out of their districts", "7 --dir hub", func(ctx context.Context, args []string) error {
		return change(ctx, "assign", url.Values{"station": args})
	})
	cli.AddSubcommand(cmd, "edit DISTRICT", "Change a district's name or address", "1 --address 10.52.3.9:7445 --dir hub", func(ctx context.Context, args []string) error {
		return change(ctx, "edit", url.Values{"district": args, "name": {*name}, "address": {*address}})
	})
	cli.AddSubcommand(cmd, "replace DISTRICT", "Revoke a district server's key and invite a new PC", "1 --dir hub", func(ctx context.Context, args []string) error {
		return inviteDistrict(ctx, c, url.Values{"district": {cmp.Or(args[0], "0")}}, *out)
	})
	cli.AddSubcommand(cmd, "remove DISTRICT", "Remove a district; its stations then send only to the hub", "1 --dir hub", func(ctx context.Context, args []string) error {
		return change(ctx, "remove", url.Values{"district": args, "give_up": {fmt.Sprint(*giveUp)}})
	})
	cli.AddSubcommand(cmd, "import BUNDLE", "Import a district's bundle from a USB drive and write the reply",
		"khu-vuc-1"+district.BundleExtension+" --dir hub", func(ctx context.Context, args []string) error {
			return importBundle(ctx, c, args[0], cmp.Or(*out, strings.TrimSuffix(args[0], district.BundleExtension)+"-tra-loi"+district.BundleExtension))
		})
	return cmd
}

// inviteDistrict prints an invitation or, if out is not empty, writes credentials to that file.
func inviteDistrict(ctx context.Context, c nodecli.Call, q url.Values, out string) error {
	const path = "/v1/districts/invite"
	if out == "" {
		return nodecli.Show(ctx, c, "POST "+path, q, func(w io.Writer, i hubnode.DistrictInvitation) error {
			hubnode.ShowWarnings(c.Err(), i.Warnings)
			_, err := fmt.Fprintf(w, "district %d (%s) is invited until %s\ninvitation: %s\ncode: %s\nhub:  %s\n"+
				"hint: it is shown this once; type the code and one address, or paste the invitation, in the district server's setup, then run 'tramxa hub districts assign %[1]d STATION...'\n",
				i.District, i.Name, cliout.ShortTime(i.Until), i.Text, i.Code, strings.Join(i.Hub(), ","))
			return err
		})
	}
	q.Set("file", "true")
	var i hubnode.DistrictInvitation
	err := vfs.WriteOutput(out, 0o600, func(w io.Writer) error { // an unwritable file must not revoke a key
		err := c.With(ctx, func(node *control.Client) error { return node.Decode(ctx, http.MethodPost, path, q, nil, &i) })
		if err == nil {
			_, err = w.Write(i.Credentials)
		}
		return err
	})
	if err != nil {
		return err
	}
	if *c.JSON {
		return cliout.WriteJSON(c.Out, map[string]any{"district": i.District, "name": i.Name, "address": i.Address, "file": out})
	}
	_, err = fmt.Fprintf(c.Out, "the credentials of district %d (%s) are in %s\nhint: the file has a private key; give it only to the district server's setup\n", i.District, i.Name, out)
	return err
}

func importBundle(ctx context.Context, c nodecli.Call, name, out string) error {
	var b bytes.Buffer
	var got districts.BundleResult
	err := c.With(ctx, func(node *control.Client) error {
		return nodecli.SendFile(ctx, node, "/v1/districts/import", nil, name, &b)
	})
	if err == nil {
		err = json.Unmarshal(b.Bytes(), &got)
	}
	if err == nil {
		err = vfs.WriteOutputFile(out, got.Bundle, 0o600)
	}
	if err != nil {
		return err
	}
	if *c.JSON {
		return cliout.WriteJSON(c.Out, map[string]any{"district": got.District, "files": got.Files, "new": got.New, "refused": got.Refused, "answer": out})
	}
	outcome := "imported"
	if got.Files > 0 && got.New == 0 {
		outcome = "without new records"
	}
	_, err = fmt.Fprintf(c.Out, "district %d (%s): %d files %s, %d refused\nthe reply for the district is %s\n", got.District, got.Name, got.Files, outcome, got.Refused, out)
	return err
}

func showDistricts(w io.Writer, list []districts.District) error {
	t := tabwriter.NewWriter(w, 2, 8, 2, ' ', 0)
	fmt.Fprintln(t, "district\tname\taddress\tlast contact\tfiles waiting\trefused\tstate\tstations")
	for _, d := range list {
		contact := "never"
		if !d.LastContact.IsZero() {
			contact = cliout.ShortTime(d.LastContact)
		}
		waiting, refused := d.Files()
		state := strings.Join(append([]string{string(d.State)}, d.Problems...), " ")
		fmt.Fprintf(t, "%d\t%s\t%s\t%s\t%d\t%d\t%s\t%s\n", d.ID, d.Name, d.Address, contact, waiting, refused, state, strings.Trim(fmt.Sprint(d.Stations), "[]"))
	}
	for _, d := range list {
		for _, c := range d.Checks {
			if c.Result == check.Bad {
				fmt.Fprintf(t, "district %d: %s: %s %s\n", d.ID, c.Name, c.Text.In("en"), c.Remedy.In("en"))
			}
		}
	}
	return t.Flush()
}
