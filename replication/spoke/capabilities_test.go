package spoke

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"

	"tramxa/replication/courier"
	"tramxa/replication/link"
)

// manyCapabilities returns 90 extended capabilities of the greatest length.
func manyCapabilities() (names []string) {
	for i := range 90 {
		names = append(names, fmt.Sprintf("%s%031d", link.Extended, i))
	}
	return names
}

// An echoIntake responds to a hello with the hello's capabilities.
type echoIntake struct {
	link.Intake
	status link.Status
}

func (e echoIntake) Hello(_ context.Context, h link.Hello) (link.Welcome, error) {
	return link.Welcome{Status: e.status, Epoch: h.Epoch, Capabilities: h.Capabilities}, nil
}

func TestExtendedCapabilitiesCrossLink(t *testing.T) {
	node, want := newNode(t), manyCapabilities()
	for _, status := range []link.Status{link.StatusWelcome, link.StatusFenced} {
		synctest.Test(t, func(t *testing.T) {
			w := newWorldOf(t, node, func(in link.Intake) link.Intake { return echoIntake{in, status} })
			defer w.stop()
			var got []string
			conn, err := w.dialer(t).Dial(t.Context(), "hub:1", link.Hello{ProtocolMin: 1, ProtocolMax: 1, Station: 7, Epoch: 1, Capabilities: want})
			if refused, ok := errors.AsType[*link.RefusedError](err); ok {
				got = refused.Welcome.Capabilities
			} else if err == nil {
				defer conn.Close()
				got = conn.Welcome().Capabilities[1:] // after the link's own heartbeat
			}
			if !slices.Equal(got, want) {
				t.Errorf("%v: got %q (%v), want %q", status, got, err, want)
			}
		})
	}
}

func TestExtendedCapabilitiesCrossCourierFiles(t *testing.T) {
	want := append(slices.Repeat([]string{"released"}, 16), manyCapabilities()...)
	carry := func(to courier.Direction, put func(*courier.Writer) error) []courier.Chunk {
		var b bytes.Buffer
		w, err := courier.NewWriter(&b, courier.Header{Direction: to, Station: 7, Epoch: 1}, epochSecret)
		if err == nil {
			err = errors.Join(put(w), w.Close())
		}
		chunks, unread := courier.Read(b.Bytes(), epochSecret)
		if err != nil || unread != nil {
			t.Fatal(err, unread)
		}
		return chunks
	}
	hello, err := courier.ParseHello(carry(courier.ToHub, func(w *courier.Writer) error {
		return w.PutHello(link.Hello{ProtocolMin: 1, ProtocolMax: 1, Station: 7, Epoch: 1, Capabilities: want})
	}))
	if err != nil || !slices.Equal(hello.Capabilities, want) {
		t.Errorf("hello: got %q (%v), want %q", hello.Capabilities, err, want)
	}
	welcome, err := courier.ParseWelcome(carry(courier.ToStation, func(w *courier.Writer) error {
		return w.PutWelcome(link.Welcome{Status: link.StatusWelcome, Capabilities: want})
	}))
	if err != nil || !slices.Equal(welcome.Capabilities, want) {
		t.Errorf("welcome: got %q (%v), want %q", welcome.Capabilities, err, want)
	}
}
