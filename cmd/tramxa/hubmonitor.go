package main

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"

	"tramxa/appliance/lib/hint"
	"tramxa/replication/province/monitor"
	"tramxa/service/node/cliout"
	"tramxa/service/node/control"
	"tramxa/service/node/hubnode"
)

func hubMonitorVerbs() []verb {
	return []verb{
		{name: "metrics", args: "[--listen ADDRESS|none] --dir D [--json]", about: "show or change the address of this node's Prometheus metrics", run: runHubMetrics},
		{name: "alerts", args: "list|email --smtp HOST:PORT --from A --to A,… [--user U] [--tls MODE]|webhook URL|-|off email|webhook|test|rules --dir D [--json]",
			about: "list alerts; choose where all nodes send them; send a test alert; print the Prometheus rules", run: runHubAlerts},
	}
}

func runHubMetrics(ctx context.Context, args []string, std cliout.Stdio) error {
	f := newFlags("hub metrics", std)
	dir := dirFlag(f, "hub node")
	listen := f.String("listen", "", "serve /metrics at this address on the internal network, such as 10.52.0.11:8493; none: turn them off")
	asJSON := f.Bool("json", false, "answer as JSON")
	if _, err := f.parse(args, 0); err != nil {
		return err
	}
	switch *listen {
	case "":
		return withControl(ctx, *dir, hubOpener(*dir), func(c *control.Client) error {
			return printOrJSON(ctx, c, "/v1/metrics", *asJSON, std.Out, showMetrics)
		})
	case "none":
		*listen = ""
	}
	return postToHub(ctx, *dir, "/v1/metrics", url.Values{"listen": {*listen}}, nil, *asJSON, std.Out, showMetrics)
}

func showMetrics(w io.Writer, m hubnode.MetricsAnswer) (err error) {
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

func runHubAlerts(ctx context.Context, args []string, std cliout.Stdio) error {
	f := newFlags("hub alerts", std)
	dir := dirFlag(f, "hub node")
	var email monitor.Email
	f.StringVar(&email.Server, "smtp", "", "email: the mail server, as HOST:PORT")
	f.StringVar(&email.From, "from", "", "email: the sender's address")
	to := f.String("to", "", "email: the recipients, separated by commas")
	f.StringVar(&email.User, "user", "", "email: login at the mail server; the password is read from the standard input")
	f.StringVar(&email.TLS, "tls", "", "email: starttls, tls or none; default: tls on port 465, none on loopback, otherwise starttls")
	asJSON := f.Bool("json", false, "answer as JSON")
	words, err := f.parse(args, -1)
	if err != nil {
		return err
	}
	command := cmp.Or(strings.Join(words, " "), "list")
	receiver := monitor.Receiver{}
	if len(words) == 2 && words[0] == monitor.WebhookChannel {
		command, receiver.Webhook = words[0], monitor.Webhook(words[1])
	}
	if command != monitor.EmailChannel {
		if err := onlyFlags(f, "this command"); err != nil {
			return err
		}
	}
	switch command {
	case "rules":
		return showRules(std.Out, *asJSON)
	case "list":
		return withControl(ctx, *dir, hubOpener(*dir), func(c *control.Client) error {
			return printOrJSON(ctx, c, "/v1/alerts", *asJSON, std.Out, showAlerts)
		})
	case "test":
		return postToHub(ctx, *dir, "/v1/alerts/test", nil, nil, *asJSON, std.Out, showAlertTest)
	case "off " + monitor.EmailChannel, "off " + monitor.WebhookChannel:
		return postToHub(ctx, *dir, "/v1/alerts/off", url.Values{"channel": {words[1]}}, nil, *asJSON, std.Out, showReceivers)
	case monitor.EmailChannel:
		if receiver.Email, email.To = &email, splitList(*to); email.User != "" {
			email.Password, err = readSecret(std.In)
		}
	case monitor.WebhookChannel:
		if receiver.Webhook == "-" {
			line, _ := readSecret(std.In) // the node rejects an empty URL
			receiver.Webhook = monitor.Webhook(strings.TrimSpace(line))
		}
	default:
		return cliout.Usagef("hub alerts takes one of: list, email, webhook URL, off email, off webhook, test, rules")
	}
	if err != nil {
		return err
	}
	return postToHub(ctx, *dir, "/v1/alerts/receiver", nil, receiver, *asJSON, std.Out, showReceivers)
}

// onlyFlags rejects all flags but --dir and --json, which a command would otherwise ignore.
func onlyFlags(f *flags, command string) (err error) {
	f.Visit(func(g *flag.Flag) {
		if g.Name != "dir" && g.Name != "json" {
			err = cliout.Usagef("%s does not take --%s", command, g.Name)
		}
	})
	return err
}

// splitList returns the non-empty items of a comma-separated list.
func splitList(list string) (items []string) {
	for item := range strings.SplitSeq(list, ",") {
		if item = strings.TrimSpace(item); item != "" {
			items = append(items, item)
		}
	}
	return items
}

func showRules(w io.Writer, asJSON bool) error {
	if asJSON {
		return cliout.WriteJSON(w, map[string]string{"rules": monitor.PrometheusRules()})
	}
	_, err := io.WriteString(w, monitor.PrometheusRules())
	return err
}

func showAlerts(w io.Writer, a hubnode.AlertsAnswer) error {
	var b strings.Builder
	for _, alert := range a.Alerts {
		fmt.Fprintf(&b, "%s %s since %s\n  %s\n  Cần làm: %s\n  %s %s\n", alert.Status, alert.Name, cliout.ShortTime(alert.Since.Local()),
			alert.Summary.Vi, alert.Action.Vi, alert.Summary.En, alert.Action.En)
	}
	_, err := io.WriteString(w, cmp.Or(b.String(), "no alerts\n"))
	return cmp.Or(err, showReceivers(w, a))
}

func showReceivers(w io.Writer, a hubnode.AlertsAnswer) error {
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

// postToHub posts request as JSON and prints the result. An error from show is the command's
// error, also with --json.
func postToHub[T any](ctx context.Context, dir, path string, query url.Values, request any, asJSON bool, out io.Writer, show func(io.Writer, T) error) error {
	return withControl(ctx, dir, hubOpener(dir), func(node *control.Client) error {
		var body, response bytes.Buffer
		var result T
		if err := cliout.WriteJSON(&body, request); err != nil {
			return err
		}
		if err := node.Call(ctx, http.MethodPost, path, query, &body, &response); err != nil {
			return err
		}
		if err := json.Unmarshal(response.Bytes(), &result); err != nil {
			return err
		}
		if !asJSON {
			return show(out, result)
		}
		_, err := response.WriteTo(out)
		return cmp.Or(err, show(io.Discard, result))
	})
}
