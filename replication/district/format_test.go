package district

import (
	"bytes"
	"crypto/ed25519"
	"encoding/hex"
	"errors"
	"log/slog"
	"net/url"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/lib/vfs/crashfs"
	"tramxa/replication/identity"
	"tramxa/replication/link"
)

func fromHex(t testing.TB, text string) []byte {
	b, err := hex.DecodeString(strings.ReplaceAll(text, " ", ""))
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// Version 1 of the formats, written by hand from their descriptions.
const (
	entryV1  = "01 05 0a ac02 0102030405060708 03 616263"
	parcelV1 = "07 09000000000000000000000000000000 80e2cfaa06" + entryV1
)

// TestSpoolVersion1 opens a spool as version 1 stores it, and checks the parcel that it sends.
func TestSpoolVersion1(t *testing.T) {
	want := File{Acked: 5, After: 10, Last: 300, Hash: link.HashPrefix{1, 2, 3, 4, 5, 6, 7, 8}}
	entry, disk := fromHex(t, entryV1), crashfs.New(crashfs.Options{})
	if got := encodeEntry(want, []byte("abc")); !bytes.Equal(got, entry) {
		t.Errorf("entry: %x", got)
	}
	name := filepath.Join("d", "spool", "7-09000000000000000000000000000000-1700000000-"+IDOf(entry).String()+".file")
	if err := errors.Join(disk.MkdirAll(filepath.Dir(name), 0o700), vfs.WriteFileAtomic(disk, name, entry, 0o600)); err != nil {
		t.Fatal(err)
	}
	s, err := openSpool(disk, filepath.Dir(name), slog.New(slog.DiscardHandler))
	if err != nil || len(s.queues) != 1 {
		t.Fatal(err)
	}
	b, _ := s.parcel(s.queues[0], func(spooled) bool { return true })
	p, err := ParseParcel(b)
	if !bytes.Equal(b, fromHex(t, parcelV1)) || err != nil ||
		!reflect.DeepEqual(p, Parcel{7, Installation{9}, []ParcelFile{{want, IDOf(entry), time.Unix(1_700_000_000, 0), []byte("abc")}}}) {
		t.Errorf("parcel %x: %+v, %v", b, p, err)
	}
}

// TestMessagesVersion1 checks the names of the fields that other versions read.
func TestMessagesVersion1(t *testing.T) {
	const at, id = `"2026-03-02T08:00:00Z"`, `"0102030405060708"`
	for text, message := range map[string]any{
		`{"at":` + at + `,"app":"1","problems":["clock"],"waiting":[{"station":7,"files":1,"refused":2,"since":` + at + `}],"serial":3,"roster":` + id + `,"marks":` + id + `}`: new(Report),
		`{"at":` + at + `,"serial":3,"roster":"AQ==","marks":"Ag==","partials":[{"id":` + id + `,"offset":4}]}`:                                                                 new(Reply),
		`{"station":7,"install":"09000000000000000000000000000000","done":[` + id + `],"refused":[{"id":` + id + `,"reason":"gap"}],"response":"AQ==","extras":true}`:           new(Result),
		`{"district":1,"name":"A","files":[{"after":1,"last":2,"hash":[1,2,3,4,5,6,7,8],"refused":"gap"}],"responses":["AQ=="],"refused":"gap","forwarded":` + at +
			`,"cut_off":` + at + `,"repack":true,"summaries":"AQ==","partial":{"id":` + id + `,"offset":4},"full":true}`: new(State),
		`{"district":1,"name":"A","address":"a:1","pin":"p"}`: new(Assignment),
	} {
		err1 := Unpack(bytes.NewReader(link.PackDocument([]byte(text))), message)
		packed, err2 := Pack(message)
		got, err3 := link.UnpackDocument(bytes.NewReader(packed))
		if err := errors.Join(err1, err2, err3); err != nil || string(got) != text {
			t.Errorf("%T: got %s, want %s (%v)", message, got, text, err)
		}
	}
}

// TestConfirmationEndsGap checks that a refused file is forwarded again once the hub has its records.
//
//ci:race
func TestConfirmationEndsGap(t *testing.T) {
	s, err := openSpool(crashfs.New(crashfs.Options{}), "spool", slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	q := s.queue(7, Installation{9})
	for i, f := range []File{{After: 3, Last: 6}, {After: 5, Last: 6}, {After: 8, Last: 9}} {
		s.insert(q, spooled{File: f, id: ID{byte(i)}})
	}
	s.settle(Result{Station: 7, Install: q.install, Refused: []Refusal{{ID{0}, Gap}, {ID{2}, Gap}}}, time.Time{})
	s.settle(Result{Station: 7, Install: q.install, Done: []ID{{1}}}, time.Time{})
	if want := []Refusal{{ID{2}, Gap}}; !reflect.DeepEqual(q.Refused, want) || len(q.files) != 2 {
		t.Errorf("got the refusals %v and %d files, want %v and 2", q.Refused, len(q.files), want)
	}
}

//ci:race
func TestHeld(t *testing.T) {
	own := func(journal.Seq) (journal.Hash, error) { return journal.Hash{}, nil }
	for name, c := range map[string]struct {
		files []File
		want  journal.Seq
	}{
		"none":                {nil, 10},
		"consecutive":         {[]File{{After: 10, Last: 20}, {After: 20, Last: 25}, {}}, 25},
		"a hole":              {[]File{{After: 10, Last: 20}, {After: 21, Last: 25}}, 20},
		"across the cursor":   {[]File{{After: 5, Last: 20}}, 20},
		"across, and refused": {[]File{{After: 5, Last: 20, Refused: Gap}, {After: 20, Last: 25}}, 10},
		"another history":     {[]File{{After: 10, Last: 20, Hash: link.HashPrefix{1}}}, 10},
	} {
		if got := (State{Files: c.files}).Held(10, own); got != c.want {
			t.Errorf("%s: got %d, want %d", name, got, c.want)
		}
	}
}

func TestRosterIsSigned(t *testing.T) {
	dir := t.TempDir()
	ca := identity.NewCA(ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)))
	node, err := ca.CreateNode(dir, "n1", time.Now())
	if err != nil {
		t.Fatal(err)
	}
	signed, err := Roster{District: 2, Stations: []Member{{Station: 7}}}.Sign(node)
	own := Identity{District: 2, Pin: ca.Pin()}
	if r, bad := parseRoster(signed, own); err != nil || bad != nil || len(r.Stations) != 1 {
		t.Fatal(r, err, bad)
	}
	_, err1 := parseRoster(bytes.Replace(signed, []byte(`"station":7`), []byte(`"station":8`), 1), own)
	_, err2 := parseRoster(signed, Identity{District: 3, Pin: ca.Pin()})
	_, err3 := parseRoster(signed, Identity{District: 2, Pin: identity.Pin{1}})
	if err1 == nil || err2 == nil || err3 == nil {
		t.Errorf("modified: %v; another district: %v; another province: %v", err1, err2, err3)
	}
}

// FuzzDecoders checks that no decoder panics, and that none accepts unsigned data as signed.
func FuzzDecoders(f *testing.F) {
	var bundle bytes.Buffer
	w := NewBundleWriter(&bundle, ToHub, 1, func([]byte) ([]byte, error) { return []byte{1}, nil })
	w.frame(FrameParcel, fromHex(f, parcelV1))
	w.Put(FrameReport, Report{})
	if err := w.Close(); err != nil {
		f.Fatal(err)
	}
	for _, seed := range [][]byte{bundle.Bytes(), fromHex(f, parcelV1), []byte(rosterMagic + "\x02{}"), AppendMark(nil, 7, Mark{Seq: 1}), []byte("id=0102030405060708&size=2&at=1")} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		if p, err := ParseParcel(b); err == nil && len(p.Files) == 0 {
			t.Error("an empty parcel")
		}
		findMark(b, 7)
		q, _ := url.ParseQuery(string(b))
		if u, err := ParseUpload(q); err == nil && (u.Offset < 0 || u.Offset > u.Size) {
			t.Errorf("%+v", u)
		}
		_, err1 := parseRoster(b, Identity{Pin: identity.Pin{1}})
		_, err2 := parseCredentials(b)
		if err1 == nil || err2 == nil {
			t.Errorf("roster: %v; credentials: %v", err1, err2)
		}
		if r, err := NewBundleReader(bytes.NewReader(b), ToHub); err == nil {
			_ = r.Each(func(_, _ []byte) bool { return true }, func(_ byte, b []byte) error {
				_ = Unpack(bytes.NewReader(b), new(Report))
				return nil
			})
		}
	})
}
