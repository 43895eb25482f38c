package courier

import (
	"encoding/hex"
	"fmt"
	"reflect"
	"strings"
	"testing"

	"tramxa/replication/link"
)

func dump(chunks []Chunk) string {
	var b strings.Builder
	for _, c := range chunks {
		fmt.Fprintf(&b, "%d:%s ", c.Kind, hex.EncodeToString(c.Bytes))
	}
	return strings.ReplaceAll(b.String(), strings.Repeat("00", 15), "…")
}

func sampleQuery() (*Query, []Request) {
	q := &Query{Seen: 3, Mail: true, After: 5, SignerRoots: "r", Circulars: []link.Hash{{7}}, ByHash: true,
		Update: link.UpdateQuery{App: "1", Sequence: 2, Systems: []string{"s"}, From: []link.Hash{{8}}}, Offered: 4}
	q.AddDocument(link.CalendarDocument, "c")
	return q, []Request{{Op: PutMessage, Box: link.BoxID{9}, Number: 6, Data: []byte("m")}, {Op: StoreKeys, Data: []byte("k")}}
}

func sampleReply() *Reply {
	return &Reply{After: 5, Offered: 4, Site: "s", Results: []Result{{ID: 1, Outcome: NumberUsed, Last: 2}},
		Messages:  []link.MailMessage{{Number: 6, From: link.BoxID{9}, Sent: 1, At: 2, Ciphertext: []byte("m")}},
		Circulars: [][]byte{[]byte("c")}, CircularHashes: []link.Hash{{7}}, NewSignerRoots: true, SignerRoots: []byte("r")}
}

func TestQueryGolden(t *testing.T) {
	q, requests := sampleQuery()
	chunks := q.Chunks(requests)
	if got, want := dump(chunks), "12:0c0414070a0963067207820107……000406310807067307820108……0010 13:0c066d184209… 13:10066b "; got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
	chunks[0].Bytes = append(chunks[0].Bytes, 4) // a field of a later version
	gotQuery, gotRequests, err := ParseQuery(append(chunks, Chunk{Kind: 200, Bytes: []byte("later")}))
	if err != nil || !reflect.DeepEqual(gotQuery, q) || !reflect.DeepEqual(gotRequests, requests) {
		t.Errorf("ParseQuery = %+v, %+v, %v", gotQuery, gotRequests, err)
	}
	if q, _, err := ParseQuery([]Chunk{{Kind: Hello}, {Kind: Batch}}); q != nil || err != nil {
		t.Errorf("an older station's file has the query %+v, %v", q, err)
	}
}

func TestReplyGolden(t *testing.T) {
	a := sampleReply()
	chunks, err := a.Chunks()
	if got, want := dump(chunks), "14:14100673 15:040c08 16:000000000000000609…00000000000000010000000000000002000000016d 17:63 18:07……00 19:72 "; got != want || err != nil {
		t.Errorf("got  %s, %v\nwant %s", got, err, want)
	}
	if got, err := ParseReply(append(chunks, Chunk{Kind: 200})); err != nil || !reflect.DeepEqual(got, a) {
		t.Errorf("ParseReply = %+v, %v", got, err)
	}
	if a, err := ParseReply([]Chunk{{Kind: Welcome}}); a != nil || err != nil {
		t.Errorf("an older hub's response has the reply %+v, %v", a, err)
	}
}

func FuzzQueryAndReply(f *testing.F) {
	q, requests := sampleQuery()
	reply, _ := sampleReply().Chunks()
	for _, c := range append(q.Chunks(requests), reply...) {
		f.Add(uint8(c.Kind), c.Bytes)
	}
	f.Fuzz(func(t *testing.T, kind uint8, b []byte) {
		chunks := []Chunk{{Kind: kindQuery}, {Kind: kindReply}, {Kind(kind), b}}
		if q, requests, err := ParseQuery(chunks); err == nil {
			again, more, err := ParseQuery(q.Chunks(requests))
			if err != nil || !reflect.DeepEqual(again, q) || !reflect.DeepEqual(more, requests) {
				t.Errorf("%+v, %+v became %+v, %+v, %v", q, requests, again, more, err)
			}
		}
		if a, err := ParseReply(chunks); err == nil {
			if _, err := a.Chunks(); err != nil {
				t.Error(err)
			}
		}
	})
}
