//go:build e2e

package nation_test

import (
	"crypto/tls"
	"encoding/pem"
	"fmt"
	"io"
	"net"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"tramxa/replication/nation"
	"tramxa/replication/postgres"
)

// serveTLS forwards TLS connections to the test's server. It returns its address and its certificate.
func serveTLS(t *testing.T) (address string, certificate []byte) {
	web := httptest.NewTLSServer(nil) // only for its certificate
	web.Close()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	t.Cleanup(func() { l.Close() })
	go func() {
		for c, err := l.Accept(); err == nil; c, err = l.Accept() {
			go func() {
				defer c.Close()
				to, err := net.Dial("unix", filepath.Join(server.Dir, ".s.PGSQL.5432"))
				if err != nil {
					return
				}
				io.CopyN(io.Discard, c, 8) // SSLRequest
				io.WriteString(c, "S")
				from := tls.Server(c, &tls.Config{Certificates: web.TLS.Certificates})
				go func() { io.Copy(to, from); to.Close() }()
				io.Copy(from, to)
			}()
		}
	}()
	return l.Addr().String(), pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: web.Certificate().Raw})
}

func TestWorkerIsVerifiedBySystemStore(t *testing.T) {
	c := newCountry(t)
	address, certificate := serveTLS(t)
	store := filepath.Join(server.Dir, "roots.pem")
	must(t, os.WriteFile(store, certificate, 0o644))
	t.Setenv("SSL_CERT_FILE", store)
	for code, query := range map[string]string{"52": "sslmode=verify-full", "79": "sslrootcert=system"} {
		worker := fmt.Sprintf("postgres://centre@%s/%s?%s", address, ask(t, newDatabase(t), "SELECT current_database()"), query)
		c.init(nation.InitOptions{Provinces: []string{"01"}, Workers: on(worker, code)})
		addPerson(t, c.urls[code], code)
	}
	if got, want := ask(t, c.last.NodeURL, residents), "52 1 79 1"; got != want {
		t.Errorf("residents: got %s, want %s", got, want)
	}

	// Without the certificate the main server refuses both, and only the DETAIL line says why.
	must(t, os.WriteFile(store, nil, 0o644))
	s, err := nation.Open(c.last.NodeURL)
	must(t, err)
	defer s.Close()
	status, err := s.Status(t.Context(), time.Time{})
	must(t, err)
	for _, p := range status.Provinces[1:] {
		if p.State != nation.Unavailable || !strings.Contains(p.Error, "root certificate") {
			t.Errorf("province %s: got %s, %q, want unavailable because of the root certificate", p.Code, p.State, p.Error)
		}
	}
}

func TestErrorsQuoteNoRow(t *testing.T) {
	t.Parallel()
	config, err := postgres.Config(newDatabase(t), "test")
	must(t, err)
	c, err := postgres.Connect(t.Context(), config)
	must(t, err)
	defer c.Close()
	err = c.Run(t.Context(), "CREATE TABLE person (name text, id int NOT NULL); INSERT INTO person VALUES ('Lan', NULL)")
	if postgres.Code(err) != "23502" || strings.Contains(err.Error(), "Lan") {
		t.Errorf("got %v, want error 23502 without the name", err)
	}
}

func TestSummariesFromTheFutureAreLate(t *testing.T) {
	t.Parallel()
	c := newCountry(t)
	s := c.init(nation.InitOptions{Provinces: []string{"52"}})
	ask(t, c.urls["52"], `SET search_path = tramxa_52; INSERT INTO source VALUES (52, 1, 'hub', '2027-03-01Z');
		INSERT INTO publisher VALUES (52, repeat('aa', 32), gen_random_uuid(), '2027-03-01Z')`)
	for year, want := range map[int]nation.State{2026: nation.Late, 2027: nation.Current, 2028: nation.Late} {
		status, err := s.Status(t.Context(), time.Date(year, 3, 1, 1, 0, 0, 0, time.UTC))
		must(t, err)
		if got := status.Provinces[0].State; got != want {
			t.Errorf("in %d: got %s, want %s", year, got, want)
		}
	}
}

func TestPreloadKeepsItsError(t *testing.T) {
	t.Parallel()
	c := newCountry(t)
	f := nation.NewFigures(c.init(nation.InitOptions{Provinces: []string{"52"}}), time.Now)
	ask(t, c.urls["52"], `SET search_path = tramxa_52; INSERT INTO source VALUES (52, 1, 'hub', now());
		INSERT INTO publisher VALUES (52, repeat('aa', 32), gen_random_uuid(), now(), 'damaged')`)
	_, err := f.Refresh(t.Context())
	must(t, err)
	for i := range 3 {
		if err := f.Preload(t.Context()); err == nil || !strings.Contains(err.Error(), "outlines are damaged") {
			t.Errorf("call %d: got %v, want damaged outlines", i, err)
		}
	}
}
