package hubcmd

import (
	"context"
	"encoding/pem"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"tramxa/appliance/lib/hint"
	"tramxa/cmd/internal/cli"
	"tramxa/cmd/tramxa/nodecli"
	"tramxa/replication/identity"
	"tramxa/service/node/cliout"
	"tramxa/service/node/config"
	"tramxa/service/node/control"
	"tramxa/service/node/hubnode"
)

// siteFlags are the flags of one HTTPS site in 'hub init' and 'hub pages'.
type siteFlags struct {
	f                               *pflag.FlagSet
	name                            string
	listen, names, cert, key, plain *string
}

func newSiteFlags(f *pflag.FlagSet, name, what string) *siteFlags {
	return &siteFlags{f: f, name: name,
		listen: f.String(name, "", "serve "+what+" over HTTPS at this address, such as :8443; none turns it off"),
		names:  f.String(name+"-name", "", "comma-separated host names and addresses of all nodes; use the same list on each"),
		cert:   f.String(name+"-cert", "", "PEM file with the certificate chain, reloaded when it changes; or acme (see 'hub acme')"),
		key:    f.String(name+"-key", "", "PEM file with the certificate's key"),
		plain:  f.String(name+"-plain", "", "HTTP address that redirects to HTTPS, such as :80; none turns it off"),
	}
}

func (s *siteFlags) given() (is bool) {
	s.f.VisitAll(func(g *pflag.Flag) { is = is || g.Changed && strings.HasPrefix(g.Name, s.name) })
	return is
}

// apply returns before with the flags applied, or nil if the site is off. The site's names default
// to the hosts of peers.
func (s *siteFlags) apply(before *config.Site, peers []config.Peer) (*config.Site, error) {
	if !s.given() {
		return before, nil
	}
	var c config.Site
	if before != nil {
		c = *before
	}
	for from, to := range map[*string]*string{s.listen: &c.Listen, s.cert: &c.Cert, s.key: &c.Key, s.plain: &c.Plain} {
		if *from != "" {
			*to = *from
		}
		if *from == "none" {
			*to = ""
		}
	}
	if *s.cert == config.ACME && *s.key == "" {
		c.Key = ""
	}
	if *s.names != "" {
		c.Names = strings.Split(strings.NewReplacer(" ", "", "https://", "", "/", "").Replace(*s.names), ",")
	}
	switch {
	case *s.listen == "none":
		return nil, nil
	case c.Listen == "":
		return nil, cliout.Usagef("--%s needs an address, such as :8443", s.name)
	case c.Names == nil:
		c.Names = hostsOf(peers)
	}
	return &c, c.Check(s.name)
}

// hostsOf returns the distinct hosts of the peers' link addresses, which usually serve the pages
// too.
func hostsOf(peers []config.Peer) (hosts []string) {
	for _, p := range peers {
		if h := config.HostOf(p.Link); !slices.Contains(hosts, h) {
			hosts = append(hosts, h)
		}
	}
	return hosts
}

func Pages(std cliout.Stdio) *cobra.Command {
	cmd, f := cli.New("pages", "Show or change how other machines reach the pages over HTTPS", "--office :8443 --office-name hub.example --dir hub")
	cmd.Long = "Changes take effect immediately. docs/tinh.md explains the setup."
	dir := nodecli.DirFlag(f, "hub node")
	office := newSiteFlags(f, "office", "the office's pages")
	phones := newSiteFlags(f, "phones", "the public site for collaborators' phones")
	ca := f.String("ca", "", "key file of the hub's certificate authority; a node set up by an earlier version needs it once to issue certificates")
	root := f.Bool("root", false, "print the hub's root certificate, which users install on their devices")
	asJSON := nodecli.JSONFlag(f)
	return cli.Run(cmd, func(ctx context.Context, _ []string) error {
		c, err := config.ReadHub(*dir)
		if err != nil {
			return err
		}
		var want hubnode.SitesRequest
		if want.Office, err = office.apply(c.Office, c.Peers); err != nil {
			return err
		}
		if want.Phones, err = phones.apply(c.Phones, nil); err != nil {
			return err
		}
		if err := installPageKey(*dir, *ca); err != nil {
			return err
		}
		var sites []hubnode.SiteStatus
		err = nodecli.WithControl(ctx, *dir, hubnode.OfflinePagesOpener(*dir, cliout.NewLogger(std.Err, 0)), func(c *control.Client) error {
			if !office.given() && !phones.given() && *ca == "" {
				return c.Get(ctx, "/v1/pages", nil, &sites)
			}
			return c.Post(ctx, "/v1/pages", want, &sites)
		})
		if err != nil {
			return err
		}
		return showPages(std.Out, sites, *asJSON, *root)
	})
}

func showPages(w io.Writer, sites []hubnode.SiteStatus, asJSON, root bool) error {
	switch {
	case asJSON:
		return cliout.WriteJSON(w, sites)
	case !root:
		return hubnode.ShowSites(w, sites)
	}
	for _, s := range sites {
		if s.Root != nil {
			return pem.Encode(w, &pem.Block{Type: "CERTIFICATE", Bytes: s.Root})
		}
	}
	return hint.New("no site uses a certificate from the hub's own certificate authority", "'tramxa hub pages --office :8443' serves some")
}

// installPageKey stores the key with which a node issues page certificates, unless caFile is
// empty. It reads caFile, which may need root, and then switches to the user who owns dir.
func installPageKey(dir, caFile string) error {
	var ca *identity.CA
	if caFile != "" {
		var err error
		if ca, err = identity.LoadCA(caFile); err != nil {
			return fmt.Errorf("hub CA: %w", err)
		}
	}
	if err := hubnode.BecomeOwner(dir); err != nil || ca == nil {
		return err
	}
	node, err := identity.LoadNode(dir)
	if err != nil {
		return fmt.Errorf("node certificate: %w", err)
	}
	if node.Pin != ca.Pin() {
		return cliout.Usagef("%s is the certificate authority of another hub", caFile)
	}
	return ca.SavePageKey(dir)
}
