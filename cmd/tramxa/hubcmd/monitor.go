package hubcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/url"
	"strings"

	"github.com/spf13/cobra"

	"tramxa/appliance/lib/hint"
	"tramxa/cmd/internal/cli"
	"tramxa/cmd/tramxa/nodecli"
	"tramxa/replication/province/monitor"
	"tramxa/service/node/cliout"
	"tramxa/service/node/hubnode"
)

func Metrics(std cliout.Stdio) *cobra.Command {
	cmd, f := cli.New("metrics", "Show or change the address of this node's Prometheus metrics", "--listen 10.52.0.11:8493 --dir hub")
	c := nodecli.NewHubCall(f, std)
	listen := f.String("listen", "", "serve /metrics at this internal address, such as 10.52.0.11:8493; none turns metrics off")
	return cli.Run(cmd, func(ctx context.Context, _ []string) error {
		switch *listen {
		case "":
			return nodecli.Get(ctx, c, "/v1/metrics", showMetrics)
		case "none":
			*listen = ""
		}
		return nodecli.PostToHub(ctx, *c.Dir, "/v1/metrics", url.Values{"listen": {*listen}}, nil, *c.JSON, std.Out, showMetrics)
	})
}

func showMetrics(w io.Writer, m hubnode.MetricsResponse) (err error) {
	switch {
	case m.Problem != "":
		return errors.New(m.Problem)
	case m.Listen == "":
		_, err = fmt.Fprintln(w, "metrics are off\nhint: 'tramxa hub metrics --listen ADDRESS' turns them on")
	default:
		_, err = fmt.Fprintf(w, "metrics: http://%s/metrics\n", m.Listen)
	}
	return err
}

func Alerts(std cliout.Stdio) *cobra.Command {
	cmd, f := cli.New("alerts", "Show alerts and choose where all nodes send them")
	c := nodecli.NewHubCall(f, std)
	var email monitor.Email
	f.StringVar(&email.Server, "smtp", "", "mail server, as HOST:PORT")
	f.StringVar(&email.From, "from", "", "sender's address")
	to := f.String("to", "", "comma-separated recipients")
	f.StringVar(&email.User, "user", "", "login at the mail server; the password is read from standard input")
	f.StringVar(&email.TLS, "tls", "", "starttls, tls or none (default: tls on port 465, none on loopback, otherwise starttls)")
	cli.LimitFlagsTo(f, "email", "smtp", "from", "to", "user", "tls")
	cmd.PersistentPreRunE = func(sub *cobra.Command, _ []string) error {
		if sub.Name() == monitor.EmailChannel {
			return nil
		}
		return nodecli.OnlyFlags(f, "this command")
	}
	cli.SetDefault(cli.AddSubcommand(cmd, "list", "List alerts and receivers", "--dir hub", func(ctx context.Context, _ []string) error {
		return nodecli.Get(ctx, c, "/v1/alerts", showAlerts)
	}))
	cli.AddSubcommand(cmd, "email", "Send alerts by email",
		"--smtp mail.example:587 --from hub@example.org --to it@example.org --dir hub", func(ctx context.Context, _ []string) error {
			if email.To = nodecli.SplitList(*to); email.User != "" {
				var err error
				if email.Password, err = cliout.ReadSecret(std.In); err != nil {
					return err
				}
			}
			return nodecli.PostToHub(ctx, *c.Dir, "/v1/alerts/receiver", nil, monitor.Receiver{Email: &email}, *c.JSON, std.Out, showReceivers)
		})
	cli.AddSubcommand(cmd, "webhook URL", "Post alerts as JSON to URL; - reads the URL from standard input",
		"- --dir hub < url.txt", func(ctx context.Context, args []string) error {
			if args[0] == "-" {
				line, _ := cliout.ReadSecret(std.In) // the node rejects an empty URL
				args[0] = strings.TrimSpace(line)
			}
			return nodecli.PostToHub(ctx, *c.Dir, "/v1/alerts/receiver", nil, monitor.Receiver{Webhook: monitor.Webhook(args[0])}, *c.JSON, std.Out, showReceivers)
		})
	cli.AddSubcommand(cmd, "off email|webhook", "Remove a receiver", "webhook --dir hub", func(ctx context.Context, args []string) error {
		if args[0] != monitor.EmailChannel && args[0] != monitor.WebhookChannel {
			return cliout.Usagef("hub alerts off takes email or webhook")
		}
		return nodecli.PostToHub(ctx, *c.Dir, "/v1/alerts/off", url.Values{"channel": args}, nil, *c.JSON, std.Out, showReceivers)
	})
	cli.AddSubcommand(cmd, "test", "Send a test alert from this node; exit with 1 if that fails",
		"--dir hub", func(ctx context.Context, _ []string) error {
			return nodecli.PostToHub(ctx, *c.Dir, "/v1/alerts/test", nil, nil, *c.JSON, std.Out, showAlertTest)
		})
	cli.AddSubcommand(cmd, "rules", "Print the Prometheus alerting rules", "> tramxa.rules.yml", func(_ context.Context, _ []string) error {
		return showRules(std.Out, *c.JSON)
	})
	return cmd
}

func showRules(w io.Writer, asJSON bool) error {
	if asJSON {
		return cliout.WriteJSON(w, map[string]string{"rules": monitor.PrometheusRules()})
	}
	_, err := io.WriteString(w, monitor.PrometheusRules())
	return err
}

func showAlerts(w io.Writer, a hubnode.AlertsResponse) error {
	var b strings.Builder
	for _, alert := range a.Alerts {
		fmt.Fprintf(&b, "%s %s since %s\n  %s\n  Cần làm: %s\n  %s %s\n", alert.Status, alert.Name, cliout.ShortTime(alert.Since.Local()),
			alert.Summary.Vi, alert.Action.Vi, alert.Summary.En, alert.Action.En)
	}
	_, err := io.WriteString(w, cmp.Or(b.String(), "no alerts\n"))
	return cmp.Or(err, showReceivers(w, a))
}

func showReceivers(w io.Writer, a hubnode.AlertsResponse) error {
	var b strings.Builder
	for _, d := range a.Receivers {
		fmt.Fprintf(&b, "%s: %s\n", d.Channel, d.To)
		if d.Error != "" {
			fmt.Fprintf(&b, "problem: node %s could not send at %s: %s\n", d.Node, cliout.ShortTime(d.Time.Local()), d.Error)
		} else if !d.Time.IsZero() {
			fmt.Fprintf(&b, "  last sent by node %s at %s\n", d.Node, cliout.ShortTime(d.Time.Local()))
		}
	}
	_, err := io.WriteString(w, cmp.Or(b.String(), "alerts are not sent anywhere\nhint: see 'tramxa hub alerts email' and 'tramxa hub alerts webhook'\n"))
	return err
}

func showAlertTest(w io.Writer, list []monitor.Delivery) (err error) {
	if len(list) == 0 {
		return hint.New("alerts have no receiver", "set one with 'tramxa hub alerts email' or 'tramxa hub alerts webhook'")
	}
	for _, d := range list {
		if d.Error != "" {
			err = errors.Join(err, fmt.Errorf("%s: %s", d.Channel, d.Error))
		} else if _, failed := fmt.Fprintf(w, "%s: sent to %s\n", d.Channel, d.To); failed != nil {
			return failed
		}
	}
	return err
}
