package config

import (
	"net"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"tramxa/service/node/cliout"
)

// Site is a set of pages that a hub node serves to other machines by https.
type Site struct {
	Listen string   `toml:"listen" comment:"address for https"`
	Names  []string `toml:"names" comment:"what browsers type, the same on every node; with a port where a router leads from another"`
	Cert   string   `toml:"cert,omitempty" comment:"PEM file with the certificate and those of its issuers; acme: from 'hub acme' only; empty: the hub's own authority signs"`
	Key    string   `toml:"key,omitempty" comment:"PEM file with its key"`
	Plain  string   `toml:"plain,omitempty" comment:"plain-http address that leads to https; empty: none"`
}

// ACME as Site.Cert means that the site has no certificate files and relies on 'hub acme'.
const ACME = "acme"

// HostOf is the host in what a browser types: lower case, without port and brackets.
func HostOf(name string) string {
	if host, _, err := net.SplitHostPort(name); err == nil {
		name = host
	}
	return strings.ToLower(strings.Trim(name, "[]"))
}

// Hosts are the hosts of the names.
func (s Site) Hosts() []string {
	hosts := make([]string, len(s.Names))
	for i, name := range s.Names {
		hosts[i] = HostOf(name)
	}
	return hosts
}

// Addresses are the names as links; at is where the site listens.
func (s Site) Addresses(at string) []string {
	_, port, _ := net.SplitHostPort(at) // none: https has its own
	all := make([]string, len(s.Names))
	for i, name := range s.Names {
		own := port
		if _, p, err := net.SplitHostPort(name); err == nil {
			own = p
		}
		host := HostOf(name)
		switch {
		case own != "443" && own != "":
			host = net.JoinHostPort(host, own)
		case strings.Contains(host, ":"):
			host = "[" + host + "]"
		}
		all[i] = "https://" + host
	}
	return all
}

// Check says what is wrong with a site as it was given. name is its flag.
func (s Site) Check(name string) error {
	for _, addr := range []string{s.Listen, s.Plain} {
		if _, port, err := net.SplitHostPort(addr); addr != "" && (err != nil || port == "") {
			return cliout.Usagef("--%s: %q is no address such as :8443 or 10.52.0.11:8443", name, addr)
		}
	}
	if len(s.Names) == 0 {
		return cliout.Usagef("--%s-name says what browsers type: a name or address of this server; give those of all nodes, the same on each", name)
	}
	for _, typed := range s.Names {
		host, port := HostOf(typed), "0"
		if _, p, err := net.SplitHostPort(typed); err == nil {
			port = p
		}
		if _, err := strconv.ParseUint(port, 10, 16); err != nil || net.ParseIP(host) == nil && !plainHost(host) {
			return cliout.Usagef("--%s-name: %q is no name such as tinh.lan or 10.52.0.11:8443", name, typed)
		}
	}
	if s.Cert == ACME {
		if s.Key != "" {
			return cliout.Usagef("--%s-cert acme takes no --%[1]s-key", name)
		}
		return nil
	}
	if (s.Cert == "") != (s.Key == "") {
		return cliout.Usagef("--%s-cert and --%[1]s-key go together", name)
	}
	if s.Cert != "" && (!filepath.IsAbs(s.Cert) || !filepath.IsAbs(s.Key)) {
		return cliout.Usagef("--%s-cert and --%[1]s-key want whole paths", name)
	}
	return nil
}

// plainHost reports whether a name is one that the DNS carries.
func plainHost(host string) bool {
	const letters = "abcdefghijklmnopqrstuvwxyz0123456789-"
	labels := strings.Split(host, ".")
	return len(host) < 254 && !slices.ContainsFunc(labels, func(l string) bool {
		return l == "" || len(l) > 63 || strings.Trim(l, letters) != "" || l[0] == '-' || l[len(l)-1] == '-'
	}) && strings.Trim(labels[len(labels)-1], "0123456789") != ""
}
