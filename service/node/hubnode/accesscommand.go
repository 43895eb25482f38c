package hubnode

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"tramxa/replication/province/access"
	"tramxa/replication/province/staff"
	"tramxa/service/node/cliout"
	"tramxa/service/node/op"
)

// AccessCommand is 'hub access'.
var AccessCommand = op.Op{Use: "access", Short: "Review accounts, tokens and other access after a restore", Sub: []op.Op{
	{Use: "list", Short: "List what is suspended or needs review", Example: "--dir hub", Route: "POST /v1/access/list", JSONBody: true, Action: op.Do((*Node).listAccess, showAccess)},
	{Use: "confirm KIND [KEY...]", Short: "Reactivate suspended access, or record a review", Example: "account lan --dir hub",
		Long:  "KIND is account, token or opendata, with keys; or stations, phones, dhis2, alerts or signers, to record their review.",
		Route: "POST /v1/access/confirm", JSONBody: true, Action: op.Do((*Node).confirmAccess, showAccess)},
	{Use: "revoke KIND [KEY...]", Short: "Revoke a suspended account, token, opendata period or invitation", Example: "account lan --dir hub",
		Route: "POST /v1/access/revoke", JSONBody: true, Action: op.Do((*Node).revokeAccess, showAccess)},
}}

type accessRequest struct {
	Kind access.Kind `json:"kind" arg:""`
	Keys []string    `json:"keys" arg:""`
	Why  string      `json:"why" flag:"why" help:"reason to record in the audit log"`
}

func (n *Node) listAccess(context.Context, struct{}) (*access.Status, error) {
	s, err := n.components.pages.Staff.Access.Status()
	return cmp.Or(s, &access.Status{Waiting: []access.Group{}}), err
}

func (n *Node) confirmAccess(ctx context.Context, q accessRequest) (*access.Status, error) {
	return n.decideAccess(ctx, q, n.components.pages.Staff.Access.Confirm)
}

func (n *Node) revokeAccess(ctx context.Context, q accessRequest) (*access.Status, error) {
	return n.decideAccess(ctx, q, n.components.pages.Staff.Access.Revoke)
}

func (n *Node) decideAccess(ctx context.Context, q accessRequest, do func(context.Context, staff.Actor, access.Kind, []string) error) (*access.Status, error) {
	if err := do(ctx, staff.Actor{Login: staff.Console, From: n.Config.ID, Why: q.Why}, q.Kind, q.Keys); err != nil {
		return nil, err
	}
	return n.listAccess(ctx, struct{}{})
}

func accessError(err error) error {
	if errors.As(err, new(staff.RequestError)) {
		return cliout.Refusedf("%w", err)
	}
	return sharingError(err)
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
