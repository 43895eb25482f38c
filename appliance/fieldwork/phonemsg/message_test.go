package phonemsg_test

import (
	"bytes"
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"flag"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"tramxa/appliance/fieldwork/phonemsg"
	"tramxa/appliance/fieldwork/phonetest"
	"tramxa/appliance/population"
)

var update = flag.Bool("update", false, "rewrite golden files")

var (
	area  = population.NewID(7, 3)
	month = population.MonthPeriod(2026, 12)
)

func station(t testing.TB, seed byte) *phonemsg.Station {
	t.Helper()
	s, err := phonemsg.NewStation(ed25519.NewKeyFromSeed(bytes.Repeat([]byte{seed}, ed25519.SeedSize)))
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func invite(t testing.TB, s *phonemsg.Station, box byte) phonemsg.Invitation {
	t.Helper()
	i, err := s.Invite(phonemsg.Token{Station: 7, Epoch: 1, Box: phonemsg.MailboxID{box, 15: 1}, Until: phonemsg.UnixDay(time.Date(2026, 12, 30, 0, 0, 0, 0, time.UTC))},
		true, []uint16{3, 4}, "Xã Ia Grai, tỉnh Gia Lai, nơi có một cái tên dài hơn chỗ trống")
	if err != nil {
		t.Fatal(err)
	}
	return i
}

func must[T any](t testing.TB) func(T, error) T {
	return func(v T, err error) T {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return v
	}
}

func birth(name string) map[string][]string {
	return map[string][]string{"ho": {"12"}, "child.name": {name}, "child.born": {"5"}}
}

func TestRoundTrip(t *testing.T) {
	s, raw := station(t, 1), must[[]byte](t)
	p := must[*phonetest.Phone](t)(phonetest.New(invite(t, s, 1)))
	hello := raw(p.Hello("Nokia của chị Blin"))
	u, keys, err := s.OpenHello(hello)
	if err != nil || u.Device != "Nokia của chị Blin" {
		t.Fatalf("%+v, %v", u, err)
	}
	if again := must[phonemsg.Phone](t)(phonemsg.ParsePhone(keys.Marshal())); again != keys {
		t.Error("the keys of a phone are read otherwise than written")
	}
	slip := p.Slip(area, month)
	p.Put(slip, "a1", 1, birth("Siu H'Mơ"))
	p.Put(slip, "a2", 1, birth("Rơ Châm Bin"))
	p.Remove(slip, "a2")
	u = must[phonemsg.FromPhone](t)(s.Open(raw(p.Send(slip)), keys))
	if len(u.Rows) != 1 || u.Rows[0].Values["child.name"][0] != "Siu H'Mơ" || u.Gone[0] != (phonemsg.DeletedRow{Ref: "a2", N: 3}) || u.Last != 3 {
		t.Errorf("%+v", u.Slip)
	}
	d := phonemsg.ToPhone{Kind: phonemsg.KindSlips, Slips: []phonemsg.SlipStatus{{Area: area, Month: month, State: phonemsg.Returned, Note: "thiếu ngày"}}}
	first := raw(s.Seal(keys, 100, d, true))
	if err := p.Read(first); err != nil || p.Status(area, month).Note != "thiếu ngày" || p.Got != 100 {
		t.Fatalf("%+v, %v", p.Statuses, err)
	}
	d.Slips[0].State = phonemsg.Approved
	if err := p.Read(raw(s.Seal(keys, 101, d, false))); err != nil || p.Status(area, month).State != phonemsg.Approved {
		t.Fatalf("%+v, %v", p.Statuses, err)
	}
	if err := p.Read(first); err != nil || p.Status(area, month).State != phonemsg.Approved {
		t.Errorf("an old letter is taken for new: %v", err)
	}
}

func TestOpenRejectsForgedMessages(t *testing.T) {
	s, raw := station(t, 1), must[[]byte](t)
	p, other := must[*phonetest.Phone](t)(phonetest.New(invite(t, s, 1))), must[*phonetest.Phone](t)(phonetest.New(invite(t, s, 2)))
	hello := raw(p.Hello("A"))
	_, keys, err := s.OpenHello(hello)
	if err != nil {
		t.Fatal(err)
	}
	theirs := must[phonemsg.Phone](t)(other.Public())
	ask := raw(p.RequestBook())
	for i := range ask {
		bad := bytes.Clone(ask)
		bad[i] ^= 1
		if _, err := s.Open(bad, keys); err == nil {
			t.Fatalf("a bit in byte %d is changed and the letter opens", i)
		}
	}
	if _, err := station(t, 2).Open(ask, keys); !errors.Is(err, phonemsg.ErrDecrypt) {
		t.Errorf("another station opens it: %v", err)
	}
	if _, err := s.Open(ask, theirs); !errors.Is(err, phonemsg.ErrSignature) {
		t.Errorf("taken for a letter of another phone: %v", err)
	}
	forged := theirs
	forged.Box = keys.Box
	if _, err := s.Open(ask, forged); !errors.Is(err, phonemsg.ErrSignature) {
		t.Errorf("the signature does not count: %v", err)
	}
	guess := invite(t, s, 3)
	guess.Secret[0] ^= 1
	if _, _, err := s.OpenHello(raw(must[*phonetest.Phone](t)(phonetest.New(guess)).Hello("B"))); !errors.Is(err, phonemsg.ErrSignature) {
		t.Errorf("a phone without the secret is met: %v", err)
	}
	down := raw(s.Seal(keys, 5, phonemsg.ToPhone{Kind: phonemsg.KindSlips}, true))
	if other.Read(down) == nil {
		t.Error("another phone reads it")
	}
	liar := must[[]byte](t)(station(t, 9).Seal(keys, 6, phonemsg.ToPhone{Kind: phonemsg.KindSlips}, true))
	if p.Read(liar) == nil {
		t.Error("a letter of another station is believed")
	}
}

func TestLimits(t *testing.T) {
	s := station(t, 1)
	p := must[*phonetest.Phone](t)(phonetest.New(invite(t, s, 1)))
	keys := must[phonemsg.Phone](t)(p.Public())
	if _, err := s.Seal(keys, 1, phonemsg.ToPhone{Kind: phonemsg.KindBook, Book: &phonemsg.Book{Commune: strings.Repeat("x", 2<<20)}}, false); !errors.Is(err, phonemsg.ErrTooLarge) {
		t.Errorf("2 MiB: %v", err)
	}
	slip := p.Slip(area, month)
	for what, spoil := range map[string]func(){
		"one ref twice":      func() { slip.Rows = []phonemsg.Row{{Ref: "a", N: 1}, {Ref: "a", N: 1}} },
		"a ref with a space": func() { slip.Rows = []phonemsg.Row{{Ref: "a b", N: 1}} },
		"a change to come":   func() { slip.Rows = []phonemsg.Row{{Ref: "a", N: 9}} },
		"no month":           func() { slip.Rows, slip.Month = nil, 0 },
	} {
		spoil()
		p.Count = 1
		if _, err := s.Open(must[[]byte](t)(p.Send(slip)), keys); !errors.Is(err, phonemsg.ErrFormat) {
			t.Errorf("%s: %v", what, err)
		}
	}
}

func TestPairingCode(t *testing.T) {
	s := station(t, 1)
	i := invite(t, s, 1)
	c := must[phonemsg.PairingCode](t)(phonemsg.NewCode())
	typed := strings.ToLower(strings.ReplaceAll(strings.ReplaceAll(c.String(), "0", "o"), "1", "l"))
	again := must[phonemsg.PairingCode](t)(phonemsg.ParseCode(strings.ReplaceAll(typed, "-", " ")))
	if again.Box != c.Box || again.Access != c.Access {
		t.Fatalf("%s typed as %s is another code", c, typed)
	}
	if got := must[phonemsg.Invitation](t)(again.Open(must[[]byte](t)(c.Seal(i)))); !reflect.DeepEqual(got, i) {
		t.Errorf("%+v", got)
	}
	if _, err := phonemsg.ParseCode("7KQ2"); !errors.Is(err, phonemsg.ErrFormat) {
		t.Errorf("a short code: %v", err)
	}
}

func TestTextAndQREncoding(t *testing.T) {
	s := station(t, 1)
	p := must[*phonetest.Phone](t)(phonetest.New(invite(t, s, 1)))
	slip := p.Slip(area, month)
	for i, ref := range []string{"a", "b", "c", "d", "e", "f"} {
		p.Put(slip, ref, 1, map[string][]string{"ho": {ref}, "note": {strings.Repeat(ref, 30*i)}})
	}
	want := [][]byte{must[[]byte](t)(p.Hello("A")), must[[]byte](t)(p.Send(slip))}
	text := "\ufeffChị gửi em nhé\r\n" + phonemsg.EncodeText("Thư của tramxa", want...) + "Đã gửi từ Zalo"
	if got := must[[][]byte](t)(phonemsg.ParseText([]byte(text))); !reflect.DeepEqual(got, want) {
		t.Error("a text file brings other letters")
	}
	if _, err := phonemsg.ParseText([]byte(text[:len(text)/2])); !errors.Is(err, phonemsg.ErrFormat) {
		t.Errorf("half a file: %v", err)
	}
	codes := must[[]string](t)(phonemsg.EncodeQR(want...))
	if len(codes) < 2 || len(codes) > 4 {
		t.Errorf("%d codes", len(codes))
	}
	old := must[[]string](t)(phonemsg.EncodeQR(want[0], want[0]))
	if _, missing, err := phonemsg.ParseQR(old[0], "https://example.vn", codes[1]); err != nil || !slices.Contains(missing, 1) || slices.Contains(missing, 2) {
		t.Errorf("missing %v, %v", missing, err)
	}
	slices.Reverse(codes)
	if got, missing, err := phonemsg.ParseQR(append(append(old[:1:1], codes...), codes[0])...); err != nil || missing != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("missing %v, %v", missing, err)
	}
	if _, _, err := phonemsg.ParseQR("TXQ"); !errors.Is(err, phonemsg.ErrFormat) {
		t.Errorf("a foreign code: %v", err)
	}
}

// vectors are test vectors that the phone's JavaScript also reads. The phone's keys are given
// as private scalars; its public keys are in the messages.
type vectors struct {
	StationSeed phonemsg.Bytes `json:"station_seed"`
	Link        string         `json:"link"`
	Invitation  struct {
		Station uint32         `json:"station"`
		Epoch   uint32         `json:"epoch"`
		Box     phonemsg.Bytes `json:"box"`
		Until   uint32         `json:"until"`
		Secret  phonemsg.Bytes `json:"secret"`
		Key     phonemsg.Bytes `json:"station_key"`
		Health  bool           `json:"health"`
		Areas   []uint16       `json:"areas"`
		Commune string         `json:"commune"`
	} `json:"invitation"`
	Code struct {
		Typed  string         `json:"typed"`
		Box    phonemsg.Bytes `json:"box"`
		Access phonemsg.Bytes `json:"access"`
		Sealed phonemsg.Bytes `json:"sealed"` // the invitation above
	} `json:"code"`
	Phone struct {
		Seal phonemsg.Bytes `json:"seal_private"`
		Sign phonemsg.Bytes `json:"sign_private"`
	} `json:"phone"`
	Up    []phonemsg.Bytes  `json:"up"`      // sealed by the phone
	Says  []json.RawMessage `json:"up_says"` // their payloads
	Down  []phonemsg.Bytes  `json:"down"`    // sealed by the station, in their order
	Told  []json.RawMessage `json:"down_says"`
	Text  string            `json:"text"`  // all of up in a text file
	Codes []string          `json:"codes"` // and in QR codes
}

const golden = "v1.json"

// TestGolden pins the format that deployed phones use.
func TestGolden(t *testing.T) {
	name := filepath.Join("testdata", golden)
	if *update {
		b, err := json.MarshalIndent(makeVectors(t), "", "  ")
		if err == nil {
			err = os.WriteFile(name, append(b, '\n'), 0o644)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	var v vectors
	if err := json.Unmarshal(must[[]byte](t)(os.ReadFile(name)), &v); err != nil {
		t.Fatal(err)
	}
	s := must[*phonemsg.Station](t)(phonemsg.NewStation(ed25519.NewKeyFromSeed(v.StationSeed)))
	i := must[phonemsg.Invitation](t)(phonemsg.ParseLink(v.Link))
	if i.Commune != v.Invitation.Commune || !slices.Equal(i.Areas, v.Invitation.Areas) || i.Station != s.PublicKey() || i.Secret != s.Secret(i.Token.Box) {
		t.Errorf("%+v", i)
	}
	if !i.Token.SignedBy(ed25519.NewKeyFromSeed(v.StationSeed).Public().(ed25519.PublicKey)) {
		t.Error("the token is not signed")
	}
	c := must[phonemsg.PairingCode](t)(phonemsg.ParseCode(v.Code.Typed))
	if got := must[phonemsg.Invitation](t)(c.Open(v.Code.Sealed)); !reflect.DeepEqual(got, i) || !bytes.Equal(c.Access[:], v.Code.Access) {
		t.Errorf("%+v", got)
	}
	_, keys, err := s.OpenHello(v.Up[0])
	if err != nil {
		t.Fatal(err)
	}
	p := must[*phonetest.Phone](t)(phonetest.NewWithKeys(i, v.Phone.Seal, v.Phone.Sign))
	for n, b := range v.Up {
		var want phonemsg.FromPhone
		if err := json.Unmarshal(v.Says[n], &want); err != nil {
			t.Fatal(err)
		}
		if got, err := s.Open(b, keys); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("up %d: %+v, %v", n, got, err)
		}
	}
	for n, b := range v.Down {
		if err := p.Read(b); err != nil {
			t.Errorf("down %d: %v", n, err)
		}
	}
	if p.Book == nil || p.Book.Who != "Siu H'Blin" || p.Status(area, month).State != phonemsg.Returned {
		t.Errorf("%+v, %+v", p.Book, p.Statuses)
	}
	if got := must[[][]byte](t)(phonemsg.ParseText([]byte(v.Text))); len(got) != len(v.Up) {
		t.Errorf("%d letters in the text", len(got))
	}
	if got, missing, err := phonemsg.ParseQR(v.Codes...); err != nil || missing != nil || len(got) != len(v.Up) {
		t.Errorf("%d letters in the codes, %v", len(got), err)
	}
}

func makeVectors(t *testing.T) (v vectors) {
	raw := must[[]byte](t)
	v.StationSeed = bytes.Repeat([]byte{1}, ed25519.SeedSize)
	s := station(t, 1)
	i := invite(t, s, 1)
	v.Link = i.Link("https://phieu.example.vn")
	in := &v.Invitation
	in.Station, in.Epoch, in.Box, in.Until = i.Token.Station, i.Token.Epoch, i.Token.Box[:], i.Token.Until
	in.Secret, in.Key, in.Health, in.Areas, in.Commune = i.Secret[:], i.Station[:], i.Health, i.Areas, i.Commune
	c := must[phonemsg.PairingCode](t)(phonemsg.ParseCode("7KQ2-M0DX-9PAB-EHT4"))
	v.Code.Typed, v.Code.Box, v.Code.Access, v.Code.Sealed = c.String(), c.Box[:], c.Access[:], raw(c.Seal(i))
	v.Phone.Seal, v.Phone.Sign = bytes.Repeat([]byte{2}, 32), bytes.Repeat([]byte{3}, 32)
	p := must[*phonetest.Phone](t)(phonetest.NewWithKeys(i, v.Phone.Seal, v.Phone.Sign))
	p.Clock = "2026-12-20T08:15:00+07:00"
	keys := must[phonemsg.Phone](t)(p.Public())
	up := func(b []byte, err error) {
		b = raw(b, err)
		v.Up = append(v.Up, b)
		says := must[phonemsg.FromPhone](t)(s.Open(b, keys))
		v.Says = append(v.Says, raw(json.Marshal(says)))
	}
	up(p.Hello("Điện thoại thử"))
	slip := p.Slip(area, month)
	p.Put(slip, "k3-1", 1, birth("Siu H'Mơ"))
	p.Put(slip, "k3-2", 3, map[string][]string{"ho": {"15"}, "nguoi": {"2"}, "date": {"7"}, "place": {"2"}})
	p.Put(slip, "k3-3", 6, map[string][]string{"ho": {"9"}, "nguoi": {"1"}, "what": {"name"}, "value": {"Lê Thị Ánh"}})
	p.Remove(slip, "k3-3")
	slip.Done, slip.Note = true, "Nhà số 9 đi vắng"
	up(p.Send(slip))
	up(p.RequestBook())
	home, who := population.NewID(7, 20), population.NewID(7, 21)
	book := &phonemsg.Book{Made: "2026-12-20", Month: month, Commune: "Xã Ia Grai", Who: "Siu H'Blin", Health: true, Areas: []phonemsg.Area{{ID: area, Number: 3, Name: "Địa bàn 3", Households: []phonemsg.Household{
		{ID: home, No: "12", Address: "Làng Ốp", Head: who, Members: []phonemsg.Member{{ID: who, Order: 1, Name: "Rơ Châm H'Bia", Sex: population.Female, Born: "05/02/1990", Relation: 1, Number: "•••456", Method: 3}}}}}},
		Entries: []byte{1, 2, 3}, Visits: []phonemsg.Visit{{Household: home, Person: who, Why: "Sắp đến ngày đổi biện pháp", Due: "2026-12"}}}
	for n, d := range []phonemsg.ToPhone{{Kind: phonemsg.KindBook, Book: book}, {Kind: phonemsg.KindSlips, Slips: []phonemsg.SlipStatus{{Area: area, Month: month, State: phonemsg.Returned, Note: "Bổ sung ngày",
		Rows: []phonemsg.RowStatus{{Ref: "k3-1", State: phonemsg.InBook}, {Ref: "k3-2", State: phonemsg.Returned, Note: "Ngày chết?"}}}}}} {
		b := raw(s.Seal(keys, uint64(1766200000+n), d, n == 0))
		v.Down = append(v.Down, b)
		v.Told = append(v.Told, raw(p.Payload(b)))
	}
	v.Text = phonemsg.EncodeText("Thư của tramxa. Mở ở máy trạm: Điện thoại cộng tác viên.", v.Up[0], v.Up[1], v.Up[2])
	v.Codes = must[[]string](t)(phonemsg.EncodeQR(v.Up[0], v.Up[1], v.Up[2]))
	return v
}

func FuzzMessages(f *testing.F) {
	var v vectors
	if err := json.Unmarshal(must[[]byte](f)(os.ReadFile(filepath.Join("testdata", golden))), &v); err != nil {
		f.Fatal(err)
	}
	f.Add([]byte(v.Text), v.Codes[0])
	f.Add([]byte(v.Link), v.Code.Typed)
	f.Fuzz(func(t *testing.T, b []byte, s string) {
		if list, err := phonemsg.ParseText(b); err == nil {
			if again, err := phonemsg.ParseText([]byte(phonemsg.EncodeText("", list...))); err != nil || !reflect.DeepEqual(again, list) {
				t.Fatalf("letters are written otherwise than read: %v", err)
			}
		}
		if i, err := phonemsg.ParseLink(string(b)); err == nil {
			if again, err := phonemsg.ParseLink(i.Link("")); err != nil || !reflect.DeepEqual(again, i) {
				t.Fatalf("an invitation is written otherwise than read: %v", err)
			}
		}
		if list, missing, err := phonemsg.ParseQR(s, string(b)); err == nil && missing == nil && len(list) == 0 {
			t.Fatal("codes hold nothing")
		}
	})
}

// FuzzPayload opens correctly encrypted messages with arbitrary payloads.
func FuzzPayload(f *testing.F) {
	s := station(f, 1)
	p := must[*phonetest.Phone](f)(phonetest.New(invite(f, s, 1)))
	keys := must[phonemsg.Phone](f)(p.Public())
	f.Add([]byte(`{"v":1,"kind":"slip","area":"7-3","month":"2026-12","rows":[{"ref":"a","n":1,"table":1,"values":{"ho":["1"]}}],"last":1}`))
	f.Add(must[[]byte](f)(os.ReadFile("testdata/answers_v1.json")))
	f.Add([]byte(`{"v":2,"kind":"photo","more":[]}`))
	f.Fuzz(func(t *testing.T, payload []byte) {
		b, err := p.Seal(payload)
		if err != nil {
			return
		}
		u, err := s.Open(b, keys)
		if err == nil && u.Kind == phonemsg.KindSlip && u.Slip == nil {
			t.Fatal("a slip without a slip")
		}
	})
}
