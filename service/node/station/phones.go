package station

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"tramxa/appliance/access"
	"tramxa/appliance/exchange/unmatched"
	"tramxa/appliance/fieldwork/offlinebook"
	"tramxa/appliance/fieldwork/phonemsg"
	"tramxa/appliance/fieldwork/phones"
	"tramxa/appliance/fieldwork/slip"
	"tramxa/appliance/fieldwork/slipentry"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/savedquery"
	"tramxa/localui"
	"tramxa/localui/phonesync"
	"tramxa/localui/stationpages/slippages"
	"tramxa/replication/link"
	"tramxa/replication/spoke"
)

// phoneMail exchanges messages between the collaborators' phones and this station through the
// hub's mailboxes.
type phoneMail struct {
	n     *Node
	post  *phonesync.Syncer
	log   *slog.Logger
	queue *spoke.MailQueue

	newest atomic.Uint64 // number of the newest message, as announced by the hub
	told   chan struct{} // signals an announcement from the hub

	altered atomic.Bool // the hub serves a phone app that differs from the release
	unknown atomic.Bool // the hub serves the app of another release

	mu    sync.Mutex // held during an exchange
	asked time.Time  // last request for the phone site's address
}

// lazyStores holds the stores that are opened on first use. Each is opened only once, because
// it caches what it reads.
type lazyStores struct {
	mu        sync.Mutex
	slips     *slip.Store
	suspense  *unmatched.List
	questions *savedquery.Store
	mail      atomic.Pointer[phoneMail]
}

func (n *Node) slips() (*slip.Store, error) {
	n.lazy.mu.Lock()
	defer n.lazy.mu.Unlock()
	return n.openSlips()
}

func (n *Node) openSlips() (*slip.Store, error) {
	if n.lazy.slips != nil {
		return n.lazy.slips, nil
	}
	key := n.Store().Keys().Data.Bytes
	s, err := slip.Open(slip.Options{Dir: n.Dir, Key: key[:], Now: n.now, Ledger: n.Store().Inventory()})
	if err == nil {
		n.lazy.slips = s
	}
	return s, err
}

func (n *Node) phones() (*phoneMail, error) {
	n.lazy.mu.Lock()
	defer n.lazy.mu.Unlock()
	if m := n.lazy.mail.Load(); m != nil {
		return m, nil
	}
	slips, err := n.openSlips()
	if err != nil {
		return nil, err
	}
	post, err := n.openPost(slips)
	if err != nil {
		return nil, err
	}
	m := &phoneMail{n: n, post: post, log: n.log.For("phones", n.Dir), told: make(chan struct{}, 1)}
	m.openQueue()
	n.lazy.mail.Store(m)
	return m, nil
}

func (n *Node) openPost(slips *slip.Store) (*phonesync.Syncer, error) {
	keys := n.Store().Keys()
	known, err := phones.Open(n.Dir, keys.Data.Bytes[:])
	if known == nil {
		return nil, err
	}
	if err != nil {
		n.log.For("phones", n.Dir).Error("rebuilding the phone list from the register", "error", err)
	}
	inv := n.Store().Inventory()
	known.SetLedger(inv)
	inv.OnRestore(func(name string) {
		if err := known.Reload(name); err != nil {
			n.log.For("phones", n.Dir).Error("a restored phone is used after the next start", "error", err)
		}
	})
	seal, err := phonemsg.NewStation(keys.Signer)
	if err != nil {
		return nil, err
	}
	locales, err := localui.LoadLocales()
	if err != nil {
		return nil, err
	}
	origin, place := n.Store().Origin(), n.Config.Place(n.Store().Genesis().Unit)
	copyID, _ := n.Store().CopyID()
	const lang = "vi" // the collaborators' language
	return phonesync.New(phonesync.Options{
		Approver: slipentry.Approver{View: n.View, Registrar: n.Registrar(), Slips: slips, Today: func() population.Date { return n.Status().Today }},
		Phones:   known, Keys: seal, Station: uint32(origin.Station), Epoch: uint32(origin.Epoch), CopyID: copyID.String(), Commune: cmp.Or(localui.UnitName(place), place),
		Now:     n.now,
		Words:   localui.Localizer{Locale: locales[lang], Lang: lang},
		Health:  func() bool { return int(n.Store().Level()) >= population.KindContraceptionStarted.Level() },
		Metered: n.Metered,
		Entries: func(v *register.View, areas []population.ID, health bool) ([]byte, error) {
			return offlinebook.Extract(v, offlinebook.Options{IDs: areas, Health: health, Today: n.Status().Today})
		},
		LogAccess: func(ctx context.Context, user uint32, area population.ID) error {
			return n.logAccess(ctx, user, access.KindExport+":phone", area)
		},
	})
}

// onMail is called with the number of the newest message in the station's mailbox, at each
// welcome and when a message arrives. It does not block.
func (n *Node) onMail(newest uint64) {
	m := n.lazy.mail.Load()
	if m == nil {
		return
	}
	m.newest.Store(newest)
	select {
	case m.told <- struct{}{}:
	default:
	}
}

const (
	// mailInterval is how often an unmetered station sends slip results to the phones.
	mailInterval = 10 * time.Minute
	// mailRetry is the delay after a failure on an unmetered connection.
	mailRetry = time.Minute
	// mailTimeout limits an exchange that a user waits for.
	mailTimeout = 45 * time.Second
	// siteEvery is how often an unmetered station requests the phone site's address. Each
	// invitation requests it too.
	siteEvery = 24 * time.Hour
)

// run exchanges messages until ctx is done: after each announcement from the hub, when the
// connection is open anyway, and periodically if unmetered.
func (m *phoneMail) run(ctx context.Context) error {
	if len(m.n.Config.Hub) == 0 {
		<-ctx.Done()
		return nil
	}
	look := time.NewTicker(mailInterval)
	defer look.Stop()
	var again <-chan time.Time
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-m.told:
		case <-look.C:
			if m.n.Metered() {
				continue
			}
		case <-again:
		}
		again = nil
		if err := m.exchange(ctx, false); err != nil && ctx.Err() == nil {
			m.log.Info("cannot exchange phone messages", "error", err)
			if !errors.Is(err, link.ErrNoMail) && !m.n.Metered() {
				again = time.After(mailRetry)
			}
		}
	}
}

// now exchanges messages immediately, for a waiting user.
func (m *phoneMail) now(ctx context.Context) error {
	if l := m.n.conn.district.current(); l != nil && m.n.hubDown() {
		l.SyncNow() // the messages follow when the hub has responded
	}
	ctx, cancel := context.WithTimeout(ctx, mailTimeout)
	defer cancel()
	return m.exchange(ctx, true)
}

// syncPhones exchanges phone messages at the end of 'station sync'. Errors are only logged.
func (n *Node) syncPhones(ctx context.Context) {
	m, err := n.phones()
	if err == nil {
		err = m.now(ctx)
	}
	if err != nil {
		n.log.Info("cannot exchange phone messages", "error", err)
	}
}

// errStoppedMail keeps a station that the hub rejects from replying to phones, because its
// register may be outdated.
var errStoppedMail = errors.New("phone messages wait until the province accepts this station's records again")

// exchange sends and receives pending messages. If asked is true, it checks the mailbox even
// without an announcement.
func (m *phoneMail) exchange(ctx context.Context, asked bool) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if sp := m.n.Spoke.Load(); sp != nil && sp.Status().Stage == spoke.StageStopped {
		return errStoppedMail
	}
	dialer, err := m.n.dialer()
	if err != nil {
		return err
	}
	client := &spoke.MailClient{Dialer: dialer, Addresses: m.n.Config.Hub, Log: m.log}
	if asked || time.Since(m.asked) > siteEvery && !m.n.Metered() {
		site, err := client.Site(ctx)
		if err == nil && site != "" {
			err = m.post.Phones().SetSite(site)
		}
		if err != nil {
			return err
		}
		m.asked = time.Now()
	}
	if err := m.queue.Flush(ctx, client); err != nil {
		return err
	}
	mail := m.over(client)
	var x phonesync.ExchangeResult
	if asked || m.newest.Load() > m.post.Phones().Mailbox().After {
		x, err = m.post.Exchange(ctx, mail)
	} else {
		x.Put, err = m.post.Deliver(ctx, mail)
	}
	if len(x.Received)+x.Put > 0 {
		m.log.Info("exchanged phone messages", "taken", len(x.Received), "sent", x.Put)
	}
	return err
}

func (m *phoneMail) pages() *slippages.Phones {
	p := &slippages.Phones{Post: m.post, Site: func() string { return m.post.Phones().Mailbox().Site }, Altered: m.altered.Load, Unknown: m.unknown.Load}
	if len(m.n.Config.Hub) > 0 {
		p.Fetch = m.now
	}
	return p
}
