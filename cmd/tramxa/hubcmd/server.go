package hubcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"tramxa/appliance/lib/ctxtime"
	"tramxa/appliance/lib/hint"
	"tramxa/appliance/lib/runner"
	"tramxa/appliance/lib/stall"
	"tramxa/cmd/tramxa/nodecli"
	"tramxa/replication/province/setup"
	"tramxa/service/installdir"
	"tramxa/service/node/hubnode"
	"tramxa/service/node/process/cliout"
	"tramxa/service/node/process/config"
	"tramxa/service/node/process/control"
)

var defaultPorts = map[string]int{"nodes": 8491, "stations": 8492, "page": 8490, "office": 8443, "office-plain": 8481, "phones": 8444, "phones-plain": 8080}

// A server is the machine that 'hub setup' or 'hub join' turns into a node. Both write the node's
// configuration last. So they repeat everything in a directory without one, and change no file in any other.
type server struct {
	std        cliout.Stdio
	machine    Machine
	dir        *string
	address    *string
	backup     *string
	ports      *map[string]int
	foreground *bool
	asJSON     *bool

	service *hubService // nil in the foreground
}

func newServer(f *pflag.FlagSet, std cliout.Stdio, m Machine) *server {
	return &server{std: std, machine: m, dir: nodecli.DirFlag(f, "hub node"), asJSON: nodecli.JSONFlag(f),
		address: f.String("address", "", "this server's fixed address on the office's network (default: its own, if that is unambiguous)"),
		backup:  f.String("backup", "", "`folder` on another disk for the nightly backups; it is created for the service"),
		ports: f.StringToInt("port", nil, "other `ports`, as NAME=NUMBER,… (default: nodes=8491, stations=8492, page=8490, office=8443, "+
			"office-plain=8481, phones=8444, phones-plain=8080)"),
		foreground: f.Bool("foreground", false, "install no service, and run the node until stopped, as in a container"),
	}
}

// open checks the flags and the service manager, and reads what an earlier run has left. c is nil if the node does not exist yet.
func (s *server) open(ctx context.Context) (state setup.State, c *config.Hub, err error) {
	for name, port := range *s.ports {
		if defaultPorts[name] == 0 || port < 1 || port > 65535 {
			return state, nil, cliout.Usagef("--port takes NAME=NUMBER, where NAME is one of %s", strings.Join(slices.Sorted(maps.Keys(defaultPorts)), ", "))
		}
	}
	if *s.address = config.HostOf(*s.address); *s.address != "" && !isHost(*s.address) {
		return state, nil, cliout.Usagef("--address must be an address such as 10.52.0.11")
	}
	if *s.backup != "" {
		if *s.backup, err = filepath.Abs(*s.backup); err != nil {
			return state, nil, err
		}
	}
	if !*s.foreground {
		if s.service, err = openService(ctx, s.machine, s.dir); err != nil {
			return state, nil, err
		}
	}
	dir := *s.dir
	state, found, err := setup.ReadState(dir)
	if err != nil {
		return state, nil, err
	}
	if !config.Exists(dir) {
		if _, err := os.Stat(filepath.Join(dir, "data")); err == nil {
			return state, nil, refuse(dir+" has a node's data, but no "+config.FileName, "restore that file, or choose another --dir")
		}
		return state, nil, nil
	}
	existing, err := config.ReadHub(dir)
	switch {
	case err != nil:
	case !found:
		err = refuse(dir+" already holds node "+existing.ID, "nothing was changed; 'tramxa hub status' shows its state")
	case *s.address != "" && *s.address != config.HostOf(existing.Raft):
		err = refuse(fmt.Sprintf("node %s was created with the address %s", existing.ID, config.HostOf(existing.Raft)), s.startOver())
	default:
		err = s.checkPorts(existing, state.Inherited)
	}
	return state, &existing, err
}

// checkPorts refuses a --port that differs from the existing node's, because the flag would have no effect.
func (s *server) checkPorts(c config.Hub, later setup.Inherited) error {
	used := map[string]string{"nodes": c.Raft, "stations": c.Link, "page": c.Page, "phones": later.Phones, "phones-plain": later.PhonesPlain}
	for name, site := range map[string]*config.Site{"office": c.Office, "phones": c.Phones} {
		if site != nil {
			used[name], used[name+"-plain"] = site.Listen, site.Plain
		}
	}
	for _, name := range slices.Sorted(maps.Keys(*s.ports)) {
		if _, port, err := net.SplitHostPort(used[name]); err == nil && port != strconv.Itoa((*s.ports)[name]) {
			return refuse(fmt.Sprintf("node %s already has the port %s=%s", c.ID, name, port), "nothing was changed; --port applies only to a new node, so leave it out")
		}
	}
	return nil
}

func refuse(text, advice string) error {
	return &cliout.ExitError{Code: cliout.ExitRefused, Err: hint.New(text, advice)}
}

func (s *server) startOver() string {
	return "nothing was changed; if that node was never in use, stop it, delete " + *s.dir + " and start over"
}

// isHost reports whether name is a host's address or DNS name, with an optional port.
func isHost(name string) bool {
	return config.Site{Names: []string{name}}.Check("") == nil && !net.ParseIP(config.HostOf(name)).IsUnspecified()
}

func (s *server) at(host, port string) string {
	return net.JoinHostPort(host, strconv.Itoa(cmp.Or((*s.ports)[port], defaultPorts[port])))
}

// listen returns the address of a site: on all interfaces, unless the whole node is on loopback.
func (s *server) listen(port string) string {
	if net.ParseIP(*s.address).IsLoopback() {
		return s.at(*s.address, port)
	}
	return s.at("", port)
}

// node returns the configuration of node id, without its sites and peers.
func (s *server) node(id string) config.Hub {
	return config.Hub{ID: id, Raft: s.at(*s.address, "nodes"), Link: s.at(*s.address, "stations"), Page: s.at("127.0.0.1", "page")}
}

// prepare frees and checks the given addresses, and creates the directory. It comes before anything that cannot be repeated.
func (s *server) prepare(ctx context.Context, addresses ...string) error {
	if s.service != nil {
		if err := s.service.stopUnusedStation(ctx, s.std.Err); err != nil {
			return err
		}
	}
	for _, address := range addresses {
		l, err := net.Listen("tcp", address)
		if err != nil {
			return hint.Wrap(err, "give this server's own --address, or stop the program that has the port, or choose another with --port")
		}
		defer l.Close() // not yet, so that a port that is given twice fails too
	}
	return os.MkdirAll(*s.dir, 0o700)
}

// run starts the node unless it is running, and calls finish. In the foreground it then keeps serving.
func (s *server) run(ctx context.Context, finish func(context.Context, *control.Client) error) error {
	running, err := control.Dial(ctx, *s.dir)
	if err != nil {
		return err
	}
	if s.service != nil {
		if err := s.service.start(ctx, s.std.Err); err != nil {
			return err
		}
	}
	if s.service != nil || running != nil {
		return s.withNode(ctx, finish)
	}
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	served := make(chan error, 1)
	runner.Go(func() {
		defer stop()
		served <- runner.Do(func() error { return serve(ctx, *s.dir, cliout.Stdio{Out: io.Discard, Err: s.std.Err}) })
	})
	if err := s.withNode(ctx, finish); err != nil {
		stop()
		return cmp.Or(<-served, err)
	}
	fmt.Fprintf(s.std.Err, "the node runs until this command is stopped; 'tramxa hub run --dir %s' starts it again\n", *s.dir)
	return <-served
}

// withNode calls finish once the node serves its pages.
func (s *server) withNode(ctx context.Context, finish func(context.Context, *control.Client) error) error {
	var c *control.Client
	err := stall.Do(ctx, hubnode.OpenTimeout, hubnode.StartupProbe(*s.dir), func(ctx context.Context) (err error) {
		for ok := true; ok; ok = ctxtime.Sleep(ctx, 200*time.Millisecond) {
			if c, err = control.Dial(ctx, *s.dir); err != nil {
				return err
			}
			var status hubnode.SetupStatus
			if c != nil && c.Get(ctx, hubnode.SetupPath, nil, &status) == nil && status.Serving {
				return nil
			}
		}
		return ctx.Err()
	})
	if errors.Is(err, stall.ErrStalled) {
		return cliout.UnreachableError(errors.New("the node has not started"), "see 'tramxa service status --hub', and run this command again")
	}
	if err != nil {
		return err
	}
	return finish(ctx, c)
}

// prepareFolder creates a backup folder for the service, which cannot write to the root of a new disk. It leaves
// the owner of a folder that is in use.
func (s *server) prepareFolder(folder string) error {
	if err := hubnode.PrepareBackupFolder(folder, *s.dir); err != nil {
		return cliout.Refusedf("%w", err)
	}
	if entries, err := os.ReadDir(folder); err != nil || len(entries) > 0 {
		return err
	}
	return installdir.ChownLike(*s.dir, folder)
}
