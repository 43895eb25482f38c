package httpserver

import (
	"context"
	"fmt"
	"io"
	"net/http"
)

// PageAnswers asks the page at addr as a browser on this machine would.
func PageAnswers(addr string) func(context.Context) error {
	return func(ctx context.Context) error { return answersHTTP(ctx, "http://"+addr+"/healthz") }
}

// answersHTTP wants a whole answer that says all is well.
func answersHTTP(ctx context.Context, url string) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return err
	}
	resp, err := pageProbe.Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if _, err := io.Copy(io.Discard, io.LimitReader(resp.Body, 1<<10)); err != nil {
		return err
	}
	if resp.StatusCode != http.StatusOK {
		return fmt.Errorf("answers %s", resp.Status)
	}
	return nil
}

// pageProbe asks no proxy and keeps no connection.
var pageProbe = &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
