package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"strconv"

	"tramxa/appliance/exchange/notice"
	"tramxa/appliance/journal"
	"tramxa/service/node/cliout"
	"tramxa/service/node/control"
	"tramxa/service/node/hubnode"
)

// stationList collects --station N.
type stationList []journal.Station

func (l *stationList) String() string { return "" }

func (l *stationList) Set(s string) error {
	n, err := strconv.ParseUint(s, 10, 24)
	if err != nil || n == 0 {
		return errors.New("a station is a number")
	}
	*l = append(*l, journal.Station(n))
	return nil
}

// runHubNotice puts a notice on the first page of one, some or all stations.
func runHubNotice(ctx context.Context, args []string, std cliout.Stdio) error {
	f := newFlags("hub notice", std)
	dir := dirFlag(f, "hub node")
	var o hubnode.NoticeOrder
	f.StringVar(&o.Title, "title", "", "what it is about, in a few words")
	f.StringVar(&o.By, "by", "", "who says it, as officers know it")
	f.StringVar(&o.Until, "until", "", "last day on which it is shown, such as 2027-01-31; else until it is read")
	f.Var((*stationList)(&o.To), "station", "number of a station; may be given several times; none: all stations")
	f.Bool("json", true, "it always answers JSON")
	words, err := f.parse(args, 1)
	if err != nil {
		return err
	}
	if o.Text = words[0]; o.Text == "-" {
		b, err := io.ReadAll(io.LimitReader(std.In, 8*notice.MaxText))
		if err != nil {
			return err
		}
		o.Text = string(bytes.TrimSpace(b))
	}
	if _, err := o.Marshal(); err != nil {
		return cliout.Usagef("%v", err)
	}
	b, err := json.Marshal(o)
	if err != nil {
		return err
	}
	return withControl(ctx, *dir, hubOpener(*dir), func(c *control.Client) error {
		_, err := c.Send(ctx, http.MethodPost, "/v1/notices", nil, bytes.NewReader(b), std.Out)
		return err
	})
}
