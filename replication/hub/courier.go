package hub

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"io"
	"time"

	"tramxa/appliance/journal"
	"tramxa/replication/courier"
	"tramxa/replication/fsm"
	"tramxa/replication/link"
)

// Carried says what came of a station's file.
type Carried struct {
	Station journal.Station `json:"station"`
	Batches int             `json:"batches"`           // in the file
	New     int             `json:"new"`               // that the hub did not have yet
	Records journal.Seq     `json:"records"`           // that it has now
	Refused string          `json:"refused,omitempty"` // why the station may not send; "" it may
	// Again: the hub lacks records that it once had. The station's next file has them.
	Again bool `json:"again,omitempty"`
}

// ErrNotForHub: the file is an answer of a hub.
var ErrNotForHub = fmt.Errorf("%w: this file is the province's answer; it belongs to the station", ErrRefused)

// ErrOtherRecords: the file is of another history than the hub's.
var ErrOtherRecords = fmt.Errorf("%w: the records do not fit those that are here; a restored station needs the line once", ErrRefused)

// Courier takes the file that a station wrote for carrying, and writes the answer that goes
// back. The same file again changes nothing. ErrNotLeader: another node takes it.
func (h *Hub) Courier(ctx context.Context, file []byte, answer io.Writer) (Carried, error) {
	head, err := courier.ReadHead(file)
	if err != nil {
		return Carried{}, fmt.Errorf("%w: %w", ErrRefused, err)
	}
	c := Carried{Station: head.Station}
	if head.Way != courier.ToHub {
		return c, ErrNotForHub
	}
	epoch, err := h.epoch(head.Station, head.Epoch)
	if err != nil {
		return c, err
	}
	pieces, err := courier.Read(file, epoch.Secret)
	if err != nil {
		return c, fmt.Errorf("%w: %w", ErrRefused, err)
	}
	hello, batches, err := sorted(pieces, head, epoch.Key)
	if err != nil {
		return c, err
	}
	w, err := h.carriedHello(ctx, hello)
	c.Batches = len(batches)
	for i := 0; err == nil && w.Status == link.StatusWelcome && i < len(batches) && !c.Again; i++ {
		var v link.Verdict
		if v, err = h.takeCarried(ctx, batches[i]); v.Kind == link.VerdictAccepted {
			c.New++
		}
		c.Again = v.Kind == link.VerdictGap
	}
	if err == nil && c.New > 0 {
		w, err = h.carriedHello(ctx, hello)
	}
	if err != nil {
		return c, err
	}
	c.Records = w.Mark(journal.LaneRegister).Seq
	if w.Status != link.StatusWelcome {
		c.Refused = w.Status.String()
	}
	if name, asks := hello.Copy(); asks && w.Mint() != 0 { // a file may be read by another copy
		w.Capabilities = append(w.Capabilities, link.MintWanted(name))
	}
	return c, writeCarried(answer, head, epoch.Secret, w, c.Again)
}

func (h *Hub) epoch(s journal.Station, e journal.Epoch) (row fsm.EpochRow, err error) {
	err = h.fsm.View(func(v *fsm.View) error {
		var known bool
		if row, known, err = v.Epoch(s, e); err == nil && !known {
			err = fmt.Errorf("%w: station %d, epoch %d", ErrUnknownStation, s, e)
		}
		return err
	})
	return row, err
}

// sorted tells the hello of a file from its batches.
func sorted(pieces []courier.Piece, head courier.Head, key ed25519.PublicKey) (hello link.Hello, batches [][]byte, err error) {
	if len(pieces) == 0 || pieces[0].Kind != courier.Hello {
		return hello, nil, fmt.Errorf("%w: the file does not say who wrote it", ErrRefused)
	}
	if hello, err = link.ParseHello(pieces[0].Bytes); err != nil || hello.Station != head.Station || hello.Epoch != head.Epoch {
		return hello, nil, fmt.Errorf("%w: the file does not say who wrote it: %w", ErrRefused, err)
	}
	hello.PeerKey = key // who knows the secret of the epoch has its key
	for _, p := range pieces[1:] {
		if p.Kind == courier.Batch {
			batches = append(batches, p.Bytes)
		}
	}
	return hello, batches, nil
}

// carriedHello is Hello for somebody who cannot come again in a moment.
func (h *Hub) carriedHello(ctx context.Context, hello link.Hello) (link.Welcome, error) {
	for {
		w, err := h.Hello(ctx, hello)
		switch {
		case err != nil:
			return w, err
		case w.Status == link.StatusNotLeader:
			return w, ErrNotLeader
		case w.Status != link.StatusBusy:
			return w, nil
		}
		if err := pause(ctx, w.RetryAfter); err != nil {
			return w, err
		}
	}
}

// takeCarried takes a batch as the line would. What stands in its way stands in the way of
// those after it too.
func (h *Hub) takeCarried(ctx context.Context, b []byte) (link.Verdict, error) {
	for {
		v, err := h.Take(ctx, b)
		switch {
		case err != nil:
			return v, err
		case v.Kind == link.VerdictNotLeader:
			return v, ErrNotLeader
		case v.Kind == link.VerdictBusy, v.Kind == link.VerdictUnknown:
			if err := pause(ctx, v.RetryAfter); err != nil {
				return v, err
			}
			continue
		case v.Kind == link.VerdictAccepted, v.Kind == link.VerdictDuplicate, v.Kind == link.VerdictGap:
			return v, nil
		}
		return v, fmt.Errorf("%w (%s)", ErrOtherRecords, v.Kind)
	}
}

func pause(ctx context.Context, d time.Duration) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(max(d, 100*time.Millisecond)):
		return nil
	}
}

func writeCarried(to io.Writer, head courier.Head, secret journal.Secret, w link.Welcome, again bool) error {
	head.Way = courier.ToStation
	var b bytes.Buffer
	f, err := courier.New(&b, head, secret)
	if err == nil {
		err = f.Put(courier.Welcome, w.Marshal())
		if again {
			err = errors.Join(err, f.Put(courier.Again, nil))
		}
		err = errors.Join(err, f.Close())
	}
	if err != nil {
		return err
	}
	_, err = to.Write(b.Bytes())
	return err
}
