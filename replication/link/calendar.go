package link

import (
	"bytes"
	"compress/flate"
	"context"
	"fmt"
	"hash/crc32"
	"io"
	"net/http"
	"strconv"

	"tramxa/appliance/lib/bounded"
)

// The province's calendar of deadlines and holidays is a JSON document that this package does
// not interpret. A welcome carries its version, as in "cal-1x4k2p", and a station with a
// different version requests it:
//
//	GET /v1/update/calendar?have=VERSION   204, or 200 and the result of PackCalendar
const (
	CalendarPath = UpdatePath + "/calendar"
	// MaxCalendar bounds a calendar in bytes, packed or not.
	MaxCalendar = 64 << 10

	capCalendar = "cal-"
)

// CalendarSource is an optional interface of a Releases that also serves the province's calendar.
type CalendarSource interface {
	// Calendar returns the calendar, or nil if the province has set none.
	Calendar(context.Context, Peer) ([]byte, error)
}

// CalendarVersion returns a checksum that identifies calendar, or "" if calendar is empty.
func CalendarVersion(calendar []byte) string {
	if len(calendar) == 0 {
		return ""
	}
	return strconv.FormatUint(uint64(crc32.ChecksumIEEE(calendar)), 36)
}

// CalendarCapabilities returns the welcome capabilities that announce the version of calendar.
func CalendarCapabilities(calendar []byte) []string {
	if len(calendar) == 0 {
		return nil
	}
	return []string{capCalendar + CalendarVersion(calendar)}
}

// CalendarVersion returns the version of the hub's calendar, or "" if the welcome names none.
func (w Welcome) CalendarVersion() string { return w.value(capCalendar) }

// PackCalendar compresses a calendar with DEFLATE.
func PackCalendar(calendar []byte) []byte {
	var b bytes.Buffer
	w, _ := flate.NewWriter(&b, flate.BestCompression) // the level is valid, and a Buffer does not fail
	_, _ = w.Write(calendar)
	_ = w.Close()
	return b.Bytes()
}

// UnpackCalendar reads what PackCalendar returns.
func UnpackCalendar(r io.Reader) ([]byte, error) {
	return bounded.ReadAll(flate.NewReader(io.LimitReader(r, MaxCalendar)), MaxCalendar, fmt.Errorf("%w: calendar exceeds %d bytes", ErrProtocol, MaxCalendar))
}

func (h *Hub) calendar(w http.ResponseWriter, r *http.Request, p Peer) error {
	c, ok := h.o.Releases.(CalendarSource)
	if !ok {
		return ErrNoPart
	}
	calendar, err := c.Calendar(r.Context(), p)
	if err != nil {
		return err
	}
	if CalendarVersion(calendar) == r.URL.Query().Get("have") {
		w.WriteHeader(http.StatusNoContent)
		return nil
	}
	w.Header().Set("Content-Type", "application/octet-stream")
	_, err = w.Write(PackCalendar(calendar))
	return err
}
