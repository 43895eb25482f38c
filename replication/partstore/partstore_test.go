package partstore

import (
	"bytes"
	"crypto/sha256"
	"testing"
	"time"
)

// TestSweepKeepsFilePublishedMeanwhile publishes a file after Sweep has read the wanted files.
func TestSweepKeepsFilePublishedMeanwhile(t *testing.T) {
	p, err := New(t.TempDir(), 0)
	if err != nil {
		t.Fatal(err)
	}
	data := []byte("release")
	h := sha256.Sum256(data)
	p.Claim(h)
	if err := p.Put(h, int64(len(data)), bytes.NewReader(data)); err != nil {
		t.Fatal(err)
	}
	published := make(chan struct{})
	err = p.Sweep(func() (map[hash]int64, error) {
		go func() {
			p.Unclaim(h)
			close(published)
		}()
		select {
		case <-published:
		case <-time.After(50 * time.Millisecond): // Unclaim is waiting
		}
		return nil, nil
	})
	<-published
	if _, held := p.Holds(h); err != nil || !held {
		t.Fatalf("after a concurrent sweep: got held %v and error %v, want the file", held, err)
	}
	err = p.Sweep(func() (map[hash]int64, error) { return nil, nil })
	if _, held := p.Holds(h); err != nil || held {
		t.Errorf("after a later sweep: got held %v and error %v, want no file", held, err)
	}
}
