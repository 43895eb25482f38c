package pagekit

import (
	"time"

	"tramxa/appliance/population"
)

// Status is a snapshot of the station's state. It holds no personal data.
type Status struct {
	Station    uint32
	Epoch      uint32
	Unit       string // commune code at the beginning of the epoch
	Head       uint64 // last record durable here
	Acked      uint64 // last record the province has
	AckedAt    time.Time
	AccessHead uint64 // last record of the access log
	Now        time.Time
	Trusted    bool // whether the clock can be believed
	Today      population.Date
	Line       string // one of the Line… constants; the spoke's stages
	Connected  bool
	Takes      time.Duration // until what is being sent is there; 0: not known
	Metered    bool          // the line costs by volume
	Leaves     time.Time     // when what waits is sent by itself; zero: nothing waits for a moment
	Hub        string        // address of the hub's node connected, or tried last
	Problem    string        // of the line, as the engine says it; "" none
	Stopped    string        // why the line is LineStopped: one of the Stopped… constants, "" something else
	Left       int           // commands that wait on the page at LeftoverPath
	Failed     string        // not "": nothing is written until the next start
	Full       bool          // the disk is nearly full, nothing is written
	FreeMB     uint64
	Rebuilding bool
	Checkpoint uint64 // sequence of the newest checkpoint
	Version    string // of the program
	Level      uint8  // up to which entries are written; 0 is 1

	FilesWaiting int // files whose content the province has not confirmed
}

// Unsent returns the number of records that the hub has not acknowledged.
func (s Status) Unsent() uint64 {
	if s.Head > s.Acked {
		return s.Head - s.Acked
	}
	return 0
}

// Values of Status.Line: the state of the connection to the hub.
const (
	LineNone       = ""           // no hub is configured
	LineIdle       = "idle"       // connected or between two exchanges, nothing on its way
	LineConnecting = "connecting" // dialling to look in
	LineSending    = "sending"    // what waits is on its way, over as many links as that takes
	LineWaiting    = "waiting"    // offline: the province cannot be reached for a while now
	LineStopped    = "stopped"    // Problem says why; people must act
)

// Values of Status.Stopped: why syncing has stopped.
const (
	StoppedCopy    = "copy"    // the hub takes this station's records from another machine
	StoppedBehind  = "behind"  // the hub has records that are not here: the station fetches them
	StoppedClosed  = "closed"  // an operator has closed the station for good
	StoppedUnknown = "unknown" // the hub does not know the station

	StoppedForgotten = "forgotten" // the hub had records and no longer knows the station; also with LineNone
	StoppedReplaced  = "replaced"  // an operator has replaced this PC
)
