//go:build e2e

package main

import (
	"bytes"
	"crypto/ed25519"
	"encoding/json"
	"runtime"
	"testing"

	"tramxa/appliance/synthetic"
	"tramxa/replication/batch"
)

// TestContactTrafficBudget limits a contact's payload bytes, including the handshake. Packet
// counts are not checked, because a busy machine sends more bare ACKs. Workload a has 400
// persons.
func TestContactTrafficBudget(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("packets are only estimated on this system")
	}
	budget := map[[2]string]int64{
		{"a", "fresh"}: 11_000, {"a", "resumed"}: 11_000, {"a", "open"}: 11_000,
		{"b", "fresh"}: 2_500, {"b", "resumed"}: 1_850, {"b", "open"}: 430,
		{"c", "fresh"}: 5_600, {"c", "resumed"}: 5_000, {"c", "open"}: 5_600,
	}
	works, err := newWorkloads(1, synthetic.GiaLai, 400)
	if err != nil {
		t.Fatal(err)
	}
	rows := 0
	p, err := newProvince(works)
	if err != nil {
		t.Fatal(err)
	}
	err = p.measure(t.Context(), condition{name: "none"}, p.kinds(wireOptions{works: []string{"a", "b", "c"}, peers: []string{"tramxa", "https-gzip"}}), 1, func(r row) error {
		rows++
		if most := budget[[2]string{r.Work, r.State}]; r.Peer == "tramxa" && r.Payload > most {
			t.Errorf("work %s, %s: %d bytes of payload, budget %d", r.Work, r.State, r.Payload, most)
		}
		t.Logf("%s %-10s %-8s %7d, payload %7d", r.Work, r.Peer, r.State, r.Bytes, r.Payload)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	if rows != 18 {
		t.Fatalf("%d rows", rows)
	}
}

func TestWirePrintsJSONLines(t *testing.T) {
	var out bytes.Buffer
	if err := run(t.Context(), []string{"wire", "--json", "--persons", "200"}, &out); err != nil {
		t.Fatal(err)
	}
	d := json.NewDecoder(&out)
	for n := range 18 {
		var r row
		if err := d.Decode(&r); err != nil || r.Bytes == 0 || r.Link != "none" || r.Seconds <= 0 {
			t.Fatalf("row %d: %+v, %v", n, r, err)
		}
	}
	for _, bad := range [][]string{nil, {"nothing"}, {"wire", "more"}, {"dictionary"}} {
		if err := run(t.Context(), bad, &out); err == nil {
			t.Errorf("%q was taken", bad)
		}
	}
}

// BenchmarkBatch encodes and decodes the workloads. B/batch is the encoded size.
func BenchmarkBatch(b *testing.B) {
	works, err := newWorkloads(1, synthetic.GiaLai, 2000)
	if err != nil {
		b.Fatal(err)
	}
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	for _, w := range works {
		enc, n, err := batch.EncodePrefix(batch.Source{Origin: origin, Records: w.records}, key, batch.Limits{})
		if err != nil {
			b.Fatal(err)
		}
		src := batch.Source{Origin: origin, Records: w.records[:n]}
		b.Run("encode/"+w.name, func(b *testing.B) {
			for b.Loop() {
				if _, err := batch.Encode(src, key); err != nil {
					b.Fatal(err)
				}
			}
			b.ReportMetric(float64(len(enc)), "B/batch")
			b.ReportMetric(float64(n), "records")
		})
		b.Run("decode/"+w.name, func(b *testing.B) {
			for b.Loop() {
				if _, err := batch.Decode(enc); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
