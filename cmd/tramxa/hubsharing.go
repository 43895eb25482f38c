package main

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"text/tabwriter"

	"tramxa/appliance/population"
	"tramxa/replication/province/access"
	"tramxa/replication/province/agency"
	"tramxa/replication/province/opendata"
	"tramxa/service/node/cliout"
	"tramxa/service/node/control"
	"tramxa/service/node/hubnode"
)

func hubSharingVerbs() []verb {
	return []verb{
		{name: "token", args: "list|issue --agency A --purpose P [--commune C] [--list L] [--persons --ground G]|revoke ID|confirm ID --dir D [--json]",
			about: "tokens with which other agencies read figures and lists; issue shows the token once", run: runHubToken},
		{name: "opendata", args: "list|draft YEAR|publish YEAR [--incomplete]|withdraw YEAR --dir D [--json]",
			about: "the yearly CSV for everybody, small cells hidden", run: runHubOpenData},
		{name: "dhis2", args: "mapping|import FILE|file|push [--period 2026-03] [--to URL] [--dry-run] --dir D [--json]",
			about: "the communes' reports as dataValueSets; push reads a token or user:password from the standard input", run: runHubDHIS2},
	}
}

// sharingCall is where an order of these verbs goes, and how it is answered.
type sharingCall struct {
	dir    *string
	asJSON *bool
	out    io.Writer
}

func askSharing[T any](ctx context.Context, c sharingCall, verb string, order any) (result T, err error) {
	body, err := json.Marshal(order)
	if err != nil {
		return result, err
	}
	var got bytes.Buffer
	err = withControl(ctx, *c.dir, hubOpener(*c.dir), func(node *control.Client) error {
		return node.Call(ctx, http.MethodPost, "/v1/"+verb, nil, bytes.NewReader(body), &got)
	})
	if err == nil {
		err = json.Unmarshal(got.Bytes(), &result)
	}
	return result, err
}

// tellSharing asks and prints.
func tellSharing[T any](ctx context.Context, c sharingCall, verb string, order any, show func(io.Writer, T) error) (T, error) {
	result, err := askSharing[T](ctx, c, verb, order)
	switch {
	case err != nil:
		return result, err
	case *c.asJSON:
		return result, cliout.WriteJSON(c.out, result)
	}
	return result, show(c.out, result)
}

func runHubToken(ctx context.Context, args []string, std cliout.Stdio) error {
	f := newFlags("hub token", std)
	c := sharingCall{dirFlag(f, "hub node"), f.Bool("json", false, "answer as JSON"), std.Out}
	var g agency.Grant
	several := func(list *[]string) func(string) error {
		return func(s string) error { *list = append(*list, strings.Split(s, ",")...); return nil }
	}
	f.StringVar(&g.Agency, "agency", "", "who gets it")
	f.StringVar(&g.Purpose, "purpose", "", "what for; the audit trail has it with each request")
	f.TextVar(&g.Until, "until", population.Date{}, "its last day, such as 2027-06-30; none: in 90 days")
	f.Func("commune", "codes of its communes, with commas; none: all", several(&g.Communes))
	f.Func("list", "lists that it counts, with commas: "+strings.Join(agency.ListNames(), ", "), several(&g.Lists))
	f.TextVar(&g.Day, "list-day", population.Date{}, "day on which ages count for the lists; none: that of each request")
	f.BoolVar(&g.Persons, "persons", false, "it opens the persons on its lists")
	f.StringVar(&g.Ground, "ground", "", "the legal ground for --persons")
	f.BoolVar(&g.Ethnicity, "ethnicity", false, "with their ethnic group, where the list has it")
	words, err := f.parse(args, -1)
	switch do := strings.Join(words, " "); {
	case err != nil:
	case do == "" || do == "list":
		_, err = tellSharing(ctx, c, "token/list", nil, showTokens)
	case do == "issue":
		_, err = tellSharing(ctx, c, "token/issue", g, func(w io.Writer, t agency.Issued) error {
			fmt.Fprintf(std.Err, "token %s holds until %s; it is shown this once\n", t.ID, t.Until)
			_, err := fmt.Fprintln(w, t.Secret)
			return err
		})
	case len(words) == 2 && words[0] == "revoke":
		_, err = tellSharing(ctx, c, "token/revoke", words[1], func(w io.Writer, t agency.Token) error { return showTokens(w, []agency.Token{t}) })
	case len(words) == 2 && words[0] == "confirm":
		_, err = tellSharing(ctx, c, "access/confirm", hubnode.AccessRequest{Kind: access.Token, Keys: words[1:]}, showAccess)
	default:
		err = cliout.Usagef("hub token takes: list, issue, revoke ID, or confirm ID")
	}
	return err
}

func showTokens(w io.Writer, list []agency.Token) error {
	t := tabwriter.NewWriter(w, 2, 8, 2, ' ', 0)
	fmt.Fprintln(t, "id\tstate\tuntil\trequests\tagency\tpurpose\tpersons\tlists\tcommunes")
	for _, k := range list {
		fmt.Fprintf(t, "%s\t%s\t%s\t%d\t%s\t%s\t%t\t%s\t%s\n", k.ID, k.State, k.Until, k.Requests, k.Agency, k.Purpose, k.Persons,
			cmp.Or(strings.Join(k.Lists, ","), "none"), cmp.Or(strings.Join(k.Communes, ","), "all"))
	}
	return t.Flush()
}

func runHubOpenData(ctx context.Context, args []string, std cliout.Stdio) error {
	f := newFlags("hub opendata", std)
	c := sharingCall{dirFlag(f, "hub node"), f.Bool("json", false, "answer as JSON"), std.Out}
	var y hubnode.YearOrder
	f.BoolVar(&y.Incomplete, "incomplete", false, "publish although some communes have not closed the whole year")
	words, err := f.parse(args, -1)
	if len(words) == 2 {
		y.Year, _ = strconv.Atoi(words[1])
	}
	switch do := strings.Join(words, " "); {
	case err != nil:
	case do == "" || do == "list":
		_, err = tellSharing(ctx, c, "opendata/list", nil, showEditions)
	case y.Year != 0 && words[0] == "draft":
		_, err = tellSharing(ctx, c, "opendata/draft", y, func(w io.Writer, d hubnode.YearDraft) error {
			_, err := io.WriteString(w, d.CSV)
			return err
		})
	case y.Year != 0 && (words[0] == "publish" || words[0] == "withdraw"):
		_, err = tellSharing(ctx, c, "opendata/"+words[0], y, showEditions)
	default:
		err = cliout.Usagef("hub opendata takes: list, draft YEAR, publish YEAR, or withdraw YEAR")
	}
	return err
}

func showEditions(w io.Writer, list []opendata.Edition) error {
	var b strings.Builder
	for _, e := range list {
		fmt.Fprintf(&b, "%d: published %s; %d of %d communes complete; %d of %d cells hidden\n", e.Year, e.Counted, e.Complete, e.Communes, e.Hidden, e.Cells)
	}
	_, err := io.WriteString(w, cmp.Or(b.String(), "no year is published: the open-data page is off\n"))
	return err
}
