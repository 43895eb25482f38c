package hubnode

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"

	"tramxa/appliance/lib/i18n"
	"tramxa/localui/hubpages"
	"tramxa/replication/province/agency"
	"tramxa/replication/province/dhis2"
	"tramxa/replication/province/opendata"
	"tramxa/replication/province/staff"
	"tramxa/service/node/cliout"
	"tramxa/service/node/op"
)

func (n *Node) openSharing(w *components) {
	o := agency.Service{Hub: n.Hub, Now: n.Hub.Now, OnDenied: n.refused}
	w.pages.Sharing = hubpages.SharingOptions{Office: o, Public: func() string { return n.pages.Load().PhoneSite() }}
	n.serve(sharingError, OpenDataCommand, DHIS2Command)
}

func (n *Node) sharing() agency.Service { return n.components.pages.Sharing.Office }

func sharingError(err error) error {
	switch {
	case errors.As(err, new(dhis2.UnreachableError)):
		return cliout.UnreachableError(err, "")
	case errors.As(err, new(*i18n.Error)):
		return cliout.Refusedf("%w", err)
	}
	return err
}

// OpenDataCommand is 'hub opendata'.
var OpenDataCommand = op.Op{Use: "opendata", Short: "Publish yearly open data as CSV, with small cells suppressed", Sub: []op.Op{
	{Use: "list", Short: "List the published years", Example: "--dir hub", Route: "POST /v1/opendata/list", JSONBody: true,
		Action: op.Do(func(n *Node, _ context.Context, _ struct{}) ([]opendata.Edition, error) {
			return opendata.Editions(n.Hub)
		}, showEditions)},
	{Use: "draft YEAR", Short: "Print a year's CSV without publishing it", Example: "2026 --dir hub", Route: "POST /v1/opendata/draft", JSONBody: true,
		Action: op.Do((*Node).draftYear, func(w io.Writer, d openDataDraft) error {
			_, err := io.WriteString(w, d.CSV)
			return err
		})},
	{Use: "publish YEAR", Short: "Publish a year", Example: "2026 --dir hub", Route: "POST /v1/opendata/publish", JSONBody: true, Action: op.Do((*Node).publishYear, showEditions)},
	{Use: "withdraw YEAR", Short: "Withdraw a published year", Example: "2026 --dir hub", Route: "POST /v1/opendata/withdraw", JSONBody: true, Action: op.Do((*Node).withdrawYear, showEditions)},
}}

type yearArg struct {
	Text string `json:"-" arg:""`
	Year int    `json:"year"`
}

func (q *yearArg) Prepare(op.Client) error {
	if q.Year, _ = strconv.Atoi(q.Text); q.Year == 0 {
		return cliout.Usagef("hub opendata takes a year such as 2026")
	}
	return nil
}

type openDataDraft struct {
	opendata.Edition
	CSV string `json:"csv"`
}

func (n *Node) draftYear(ctx context.Context, q yearArg) (openDataDraft, error) {
	e, csv, err := opendata.Preview(ctx, n.sharing(), q.Year)
	return openDataDraft{e, string(csv)}, err
}

func (n *Node) publishYear(ctx context.Context, q struct {
	yearArg
	Incomplete bool `json:"incomplete" flag:"incomplete" help:"publish even if some communes have not closed the whole year"`
}) ([]opendata.Edition, error) {
	e, err := opendata.Publish(ctx, n.sharing(), staff.Console, q.Year, q.Incomplete)
	return []opendata.Edition{e}, err
}

func (n *Node) withdrawYear(ctx context.Context, q yearArg) ([]opendata.Edition, error) {
	if err := opendata.Withdraw(ctx, n.sharing(), staff.Console, q.Year); err != nil {
		return nil, err
	}
	return opendata.Editions(n.Hub)
}

func showEditions(w io.Writer, list []opendata.Edition) error {
	var b strings.Builder
	for _, e := range list {
		fmt.Fprintf(&b, "%d: published %s; %d of %d communes complete; %d of %d cells hidden; borders as of %d-12-31\n",
			e.Year, e.Counted, e.Complete, e.Communes, e.Hidden, e.Cells, e.Year)
	}
	_, err := io.WriteString(w, cmp.Or(b.String(), "no year is published: the open-data page is off\n"))
	return err
}
