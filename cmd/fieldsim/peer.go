package main

import (
	"bytes"
	"compress/gzip"
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"fmt"
	"io"
	"log"
	"math/big"
	"net"
	"net/http"
	"time"

	"tramxa/cmd/fieldsim/badline"
)

// httpsPeer is the baseline: one HTTPS POST of JSON lines, gzip -9, over HTTP/2 and TLS 1.3
// with X25519 and a P-256 certificate. It has no client certificate, signatures or hash chain,
// so the comparison favors it.
type httpsPeer struct {
	url    string
	client *http.Client
	sess   tls.ClientSessionCache
	stop   func()
}

func newHTTPSPeer(r network) (*httpsPeer, error) {
	cert, pool, err := ordinaryLeaf()
	if err != nil {
		return nil, err
	}
	ln, err := r.listen()
	if err != nil {
		return nil, err
	}
	srv := &http.Server{
		Handler: http.HandlerFunc(countLines), ErrorLog: log.New(io.Discard, "", 0), ReadHeaderTimeout: 10 * time.Second,
		TLSConfig: &tls.Config{Certificates: []tls.Certificate{cert}, MinVersion: tls.VersionTLS13, CurvePreferences: []tls.CurveID{tls.X25519}},
	}
	served := make(chan struct{})
	go func() { defer close(served); _ = srv.ServeTLS(ln, "", "") }() // ends by Close
	p := &httpsPeer{url: "https://" + ln.Addr().String() + "/records", stop: func() { srv.Close(); <-served }}
	p.newClient(r, pool)
	return p, nil
}

// newClient creates a client with an empty session cache. It detects dead connections with pings.
func (p *httpsPeer) newClient(r network, pool *x509.CertPool) {
	p.sess = tls.NewLRUClientSessionCache(1)
	p.client = &http.Client{Transport: &http.Transport{
		ForceAttemptHTTP2: true,
		TLSClientConfig: &tls.Config{RootCAs: pool, MinVersion: tls.VersionTLS13, ClientSessionCache: p.sess,
			CurvePreferences: []tls.CurveID{tls.X25519}},
		HTTP2:       &http.HTTP2Config{SendPingTimeout: 15 * time.Second, PingTimeout: 30 * time.Second},
		DialContext: r.dial,
	}}
}

func (p *httpsPeer) close() { p.client.CloseIdleConnections() }

func countLines(w http.ResponseWriter, r *http.Request) {
	z, err := gzip.NewReader(r.Body)
	if err != nil {
		http.Error(w, "gzip expected", http.StatusBadRequest)
		return
	}
	b, err := io.ReadAll(io.LimitReader(z, 64<<20))
	if err != nil {
		http.Error(w, "cut", http.StatusBadRequest)
		return
	}
	fmt.Fprintf(w, `{"taken":%d}`, bytes.Count(b, []byte("\n")))
}

func (p *httpsPeer) postWithRetry(ctx context.Context, lines []byte) error {
	for {
		err := p.post(ctx, lines)
		if err == nil || ctx.Err() != nil || errors.As(err, new(*refusedError)) {
			return err
		}
		select {
		case <-time.After(time.Second):
		case <-ctx.Done():
		}
	}
}

// A refusedError reports an unexpected response from the HTTPS server. The request is not retried.
type refusedError struct{ answer, want string }

func (e *refusedError) Error() string {
	return fmt.Sprintf("peer responded %q, want %q", e.answer, e.want)
}

func (p *httpsPeer) post(ctx context.Context, lines []byte) error {
	var body bytes.Buffer
	if len(lines) > 0 {
		z, err := gzip.NewWriterLevel(&body, gzip.BestCompression)
		if err != nil {
			return err
		}
		if _, err := z.Write(lines); err != nil {
			return err
		}
		if err := z.Close(); err != nil {
			return err
		}
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, p.url, &body)
	if err != nil {
		return err
	}
	req.Header.Set("Content-Type", "application/x-ndjson")
	req.Header.Set("Content-Encoding", "gzip")
	resp, err := p.client.Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	answer, err := io.ReadAll(resp.Body)
	if err != nil {
		return err
	}
	if want := fmt.Sprintf(`{"taken":%d}`, bytes.Count(lines, []byte("\n"))); len(lines) > 0 && string(answer) != want {
		return &refusedError{string(answer), want}
	}
	return nil
}

func ordinaryLeaf() (tls.Certificate, *x509.CertPool, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return tls.Certificate{}, nil, err
	}
	leaf := &x509.Certificate{
		SerialNumber: big.NewInt(time.Now().UnixNano()), Subject: pkix.Name{CommonName: "hub.example"},
		NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(90 * 24 * time.Hour),
		KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
		IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1), net.ParseIP(badline.HubAddress)},
	}
	der, err := x509.CreateCertificate(rand.Reader, leaf, leaf, &key.PublicKey, key)
	if err != nil {
		return tls.Certificate{}, nil, err
	}
	parsed, err := x509.ParseCertificate(der)
	if err != nil {
		return tls.Certificate{}, nil, err
	}
	pool := x509.NewCertPool()
	pool.AddCert(parsed)
	return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key}, pool, nil
}
