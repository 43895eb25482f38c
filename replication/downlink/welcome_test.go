package downlink_test

import (
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"tramxa/appliance/journal"
	"tramxa/replication/link"
)

// TestHandshakeFitsReleasedLimits builds a hello and a welcome with every capability and the largest
// values. Released programs reject more than 16 capabilities, a hello above 512 bytes and a welcome above 1,024.
func TestHandshakeFitsReleasedLimits(t *testing.T) {
	const most = math.MaxUint32
	request := link.MintRequestCapability([16]byte{1})
	h := link.Hello{ProtocolMin: 1, ProtocolMax: 1, Station: most, Epoch: most, Clock: math.MaxInt64, App: strings.Repeat("9", 32),
		Capabilities: append(link.Problems(math.MaxUint16).Names(), link.CapFiles, link.CapSamples, link.CapMail, link.CapFetch, request)}
	// Only a courier's welcome repeats the request, and only a link's has the heartbeat.
	w := link.Welcome{Status: link.StatusWelcome, Protocol: 1, Epoch: most, HubTime: math.MaxInt64, Window: 1 << 16, RetryAfter: time.Minute,
		Leader: strings.Repeat("h", 255), Have: &link.PartialBatch{Offset: 1 << 16},
		Capabilities: slices.Concat(link.LevelCapabilities(255), link.FinalizeCapabilities(255), []string{link.DownloadsCapability(most) + link.RoundsSuffix([]byte("{}")),
			link.MailCapability(math.MaxUint64), link.CapNoTime, link.MintGrantCapability(most), link.CapFiles + "-1z141z3", request})}
	for _, d := range link.Documents {
		w.Capabilities = append(w.Capabilities, d.Capabilities([]byte("{}"))...)
		if got, want := w.DocumentVersion(d), link.DocumentVersion([]byte("{}")); got != want {
			t.Errorf("%s: got version %q, want %q", d.Name, got, want)
		}
	}
	const next = link.Extended + "next"
	h.Capabilities, w.Capabilities = append(h.Capabilities, next), append(w.Capabilities, next)
	for lane := range journal.Lane(4) {
		h.Heads = append(h.Heads, link.Head{Lane: lane, Seq: math.MaxInt64})
		w.Marks = append(w.Marks, link.Watermark{Lane: lane, Seq: math.MaxInt64})
	}
	// The messages are parsed without their extended capabilities, as a released program parses them.
	const advice = "a new capability must begin with link.Extended"
	if got, err := link.ParseHello(h.Marshal()); err != nil || len(got.Capabilities) > 16 || len(h.Marshal()) > 512 {
		t.Errorf("got a hello with %d capabilities and %d bytes (%v), want at most 16 and 512; %s", len(h.Capabilities), len(h.Marshal()), err, advice)
	}
	if got, err := link.ParseWelcome(w.Marshal()); err != nil || len(got.Capabilities) > 16 || len(w.Marshal()) > 1024 {
		t.Errorf("got a welcome with %d capabilities and %d bytes (%v), want at most 16 and 1024; %s", len(w.Capabilities), len(w.Marshal()), err, advice)
	}
	for _, names := range [][]string{h.Capabilities, w.Capabilities} {
		if got := link.ParseExtended(link.MarshalExtended(names)); !slices.Contains(got, next) {
			t.Errorf("got the extended capabilities %q, want %s among them; one of %q may be too long", got, next, names)
		}
	}
}
