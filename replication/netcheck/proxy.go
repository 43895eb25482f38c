package netcheck

import (
	"os"
	"strings"

	"tramxa/replication/tunnel"
)

// A ProxySetting is the proxy setting of a station or district server, as a user enters it.
type ProxySetting struct {
	// Address is a text for tunnel.ParseProxy. If it is empty, the system's proxy is used.
	Address  string `json:"address"`
	User     string `json:"user,omitempty"`
	Password string `json:"password,omitempty"`
}

// LoadProxy returns the setting in dir, without the password. A damaged setting is returned as empty.
func LoadProxy(dir string) ProxySetting {
	text, _ := tunnel.LoadProxy(dir)
	p, _ := tunnel.ParseProxy(text)
	switch {
	case text == tunnel.NoProxy:
		p.Addr = text
	case p.TLS:
		p.Addr = "https://" + p.Addr
	}
	return ProxySetting{Address: p.Addr, User: p.User}
}

// Save stores s in dir. Without a password, the stored one is kept if the proxy and the user are the same.
func (s ProxySetting) Save(dir string) error {
	text := strings.TrimSpace(s.Address)
	p, err := tunnel.ParseProxy(text)
	if err != nil {
		return err
	}
	if user := strings.TrimSpace(s.User); user != "" {
		p.User, p.Password = user, s.Password
	}
	if p.Addr != "" {
		stored, _ := tunnel.LoadProxy(dir) // a damaged setting has no password to keep
		if old, _ := tunnel.ParseProxy(stored); p.Password == "" && old.Addr == p.Addr && old.TLS == p.TLS && old.User == p.User {
			p.Password = old.Password
		}
		text = p.Setting()
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	return tunnel.SaveProxy(dir, text)
}
