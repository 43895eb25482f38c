package hubcmd

import (
	"context"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"tramxa/cmd/internal/cli"
	"tramxa/cmd/tramxa/nodecli"
	"tramxa/replication/province/access"
	"tramxa/service/node/cliout"
	"tramxa/service/node/hubnode"
)

func Access(std cliout.Stdio) *cobra.Command {
	cmd, f := cli.New("access", "Review accounts, tokens and other access after a restore")
	c := nodecli.NewHubCall(f, std)
	why := f.String("why", "", "reason to record in the audit log")
	cli.LimitFlagsTo(f, "confirm revoke", "why")
	cli.SetDefault(cli.AddSubcommand(cmd, "list", "List what is suspended or needs review", "--dir hub", func(ctx context.Context, _ []string) error {
		return nodecli.PostAndPrint(ctx, c, "access/list", nil, showAccess)
	}))
	cli.AddSubcommand(cmd, "confirm KIND [KEY...]", "Reactivate suspended access, or record a review",
		"account lan --dir hub", func(ctx context.Context, args []string) error {
			return nodecli.PostAndPrint(ctx, c, "access/confirm", hubnode.AccessRequest{Kind: access.Kind(args[0]), Keys: args[1:], Why: *why}, showAccess)
		}).Long = "KIND is account, token or opendata, with keys; or stations, phones, dhis2, alerts or signers, to record their review."
	cli.AddSubcommand(cmd, "revoke KIND [KEY...]", "Revoke a suspended account, token, opendata year or invitation",
		"account lan --dir hub", func(ctx context.Context, args []string) error {
			return nodecli.PostAndPrint(ctx, c, "access/revoke", hubnode.AccessRequest{Kind: access.Kind(args[0]), Keys: args[1:], Why: *why}, showAccess)
		})
	return cmd
}

// stepsAfterRestore returns the steps that give the operator access to a restored hub.
func stepsAfterRestore(dir string) []string {
	return []string{
		"all accounts, tokens, invitations and open data are suspended, because some may have been revoked after the backup",
		"start the nodes; 'tramxa hub access --dir " + dir + "' lists what waits, and the stations, phones and other access to review",
		"confirm one operator with 'tramxa hub access confirm account LOGIN --dir " + dir + "'; she can confirm the rest on the page /sau-khoi-phuc",
	}
}

// accessHints names the commands that confirm or revoke each kind of access after a hub is restored.
var accessHints = map[access.Kind]string{
	access.Account:    "'tramxa hub access confirm|revoke account LOGIN…'; if a password changed after the backup, 'tramxa hub operator reset LOGIN' instead",
	access.Token:      "'tramxa hub access confirm|revoke token ID…'",
	access.Invitation: "'tramxa hub invite --station N' gives a new code; or 'tramxa hub access revoke invitation N…'",
	access.OpenData:   "'tramxa hub access confirm|revoke opendata YEAR…'",
	access.Feed:       "'tramxa hub feed start' or 'tramxa hub feed stop'",
	access.Stations:   "repeat each 'fence' and 'replace' made after the backup, then 'tramxa hub access confirm stations'",
	access.Phones:     "closed phones are closed again once their station has resent its records; then 'tramxa hub access confirm phones'",
	access.DHIS2:      "if the address has changed, give --to at the next push; then 'tramxa hub access confirm dhis2'",
	access.Alerts:     "repeat later changes with 'tramxa hub alerts', then 'tramxa hub access confirm alerts'",
	access.Signers:    "repeat each later 'tramxa hub signers remove', then 'tramxa hub access confirm signers'",
}

func restoredLine(s *access.Status) string {
	return fmt.Sprintf("restored from backup %d of node %s, made %s\n", s.Backup.Number, s.Backup.Node, cliout.ShortTime(s.Backup.Made.Local()))
}

func groupTitle(g access.Group) string {
	if g.Suspended {
		return "suspended: " + string(g.Kind)
	}
	return "to review: " + string(g.Kind)
}

func showAccess(w io.Writer, s *access.Status) error {
	if !s.Restored {
		_, err := fmt.Fprintln(w, "the hub was never restored; nothing is suspended")
		return err
	}
	var b strings.Builder
	b.WriteString(restoredLine(s))
	if len(s.Waiting) == 0 {
		b.WriteString("nothing waits for confirmation\n")
	}
	for _, g := range s.Waiting {
		fmt.Fprintln(&b, groupTitle(g))
		for _, i := range g.Items {
			b.WriteString(strings.TrimRight("  "+i.Key+"  "+i.Name, " "))
			if i.Role != "" {
				fmt.Fprintf(&b, " (%s)", i.Role)
			}
			if i.Count > 0 {
				fmt.Fprintf(&b, " (%d phones)", i.Count)
			}
			b.WriteByte('\n')
		}
		fmt.Fprintf(&b, "  hint: %s\n", accessHints[g.Kind])
	}
	_, err := io.WriteString(w, b.String())
	return err
}

// showRestore prints the restore section of 'hub status' while any access needs confirmation.
func showRestore(w io.Writer, s *access.Status) error {
	if s == nil || len(s.Waiting) == 0 {
		return nil
	}
	var b strings.Builder
	b.WriteString(restoredLine(s))
	for _, g := range s.Waiting {
		fmt.Fprintf(&b, "%s (%d)\n", groupTitle(g), len(g.Items))
	}
	_, err := fmt.Fprintf(w, "%shint: 'tramxa hub access' lists and confirms them\n", b.String())
	return err
}
