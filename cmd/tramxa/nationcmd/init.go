package nationcmd

import (
	"bufio"
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"tramxa/cmd/internal/cli"
	"tramxa/cmd/tramxa/nodecli"
	"tramxa/replication/nation"
	"tramxa/replication/postgres"
	"tramxa/service/node/nationnode"
	"tramxa/service/node/process/cliout"
	"tramxa/service/node/process/config"
)

const urlForms = "; - reads it from standard input and @FILE from a file, which keeps a password out of the process list"

// A urlReader resolves the values of URL flags.
type urlReader struct {
	in  *bufio.Scanner
	std cliout.Stdio
}

func newURLReader(std cliout.Stdio) urlReader {
	return urlReader{bufio.NewScanner(cliout.NewTextReader(std.In)), std}
}

// read returns the URL that a flag's value stands for. Each "-" reads the next line of standard input.
func (r urlReader) read(flag, value string) (string, error) {
	lines := r.in
	switch name, isFile := strings.CutPrefix(value, "@"); {
	case value == "":
		return "", cliout.Usagef("--%s needs an administrator's URL, such as postgres://postgres@db.example/tramxa?sslmode=verify-full", flag)
	case isFile:
		file, err := os.Open(name)
		if err != nil {
			return "", cliout.Usagef("--%s: %v", flag, err)
		}
		defer file.Close()
		lines = bufio.NewScanner(cliout.NewTextReader(file))
	case value != "-":
		if postgres.Password(value) != "" {
			fmt.Fprintf(r.std.Err, "warning: other users of this machine can see the password in --%s; prefer --%[1]s @FILE\n", flag)
		}
		return value, nil
	case cliout.IsTerminal(r.std.In):
		in, err := r.std.Ask("địa chỉ cơ sở dữ liệu / database URL (--"+flag+"):", cliout.Hidden)
		if err != nil {
			return "", err
		}
		lines = bufio.NewScanner(in)
	}
	lines.Scan() // an error leaves the text empty
	url := strings.TrimSpace(cliout.TrimLine(lines.Text()))
	if url == "" {
		return "", cliout.Usagef("--%s %s: expected a line with the URL", flag, value)
	}
	return url, cliout.CheckSecret(url)
}

// worker parses URL=CODES. A URL contains "=" itself, so the last one separates the codes, which may be none.
func (r urlReader) worker(value string) (w nation.Worker, err error) {
	i := strings.LastIndexByte(value, '=')
	if w.Provinces, err = nation.ParseCodes(value[i+1:]); err != nil || i < 0 {
		return w, cliout.Usagef("--worker must be URL=CODES, such as @worker1.url=01,04,08; end it with = to upgrade a worker without adding provinces")
	}
	w.URL, err = r.read("worker", value[:i])
	return w, err
}

func initCommand(std cliout.Stdio) *cobra.Command {
	cmd, f := cli.New("init", "Create or upgrade the national database, with one role for each province",
		"--to @main.url --dir nation", "--to @main.url --worker @worker1.url=01,04,08 --worker @worker2.url=79,92 --dir nation")
	cmd.Long = "It is safe to repeat, and must be repeated after an update. Each new province's feed URL is written once, to DIR/feed-urls.\n" +
		"docs/install.md explains the setup."
	c := newCall(f, std)
	to := f.String("to", "", "URL of the main database for a PostgreSQL superuser"+urlForms)
	provinces := f.String("provinces", "", "codes of the provinces to place on the main server (default: on the first run, all that no worker has)")
	var workers []string
	f.Func("worker", "`URL=CODES` of a further PostgreSQL server and the provinces to place on it; may be repeated", func(s string) error {
		workers = append(workers, s)
		return nil
	})
	var o nationnode.InitOptions
	f.BoolVar(&o.Move, "move", false, "allow moving a province that has data: its rows are deleted, and its hub sends them again")
	o.Configure = newSettingFlags(f).apply
	return cli.Run(cmd, func(ctx context.Context, _ []string) (err error) {
		if o.Provinces, err = nation.ParseCodes(*provinces); err != nil {
			return cliout.Usagef("--provinces: %v", err)
		}
		urls := newURLReader(std)
		if o.URL, err = urls.read("to", *to); err != nil {
			return err
		}
		for _, value := range workers {
			w, err := urls.worker(value)
			if err != nil {
				return err
			}
			o.Workers = append(o.Workers, w)
		}
		result, err := nationnode.Init(ctx, *c.Dir, o)
		switch {
		case err != nil:
			showIssued(std.Err, result)
			return err
		case *c.JSON:
			return cliout.WriteJSON(std.Out, result)
		}
		fmt.Fprintf(std.Out, "the national database at %s has %d provinces\n", result.Database, len(result.Provinces))
		showIssued(std.Out, result)
		for _, w := range result.Warnings {
			fmt.Fprintln(std.Out, "warning:", w)
		}
		_, err = fmt.Fprintf(std.Out, "next: tramxa nation run --dir %s\n", *c.Dir)
		return err
	})
}

func showIssued(w io.Writer, r nationnode.InitResult) {
	if len(r.Issued) > 0 {
		fmt.Fprintf(w, "new feed URLs, with passwords, are in %s for: %s\n", filepath.Dir(r.URLFiles[r.Issued[0]]), strings.Join(r.Issued, " "))
		showHandOver(w, "CODE")
	}
}

func showHandOver(w io.Writer, code string) {
	fmt.Fprintf(w, "give each province only its own file, then delete it here; its hub runs, with its own code:\n  tramxa hub feed start --to - --province %s < %[1]s.url\n", code)
}

func passwordCommand(std cliout.Stdio) *cobra.Command {
	cmd, f := cli.New("password PROVINCE", "Give a province a new password; its old feed URL stops working", "52 --to @main.url --dir nation")
	c := newCall(f, std)
	to := f.String("to", "", "a superuser's URL of the server that holds the province"+urlForms)
	return cli.Run(cmd, func(ctx context.Context, args []string) error {
		code, err := nation.ParseCode(args[0])
		if err != nil {
			return cliout.Usagef("%v", err)
		}
		url, err := newURLReader(std).read("to", *to)
		if err != nil {
			return err
		}
		n, err := nationnode.Open(*c.Dir, nationnode.Options{})
		if err != nil {
			return err
		}
		defer n.Close()
		file, err := n.ResetPassword(ctx, url, code)
		if err != nil {
			return err
		}
		if *c.JSON {
			return cliout.WriteJSON(std.Out, map[string]string{"province": code, "url_file": file})
		}
		fmt.Fprintln(std.Out, "the new feed URL, with its password, is in", file)
		showHandOver(std.Out, code)
		return nil
	})
}

// settingFlags are the flags that change tramxa.toml.
type settingFlags struct {
	f             *pflag.FlagSet
	page, metrics *string
	office        *nodecli.SiteFlags
	proxy         *nodecli.ProxyFlag
}

func newSettingFlags(f *pflag.FlagSet) settingFlags {
	return settingFlags{
		f:       f,
		page:    f.String("page", "", "address of the pages on this machine (default: "+config.DefaultNationPage+")"),
		metrics: f.String("metrics", "", "serve Prometheus metrics and /readyz at this internal address; none turns them off"),
		office:  nodecli.NewSiteFlags(f, "office", "the pages"),
		proxy:   nodecli.NewProxyFlag(f),
	}
}

func (s settingFlags) apply(c *config.Nation) (err error) {
	c.Page, c.Metrics = cmp.Or(*s.page, c.Page), cmp.Or(*s.metrics, c.Metrics)
	if c.Metrics == "none" {
		c.Metrics = ""
	}
	if s.proxy.Given {
		c.TrustedProxy = s.proxy.List
	}
	c.Office, err = s.office.Apply(c.Office, nil)
	return err
}

// given lists the settings on the command line.
func (s settingFlags) given() (list string) {
	s.f.VisitAll(func(g *pflag.Flag) {
		if g.Changed && g.Name != "dir" && g.Name != "json" {
			list += " --" + g.Name + " " + g.Value.String()
		}
	})
	return list
}

func pagesCommand(std cliout.Stdio) *cobra.Command {
	cmd, f := cli.New("pages", "Show or change the addresses of the pages and metrics; changes apply at the next start", "--office :8443 --office-name dan-so.example --dir nation")
	c := newCall(f, std)
	settings := newSettingFlags(f)
	return cli.Run(cmd, func(ctx context.Context, _ []string) error {
		sites, err := nationnode.Configure(*c.Dir, settings.apply)
		if changed := settings.given(); err == nil && changed != "" {
			// The addresses must be changeable while PostgreSQL is down.
			if err := nationnode.RecordCommand(ctx, *c.Dir, "pages.set", changed); err != nil {
				fmt.Fprintln(std.Err, "warning: the change is saved, but missing from the audit log:", err)
			}
		}
		switch {
		case err != nil:
			return err
		case *c.JSON:
			return cliout.WriteJSON(std.Out, sites)
		}
		return nationnode.ShowSites(std.Out, sites)
	})
}
