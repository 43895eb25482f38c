package pagecert

import (
	"crypto/tls"
	"crypto/x509"
	"strings"
	"testing"
	"time"
)

func TestManagedFallsBackToFiles(t *testing.T) {
	const host = "danso.example"
	now := time.Now()
	o := newOffice(t)
	o.put(o.issue(now.AddDate(0, 0, -1), 90, host))
	files := o.open(&now, host)
	acme := func(name string, daysLeft int) *tls.Certificate {
		return &tls.Certificate{Leaf: &x509.Certificate{DNSNames: []string{name}, NotBefore: now.AddDate(0, 0, daysLeft-90), NotAfter: now.AddDate(0, 0, daysLeft)}}
	}
	for name, test := range map[string]struct {
		pair     *tls.Certificate
		renewed  bool
		files    *Files
		wantACME bool
		fault    string // not checked if the files serve
	}{
		"valid":                  {acme(host, 30), true, files, true, ""},
		"renewal overdue":        {acme(host, 20), true, files, true, "has not been renewed"},
		"not issued yet":         {nil, true, files, false, ""},
		"expired":                {acme(host, -1), true, files, false, ""},
		"other name":             {acme("other.example", 30), true, files, false, ""},
		"stopped":                {acme(host, 30), false, files, false, ""},
		"stopped without files":  {acme(host, 31), false, nil, true, ""},
		"stopped and ending":     {acme(host, 29), false, nil, true, "has not been renewed"},
		"other name and no file": {acme("other.example", 30), true, nil, true, "does not cover " + host},
	} {
		m := Managed{Source: func() (*tls.Certificate, bool) { return test.pair, test.renewed }, Files: test.files, Hosts: []string{host}}
		got, err := m.GetCertificate(nil)
		if err != nil || got == test.pair != test.wantACME || !m.State().Until.Equal(got.Leaf.NotAfter) {
			t.Errorf("%s: wrong certificate (%v)", name, err)
		}
		if fault := m.State().Fault.En; test.wantACME && (!strings.Contains(fault, test.fault) || test.fault == "" && fault != "") {
			t.Errorf("%s: fault %q, want %q", name, fault, test.fault)
		}
	}
}
