package station

import (
	"context"
	"errors"
	"net/http"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"tramxa/appliance"
	"tramxa/appliance/auth"
	"tramxa/appliance/exchange/notice"
	"tramxa/appliance/journal"
	"tramxa/appliance/lib/hint"
	"tramxa/appliance/reporting/circular"
	"tramxa/appliance/store"
	"tramxa/replication/link"
	"tramxa/replication/spoke"
	"tramxa/service"
	"tramxa/service/machine"
	"tramxa/service/node/cliout"
	"tramxa/service/node/config"
	"tramxa/service/node/control"
	"tramxa/service/node/httpserver"
	"tramxa/service/node/pc"
	"tramxa/service/node/restoresource"
)

// Node is an open station with what the command line adds: accounts and
// the line to the hub.
type Node struct {
	*appliance.Station
	Dir      string
	Config   config.Station
	Auth     *auth.Auth
	Spoke    atomic.Pointer[spoke.Spoke] // nil: no hub configured, or not running
	Wire     *link.Meter
	line     line
	gate     gateVisits
	Practice bool          // invented data: every page says so
	Trying   *Practice     // the practice commune beside a real book; nil: none
	PageAddr string        // where the pages are on this machine, once served
	Notices  *notice.Board // of the province
	log      cliout.Logger
	beside   beside

	Launcher *service.Reporter                // the launcher's ear; nil: none
	recent   *RecentLog                       // nil: not kept
	Care     *Care                            // of the machine, the copies, the program; nil: nobody looks after them
	doors    atomic.Pointer[httpserver.Doors] // what the pages are served on; nil: they are not
	code     atomic.Pointer[string]           // for the first account
	Restart  func(why string)                 // ends the process at once to be started again, see RestartWhenIdle; set while it serves
	Works    LongWorks                        // what RestartWhenIdle waits for

	heardLevel    hubLevelCache
	calendarCache calendarCache
	finalizing    sync.Mutex

	comesBack bool      // who serves it knows what to do with *behind
	backFrom  time.Time // and not before this
	left      *leftovers
}

// Open opens the station in dir; tune, if any, has the last word on how.
func Open(ctx context.Context, dir string, log cliout.Logger, tune func(*appliance.Options)) (*Node, error) {
	c, err := config.StationPart(dir)
	if err != nil {
		return nil, err
	}
	o := appliance.Options{Dir: dir, KeyFile: c.Key, Log: log.For("station", dir), Reserve: c.Reserve << 20}
	if len(c.Hub) == 0 { // else it waits for the hub's word, see newSpoke
		o.Level = config.OwnLevel(dir)
	}
	if tune != nil {
		tune(&o)
	}
	s, err := openWaiting(ctx, o)
	if err != nil {
		return nil, explainOpen(err, dir)
	}
	a, err := auth.Open(auth.Options{File: filepath.Join(dir, config.AccountsFile)})
	if err != nil {
		return nil, errors.Join(err, s.Close())
	}
	if err := s.View(ctx, circular.Learn); err != nil {
		log.For("station", dir).Warn("a circular that was adopted cannot be read; update the program", "err", err)
	}
	board, err := notice.Open(dir)
	if err != nil {
		return nil, errors.Join(err, s.Close())
	}
	inv := s.Store().Inventory()
	board.Update = inv.Update
	inv.OnRestore(func(name string) {
		if name != notice.Name {
			return
		}
		if err := board.Reload(); err != nil {
			log.For("station", dir).Error("the restored notices are shown after the next start", "error", err)
		}
	})
	return &Node{Station: s, Dir: dir, Config: c, Auth: a, Notices: board, Wire: &link.Meter{}, line: line{metered: c.Metered}, log: log}, nil
}

// lockPatience is how long a verb waits for another one that has the directory:
// a service must not fail to start because somebody asks for the status.
const lockPatience = 10 * time.Second

func openWaiting(ctx context.Context, o appliance.Options) (*appliance.Station, error) {
	wait, cancel := context.WithTimeout(ctx, lockPatience)
	defer cancel()
	for {
		s, err := appliance.Open(ctx, o)
		if !errors.Is(err, store.ErrLocked) || wait.Err() != nil {
			return s, err
		}
		if running, _ := control.Dial(wait, o.Dir); running != nil {
			return s, err // that one stays
		}
		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-time.After(100 * time.Millisecond):
		}
	}
}

// explainOpen says what to do about a station that does not open.
func explainOpen(err error, dir string) error {
	switch {
	case errors.Is(err, store.ErrLocked):
		return hint.Wrap(err, "một tramxa khác đang mở thư mục này / another tramxa has this directory open: stop it, or let it do the work")
	case errors.Is(err, journal.ErrDamaged):
		return hint.Wrap(err, "nothing was changed; copy the directory, then 'tramxa doctor --dir "+dir+"' lists the damage; what the province has can be fetched from there, what a backup has from it")
	}
	return restoresource.ExplainNewer(err)
}

// beSmall sets the process of a verb that opens a station for the machine. It works
// for a moment beside everything else, so it keeps little garbage.
func beSmall(ctx context.Context) {
	p := machine.Look(ctx, "").Profile()
	p.GCPercent = min(p.GCPercent, 40)
	(&pc.PC{Profile: p}).BeFit()
}

// Opener opens the station for one verb.
func Opener(dir string, log cliout.Logger) control.Opener {
	return func(ctx context.Context) (http.Handler, func() error, error) {
		beSmall(ctx)
		n, err := Open(ctx, dir, log, nil)
		if err != nil {
			return nil, nil, err
		}
		return Handler(n), n.Close, nil
	}
}
