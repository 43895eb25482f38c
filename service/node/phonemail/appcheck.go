package phonemail

import (
	"context"
	"crypto/tls"
	"errors"
	"net/http"
	"time"

	"tramxa/appliance/lib/ctxtime"
	"tramxa/localui/phonesite"
)

const (
	// appCheckInterval is how often the phone app served by the hub is compared with the one in
	// this binary. Metered connections skip the download.
	appCheckInterval = 24 * time.Hour
	// appCheckDelay keeps the check from slowing down startup.
	appCheckDelay   = 10 * time.Minute
	appCheckTimeout = 5 * time.Minute
)

// CompareApp periodically verifies the phone app that the hub serves, until ctx is done.
func (m *Mail) CompareApp(ctx context.Context) error {
	own, err := phonesite.NewSite(nil)
	if err != nil { // the station keeps running
		m.log.Error("the phones' app in this program cannot be read", "error", err)
		return nil
	}
	// The response is compared byte for byte, so the server need not be authenticated, and this
	// station may not know the site's CA.
	client := &http.Client{Timeout: appCheckTimeout, Transport: &http.Transport{ForceAttemptHTTP2: true, TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}}
	for wait := appCheckDelay; ctxtime.Sleep(ctx, wait); wait = appCheckInterval {
		site := m.Post.Phones().Mailbox().Site
		if site == "" || m.n.Metered() {
			continue
		}
		m.recordAppCheck(own.Compare(ctx, client, site))
		client.CloseIdleConnections()
	}
	return nil
}

// recordAppCheck stores whether the hub's phone app matches the release. If the hub's site was
// unreachable, the previous result remains.
func (m *Mail) recordAppCheck(err error) {
	var altered *phonesite.AlteredFileError
	switch {
	case errors.As(err, &altered):
		m.altered.Store(true)
		m.log.Error("the hub serves a phone app that differs from the release; invite no phones until it is fixed", "file", altered.File)
	case errors.Is(err, phonesite.ErrOtherRelease):
		m.unknown.Store(true)
	case err == nil:
		m.altered.Store(false)
		m.unknown.Store(false)
	default:
		m.log.Info("the phones' app was not compared", "error", err)
	}
}
