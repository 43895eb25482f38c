package movers

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"hash/fnv"
	"time"

	"tramxa/appliance/exchange/unmatched"
	"tramxa/appliance/journal"
	"tramxa/replication/docstore"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
)

// sent is what a station has been told, by its number. It holds no person.
const sent docstore.Shelf[told] = "movers-sent"

type told struct {
	Pages [unmatched.Pages]string `json:"pages"` // a hash of each; "": it is empty
	More  bool                    `json:"more,omitempty"`
	To    reader                  `json:"to"`
	At    int64                   `json:"at"`
	Whole int64                   `json:"whole"` // when all pages were last sent

	Read   uint64 `json:"read"`   // how far the station had read its mailbox then
	Unread int    `json:"unread"` // letters since that last moved
	Life   int64  `json:"life"`   // its last contact plus its records: moves whenever it is heard of
}

// reader is who got the letters. Another one may have none of them: a restored station, a
// program that dropped them, or the same station under a restored hub.
type reader struct {
	Install string `json:"install"`
	Program string `json:"program,omitempty"`
}

// posted says for which matters, reader and document a station needs no letter.
type posted struct {
	matters uint64 // their sum
	to      reader
	version uint64
}

// Letters must not fill the mailbox of a station that does not read them.
const (
	unreadIfSilent = 4  // then the next waits until the station is heard of
	unreadAtMost   = 40 // then one goes in a week
	week           = int64(7 * 24 * time.Hour / time.Second)
	wholeAfter     = 4 * week // the next change brings all pages, which mends a lost list
)

// draft is a letter with what is to be noted when it has gone.
type draft struct {
	to     journal.Station
	letter []byte
	note   docstore.Doc[told]
}

// Post sends each station the pages of its list that have changed, and returns how many letters
// that were. A hub without a desk sends none.
func (l *Ledger) Post(ctx context.Context) (letters int, err error) {
	if !l.hub.HasDesk() {
		return 0, nil
	}
	l.posting.Lock()
	defer l.posting.Unlock()
	drafts, err := l.drafts(ctx)
	for _, d := range drafts {
		_, failed := l.hub.Notify(ctx, d.letter, d.to)
		if failed == nil {
			letters++
			failed = docstore.Write(ctx, l.hub, sent.Put(d.note))
		}
		if err = errors.Join(err, failed); failed != nil && !errors.Is(failed, hub.ErrRefused) {
			break // one station's full mailbox holds up nobody; all else concerns all
		}
	}
	return letters, err
}

func (l *Ledger) drafts(ctx context.Context) (list []draft, err error) {
	board, err := l.hub.Stations()
	if err != nil {
		return nil, err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	err = l.hub.View(func(v *fsm.View) error {
		if err := l.update(ctx, v); err != nil {
			return err
		}
		matters := l.Result().matters()
		for _, s := range board {
			if s.Fenced || l.books[s.Station] == nil {
				continue
			}
			d, err := l.draft(v, s.Station, s.Version, matters[s.Station])
			if err = cmp.Or(err, ctx.Err()); err != nil {
				return err
			}
			if d.letter != nil {
				list = append(list, d)
			}
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return list, nil
}

// draft writes what is due to a station; it has no letter when nothing is.
func (l *Ledger) draft(v *fsm.View, station journal.Station, program string, matters []*matter) (d draft, err error) {
	if d.note, err = sent.Get(v, fmt.Sprint(station)); err != nil {
		return d, err
	}
	was := d.note.Value
	now, err := was.next(v, station, program, l.now().Unix())
	state := posted{l.sum(matters), now.To, d.note.Version}
	if err != nil || l.posted[station] == state || now.waits(was) {
		return d, err
	}
	letter, err := l.Result().letter(registersOf(v), matters)
	if err != nil {
		return d, err
	}
	if now.Pages, err = hashes(letter); err != nil {
		return d, err
	}
	if now.More = letter.More; now.Pages == was.Pages && now.More == was.More && (now.To == was.To || len(matters) == 0) {
		l.posted[station] = state
		return d, nil
	}
	if now.To == was.To && now.At-was.Whole < wholeAfter {
		now.Whole = was.Whole
		for page, hash := range now.Pages {
			if hash == was.Pages[page] {
				delete(letter.Pages, page)
			}
		}
	}
	d.to, d.note.Value = station, now
	d.letter, err = letter.Marshal()
	return d, err
}

// sum changes whenever a letter about the matters might: with them, and with the books that they
// are read from.
func (l *Ledger) sum(matters []*matter) uint64 {
	h := fnv.New64a()
	fmt.Fprint(h, l.Result().Map.Stamp)
	for _, m := range matters {
		if b := l.books[m.there.Station]; b != nil {
			h.Write(b.mark.Hash[:])
		}
		for _, c := range m.cases {
			fmt.Fprint(h, c.number, c.From, c.To, c.Date, c.Reasons)
		}
	}
	return h.Sum64()
}

// next is the note of a whole letter that would go now, without its pages.
func (t told) next(v *fsm.View, station journal.Station, program string, now int64) (told, error) {
	s, _, err1 := v.Station(station)
	box, _, err2 := v.Box(fsm.StationBox(station))
	incarnation, err3 := v.Incarnation()
	next := told{At: now, Whole: now, Read: box.After, Unread: 1, Life: s.Contact + int64(s.Lane[journal.LaneRegister].Seq),
		To: reader{Install: fmt.Sprintf("%x %d %x", incarnation, s.Epoch, s.Install), Program: cmp.Or(program, t.To.Program)}}
	if next.Read == t.Read && next.To == t.To {
		next.Unread += t.Unread
	}
	return next, errors.Join(err1, err2, err3)
}

func (t told) waits(was told) bool {
	return t.Unread > unreadIfSilent && t.Life == was.Life || t.Unread > unreadAtMost && t.At-was.At < week
}

func hashes(l unmatched.Letter) (pages [unmatched.Pages]string, err error) {
	for page, items := range l.Pages {
		if len(items) == 0 {
			continue
		}
		sum := sha256.New()
		if err := json.NewEncoder(sum).Encode(items); err != nil {
			return pages, err
		}
		pages[page] = fmt.Sprintf("%x", sum.Sum(nil)[:8])
	}
	return pages, nil
}
