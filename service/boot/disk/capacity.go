package disk

import (
	"bytes"
	"crypto/rand"
	"errors"
	"fmt"
)

// ErrCapacity is wrapped by the errors of CheckCapacity.
var ErrCapacity = errors.New("the drive is faulty or smaller than it claims")

const (
	tailSize  = 16 * MB  // more than a flash drive's cache
	samples   = 16       // few, because a scattered write can take half a second
	scanLimit = 64 << 30 // counterfeits have less real memory than this
	markSize  = 16
)

// A probe is test data for one place on a drive.
type probe struct {
	at        int64
	old, data []byte
}

// CheckCapacity tests that d stores data in the unused range [from, to), which must be at least 32 MB.
// A counterfeit drops writes beyond its real size, or maps them to lower addresses. CheckCapacity
// then restores what it overwrote, but a power cut can prevent that, so d must hold nothing of value.
func CheckCapacity(d Device, from, to int64) error {
	probes := make([]probe, samples+1)
	step := (to - tailSize - from) / samples / MB * MB
	mark := []byte(rand.Text()[:markSize])
	for i := range probes {
		at, size := from+int64(i)*step, 8*Sector
		if i == samples {
			at, size = to-tailSize, tailSize
		}
		p := probe{at, make([]byte, size), make([]byte, size)}
		if _, err := d.ReadAt(p.old, at); err != nil {
			return fmt.Errorf("%w: %w", ErrCapacity, err)
		}
		_, _ = rand.Read(p.data) // never fails
		probes[i] = p
	}
	for at := 0; at < tailSize; at += Sector {
		copy(probes[samples].data[at:], mark)
	}
	err := writeProbes(d, probes)
	if err == nil {
		err = findAlias(d, mark, min(to-tailSize, scanLimit))
	}
	if err == nil {
		return nil
	}
	// The drive should boot again to repeat the verdict. Further errors add nothing to it.
	for _, p := range probes {
		_, _ = d.WriteAt(p.old, p.at)
	}
	_ = d.Sync()
	return fmt.Errorf("%w: %w", ErrCapacity, err)
}

// writeProbes writes all probes before it reads any back, so that the drive's cache cannot answer.
func writeProbes(d Device, probes []probe) error {
	for _, p := range probes {
		if _, err := d.WriteAt(p.data, p.at); err != nil {
			return err
		}
	}
	if err := d.Sync(); err != nil {
		return err
	}
	for _, p := range probes {
		got := make([]byte, len(p.data))
		if _, err := d.ReadAt(got, p.at); err != nil {
			return err
		}
		if !bytes.Equal(got, p.data) {
			return fmt.Errorf("data written at %d MB was lost", p.at/MB)
		}
	}
	return nil
}

// findAlias returns an error if the marked tail also appears before end. Reading one sector in each
// tailSize finds it wherever the drive wraps around.
func findAlias(d Device, mark []byte, end int64) error {
	got := make([]byte, Sector)
	for at := int64(0); at < end; at += tailSize {
		if _, err := d.ReadAt(got, at); err != nil {
			return err
		}
		if bytes.HasPrefix(got, mark) {
			return fmt.Errorf("data written at its end appeared at %d MB", at/MB)
		}
	}
	return nil
}
