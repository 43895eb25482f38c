package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"text/tabwriter"

	"tramxa/replication/hub"
	"tramxa/service/node/cliout"
	"tramxa/service/node/control"
	"tramxa/service/node/hubnode"
)

func hubMemberVerb() verb {
	return verb{name: "member", args: "list|add ID=RAFT,LINK|remove ID|replace OLD ID=RAFT,LINK --dir D [--json]",
		about: "the nodes of the hub: let a new one in, take one out, put a new one in the place of one whose disk is lost", run: runHubMember}
}

func runHubMember(ctx context.Context, args []string, std cliout.Stdio) error {
	f := newFlags("hub member", std)
	dir := dirFlag(f, "hub node")
	asJSON := f.Bool("json", false, "answer as JSON")
	words, err := f.parse(args, -1)
	if err != nil {
		return err
	}
	if len(words) == 0 {
		words = []string{"list"}
	}
	q, err := memberQuery(words)
	if err != nil {
		return err
	}
	return withControl(ctx, *dir, hubOpener(*dir), func(c *control.Client) error {
		if q == nil {
			return printOrJSON(ctx, c, "/v1/members", *asJSON, std.Out, showMembers)
		}
		if *asJSON {
			return c.Call(ctx, http.MethodPost, "/v1/members", q, nil, std.Out)
		}
		var out bytes.Buffer
		var done hubnode.MemberDone
		if err := c.Call(ctx, http.MethodPost, "/v1/members", q, nil, &out); err != nil {
			return err
		}
		if err := json.Unmarshal(out.Bytes(), &done); err != nil {
			return err
		}
		return showMemberDone(std.Out, done)
	})
}

// memberQuery reads the words after 'hub member'; nil is the list.
func memberQuery(words []string) (url.Values, error) {
	q := url.Values{}
	node := ""
	switch {
	case words[0] == "list" && len(words) == 1:
		return nil, nil
	case words[0] == "remove" && len(words) == 2:
		q.Set("remove", words[1])
		return q, nil
	case words[0] == "add" && len(words) == 2:
		node = words[1]
	case words[0] == "replace" && len(words) == 3:
		q.Set("remove", words[1])
		node = words[2]
	default:
		return nil, cliout.Usagef("hub member takes: list, add ID=RAFT,LINK, remove ID, or replace OLD ID=RAFT,LINK")
	}
	var p peerList
	if err := p.Set(node); err != nil {
		return nil, cliout.Usagef("%v", err)
	}
	q.Set("id", p[0].ID)
	q.Set("raft", p[0].Raft)
	q.Set("link", p[0].Link)
	return q, nil
}

func showMemberDone(w io.Writer, d hubnode.MemberDone) error {
	if d.Added != "" {
		fmt.Fprintf(w, "node %s has the state of the hub and votes\n", d.Added)
	}
	if d.Removed != "" {
		fmt.Fprintf(w, "node %s is out of the hub; do not start it again, and never give its name to another\n", d.Removed)
	}
	return showMembers(w, d.Members)
}

func showMembers(w io.Writer, list []hub.MemberStatus) error {
	t := tabwriter.NewWriter(w, 2, 8, 2, ' ', 0)
	fmt.Fprintln(t, "node\tfor the others\tfor stations\tapplied\tstate")
	for _, m := range list {
		state := "ok"
		switch {
		case m.Problem != "":
			state = m.Problem
		case m.Leader:
			state = "leads"
		case !m.Voter:
			state = "is being added"
		}
		fmt.Fprintf(t, "%s\t%s\t%s\t%d\t%s\n", m.ID, m.Raft, m.Link, m.Applied, state)
	}
	return t.Flush()
}
