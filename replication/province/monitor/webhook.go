package monitor

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
)

// A Webhook is a URL to which alerts are posted as JSON. All but its scheme and host is secret.
type Webhook string

func (w Webhook) String() string {
	u, err := url.Parse(string(w))
	if err != nil {
		return "?"
	}
	return u.Scheme + "://" + u.Host
}

func (w Webhook) validate() error {
	u, err := url.Parse(string(w)) // err would quote the URL
	if err != nil || u.Scheme != "https" && u.Scheme != "http" || u.Hostname() == "" || len(w) > 2000 || strings.Contains(string(w), " ") {
		return fmt.Errorf("%w: the webhook must be a URL such as https://chat.example/hooks/TOKEN", ErrInvalid)
	}
	return nil
}

// webhookClient follows no redirects, which would turn the POST into a GET that seems to succeed.
var webhookClient = &http.Client{CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}

func (w Webhook) send(ctx context.Context, m message) error {
	body, err := json.Marshal(m)
	if err != nil {
		return err
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, string(w), bytes.NewReader(body))
	if err != nil {
		return w.redact(err)
	}
	req.Header.Set("Content-Type", "application/json")
	resp, err := webhookClient.Do(req)
	if err != nil {
		return w.redact(err)
	}
	defer resp.Body.Close()
	if resp.StatusCode/100 != 2 { // the body may repeat the URL
		return fmt.Errorf("%s answered %d %s", w, resp.StatusCode, http.StatusText(resp.StatusCode))
	}
	return nil
}

// redact replaces the secret webhook URL in an error from net/http with its scheme and host.
func (w Webhook) redact(err error) error {
	for {
		u, ok := errors.AsType[*url.Error](err)
		if !ok {
			return fmt.Errorf("%s: %w", w, err)
		}
		err = u.Err
	}
}
