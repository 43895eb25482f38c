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
	"tramxa/appliance/store"
	"tramxa/localui/stationpages"
	"tramxa/localui/stationpages/pagekit"
)

// Password is the password of every test account.
const Password = "mat khau cua tram"

// Start is the time at which a test station is created.
var Start = time.Date(2027, 3, 20, 2, 0, 0, 0, time.UTC)

// Station is a real station in a temporary directory, with its pages on a loopback server.
type Station struct {
	T           testing.TB
	App         *appliance.Station
	Auth        *auth.Auth
	Pages       http.Handler
	Server      *httptest.Server
	Now         time.Time    // the clock of Auth
	ClockOffset atomic.Int64 // the station's time since Start, as a time.Duration
	AccessLog   []string
	StopWork    func() // cancels background tasks, as a shutdown does
}

// New starts station 7. Each tune function may change the options first.
func New(t testing.TB, tune ...func(*Station, *stationpages.Options)) *Station {
	t.Helper()
	return NewNumbered(t, 7, 12, tune...)
}

// NewNumbered is like New, for tests that need a second station.
func NewNumbered(t testing.TB, number journal.Station, mint population.Mint, tune ...func(*Station, *stationpages.Options)) *Station {
	t.Helper()
	root := t.TempDir()
	dir, key := filepath.Join(root, "station"), filepath.Join(root, "keys", "station.key")
	if _, err := appliance.Init(store.InitOptions{Dir: dir, KeyFile: key, Station: number, Mint: uint32(mint), Unit: "23764", Now: Start}); err != nil {
		t.Fatal(err)
	}
	w := &Station{T: t, Now: Start}
	s, err := appliance.Open(context.Background(), appliance.Options{Dir: dir, KeyFile: key, Reserve: 1, Ballast: -1, Level: 2,
		Now: func() time.Time { return Start.Add(time.Duration(w.ClockOffset.Load())) }, Built: Start.Add(-time.Hour)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	})
	w.App = s
	if w.Auth, err = auth.Open(auth.Options{File: filepath.Join(root, "accounts.json"), Now: func() time.Time { return w.Now }, Cheap: true}); err != nil {
		t.Fatal(err)
	}
	o := stationpages.Options{Book: s, Registrar: s.Registrar(), Auth: w.Auth, Status: w.Status,
		Changed: s.Changed, Place: "Xã Ia Grai", Hosts: []string{"tram.lan"}, SetupCode: "724 118",
		Access: func(_ context.Context, _ uint32, look string, ref population.ID) error {
			w.AccessLog = append(w.AccessLog, look+" "+ref.String())
			return nil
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
	return w
}

// Status returns the status that the pages show.
func (w *Station) Status() pagekit.Status {
	st := w.App.Status()
	return pagekit.Status{Station: 7, Epoch: 1, Unit: st.Unit, Head: uint64(st.Head), Acked: uint64(st.Acked.Seq), AckedAt: st.Acked.At,
		Now: st.Now, Trusted: st.Trusted, Today: st.Today, Line: pagekit.LineIdle, FreeMB: st.Free >> 20, Version: "test", Level: w.App.Store().Level()}
}

// WithUsers makes user 1 "huong" the head, 2 "nam" an officer, 3 "kiem" an
// auditor, 4 "tho" a technician, and area 1.
func (w *Station) WithUsers() *Station {
	w.T.Helper()
	w.MustRecord(0, population.UserCreated{Login: "huong", Name: "Nguyễn Thị Hương", Role: population.RoleHead})
	w.MustRecord(1, population.UserCreated{Login: "nam", Name: "Trần Văn Nam", Role: population.RoleOfficer})
	w.MustRecord(1, population.UserCreated{Login: "kiem", Name: "Lê Thị Kiểm", Role: population.RoleAuditor})
	w.MustRecord(1, population.UserCreated{Login: "tho", Name: "Phạm Văn Thợ", Role: population.RoleTechnician})
	w.AddAccount("huong") // without an account, every page is the first-start page
	w.MustRecord(2, population.AreaDefined{Number: 1, Unit: 23764, Hamlet: "Thôn 1", Date: Day(2025, 1, 1)})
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
	if err := w.Auth.Add(context.Background(), number, login, Password); err != nil {
		w.T.Fatal(err)
	}
}

// View calls fn with a snapshot of the book.
func (w *Station) View(fn func(v *register.View)) {
	w.T.Helper()
	if err := w.App.View(context.Background(), func(v *register.View) error { fn(v); return v.Err() }); err != nil {
		w.T.Fatal(err)
	}
}

// Head returns the sequence number of the last record.
func (w *Station) Head() (n uint64) {
	w.View(func(v *register.View) { n = uint64(v.Applied()) })
	return n
}

// Finalize raises the station to the newest data level.
func (w *Station) Finalize() *Station {
	w.T.Helper()
	if err := w.App.Store().RaiseLevel(register.MaxLevel()); err != nil {
		w.T.Fatal(err)
	}
	return w
}

// Day returns a date.
func Day(y, m, d int) population.Date {
	return population.Date{Year: uint16(y), Month: uint8(m), Day: uint8(d)}
}

// Timeout bounds a wait that is expected to be short.
const Timeout = 2 * time.Minute

// Num formats a sequence number.
func Num(n uint64) string { return strconv.FormatUint(n, 10) }
