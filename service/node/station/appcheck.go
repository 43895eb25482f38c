package station

import (
	"context"
	"crypto/tls"
	"errors"
	"net/http"
	"time"

	"tramxa/localui/phonesite"
)

const (
	// appEvery is how often the app that the province serves to phones is compared with the
	// one in this program. It is as large as a picture, so a line that costs is spared.
	appEvery = 24 * time.Hour
	// appFirst leaves the first minutes to the book.
	appFirst    = 10 * time.Minute
	appPatience = 5 * time.Minute
)

// compareApp looks at what phones get until ctx ends.
func (m *phoneMail) compareApp(ctx context.Context) error {
	own, err := phonesite.NewSite(nil)
	if err != nil { // the book goes on
		m.log.Error("the phones' app in this program cannot be read", "error", err)
		return nil
	}
	// What comes is compared byte by byte, so it does not matter who sends it; and this
	// station need not know the authority of the site's certificate.
	client := &http.Client{Timeout: appPatience, Transport: &http.Transport{ForceAttemptHTTP2: true, TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}}
	for wait := appFirst; ; wait = appEvery {
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(wait):
		}
		site := m.post.Phones().Post().Site
		if site == "" || m.n.Metered() {
			continue
		}
		m.judgeApp(own.Compare(ctx, client, site))
		client.CloseIdleConnections()
	}
}

// judgeApp keeps what a comparison found. A site that cannot be reached changes nothing.
func (m *phoneMail) judgeApp(err error) {
	var altered *phonesite.AlteredError
	switch {
	case errors.As(err, &altered):
		m.altered.Store(true)
		m.log.Error("the province serves phones another app than was released; invite nobody until it is mended", "file", altered.File)
	case errors.Is(err, phonesite.ErrOtherRelease):
		m.unknown.Store(true)
	case err == nil:
		m.altered.Store(false)
		m.unknown.Store(false)
	default:
		m.log.Info("the phones' app was not compared", "error", err)
	}
}
