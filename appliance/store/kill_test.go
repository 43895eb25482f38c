package store_test

import (
	"context"
	"fmt"
	"os"
	"sync"
	"testing"

	"tramxa/appliance/store"
)

// A child of this test binary is a station under load until it is killed.
const (
	childDir  = "TRAMXA_TEST_STORE_DIR"
	childKeys = "TRAMXA_TEST_STORE_KEYS"
	childWard = "TRAMXA_TEST_STORE_WARD" // a station with a large book; see ward_test.go
	clerks    = 4
)

func TestMain(m *testing.M) {
	if dir := os.Getenv(childDir); dir != "" {
		if err := station(dir, os.Getenv(childKeys)); err != nil {
			fmt.Println("error:", err)
			os.Exit(1)
		}
	}
	if dir := os.Getenv(childWard); dir != "" {
		if err := ward(dir, os.Getenv(childKeys)); err != nil {
			fmt.Println("error:", err)
			os.Exit(1)
		}
	}
	os.Exit(m.Run())
}

// station saves commands forever and prints each one once it is acknowledged.
func station(dir, keys string) error {
	s, err := store.Open(context.Background(), childOptions(dir, keys))
	if err != nil {
		return err
	}
	fmt.Println("open")
	var wg sync.WaitGroup
	for dev := uint32(1); dev <= clerks; dev++ {
		wg.Go(func() {
			for n := uint64(1); ; n++ {
				if _, err := save(s, dev, n); err != nil {
					fmt.Println("error:", err)
					os.Exit(1)
				}
				fmt.Println("saved", dev, n) // one write, so a whole line
			}
		})
	}
	wg.Wait()
	return nil
}

func childOptions(dir, keys string) store.Options {
	return store.Options{Dir: dir, KeyFile: keys, Reserve: 1, Ballast: -1, CheckpointEvery: 60, SegmentSize: 64 << 10}
}
