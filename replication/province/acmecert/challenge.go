package acmecert

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io"
	"net/http"
	"slices"
	"strings"
	"time"

	"golang.org/x/crypto/acme"

	"tramxa/replication/docstore"
	"tramxa/replication/hub"
)

const (
	tlsALPN01 = "tls-alpn-01"
	http01    = "http-01"

	// ALPNProto must be among the protocols of a TLS server that answers validations.
	ALPNProto = acme.ALPNProto
	// HTTPPath is the prefix of the paths that ServeHTTP answers.
	HTTPPath = "/.well-known/acme-challenge/"

	shareTimeout = 10 * time.Second
)

// A challenge is a pending ACME challenge. With the account key it determines the response to the CA.
type challenge struct {
	Name  string `json:"name"`
	Token string `json:"token"`
}

var errNoChallenge = errors.New("no such ACME challenge is pending")

// share stores the ACME challenges and waits until each reachable node has them, since the CA may ask
// any node. It stops waiting for a lagging node after a timeout.
func (m *Manager) share(ctx context.Context, list []challenge) error {
	if len(list) == 0 {
		return nil
	}
	if err := docstore.Write(ctx, m.hub, challenges.Set(challengesKey, list)); err != nil {
		return err
	}
	index := m.hub.Status().Applied
	ctx, cancel := context.WithTimeout(ctx, shareTimeout)
	defer cancel()
	behind := func(s hub.MemberStatus) bool { return !s.Silent && s.Applied < index }
	for ctx.Err() == nil && slices.ContainsFunc(m.hub.Members(ctx), behind) {
		time.Sleep(100 * time.Millisecond)
	}
	return nil
}

// find returns a pending challenge and a client that can compute its response offline.
func (m *Manager) find(match func(challenge) bool) (challenge, *acme.Client, error) {
	list, err := challenges.Read(m.hub, challengesKey)
	i := slices.IndexFunc(list.Value, match)
	if err != nil || i < 0 {
		return challenge{}, nil, errors.Join(errNoChallenge, err)
	}
	der, err := accountKeys.Read(m.hub, accountKey)
	if err != nil {
		return challenge{}, nil, err
	}
	key, err := x509.ParseECPrivateKey(der.Value)
	return list.Value[i], &acme.Client{Key: key}, err
}

// ChallengeCertificate answers a tls-alpn-01 validation of a name.
func (m *Manager) ChallengeCertificate(name string) (*tls.Certificate, error) {
	c, client, err := m.find(func(c challenge) bool { return strings.EqualFold(c.Name, name) })
	if err != nil {
		return nil, err
	}
	pair, err := client.TLSALPN01ChallengeCert(c.Token, c.Name)
	return &pair, err
}

// ServeHTTP answers an http-01 validation.
func (m *Manager) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var response string
	c, client, err := m.find(func(c challenge) bool { return r.URL.Path == HTTPPath+c.Token })
	if err == nil {
		response, err = client.HTTP01ChallengeResponse(c.Token)
	}
	if err != nil {
		http.NotFound(w, r)
		return
	}
	w.Header().Set("Content-Type", "text/plain")
	_, _ = io.WriteString(w, response)
}
