package phonesite

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"
	"strings"
)

// ErrOtherRelease means that the site serves another release of the app, which Compare cannot check.
var ErrOtherRelease = errors.New("the site serves the app of another release")

// AlteredFileError reports a served file that differs from the one embedded in this binary.
type AlteredFileError struct{ File string }

func (e *AlteredFileError) Error() string { return "the site serves a modified " + e.File }

// Compare downloads the app from address and returns nil if its files equal those of s. It
// detects a tampered app, which could leak whatever collaborators enter.
func (s *Site) Compare(ctx context.Context, client *http.Client, address string) error {
	address = strings.TrimSuffix(address, "/")
	var is struct {
		Release string `json:"release"`
	}
	b, err := fetch(ctx, client, address+"/hop/app", 4<<10)
	if err == nil {
		err = json.Unmarshal(b, &is)
	}
	if err != nil {
		return err
	}
	if is.Release != s.release {
		return ErrOtherRelease
	}
	for _, name := range slices.Sorted(maps.Keys(s.files)) {
		if name == rulesFile { // the browser checks it against the hash in rules_exec.js
			continue
		}
		want := s.files[name].plain
		got, err := fetch(ctx, client, address+name, int64(len(want))+1)
		if err != nil {
			return err
		}
		if !bytes.Equal(got, want) {
			return &AlteredFileError{name}
		}
	}
	return nil
}

// fetch downloads address and returns the decompressed body, truncated to the given number of bytes.
func fetch(ctx context.Context, client *http.Client, address string, most int64) ([]byte, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return nil, err
	}
	resp, err := client.Do(req)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("%s answers %s", address, resp.Status)
	}
	return io.ReadAll(io.LimitReader(resp.Body, most))
}
