// Package pagetest starts a real station with its pages for tests, and drives them over HTTP.
package pagetest

import (
	"context"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strconv"
	"sync/atomic"
	"testing"
	"time"

	"tramxa/appliance"
	"tramxa/appliance/auth"
	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/synthetic/appliancetest"
	"tramxa/localui/stationpages"
	"tramxa/replication/stationstatus"
)

// Password is the password of every test account.
const Password = "mat khau cua tram"

// Start is the time at which a test station is created.
var Start = time.Date(2027, 3, 20, 2, 0, 0, 0, time.UTC)

// Station is a real station in a temporary directory, with its pages on a loopback server.
type Station struct {
	*appliancetest.Station
	Auth        *auth.Auth
	Pages       http.Handler
	Server      *httptest.Server
	Now         time.Time     // the clock of Auth
	ClockOffset atomic.Int64  // the station's time since Start, as a time.Duration
	DiskFree    atomic.Uint64 // the free bytes that the store sees; its reserve is 512 MiB
	AccessLog   []string
	StopWork    func() // cancels background tasks, as a shutdown does
}

// New starts station 7 at the newest data level. Each tune function may change the options first.
func New(t testing.TB, tune ...func(*Station, *stationpages.Options)) *Station {
	t.Helper()
	return NewNumbered(t, 7, 12, tune...)
}

// NewNumbered is like New, for tests that need a second station.
func NewNumbered(t testing.TB, number journal.Station, mint population.Mint, tune ...func(*Station, *stationpages.Options)) *Station {
	t.Helper()
	return start(t, number, mint, register.MaxLevel(), tune)
}

// NewAtLevel is like New, for tests of a station whose update is not finalized.
func NewAtLevel(t testing.TB, level uint8, tune ...func(*Station, *stationpages.Options)) *Station {
	t.Helper()
	return start(t, 7, 12, level, tune)
}

func start(t testing.TB, number journal.Station, mint population.Mint, level uint8, tune []func(*Station, *stationpages.Options)) *Station {
	t.Helper()
	w := &Station{Now: Start}
	w.DiskFree.Store(10 << 30)
	w.Station = appliancetest.New(t, appliancetest.Options{Number: number, Mint: mint, Level: level, Free: w.DiskFree.Load,
		Now: func() time.Time { return Start.Add(time.Duration(w.ClockOffset.Load())) }, Built: Start.Add(-time.Hour)})
	w.serve(tune)
	return w
}

// Reopen opens the station again after App.Close, with new pages and without accounts.
func (w *Station) Reopen(tune ...func(*Station, *stationpages.Options)) {
	w.T.Helper()
	w.Station = appliancetest.Open(w.T, w.Options)
	w.serve(tune)
}

// serve starts the station's pages.
func (w *Station) serve(tune []func(*Station, *stationpages.Options)) {
	t := w.T
	t.Helper()
	var err error
	if w.Auth, err = auth.Open(auth.Options{File: filepath.Join(t.TempDir(), "accounts.json"), Now: func() time.Time { return w.Now }}); err != nil {
		t.Fatal(err)
	}
	o := stationpages.Options{Book: w.App, Registrar: w.App.Registrar(), Auth: w.Auth, Status: w.Status,
		Changed: w.App.Changed, Place: "Xã Ia Grai", Hosts: []string{"tram.lan"}, SetupCode: "724 118", QueryLog: queryLog{w.App, w},
		Access: func(_ context.Context, _ uint32, look string, ref population.ID) error {
			w.AccessLog = append(w.AccessLog, look+" "+ref.String())
			return w.App.Store().AccessLog().CheckSpace()
		}}
	for _, fn := range tune {
		fn(w, &o)
	}
	w.Pages, err = stationpages.New(o)
	if err != nil {
		t.Fatal(err)
	}
	w.Server = httptest.NewServer(w.Pages)
	t.Cleanup(w.Server.Close)
}

// queryLog is the station's access log. It also copies new events to Station.AccessLog.
type queryLog struct {
	*appliance.Station
	w *Station
}

func (l queryLog) LogAccesses(ctx context.Context, actor uint32, events []appliance.AccessEvent) error {
	for _, e := range events {
		l.w.AccessLog = append(l.w.AccessLog, e.What+" "+e.Of.String())
	}
	return l.Station.LogAccesses(ctx, actor, events)
}

// check fails the test if err is not nil.
func (w *Station) check(err error) {
	w.T.Helper()
	if err != nil {
		w.T.Fatal(err)
	}
}

// Status returns the status that the pages show.
func (w *Station) Status() stationstatus.Status {
	st := w.App.Status()
	return stationstatus.Status{Station: 7, Epoch: 1, Unit: st.Unit, Head: uint64(st.Head), Acked: uint64(st.Acked.Seq), AckedAt: st.Acked.At,
		Now: st.Now, Trusted: st.Trusted, Today: st.Today, Line: stationstatus.LineIdle, Version: "test", Level: w.App.Store().Level()}
}

// WithUsers makes user 1 "huong" the head, 2 "nam" an officer, 3 "kiem" an
// auditor, 4 "tho" a technician, and area 1.
func (w *Station) WithUsers() *Station {
	w.T.Helper()
	w.AddUsers()
	w.MustRecord(1, population.UserCreated{Login: "kiem", Name: "Lê Thị Kiểm", Role: population.RoleAuditor})
	w.MustRecord(1, population.UserCreated{Login: "tho", Name: "Phạm Văn Thợ", Role: population.RoleTechnician})
	w.AddAccount("huong") // without an account, every page is the first-start page
	w.AddArea()
	return w
}

// AddAccount gives a user of WithUsers a password, unless the user has one.
func (w *Station) AddAccount(login string) {
	w.T.Helper()
	if _, has := w.Auth.Logins()[login]; has {
		return
	}
	var number uint32
	w.View(func(v *register.View) { number = v.UserByLogin(login) })
	w.check(w.Auth.AddAccount(context.Background(), number, login, Password))
}

// LastSeq returns the sequence number of the last record.
func (w *Station) LastSeq() (n uint64) {
	w.View(func(v *register.View) { n = uint64(v.Applied()) })
	return n
}

// Finalize raises the station to the newest data level.
func (w *Station) Finalize() *Station {
	w.T.Helper()
	w.check(w.App.Store().RaiseLevel(register.MaxLevel()))
	return w
}

// Day returns the date with the given year, month and day.
func Day(y, m, d int) population.Date {
	return population.Date{Year: uint16(y), Month: uint8(m), Day: uint8(d)}
}

// Timeout bounds a wait that is expected to be short.
const Timeout = 2 * time.Minute

// FormatSeq formats a sequence number.
func FormatSeq(n uint64) string { return strconv.FormatUint(n, 10) }
