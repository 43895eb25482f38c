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

// ErrOtherRelease: a site serves the app of another release, of which nothing is known here.
var ErrOtherRelease = errors.New("the site serves the app of another release")

// AlteredError names a file that is served otherwise than this program has it.
type AlteredError struct{ File string }

func (e *AlteredError) Error() string { return "the site serves another " + e.File }

// Compare asks the site at an address for every file of the app and compares the bytes with
// those in this program, which came with a signed release. nil: they are the same. Whoever
// alters what phones get could read what is typed into them.
func (s *Site) Compare(ctx context.Context, client *http.Client, address string) error {
	address = strings.TrimSuffix(address, "/")
	var is struct {
		Release string `json:"release"`
	}
	b, err := ask(ctx, client, address+"/hop/app", 4<<10)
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
		if name == rulesFile { // rules_exec.js names its hash, and a browser runs no other
			continue
		}
		want := s.files[name].plain
		got, err := ask(ctx, client, address+name, int64(len(want))+1)
		if err != nil {
			return err
		}
		if !bytes.Equal(got, want) {
			return &AlteredError{name}
		}
	}
	return nil
}

// ask fetches a file packed, as a phone does, and returns it unpacked.
func ask(ctx context.Context, client *http.Client, address string, most int64) ([]byte, error) {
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
