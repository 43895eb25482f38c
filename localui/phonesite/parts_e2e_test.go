//go:build e2e

package phonesite_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/access"
	"tramxa/appliance/fieldwork/phonemsg"
	"tramxa/appliance/fieldwork/phonetest"
	"tramxa/appliance/fieldwork/slip"
	"tramxa/appliance/population"
	"tramxa/localui/phonesync"
)

func (w *fixture) succeed(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

// onDevice returns the result of a function body in which p is the stored state, opened as after a restart.
func (h *thumb) onDevice(body string) string {
	h.t.Helper()
	return h.Eval(`(async () => {
		const store = await import("/store.js"), {Phone} = await import("/phone.js"), {fromText} = await import("/letter.js"), db = await store.openDB();
		const key = await store.unlock(await store.read(db, "meta", "vault"), "` + pin + `");
		const p = await Phone.open(db, key, await (await fetch("/forms.json")).json());
		` + body + `
	})().then(String)`)
}

// TestPartsInAnyOrder checks that a post's book changes only when all parts of the next one have arrived.
//
//ci:browsers
func TestPartsInAnyOrder(t *testing.T) {
	w := newPostFixture(t, 2500)
	h := newThumb(t, start(t, ""))
	h.pair(w, w.invite())
	head := access.As(population.User{Number: 1, Role: population.RoleHead})
	posts, err := w.post.Posts(t.Context(), head)
	w.succeed(err)
	post, all := posts[0], posts[0].Areas
	assign := func(areas []population.ID) [][]byte {
		post.Areas = areas
		_, err := w.post.DefinePost(t.Context(), head, post)
		w.succeed(err)
		messages, err := w.post.ExportBook(t.Context(), w.post.Phones().List()[0].ID())
		w.succeed(err)
		return messages
	}
	const state = `return [p.book.areas.map((a) => a.id).join(" "), p.incomplete].join(" ")`
	describe := func(areas []population.ID, incomplete bool) string {
		return fmt.Sprint(strings.Trim(fmt.Sprint(areas), "[]"), " ", incomplete)
	}
	give := func(messages [][]byte, areas []population.ID, incomplete bool) {
		t.Helper()
		got := h.onDevice(`for (const m of fromText(` + quote(phonemsg.EncodeText("", messages...)) + `)) await p.take(m, 0);` + state)
		if want := describe(areas, incomplete); got != want {
			t.Fatalf("areas, incomplete: got %s, want %s", got, want)
		}
	}
	has, next := all[:2], all[2:]
	old := assign(has)
	give(old, has, false)
	random := rand.New(rand.NewPCG(1, 2))
	for range 4 {
		messages := assign(next)
		random.Shuffle(len(messages), func(i, j int) { messages[i], messages[j] = messages[j], messages[i] })
		give(slices.Concat(messages[1:], old, messages[1:]), has, true)
		give(slices.Concat(messages[:1], old), next, false)
		if got := h.onDevice(`return p.held.length`); got != fmt.Sprint(len(messages)-1) {
			t.Fatalf("got %s stored parts, want %d", got, len(messages)-1)
		}
		has, next, old = next, has, messages
	}

	// The station assumes that the browser still has the parts that it first mailed.
	h.onDevice(`await store.write(db, [["book", "part " + p.held[0], {}]])`)
	post.Name = "Điểm trạm Ia Yok"
	assign(all)
	h.tap("Gửi")
	w.both(h, func() bool { return h.onDevice(state) == describe(all, false) })

	warnings := h.onDevice(`const judge = new (await import("/judge.js")).Judge(p);
		await judge.all();
		const found = await Promise.all(p.book.areas.map(({id, households: [home]}) => judge.change({ref: id, area: id, month: p.book.month, table: 3,
			values: {ho: [home.id], nguoi: [home.members[0].id], date: ["1/1/1900"], place: ["2"]}})));
		return found.filter((list) => list.some((f) => f.column === "date") && !list.some((f) => f.column === "ho")).length`)
	if warnings != fmt.Sprint(len(all)) {
		t.Errorf("got a warning about a death before birth in %s areas, want %d", warnings, len(all))
	}

	w.succeed(w.post.ClosePost(t.Context(), head, 1))
	w.both(h, func() bool { return h.onDevice(`return [p.id.closed, p.book, p.held.length]`) == "true,,0" })
}

// directMail passes the station's messages to a simulated device, and counts their bytes.
type directMail struct {
	phonesync.Mail
	device *phonetest.Phone
	bytes  int
}

func (m *directMail) Put(_ context.Context, _ phonemsg.MailboxID, _ uint64, sealed []byte) error {
	m.bytes += len(sealed)
	return m.device.Read(sealed)
}

// TestBytesOfAPostsMonth counts the messages of a month: the book, and for each area ten rows that are
// sent one by one, their status, and the book after their approval.
func TestBytesOfAPostsMonth(t *testing.T) {
	w := newPostFixture(t, 12000)
	p, err := phonetest.New(w.invite().Invitation)
	w.succeed(err)
	mail, up := &directMail{device: p}, 0
	send := func(message []byte, err error) { up += len(message); w.receive([][]byte{message}, err) }
	deliver := func() { _, err := w.post.Deliver(t.Context(), mail); w.succeed(err) }
	send(p.Hello("Windows"))
	deliver()
	book, areas, month := mail.bytes, p.Book.Areas, p.Book.Month
	for _, a := range areas {
		s := p.Slip(a.ID, month)
		for _, home := range a.Households[:10] {
			p.Put(s, home.ID.String(), 6, map[string][]string{"ho": {home.ID.String()}, "nguoi": {home.Members[0].ID.String()}, "what": {"name"},
				"value": {home.Members[0].Name + " An"}, "date": {"1"}})
			s.Done = len(s.Rows) == 10
			send(p.Send(s))
		}
		deliver()
	}
	for group := range slices.Chunk(areas, 10) {
		for _, a := range group {
			_, err := w.desk.Approve(t.Context(), officer, slip.Key{Area: a.ID, Month: month}, "đã hỏi")
			w.succeed(err)
		}
		deliver()
	}
	if got, want := p.Book.Areas[0].Households[0].Members[0].Name, areas[0].Households[0].Members[0].Name+" An"; got != want {
		t.Errorf("got the name %s, want %s", got, want)
	}
	t.Logf("%d areas: the book has %d bytes; the month %d down and %d up", len(areas), book, mail.bytes, up)
	if got := mail.bytes + up; got > 2<<20 {
		t.Errorf("got %d bytes in a month, want at most 2 MiB", got)
	}
}

func TestAnOldAppGetsALargeBook(t *testing.T) {
	w := newPostFixture(t, 4500)
	p, err := phonetest.New(w.invite().Invitation)
	w.succeed(err)
	for _, p.OldApp = range []bool{true, false} {
		hello, err := p.Hello("Windows")
		w.receive([][]byte{hello}, err)
		_, err = w.post.Deliver(t.Context(), &directMail{device: p})
		w.succeed(err)
		if p.Book == nil {
			t.Fatalf("old app %v: got no book, want one", p.OldApp)
		}
		dropped, reported := p.Book.Entries == nil && p.Book.Areas[0].Entries == nil, w.post.Phones().List()[0].Book.Incomplete
		if dropped != p.OldApp || reported != p.OldApp {
			t.Errorf("got entries dropped %v and reported %v, want both %v", dropped, reported, p.OldApp)
		}
	}
}
