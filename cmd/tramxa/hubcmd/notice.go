package hubcmd

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"strconv"

	"github.com/spf13/cobra"

	"tramxa/appliance/exchange/notice"
	"tramxa/appliance/journal"
	"tramxa/cmd/internal/cli"
	"tramxa/cmd/tramxa/nodecli"
	"tramxa/service/node/cliout"
	"tramxa/service/node/control"
	"tramxa/service/node/hubnode"
)

type stationList []journal.Station

func (l *stationList) Set(s string) error {
	n, err := strconv.ParseUint(s, 10, 24)
	if err != nil || n == 0 {
		return errors.New("the station must be a positive number")
	}
	*l = append(*l, journal.Station(n))
	return nil
}

func Notice(std cliout.Stdio) *cobra.Command {
	cmd, f := cli.New("notice TEXT", "Show a notice on the stations' home page", "'Thứ ba tới, 8 giờ.' --title 'Tập huấn' --dir hub")
	cmd.Long = `If TEXT is -, it is read from standard input.`
	dir := nodecli.DirFlag(f, "hub node")
	var o hubnode.NoticeRequest
	f.StringVar(&o.Title, "title", "", "short title")
	f.StringVar(&o.By, "by", "", "sender's name, as officers know it")
	f.StringVar(&o.Until, "until", "", "last day on which it is shown, such as 2027-01-31 (default: until it is read)")
	f.Func("station", "`number` of a station; may be repeated (default: all)", (*stationList)(&o.To).Set)
	f.Bool("json", true, "the output is always JSON")
	return cli.Run(cmd, func(ctx context.Context, args []string) error {
		if o.Text = args[0]; o.Text == "-" {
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
		return nodecli.WithHub(ctx, *dir, func(c *control.Client) error {
			return c.Call(ctx, http.MethodPost, "/v1/notices", nil, bytes.NewReader(b), std.Out)
		})
	})
}
