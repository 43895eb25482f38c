//go:build e2e

package phonesite_test

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"tramxa/appliance"
	"tramxa/appliance/access"
	"tramxa/appliance/clock"
	"tramxa/appliance/fieldwork/offlinebook"
	"tramxa/appliance/fieldwork/phonemsg"
	"tramxa/appliance/fieldwork/phones"
	"tramxa/appliance/fieldwork/slip"
	"tramxa/appliance/fieldwork/slipentry"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/appliance/synthetic"
	"tramxa/appliance/synthetic/appliancetest"
	"tramxa/localui"
	"tramxa/localui/phonesite"
	"tramxa/localui/phonesync"
	"tramxa/replication/link"
	"tramxa/replication/spoke"
)

// fixture is a real station with a synthetic area, mailboxes and the phone site.
type fixture struct {
	t           *testing.T
	url         string
	dir         string // of the station
	station     *appliance.Station
	hub         phonesite.Mailboxes // the phones' side of the mailboxes
	mail        phonesync.Mail      // the station's
	keys        *phonemsg.Station   // that the hub knows
	signer      ed25519.PrivateKey  // of keys
	desk        slipentry.Approver
	post        *phonesync.Syncer
	number      uint32 // of the station at the hub
	user        uint32 // the collaborator
	area        population.ID
	postPersons int              // if not 0, the size of a register whose areas all belong to post 1
	wire        atomic.Int64     // bytes both ways, as the phone pays them
	noRules     atomic.Bool      // the rules do not come through
	rules       atomic.Int32     // how often they were sent
	now         func() time.Time // the time that the site states; nil means the real one
	lock        sync.Mutex
	site        http.Handler
	empty       bool  // no network
	paid        int64 // wire, when the network went
}

const officer = 2

// newFixture returns a fixture whose mailboxes are on a three-node hub.
func newFixture(t *testing.T) *fixture {
	t.Helper()
	return newPostFixture(t, 0)
}

// newPostFixture is like newFixture, but its invitations are for a post with about that many persons.
func newPostFixture(t *testing.T, persons int) *fixture {
	t.Helper()
	p := newProvince(t)
	return (&fixture{t: t, postPersons: persons, hub: p.Follower().Hub().Mail, mail: linked{p.MailClient(p.Stations[0])}, keys: p.keys,
		signer: p.Stations[0].Key, number: uint32(p.Stations[0].Origin.Station)}).begin()
}

// linked is the station's connection to the hub's mailboxes.
type linked struct{ *spoke.MailClient }

func (l linked) Open(ctx context.Context, id phonemsg.MailboxID, access [32]byte, until time.Time) error {
	return l.MailClient.OpenBox(ctx, link.Box{ID: link.BoxID(id), Access: access, Until: until})
}

func (l linked) Shut(ctx context.Context, id phonemsg.MailboxID) error {
	return l.MailClient.CloseBox(ctx, link.BoxID(id))
}

func (l linked) Put(ctx context.Context, to phonemsg.MailboxID, number uint64, sealed []byte) error {
	err := l.MailClient.Put(ctx, link.BoxID(to), number, sealed)
	if errors.Is(err, link.ErrNoBox) {
		return phonesync.ErrNoBox // the phone was not there yet
	}
	return err
}

func (l linked) Take(ctx context.Context, after uint64, fn func(uint64, []byte) error) error {
	return l.MailClient.Receive(ctx, after, func(one link.MailMessage) error { return fn(one.Number, one.Ciphertext) })
}

func (w *fixture) begin() *fixture {
	t := w.t
	w.open()
	w.serve(newSite(t))
	srv := httptest.NewUnstartedServer(w)
	srv.Listener = counted{srv.Listener, &w.wire}
	srv.Start()
	t.Cleanup(srv.Close)
	w.url = srv.URL
	return w
}

// open creates the station, a register of about 500 persons, and the phone sync.
func (w *fixture) open() {
	now := time.Now().In(clock.Country)
	s := appliancetest.New(w.t, appliancetest.Options{Level: 2, Now: time.Now, Built: now.Add(-time.Hour)})
	start := population.Date{Year: uint16(now.Year() - 1), Month: 1, Day: 1}
	c := synthetic.New(synthetic.Options{Seed: 4, Persons: cmp.Or(w.postPersons, 500), Mint: 12, Start: start, Unit: 23764})
	record := func(actor uint32, es ...population.Entry) { s.MustConfirm(actor, "đã hỏi", es...) }
	for i, e := range c.SetupEntries() {
		record(uint32(min(i, 1)), e)
	}
	all := make([]population.Entry, len(c.Households))
	for i, h := range c.Households {
		all[i] = h
	}
	for list := range slices.Chunk(all, registrar.MaxEntries) {
		record(1, list...)
	}
	for list := range slices.Chunk(c.ContraceptionEntries(), registrar.MaxEntries) {
		record(officer, list...)
	}
	w.user, w.area, w.dir, w.station = c.Areas[0].Collaborator, population.NewID(12, 1), s.Options.Dir, s.App
	if w.postPersons != 0 {
		if err := s.App.Store().RaiseLevel(register.FoldVersion); err != nil {
			w.t.Fatal(err)
		}
		post := population.PostDefined{Number: 1, Name: "Điểm trạm Ia Bă", User: officer}
		s.View(func(v *register.View) {
			for _, a := range v.Areas() {
				post.Areas = append(post.Areas, a.ID)
			}
		})
		record(1, post)
		w.user = officer
	}
	w.restart()
}

// restart reads the slips and phones from disk again.
func (w *fixture) restart() {
	s, dir := w.station, w.dir
	keys := s.Store().Keys()
	slips, err := slip.Open(slip.Options{Dir: dir, Key: keys.Data.Bytes[:], Now: time.Now})
	if err != nil {
		w.t.Fatal(err)
	}
	known, err := phones.Open(dir, keys.Data.Bytes[:])
	if err != nil {
		w.t.Fatal(err)
	}
	locales, err := localui.LoadLocales()
	if err != nil {
		w.t.Fatal(err)
	}
	w.desk = slipentry.Approver{View: s.View, Registrar: s.Registrar(), Slips: slips, Today: func() population.Date { return s.Status().Today }}
	w.post, err = phonesync.New(phonesync.Options{Approver: w.desk, Phones: known, Keys: w.keys, Station: w.number, Epoch: 1, Commune: "Xã Ia Grai", Now: time.Now,
		Words: localui.Localizer{Locale: locales["vi"], Lang: "vi"}, Health: func() bool { return true },
		Entries: func(v *register.View, areas []population.ID, health bool) ([]byte, error) {
			return offlinebook.Extract(v, offlinebook.Options{IDs: areas, Health: health, Today: w.desk.Today()})
		}})
	if err != nil {
		w.t.Fatal(err)
	}
}

// serve puts an app on the site.
func (w *fixture) serve(app *phonesite.Site) {
	w.t.Helper()
	site, err := phonesite.New(phonesite.Options{Mailboxes: w.hub, Site: app})
	if err != nil {
		w.t.Fatal(err)
	}
	w.lock.Lock()
	defer w.lock.Unlock()
	w.site = site
}

func (w *fixture) network(on bool) {
	w.lock.Lock()
	defer w.lock.Unlock()
	if w.empty { // what knocked meanwhile would not have left a phone
		w.wire.Store(w.paid)
	}
	w.empty, w.paid = !on, w.wire.Load()
}

func (w *fixture) ServeHTTP(rw http.ResponseWriter, r *http.Request) {
	w.lock.Lock()
	site, empty := w.site, w.empty
	w.lock.Unlock()
	isRules := r.URL.Path == "/rules.wasm"
	if empty || isRules && w.noRules.Load() {
		panic(http.ErrAbortHandler)
	}
	if isRules {
		w.rules.Add(1)
	}
	if w.now != nil {
		rw.Header().Set("Date", w.now().UTC().Format(http.TimeFormat))
	}
	site.ServeHTTP(rw, r)
}

// invite creates an invitation.
func (w *fixture) invite() phonesync.Invitation {
	w.t.Helper()
	invite, whom := w.post.Invite, w.user
	if w.postPersons != 0 {
		invite, whom = w.post.InvitePost, 1
	}
	one, err := invite(context.Background(), access.As(population.User{Number: 1, Role: population.RoleHead}), whom, true)
	if err != nil {
		w.t.Fatal(err)
	}
	i, err := w.post.Invitation(context.Background(), one.ID())
	if err != nil {
		w.t.Fatal(err)
	}
	return i
}

// exchange makes the station receive and send messages.
func (w *fixture) exchange() {
	w.t.Helper()
	for end := time.Now().Add(time.Minute); ; time.Sleep(50 * time.Millisecond) { // a busy machine has elections
		_, err := w.post.Exchange(context.Background(), w.mail)
		if err == nil {
			return
		}
		if time.Now().After(end) {
			w.t.Fatal(err)
		}
	}
}

// slip is the station's slip of the month.
func (w *fixture) slip() slip.Slip {
	w.t.Helper()
	s, err := w.desk.Slips.Get(slip.Key{Area: w.area, Month: population.PeriodOf(w.desk.Today())})
	if err != nil {
		w.t.Fatal(err)
	}
	return s
}

// both syncs phone and station until so returns true. The phone must show a page with the send button.
func (w *fixture) both(h interface{ Eval(string) string }, so func() bool) {
	w.t.Helper()
	for end := time.Now().Add(2 * time.Minute); time.Now().Before(end); time.Sleep(time.Second) {
		w.exchange()
		if so() {
			return
		}
		h.Eval(`[...document.querySelectorAll("button")].find((b) => /^(Gửi|Hỏi lại) ngay$/.test(b.textContent))?.click(), ""`)
	}
	w.t.Fatalf("it does not come to that: %+v\n%s", w.slip(), h.Eval(`document.body.innerText`))
}

// byHub syncs until each side has all of the other's messages.
func (w *fixture) byHub(h *thumb) {
	w.t.Helper()
	w.network(true)
	h.tap("Gửi")
	h.title("Gửi cho trạm")
	w.both(h, func() bool {
		up, down := h.kept("numbers", "letter"), h.kept("after", "got")
		for _, one := range w.post.Phones().List() { // unused invitations are listed too, in any order
			if up == fmt.Sprint(one.Up) && down == fmt.Sprint(one.Down) {
				return true
			}
		}
		return false
	})
}
