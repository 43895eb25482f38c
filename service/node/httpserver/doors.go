package httpserver

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"

	"tramxa/localui"
	"tramxa/service/node/cliout"
	"tramxa/service/node/config"
)

// Doors are the addresses that a station's pages are served on: this machine in
// the clear and, where configured, the LAN with TLS and the help page in the
// clear. What they show can change while they stay open: first the setup, then
// the station.
type Doors struct {
	*Server
	now  atomic.Pointer[http.Handler]
	Page string // on this machine, host:port

	cert  *localui.LANCert // of the LAN; nil: this machine only
	port  string
	names []string // configured
}

func (d *Doors) ServeHTTP(w http.ResponseWriter, r *http.Request) { (*d.now.Load()).ServeHTTP(w, r) }

// Show puts h behind all doors.
func (d *Doors) Show(h http.Handler) { d.now.Store(&h) }

// Close closes them; nil has none.
func (d *Doors) Close() error {
	if d != nil {
		d.Server.Close()
	}
	return nil
}

// Open opens the addresses of a configuration; until show they answer that
// the station is starting.
func Open(c config.Station, dir, place string, log cliout.Logger, out io.Writer) (*Doors, error) {
	d := &Doors{Server: NewServer()}
	d.Show(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Retry-After", "2")
		http.Error(w, "trạm đang mở / the station is starting", http.StatusServiceUnavailable)
	}))
	var err error
	if d.Page, err = d.Serve(c.Listen, nil, d); err == nil {
		fmt.Fprintf(out, "pages: http://%s\n", d.Page)
		err = d.openLAN(c, dir, place, log, out)
	}
	if err != nil {
		d.Server.Close()
		return nil, err
	}
	return d, nil
}

// openLAN serves the same with TLS, and the help page in the clear.
func (d *Doors) openLAN(c config.Station, dir, place string, log cliout.Logger, out io.Writer) error {
	if c.LAN == "" {
		return nil
	}
	cert, err := localui.LANCertificate(dir, c.Names, log.For("lan", dir))
	if err != nil {
		return err
	}
	at, err := d.Serve(c.LAN, cert.Config(), d)
	if err != nil {
		return err
	}
	_, port, err := net.SplitHostPort(at)
	if err != nil {
		return err
	}
	d.cert, d.port, d.names = cert, port, c.Names
	fmt.Fprintf(out, "LAN: %s\nfingerprint: %s\n", strings.Join(d.Addresses(), " "), d.Fingerprint())
	if c.LANHelp == "" {
		return nil
	}
	help, err := localui.NewHelp(localui.HelpOptions{Place: place, Now: func() ([]string, string) { return d.Addresses(), d.Fingerprint() }, Log: log.For("help", dir)})
	if err != nil {
		return err
	}
	_, err = d.Serve(c.LANHelp, nil, help)
	return err
}

// Addresses are where other machines find the pages now, the best first: what
// was configured, then the machine's own addresses.
func (d *Doors) Addresses() []string {
	if d.cert == nil {
		return nil
	}
	var list []string
	for _, name := range d.names {
		host := name
		if d.port != "443" {
			host = net.JoinHostPort(name, d.port)
		}
		list = append(list, "https://"+host)
	}
	for _, a := range localui.LANAddresses(d.port) {
		if !slices.Contains(list, a) {
			list = append(list, a)
		}
	}
	return list
}

// Fingerprint is that of the certificate they see there; "" none.
func (d *Doors) Fingerprint() string {
	if d.cert == nil {
		return ""
	}
	return d.cert.Fingerprint()
}
