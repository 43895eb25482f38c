package station

import (
	"sync"
	"time"

	"tramxa/replication/spoke"
)

// What a station asks the province for, beside what it sends.
const (
	askCirculars = "circulars"
	askReleases  = "releases"
)

// How often a station asks whether there is something new. The hub says at each contact
// whether there is; a hub of a program before that does not, and a free line hears nothing
// as long as it stays open.
const (
	askFree      = 6 * time.Hour
	askOldHub    = 7 * 24 * time.Hour // on a metered line: a question costs more than a day's records
	askAgain     = 10 * time.Minute   // after a failure
	askAgainCost = 24 * time.Hour     // on a metered line
)

// news is what the province had to say of circulars and releases. The zero value is
// ready; methods may be called from any goroutine.
type news struct {
	mu      sync.Mutex
	contact spoke.Contact
	said    bool                 // there was a contact in this process
	since   time.Time            // when due was asked first
	word    string               // what there is to be had, by the hub's own name for it; "": it has none
	asked   map[string]asked     // for what, when there was an answer
	tried   map[string]time.Time // the last try, by the clock of this process
}

// asked is an answer: at this word there was nothing more to be had.
type asked struct {
	Word string    `json:"word,omitempty"`
	At   time.Time `json:"at"`
}

// heard takes in the hub's word at a welcome.
func (s *news) heard(word string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.said, s.word = true, word
}

func (s *news) last() spoke.Contact {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.contact
}

// due says whether to ask the province for something now, and counts that as a try.
func (s *news) due(what string, metered bool, now time.Time) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	again := askAgain
	if metered {
		again = askAgainCost
	}
	if s.since.IsZero() {
		s.since = time.Now()
	}
	tried, ok := s.tried[what]
	if ok && time.Since(tried) < again || !s.said && time.Since(s.since) < askAgain {
		return false // the contact that says more may be near; a station that may not send is not told
	}
	a, answered := s.asked[what]
	age := now.Sub(a.At)
	switch {
	case !answered || age < 0:
	case s.word != "" && s.word != a.Word:
	case metered && s.word != "":
		return false
	case metered && age < askOldHub, !metered && age < askFree:
		return false
	}
	if s.tried == nil {
		s.tried = make(map[string]time.Time)
	}
	s.tried[what] = time.Now()
	return true
}

// current reports whether the hub has announced no change since what was settled.
func (s *news) current(what string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	a, answered := s.asked[what]
	return answered && a.Word == s.word
}

// settled notes that there is nothing more to be had of something.
func (s *news) settled(what string, now time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.asked == nil {
		s.asked = make(map[string]asked)
	}
	s.asked[what] = asked{s.word, now}
	delete(s.tried, what)
}
