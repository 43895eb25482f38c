// Package practice manages a station's practice commune, a register of synthetic data for training.
//
// The commune is a separate station with its own directory, journal, keys and accounts, so that
// nothing done there can affect the real register. To save memory, it is opened on demand and
// closed when idle.
package practice

import (
	"context"
	"crypto/rand"
	"errors"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"tramxa/appliance/auth"
	"tramxa/appliance/clock"
	"tramxa/appliance/journal"
	"tramxa/appliance/lib/ctxtime"
	"tramxa/appliance/lib/runner"
	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/population"
	"tramxa/appliance/population/territory"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/appliance/synthetic"
	"tramxa/localui/stationpages"
	"tramxa/service/node/process/cliout"
	"tramxa/service/node/process/config"
)

const (
	persons   = 500
	maxIdle   = 30 * time.Minute
	ReadyFile = "ready" // marker file, written last when a commune is created
)

// A Station is the open station that holds the commune.
type Station struct {
	Registrar *registrar.Registrar
	Auth      *auth.Auth
	View      func(context.Context, func(*register.View) error) error
	Pages     func() (http.Handler, error) // called once
	Close     func() error
}

// A Commune is the practice commune of one station.
type Commune struct {
	Dir  string
	Unit string // commune code
	Log  cliout.Logger
	Open func(ctx context.Context, dir string) (*Station, error)

	mu      sync.Mutex
	Current *book
	closing chan struct{} // closed once the previous commune is closed; nil if none is closing
	Resets  runner.Group  // old communes that are being closed
	leaving []string      // their directories
	stopped bool          // the station is stopping, so the commune must not be opened
}

// book is one instance of the practice commune. Reset replaces it.
type book struct {
	Dir     string
	Node    *Station
	pages   http.Handler
	used    atomic.Int64 // unix seconds
	enterMu sync.Mutex   // serializes enter

	Open    sync.RWMutex // read-locked by every request, write-locked by close
	closing context.Context
	end     context.CancelFunc // cancels closing, which ends open websockets
}

// Handler returns the practice pages, opening the commune if necessary. It returns nil on
// failure, and the browser is then redirected to the real register.
func (p *Commune) Handler() http.Handler {
	b, err := p.Book(context.Background())
	if err != nil {
		p.Log.For("practice", p.Dir).Error("cannot open the practice commune", "error", err)
		return nil
	}
	return b
}

func (b *book) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	b.Open.RLock()
	defer b.Open.RUnlock()
	if r.URL.Path == "/live" { // a websocket, while the tab is open
		ctx, cancel := context.WithCancel(r.Context())
		defer cancel()
		defer runner.OnDone(b.closing, cancel)()
		b.live(w, r.WithContext(ctx))
		return
	}
	b.used.Store(time.Now().Unix())
	if b.Node == nil { // closed since Handler returned
		http.Redirect(w, r, "/", http.StatusSeeOther)
		return
	}
	b.pages.ServeHTTP(w, r)
}

// live serves a practice page's websocket, which does not reset the practice commune's idle timer.
func (b *book) live(w http.ResponseWriter, r *http.Request) {
	if b.Node == nil {
		http.Error(w, "closed", http.StatusServiceUnavailable)
		return
	}
	b.pages.ServeHTTP(w, r)
}

// close waits for running requests and closes the commune.
func (b *book) close() error {
	b.end()
	b.Open.Lock()
	defer b.Open.Unlock()
	if b.Node == nil {
		return nil
	}
	err := b.Node.Close()
	b.Node = nil
	return err
}

// Book returns the current practice commune, opening or creating it if necessary.
func (p *Commune) Book(ctx context.Context) (*book, error) {
	for p.mu.Lock(); p.closing != nil; p.mu.Lock() {
		closed := p.closing
		p.mu.Unlock()
		<-closed
	}
	defer p.mu.Unlock()
	if p.stopped {
		return nil, errStopped
	}
	if p.Current != nil {
		return p.Current, nil
	}
	dir, err := p.newest()
	if err != nil {
		return nil, err
	}
	p.Current, err = p.start(ctx, dir)
	return p.Current, err
}

var errStopped = errors.New("the station is stopping")

// newest returns the directory of the newest complete practice commune, or of one to create. It removes
// directories left by resets and power cuts, except those that are being closed. p.mu must be held.
func (p *Commune) newest() (string, error) {
	names, err := os.ReadDir(p.Dir)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return "", err
	}
	names = slices.DeleteFunc(names, func(d os.DirEntry) bool { return slices.Contains(p.leaving, filepath.Join(p.Dir, d.Name())) })
	best := 0
	for _, d := range names {
		n, err := strconv.Atoi(d.Name())
		if _, none := os.Stat(filepath.Join(p.Dir, d.Name(), ReadyFile)); err == nil && none == nil {
			best = max(best, n)
		}
	}
	for _, d := range names {
		if d.Name() != strconv.Itoa(best) {
			if err := os.RemoveAll(filepath.Join(p.Dir, d.Name())); err != nil {
				return "", err
			}
		}
	}
	return filepath.Join(p.Dir, strconv.Itoa(max(best, 1))), nil
}

// start opens the practice commune in dir, creating it if necessary.
func (p *Commune) start(ctx context.Context, dir string) (*book, error) {
	data := filepath.Join(dir, "station")
	_, err := os.Stat(filepath.Join(dir, ReadyFile))
	fresh := errors.Is(err, os.ErrNotExist)
	if fresh {
		if err := os.RemoveAll(dir); err != nil {
			return nil, err
		}
		c := config.Station{Key: filepath.Join(dir, "station.key"), Listen: config.DefaultPage, Name: "Xã Tập Làm"}
		if _, err := config.InitStation(data, c, 1, 1, p.Unit); err != nil {
			return nil, err
		}
	}
	n, err := p.Open(ctx, data)
	if errors.Is(err, journal.ErrDamaged) && !fresh && os.Remove(filepath.Join(dir, ReadyFile)) == nil { // its data are synthetic
		return p.start(ctx, dir)
	}
	if err != nil {
		return nil, err
	}
	b := &book{Dir: dir, Node: n}
	b.closing, b.end = context.WithCancel(context.Background())
	b.used.Store(time.Now().Unix())
	if fresh {
		err = p.fill(ctx, n, dir)
	}
	if err == nil {
		b.pages, err = n.Pages()
	}
	if err != nil {
		return nil, errors.Join(err, n.Close())
	}
	return b, nil
}

// fill writes the synthetic commune and then the ReadyFile marker.
func (p *Commune) fill(ctx context.Context, n *Station, dir string) error {
	now := time.Now().In(clock.Country)
	unit, err := strconv.Atoi(p.Unit)
	if err != nil {
		return err
	}
	opened := population.PeriodOf(population.DateOf(now)).Prev() // one lesson closes last month
	c := synthetic.New(synthetic.Options{Seed: 1, Persons: persons, Mint: 1, Unit: uint32(unit), Start: opened.First()})
	if err := Populate(ctx, n.Registrar, c, &cliout.ProgressPrinter{W: io.Discard}); err != nil {
		return err
	}
	return vfs.WriteFileAtomic(vfs.OS, filepath.Join(dir, ReadyFile), nil, 0o600)
}

// Enter adds u to the practice commune with the same role, if necessary, and returns a session token.
func (p *Commune) Enter(ctx context.Context, u population.User) (string, error) {
	b, err := p.Book(ctx)
	if err != nil {
		return "", err
	}
	b.Open.RLock()
	defer b.Open.RUnlock()
	if b.Node == nil {
		return "", context.Canceled // just closed; a retry reopens it
	}
	return b.enter(ctx, u)
}

// enter creates the user's account with a random password and returns a session token.
func (b *book) enter(ctx context.Context, u population.User) (string, error) {
	b.enterMu.Lock() // concurrent calls would overwrite each other's password
	defer b.enterMu.Unlock()
	login := u.Login
	number, role, areas := b.user(ctx, login)
	if number != 0 && role != u.Role { // a synthetic user has this login
		login += "." + strconv.Itoa(int(u.Role))
		number, _, areas = b.user(ctx, login)
	}
	if number == 0 {
		e := population.UserCreated{Login: login, Name: u.Name, Role: u.Role}
		if u.Role == population.RoleCollaborator {
			e.Areas = areas
		}
		if err := RecordConfirmed(ctx, b.Node.Registrar, population.Normalize(e)); err != nil {
			return "", err
		}
		number, _, _ = b.user(ctx, login)
	}
	password := rand.Text()
	if err := b.Node.Auth.SetPassword(ctx, number, login, password); err != nil {
		return "", err
	}
	token, _, err := b.Node.Auth.Login(ctx, login, password, "practice")
	return token, err
}

// user looks up a login in the practice commune. areas holds an area to assign to a new collaborator.
func (b *book) user(ctx context.Context, login string) (number uint32, role population.Role, areas []population.ID) {
	_ = b.Node.View(ctx, func(v *register.View) error { // the next write reports any error
		number = v.UserByLogin(login)
		if u := v.User(number); u != nil {
			role = u.Role
		}
		accounts := b.Node.Auth.Logins()
		for _, a := range v.Territory().Areas(territory.Now) {
			if holder := v.User(a.Collaborator.User); holder != nil {
				if _, practises := accounts[holder.Login]; practises {
					continue // an area has one collaborator
				}
			}
			areas = append(areas, a.ID)
		}
		return nil
	})
	return number, role, areas[:min(1, len(areas))]
}

// Reset creates a new practice commune and replaces the current one, which is closed and
// removed in the background.
func (p *Commune) Reset(ctx context.Context) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.stopped {
		return errStopped
	}
	n := 0
	if p.Current != nil {
		n, _ = strconv.Atoi(filepath.Base(p.Current.Dir))
	}
	b, err := p.start(ctx, filepath.Join(p.Dir, strconv.Itoa(n+1)))
	if err != nil {
		return err
	}
	old := p.Current
	p.Current = b
	if old != nil {
		p.leaving = append(p.leaving, old.Dir)
		p.Resets.Background(func() { // waits for running requests, which may include this one
			if err := errors.Join(old.close(), os.RemoveAll(old.Dir)); err != nil {
				p.Log.For("practice", old.Dir).Warn("cannot remove the old practice commune", "error", err)
			}
			p.mu.Lock()
			p.leaving = slices.DeleteFunc(p.leaving, func(dir string) bool { return dir == old.Dir })
			p.mu.Unlock()
		})
	}
	return nil
}

// Run closes the commune whenever it is idle, until ctx is done.
func (p *Commune) Run(ctx context.Context) error {
	for ctxtime.Sleep(ctx, time.Minute) {
		if err := p.CloseIfIdle(maxIdle); err != nil {
			return err
		}
	}
	return errors.Join(ctx.Err(), p.Stop())
}

// Stop closes the commune and prevents it from being reopened.
func (p *Commune) Stop() error {
	p.mu.Lock()
	p.stopped = true
	p.mu.Unlock()
	p.Resets.Wait()
	return p.CloseIfIdle(0)
}

// CloseIfIdle closes the commune if it has been unused for at least idle.
func (p *Commune) CloseIfIdle(idle time.Duration) error {
	p.mu.Lock()
	b := p.Current
	if b == nil || time.Since(time.Unix(b.used.Load(), 0)) < idle {
		p.mu.Unlock()
		return nil
	}
	closed := make(chan struct{})
	p.Current, p.closing = nil, closed
	p.mu.Unlock()
	err := b.close()
	p.mu.Lock()
	p.closing = nil
	p.mu.Unlock()
	close(closed)
	return err
}

var _ stationpages.Practice = (*Commune)(nil)
