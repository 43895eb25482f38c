package link

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"tramxa/appliance/journal"
	"tramxa/replication/stationfiles"
)

// CapFiles in a hello means that the station stores encrypted copies of its files at the hub. A
// hub that supports this responds with CapFiles, a hyphen and the digest of those files in base
// 36.
const CapFiles = "files"

// Files is implemented by an Intake that stores stations' files. Its methods are called concurrently.
type Files interface {
	// FileDigest returns the digest of a station's files; ok is false if the hub stores none yet.
	FileDigest(journal.Station) (digest uint32, ok bool, err error)
	// FileRequest handles a request. An error closes the link, and the next welcome gives the reason.
	FileRequest(context.Context, Hello, stationfiles.Request) (stationfiles.Reply, error)
}

// FileDigest returns the digest of the station's files at the hub. ok is false if the hub
// stores no files.
func (w Welcome) FileDigest() (digest uint32, ok bool) {
	for _, name := range w.Capabilities {
		if digits, found := strings.CutPrefix(name, CapFiles+"-"); found {
			n, err := strconv.ParseUint(digits, 36, 32)
			return uint32(n), err == nil
		}
	}
	return 0, false
}

// fileCapabilities returns the welcome capabilities that respond to CapFiles in hello.
func (h *Hub) fileCapabilities(hello Hello) []string {
	files, ok := h.o.Intake.(Files)
	if !ok || !slices.Contains(hello.Capabilities, CapFiles) {
		return nil
	}
	digest, ok, err := files.FileDigest(hello.Station)
	if err != nil {
		h.o.Log.Warn("cannot read the digest of a station's files", "station", uint32(hello.Station), "error", err)
	}
	if !ok {
		return nil
	}
	return []string{CapFiles + "-" + strconv.FormatUint(uint64(digest), 36)}
}

// withFiles returns a message handler that answers file requests and passes all other messages to next.
// A read-only link refuses file writes.
func (l *hubLink) withFiles(ctx context.Context, readOnly bool, next func([]byte) error) func([]byte) error {
	files, ok := l.hub.o.Intake.(Files)
	if !ok {
		return next
	}
	return func(b []byte) error {
		m, err := ParseMessage(b)
		if err != nil || m.Type != TypeFileRequest {
			return next(b)
		}
		q, err := stationfiles.ParseRequest(m.Data)
		if err != nil {
			return err
		}
		if readOnly && q.Op == stationfiles.OpPut {
			return fmt.Errorf("%w: the station tried to write a file over a read-only link", ErrProtocol)
		}
		a, err := files.FileRequest(ctx, l.hello, q)
		if err != nil {
			return err
		}
		return l.write(Message{Type: TypeFileReply, Data: a.Marshal()}.Marshal())
	}
}

// FileRequest sends q and returns the hub's reply. It must not be called concurrently with
// Send or Fetch. After an error the outcome is unknown and the link is closed.
func (c *Conn) FileRequest(ctx context.Context, q stationfiles.Request) (a stationfiles.Reply, err error) {
	defer func() {
		if err != nil {
			c.ws.Close()
		}
	}()
	stop := context.AfterFunc(ctx, func() { c.ws.Close() })
	defer stop()
	c.extendDeadline()
	if err := c.write(Message{Type: TypeFileRequest, Data: q.Marshal()}.Marshal()); err != nil {
		return a, cause(ctx, err)
	}
	timeout := time.NewTimer(max(c.dialer.responseTimeout(), processingTimeout))
	defer timeout.Stop()
	select {
	case b := <-c.in:
		m, err := ParseMessage(b)
		if err != nil || m.Type != TypeFileReply {
			return a, fmt.Errorf("%w: unexpected reply to a file request", ErrProtocol)
		}
		return stationfiles.ParseReply(m.Data)
	case <-c.done:
		return a, cause(ctx, c.err)
	case <-timeout.C:
		return a, ErrStalled
	}
}
