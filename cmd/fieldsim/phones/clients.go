package phones

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	mrand "math/rand/v2"
	"net/http"
	"strconv"
	"time"

	"tramxa/appliance/fieldwork/phonemsg"
	"tramxa/appliance/journal"
	"tramxa/replication/identity"
	"tramxa/replication/link"
	"tramxa/replication/spoke"
)

type station struct {
	number       journal.Station
	key          ed25519.PrivateKey
	registration identity.Registration
	mail         *spoke.MailClient
	phones       []*phone

	last  uint64            // number of the last message received
	taken map[[32]byte]bool // hashes of all messages received
}

func newStation(n int) (*station, error) {
	_, key, err := ed25519.GenerateKey(nil)
	if err != nil {
		return nil, err
	}
	g := journal.Genesis{Origin: journal.Origin{Station: journal.Station(n), Epoch: 1, Mint: uint32(n)}, Unit: "23764", Created: time.Now().Unix()}
	g.Sign(key)
	s := &station{number: journal.Station(n), key: key, taken: map[[32]byte]bool{}}
	s.registration, err = identity.NewRegistration(g, journal.Secret{byte(n), 1})
	return s, err
}

type phone struct {
	of     *station
	box    link.BoxID
	secret [32]byte
	site   string // address of the node that it connects to
	roots  *x509.CertPool

	letter []byte // the message that it sends
	after  uint64 // number of the last message received
	got    int    // bytes received
}

func (p *phone) client() *http.Client {
	return &http.Client{Timeout: 2 * time.Minute, Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: p.roots, MinVersion: tls.VersionTLS12}, MaxConnsPerHost: 1}}
}

// refused is an unsuccessful HTTP response.
type refused struct {
	status int
	again  time.Duration
}

func (r *refused) Error() string { return "http status " + strconv.Itoa(r.status) }

func (p *phone) request(ctx context.Context, c *http.Client, method, path string, body []byte, head ...string) ([]byte, error) {
	r, err := http.NewRequestWithContext(ctx, method, "https://"+p.site+path, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	r.Header.Set("Authorization", "Bearer "+b64(p.box[:])+"."+b64(p.secret[:]))
	for i := 0; i < len(head); i += 2 {
		r.Header.Set(head[i], head[i+1])
	}
	resp, err := c.Do(r)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	b, err := io.ReadAll(resp.Body)
	if resp.StatusCode >= 300 {
		seconds, _ := strconv.Atoi(resp.Header.Get("Retry-After")) // 0 if absent
		return nil, &refused{resp.StatusCode, time.Duration(seconds) * time.Second}
	}
	return b, err
}

func b64(b []byte) string { return base64.RawURLEncoding.EncodeToString(b) }

// join enrolls the phone with an invitation token.
func (p *phone) join(ctx context.Context) error {
	keys, err := phonemsg.NewStation(p.of.key)
	if err != nil {
		return err
	}
	token := keys.SignToken(phonemsg.Token{Station: uint32(p.of.number), Epoch: 1, Box: phonemsg.MailboxID(p.box), Until: phonemsg.UnixDay(time.Now()) + 7}).Marshal()
	access := sha256.Sum256(p.secret[:])
	body, err := json.Marshal(map[string]string{"token": b64(token), "access": b64(access[:])})
	if err != nil {
		return err
	}
	c := p.client()
	defer c.CloseIdleConnections()
	_, err = p.request(ctx, c, http.MethodPost, "/hop/join", body)
	return err
}

// sync sends the phone's monthly message and downloads its mailbox.
func (p *phone) sync(ctx context.Context) error {
	c := p.client()
	defer c.CloseIdleConnections()
	if _, err := p.request(ctx, c, http.MethodPost, "/hop/letter", p.letter, "Tx-Number", "1"); err != nil {
		return err
	}
	for {
		b, err := p.request(ctx, c, http.MethodGet, "/hop/letters?after="+strconv.FormatUint(p.after, 10), nil)
		if err != nil || len(b) == 0 {
			return err
		}
		for len(b) > 0 {
			if len(b) < 12 || len(b) < 12+int(binary.BigEndian.Uint32(b[8:])) {
				return errors.New("truncated response")
			}
			size := int(binary.BigEndian.Uint32(b[8:]))
			p.after, p.got, b = binary.BigEndian.Uint64(b), p.got+size, b[12+size:]
		}
	}
}

// book puts a phone's offline book of size bytes in its mailbox.
func (s *station) book(ctx context.Context, p *phone, size int) error {
	return s.mail.Put(ctx, p.box, 1, noise(size))
}

// sync downloads the messages that the phones have sent.
func (s *station) sync(ctx context.Context) error {
	return s.mail.Receive(ctx, s.last, func(l link.MailMessage) error {
		sum := sha256.Sum256(l.Ciphertext)
		if s.taken[sum] {
			return fmt.Errorf("message %d was received twice", l.Number)
		}
		s.taken[sum], s.last = true, l.Number
		return nil
	})
}

func noise(size int) []byte {
	b := make([]byte, size)
	_, _ = rand.Read(b) // never fails
	return b
}

func people(stations, phones int) (all []*station, users []*phone, err error) {
	for i := range stations {
		s, err := newStation(i + 1)
		if err != nil {
			return nil, nil, err
		}
		all = append(all, s)
	}
	for i := range phones {
		s := all[i%stations]
		p := &phone{of: s, box: link.BoxID(noise(16)), secret: [32]byte(noise(32)), letter: noise(2000 + mrand.IntN(4000))}
		s.phones, users = append(s.phones, p), append(users, p)
	}
	return all, users, nil
}

func (p *province) connect(all []*station) error {
	var links []string
	for _, n := range p.nodes {
		links = append(links, n.link)
	}
	for i, s := range all {
		conf, err := identity.ClientTLS(identity.ClientOptions{Station: s.number, Key: s.key, Pin: p.pin, Metered: true})
		if err != nil {
			return err
		}
		from := i % len(links)
		s.mail = &spoke.MailClient{Dialer: &link.Dialer{TLS: conf}, Addresses: append(links[from:len(links):len(links)], links[:from]...)}
		for j, user := range s.phones {
			user.site, user.roots = p.nodes[(i+j)%len(p.nodes)].site, p.roots
		}
	}
	return nil
}
