package hubnode

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"

	"tramxa/appliance/lib/i18n"
	"tramxa/localui/hubpages"
	"tramxa/replication/province/agency"
	"tramxa/replication/province/dhis2"
	"tramxa/replication/province/opendata"
	"tramxa/replication/province/staff"
	"tramxa/service/node/cliout"
)

// OpenDataRequest selects a year of open data to draft, publish or withdraw.
type OpenDataRequest struct {
	Year       int  `json:"year"`
	Incomplete bool `json:"incomplete"`
}

// OpenDataDraft is an unpublished preview of a year of open data.
type OpenDataDraft struct {
	opendata.Edition
	CSV string `json:"csv"`
}

// DHIS2PushRequest asks the node to send a period's figures to a DHIS2 server.
type DHIS2PushRequest struct {
	dhis2.Server
	Period string `json:"period"`
	DryRun bool   `json:"dry_run"`
}

// ValueSet is a DHIS2 data value set with a summary of the data that it omits.
type ValueSet struct {
	dhis2.Export
	File dhis2.Set `json:"file"`
}

func (n *Node) openSharing(w *components) {
	o := agency.Service{Hub: n.Hub, Now: n.Hub.Now, OnDenied: n.refused}
	w.pages.Sharing = hubpages.SharingOptions{Office: o, Public: func() string { return n.pages.Load().PhoneSite() }}
	handleJSON(w, "token/list", func(context.Context, struct{}) (any, error) { return o.Tokens() })
	handleJSON(w, "token/issue", func(ctx context.Context, g agency.Grant) (any, error) {
		return o.Issue(ctx, staff.Console, agency.NewTokenID(), g)
	})
	handleJSON(w, "token/revoke", func(ctx context.Context, id string) (any, error) { return o.Revoke(ctx, staff.Console, id) })
	handleJSON(w, "token/keep-exact", func(ctx context.Context, id string) (any, error) { return o.SetExact(ctx, staff.Console, id, true) })
	handleJSON(w, "token/hide-small", func(ctx context.Context, id string) (any, error) { return o.SetExact(ctx, staff.Console, id, false) })
	handleOpenData(w, o)
	handleJSON(w, "dhis2/mapping", func(context.Context, struct{}) (any, error) { return dhis2.EditableMapping(o) })
	handleJSON(w, "dhis2/import", func(ctx context.Context, file []byte) (any, error) {
		return dhis2.ImportMapping(ctx, o, staff.Console, file)
	})
	handleJSON(w, "dhis2/file", func(ctx context.Context, period string) (any, error) {
		e, err := dhis2.BuildExport(ctx, o, period)
		return ValueSet{e, e.Set}, err
	})
	handleJSON(w, "dhis2/push", func(ctx context.Context, p DHIS2PushRequest) (any, error) {
		return dhis2.Push(ctx, o, staff.Console, p.Period, p.Server, p.DryRun)
	})
}

func handleOpenData(w *components, o agency.Service) {
	handleJSON(w, "opendata/list", func(context.Context, struct{}) (any, error) { return opendata.Editions(o.Hub) })
	handleJSON(w, "opendata/draft", func(ctx context.Context, y OpenDataRequest) (any, error) {
		e, csv, err := opendata.Preview(ctx, o, y.Year)
		return OpenDataDraft{e, string(csv)}, err
	})
	handleJSON(w, "opendata/publish", func(ctx context.Context, y OpenDataRequest) (any, error) {
		e, err := opendata.Publish(ctx, o, staff.Console, y.Year, y.Incomplete)
		return []opendata.Edition{e}, err
	})
	handleJSON(w, "opendata/withdraw", func(ctx context.Context, y OpenDataRequest) (any, error) {
		if err := opendata.Withdraw(ctx, o, staff.Console, y.Year); err != nil {
			return nil, err
		}
		return opendata.Editions(o.Hub)
	})
}

func handleJSON[Order any](w *components, verb string, do func(context.Context, Order) (any, error)) {
	w.handle("POST /v1/"+verb, func(w http.ResponseWriter, r *http.Request) error {
		var order Order
		if err := json.NewDecoder(r.Body).Decode(&order); errors.As(err, new(*http.MaxBytesError)) {
			return err
		} else if err != nil {
			return cliout.Usagef("the request is not valid JSON")
		}
		switch result, err := do(r.Context(), order); {
		case errors.As(err, new(dhis2.UnreachableError)):
			return cliout.UnreachableError(err, "")
		case errors.As(err, new(*i18n.Error)):
			return cliout.Refusedf("%w", err)
		case err != nil:
			return err
		default:
			return cliout.WriteJSON(w, result)
		}
	})
}
