package phonetest

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strconv"

	"tramxa/appliance/fieldwork/phonemsg"
)

var b64 = base64.RawURLEncoding

// Site is an HTTP client for the province's phone site.
type Site struct {
	Client *http.Client
	URL    string // https://name
}

// Join creates the phone's mailbox at the hub, using the token in its invitation.
func (s Site) Join(ctx context.Context, p *Phone) error {
	access := p.AccessHash()
	b, err := json.Marshal(map[string]string{"token": b64.EncodeToString(p.Invitation.Token.Marshal()), "access": b64.EncodeToString(access[:])})
	if err == nil {
		_, err = s.do(ctx, http.MethodPost, "/hop/join", b, nil)
	}
	return err
}

// Post uploads a message from the phone to its station's mailbox.
func (s Site) Post(ctx context.Context, p *Phone, sealed []byte) error {
	h, err := phonemsg.ParseHeader(sealed)
	if err == nil {
		_, err = s.do(ctx, http.MethodPost, "/hop/letter", sealed, map[string]string{
			"Authorization": bearer(p.Invitation.Token.Box, p.Access), "Tx-Number": strconv.FormatUint(h.Number, 10)})
	}
	return err
}

// Fetch downloads and applies the phone's new messages, and returns their number.
func (s Site) Fetch(ctx context.Context, p *Phone) (n int, err error) {
	list, err := s.messages(ctx, p.Invitation.Token.Box, p.Access, p.Got)
	for _, l := range list {
		if err := p.Read(l); err != nil {
			return n, err
		}
		n++
	}
	return n, err
}

// FetchInvitation downloads and decrypts the invitation for a pairing code.
func (s Site) FetchInvitation(ctx context.Context, code string) (phonemsg.Invitation, error) {
	c, err := phonemsg.ParseCode(code)
	if err != nil {
		return phonemsg.Invitation{}, err
	}
	list, err := s.messages(ctx, c.Box, c.Access, 0)
	if err != nil || len(list) == 0 {
		return phonemsg.Invitation{}, fmt.Errorf("no invitation found for this code: %w", err)
	}
	return c.Open(list[0])
}

func bearer(box phonemsg.MailboxID, secret [32]byte) string {
	return "Bearer " + b64.EncodeToString(box[:]) + "." + b64.EncodeToString(secret[:])
}

func (s Site) messages(ctx context.Context, box phonemsg.MailboxID, secret [32]byte, after uint64) (list [][]byte, err error) {
	b, err := s.do(ctx, http.MethodGet, "/hop/letters?after="+strconv.FormatUint(after, 10), nil, map[string]string{"Authorization": bearer(box, secret)})
	if err != nil {
		return nil, err
	}
	for len(b) >= 12 {
		size := binary.BigEndian.Uint32(b[8:])
		list, b = append(list, b[12:12+size]), b[12+size:]
	}
	return list, nil
}

func (s Site) do(ctx context.Context, method, path string, body []byte, head map[string]string) ([]byte, error) {
	req, err := http.NewRequestWithContext(ctx, method, s.URL+path, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	for name, value := range head {
		req.Header.Set(name, value)
	}
	resp, err := s.Client.Do(req)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	b, err := io.ReadAll(resp.Body)
	if err == nil && resp.StatusCode/100 != 2 {
		err = fmt.Errorf("%s %s: %s: %s", method, path, resp.Status, b)
	}
	return b, err
}
