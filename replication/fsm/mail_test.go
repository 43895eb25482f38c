package fsm_test

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"tramxa/appliance/journal"
	"tramxa/replication/fsm"
	"tramxa/replication/replicationtest"
)

const day = 24 * 60 * 60

// mailFixture is a hub with stations 7 and 9 and their phones.
type mailFixture struct {
	*machine
	at int64
}

func newMailFixture(t *testing.T) *mailFixture {
	m := open(t, t.TempDir())
	m.register(replicationtest.NewStation(7, 1))
	m.register(replicationtest.NewStation(9, 1))
	return &mailFixture{m, 20_000 * day}
}

func phone(n byte) fsm.BoxID { return fsm.BoxID{1, n} }

// open opens the mailbox of a phone of station 7.
func (p *mailFixture) open(n byte) fsm.Result {
	return p.do(fsm.OpenBox{At: p.at, Box: phone(n), Station: 7, Epoch: 1, Access: [32]byte{n}})
}

func (p *mailFixture) put(to, from fsm.BoxID, sent uint64, sealed string) fsm.Result {
	return p.do(fsm.PutMessage{At: p.at, To: to, From: from, Sent: sent, Ciphertext: []byte(sealed)})
}

// letters returns the contents of the messages numbered above after, and the last number.
func (p *mailFixture) letters(box fsm.BoxID, after uint64, max int) (list []string, last uint64) {
	p.t.Helper()
	err := p.View(func(v *fsm.View) error {
		all, err := v.Messages(box, after, max)
		for _, l := range all {
			list, last = append(list, string(l.Ciphertext)), l.Number
		}
		return err
	})
	if err != nil {
		p.t.Fatal(err)
	}
	return list, last
}

func (p *mailFixture) box(id fsm.BoxID) (b fsm.BoxRow) {
	p.t.Helper()
	err := p.View(func(v *fsm.View) (err error) {
		b, _, err = v.Box(id)
		return err
	})
	if err != nil {
		p.t.Fatal(err)
	}
	return b
}

// sweep repeats SweepMail until nothing expired is left.
func (p *mailFixture) sweep() (times int) {
	for times = 1; p.do(fsm.SweepMail{At: p.at}).Want != 0; times++ {
	}
	return times
}

func want(t *testing.T, v fsm.Result, o fsm.Outcome) fsm.Result {
	t.Helper()
	if v.Outcome != o {
		t.Fatalf("%+v, want %s", v, o)
	}
	return v
}

// TestMessagesInBothDirections checks that each message is stored once, in order and unchanged.
func TestMessagesInBothDirections(t *testing.T) {
	p := newMailFixture(t)
	st7, st9 := fsm.StationBox(7), fsm.StationBox(9)
	want(t, p.put(st7, phone(1), 1, "from nobody"), fsm.NoBox)
	want(t, p.open(1), fsm.Done)
	want(t, p.open(1), fsm.Duplicate)
	long := string(bytes.Repeat([]byte("0123456789"), 6000))
	first := want(t, p.put(st7, phone(1), 3, "slip"), fsm.Done)
	want(t, p.put(st7, phone(1), 5, long), fsm.Done)
	before := p.hash()
	if again := want(t, p.put(st7, phone(1), 3, "slip"), fsm.Duplicate); again.Seq != first.Seq {
		t.Errorf("the second time it has number %d, the first %d", again.Seq, first.Seq)
	}
	want(t, p.put(st7, phone(1), 5, long), fsm.Duplicate)
	for _, sent := range []uint64{3, 4, 5} {
		if v := want(t, p.put(st7, phone(1), sent, "other"), fsm.Conflict); v.Want != 5 {
			t.Errorf("the last number is said to be %d", v.Want)
		}
	}
	want(t, p.put(st9, phone(1), 6, "to a station that is not hers"), fsm.NoBox)
	want(t, p.put(phone(1), phone(1), 6, "to herself"), fsm.NoBox)
	want(t, p.put(phone(1), st9, 1, "of another station"), fsm.NoBox)
	want(t, p.put(phone(1), fsm.BoxID{}, 1, "of the hub"), fsm.NoBox)
	want(t, p.put(st7, phone(1), 6, string(make([]byte, fsm.MaxPhoneMessage+1))), fsm.Refused)
	want(t, p.do(fsm.OpenBox{At: p.at, Box: phone(1), Station: 7, Epoch: 1, Access: [32]byte{9}}), fsm.Conflict)
	want(t, p.do(fsm.OpenBox{At: p.at, Box: st7, Station: 7, Epoch: 1, Access: [32]byte{9}}), fsm.Refused)
	if p.hash() != before {
		t.Error("what was refused or repeated left a trace")
	}
	want(t, p.put(st7, st9, 1, "from a neighbour"), fsm.Done)
	want(t, p.put(st7, fsm.BoxID{}, 1, "notice"), fsm.Done)
	want(t, p.put(phone(1), st7, 41, "book"), fsm.Done)

	all, last := p.letters(st7, 0, 1<<20)
	if fmt.Sprint(all) != fmt.Sprint([]string{"slip", long, "from a neighbour", "notice"}) {
		t.Errorf("station 7 gets %.200q", all)
	}
	if few, _ := p.letters(st7, 0, 10); len(few) != 1 || few[0] != "slip" {
		t.Errorf("of a small answer: %.50q", few)
	}
	if rest, _ := p.letters(st7, uint64(first.Seq), 1<<20); len(rest) != 3 {
		t.Errorf("after the first there are %d", len(rest))
	}
	if none, _ := p.letters(st7, last, 1<<20); len(none) != 0 {
		t.Errorf("after the last: %q", none)
	}
	if down, number := p.letters(phone(1), 0, 1<<20); len(down) != 1 || number != 41 {
		t.Errorf("the phone gets %q, the last with number %d; its station gave it 41", down, number)
	}
	if b := p.box(st7); b.Letters != 4 || b.Boxes != 1 || b.Last != last || b.Bytes != uint64(len(long)+4+16+6) {
		t.Errorf("%+v", b)
	}
}

// TestMailQuotaIsPerSender also checks that read messages are evicted.
func TestMailQuotaIsPerSender(t *testing.T) {
	p := newMailFixture(t)
	st7 := fsm.StationBox(7)
	p.open(1)
	p.open(2)
	big := string(make([]byte, 60<<10))
	sent, last := uint64(0), fsm.Result{}
	for {
		sent++
		v := p.put(st7, phone(1), sent, big)
		if v.Outcome == fsm.MailFull {
			break
		}
		last = want(t, v, fsm.Done)
	}
	if sent != 9 {
		t.Errorf("full after %d letters", sent-1)
	}
	before := p.hash()
	want(t, p.put(st7, phone(1), sent, big), fsm.MailFull)
	if p.hash() != before {
		t.Error("a letter without room left a trace")
	}
	want(t, p.put(st7, phone(2), 1, big), fsm.Done)
	p.do(fsm.MarkRead{At: p.at, Reads: []fsm.ReadAck{{Box: st7, After: uint64(last.Seq) - 1}}})
	for range 7 {
		want(t, p.put(st7, phone(1), sent, big), fsm.Done)
		sent++
	}
	want(t, p.put(st7, phone(1), sent, big), fsm.MailFull)
	for n := range uint64(100) {
		want(t, p.put(st7, phone(2), 2+n, "x"), fsm.Done)
		p.do(fsm.MarkRead{At: p.at, Reads: []fsm.ReadAck{{Box: st7, After: 1 << 50}}})
	}
	if b := p.box(st7); b.Letters != 8+100 {
		t.Errorf("%d letters lie there", b.Letters)
	}
}

// TestMessagesExpire checks the retention of read and unread messages.
func TestMessagesExpire(t *testing.T) {
	p := newMailFixture(t)
	st7 := fsm.StationBox(7)
	p.open(1)
	empty := p.box(st7)
	var numbers []uint64
	for n := range uint64(5) {
		numbers = append(numbers, uint64(want(t, p.put(st7, phone(1), n+1, "a letter"), fsm.Done).Seq))
		p.at += day
	}
	read := func(n int) { p.do(fsm.MarkRead{At: p.at, Reads: []fsm.ReadAck{{Box: st7, After: numbers[n]}}}) }
	left := func(n uint64) {
		t.Helper()
		p.sweep()
		if b := p.box(st7); b.Letters != n {
			t.Fatalf("%d letters lie there, want %d", b.Letters, n)
		}
	}
	read(1)
	read(0) // a station restored from an older copy
	p.at += 10 * day
	read(3)
	p.at += (fsm.ReadDays - 10) * day
	left(5)
	p.at += day
	left(3)
	p.at += 10 * day
	left(1)
	p.at += (fsm.UnreadDays - 50) * day
	left(1)
	p.at += 10 * day
	left(0)
	if v := want(t, p.put(st7, phone(1), 5, "a letter"), fsm.Duplicate); uint64(v.Seq) != numbers[4] {
		t.Errorf("%+v", v)
	}
	want(t, p.put(st7, phone(1), 3, "a letter"), fsm.Conflict)
	if b := p.box(st7); b.Bytes != 0 || b.Boxes != empty.Boxes {
		t.Errorf("%+v", b)
	}
}

// TestClosedMailboxStaysClosed includes a mailbox that was never opened, and checks that
// messages are removed.
func TestClosedMailboxStaysClosed(t *testing.T) {
	p := newMailFixture(t)
	st7 := fsm.StationBox(7)
	p.open(1)
	big := string(make([]byte, 200<<10))
	for n := range uint64(20) {
		want(t, p.put(phone(1), st7, n+1, big), fsm.Done)
	}
	want(t, p.do(fsm.CloseBox{At: p.at, Box: phone(1), Station: 9}), fsm.NoBox)
	for _, n := range []byte{1, 2} {
		want(t, p.do(fsm.CloseBox{At: p.at, Box: phone(n), Station: 7}), fsm.Done)
		want(t, p.do(fsm.CloseBox{At: p.at, Box: phone(n), Station: 7}), fsm.Done)
		want(t, p.open(n), fsm.BoxClosed)
		want(t, p.put(st7, phone(n), 1, "later"), fsm.BoxClosed)
		want(t, p.put(phone(n), st7, 21, "later"), fsm.BoxClosed)
	}
	p.SmallParts(100)
	p.sweep()
	if b := p.box(phone(1)); b.Letters != 0 || b.Bytes != 0 || b.Closed == 0 {
		t.Errorf("%+v", b)
	}
	if b := p.box(st7); b.Boxes != 0 {
		t.Errorf("%d mailboxes are open", b.Boxes)
	}

	until := fsm.OpenBox{At: p.at, Box: phone(3), Station: 7, Epoch: 1, Access: [32]byte{3}, Until: p.at + 7*day}
	want(t, p.do(until), fsm.Done)
	want(t, p.put(phone(3), st7, 1, "invitation"), fsm.Done)
	p.at += 7 * day
	want(t, p.put(phone(3), st7, 2, "late"), fsm.BoxClosed)
	p.sweep()
	if b := p.box(phone(3)); b.Opened != 0 {
		t.Errorf("its time is over and it is there: %+v", b)
	}
	if b := p.box(st7); b.Boxes != 0 {
		t.Errorf("%d mailboxes are open", b.Boxes)
	}
	want(t, p.do(fsm.FenceStation{Station: 7, Epoch: 1}), fsm.Done)
	want(t, p.open(4), fsm.Fenced)
	want(t, p.do(fsm.OpenBox{Box: phone(5), Station: 8, Epoch: 1, Access: [32]byte{5}}), fsm.Unregistered)
}

// TestMailboxLimitPerStation also checks that closing a mailbox frees a slot.
func TestMailboxLimitPerStation(t *testing.T) {
	p := newMailFixture(t)
	before := len(p.log)
	for n := range fsm.MaxBoxes {
		p.entry(fsm.OpenBox{At: p.at, Box: fsm.BoxID{2, byte(n >> 8), byte(n)}, Station: 7, Epoch: 1, Access: [32]byte{1}})
	}
	p.applyAll(p.log[before:], rand.New(rand.NewPCG(1, 1)))
	want(t, p.open(1), fsm.MailFull)
	want(t, p.do(fsm.CloseBox{At: p.at, Box: fsm.BoxID{2, 0, 9}, Station: 7}), fsm.Done)
	want(t, p.open(1), fsm.Done)
}

// TestMailIsDeterministic checks that the state and the row sum do not depend on grouping or on
// a snapshot.
func TestMailIsDeterministic(t *testing.T) {
	p := newMailFixture(t)
	rng := rand.New(rand.NewPCG(8, 8))
	st7 := fsm.StationBox(7)
	var sent [6]uint64
	for range 300 {
		p.at += rng.Int64N(day / 2)
		n := byte(rng.IntN(5))
		switch rng.IntN(12) {
		case 0:
			p.open(n)
		case 1:
			if n < 2 {
				p.do(fsm.CloseBox{At: p.at, Box: phone(n), Station: 7})
			}
		case 2, 3:
			b := p.box([]fsm.BoxID{st7, phone(n)}[rng.IntN(2)])
			p.do(fsm.MarkRead{At: p.at - rng.Int64N(day), Reads: []fsm.ReadAck{{Box: b.ID, After: b.Last - min(b.Last, rng.Uint64N(3))}}})
		case 4:
			p.do(fsm.SweepMail{At: p.at})
		case 5:
			sent[5]++
			p.put(phone(n), st7, sent[5], string(make([]byte, 1+rng.IntN(50_000))))
		default:
			sent[n] += rng.Uint64N(3)
			p.put(st7, phone(n), sent[n], string(make([]byte, 1+rng.IntN(30_000))))
		}
	}
	if err := p.Verify(); err != nil {
		t.Fatal(err)
	}
	if b := p.box(st7); b.Letters == 0 {
		t.Fatal("nothing lies in the box at the end: this says little")
	}
	for seed := range uint64(2) {
		if replay(t, p.log, seed).hash() != p.hash() {
			t.Fatal("another state from the same log")
		}
	}
	other := open(t, t.TempDir())
	if err := other.restore(p.snapshot()); err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(other.snapshot(), p.snapshot()) {
		t.Error("a snapshot loses something")
	}
	p.checkCounts()
}

// TestSnapshotWithMail checks that a stored snapshot with mailboxes stays readable.
func TestSnapshotWithMail(t *testing.T) {
	file := filepath.Join("testdata", "snapshot-v1-mail")
	if *update {
		p := newMailFixture(t)
		p.open(1)
		p.put(fsm.StationBox(7), phone(1), 3, strings.Repeat("0123456789", 500))
		p.put(phone(1), fsm.StationBox(7), 1, "book")
		p.do(fsm.MarkRead{At: p.at, Reads: []fsm.ReadAck{{Box: phone(1), After: 1}}})
		p.do(fsm.CloseBox{At: p.at, Box: phone(2), Station: 7})
		if err := os.WriteFile(file, p.snapshot(), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	golden, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	p := &mailFixture{machine: open(t, t.TempDir())}
	if err := p.restore(golden); err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(p.snapshot(), golden) {
		t.Error("written otherwise than it was")
	}
	up, last := p.letters(fsm.StationBox(7), 0, 1<<20)
	if len(up) != 1 || len(up[0]) != 5000 || p.box(phone(1)).After != 1 || p.box(phone(2)).Closed == 0 {
		t.Errorf("%.20q, %+v, %+v", up, p.box(phone(1)), p.box(phone(2)))
	}

	// A hub that goes on from an older copy gives no number again.
	p.index, p.at = p.Applied().Index, int64(last)+3600
	if v := want(t, p.put(fsm.StationBox(7), phone(1), 4, "after the copy"), fsm.Done); uint64(v.Seq) < last+3600 {
		t.Errorf("number %d an hour after %d", v.Seq, last)
	}
}

// checkCounts compares the counters of the mailboxes with their stored messages.
func (p *mailFixture) checkCounts() {
	p.t.Helper()
	err := p.View(func(v *fsm.View) error {
		open := map[journal.Station]uint64{}
		own := map[journal.Station]uint64{}
		err := v.Boxes(func(b fsm.BoxRow) error {
			all, err := v.Messages(b.ID, 0, 1<<40)
			size := 0
			for _, l := range all {
				size += len(l.Ciphertext)
			}
			if uint64(len(all)) != b.Letters || uint64(size) != b.Bytes {
				p.t.Errorf("%x has %d letters, %d bytes: %+v", b.ID, len(all), size, b)
			}
			if s, is := b.ID.Owner(); is {
				own[s] = b.Boxes
			} else if b.Closed == 0 {
				open[b.Station]++
			}
			return err
		})
		if fmt.Sprint(open[7]) != fmt.Sprint(own[7]) {
			p.t.Errorf("%v mailboxes are open, the station's row says %v", open, own)
		}
		return err
	})
	if err != nil {
		p.t.Fatal(err)
	}
}
