package commands

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"tramxa/appliance/access"
	"tramxa/appliance/clock"
	"tramxa/appliance/journal"
	"tramxa/appliance/lib/hint"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui/stationpages/bookpages"
	"tramxa/service/node/process/cliout"
	"tramxa/service/node/process/control"
	"tramxa/service/node/process/op"
)

// handlePrintA0 serves the A0 register sheets as a PDF. The PDF is buffered, so that a failure
// cannot yield a partial register that looks complete.
func (h Book) handlePrintA0(w http.ResponseWriter, r *http.Request) error {
	began, report := time.Now(), control.Reporter(w)
	var out bytes.Buffer
	var o bookpages.A0Options
	var write bookpages.A0Printer
	var sheets int
	var code string
	st := h.Actions()
	headCode := st.HeadCode
	st.HeadCode = func(seq uint64) (_ string, err error) {
		code, err = headCode(seq)
		return code, err
	}
	err := h.View(r.Context(), func(v *register.View) (err error) {
		o, err = a0Options(v, r.URL.Query())
		return err
	})
	if err == nil {
		write, err = bookpages.PrintA0(r.Context(), st, access.Console, o, access.PurposeWork)
	}
	if err == nil {
		sheets, err = write(r.Context(), &out, func(done, total int) { report(A0Line{Done: done, Total: total}, false) })
	}
	if errors.Is(err, bookpages.ErrNoSheets) {
		err = cliout.Refusedf("no household matches the selection")
	}
	if err != nil {
		report(A0Line{Problem: control.ProblemJSON(err)}, true)
		return nil
	}
	report(A0Line{Sheets: sheets, Bytes: int64(out.Len()), Code: code, Seconds: time.Since(began).Seconds(), RSS: cliout.PeakRSS() >> 20}, true)
	_, _ = out.WriteTo(w)
	return nil
}

func a0Options(v *register.View, q url.Values) (o bookpages.A0Options, err error) {
	o.Scope.Hamlet, o.NoHealth = q.Get("hamlet"), q.Get("no-health") == "true"
	if s := q.Get("area"); s != "" {
		if o.Scope.Area, err = areaNamed(v, s); err != nil {
			return o, err
		}
	}
	if s := q.Get("collaborator"); s != "" {
		n, err := strconv.ParseUint(s, 10, 32)
		if err != nil || n == 0 {
			return o, cliout.Usagef("--collaborator must be a user number")
		}
		o.Scope.Collaborator = uint32(n)
	}
	if s := q.Get("household"); s != "" {
		if o.Household, err = householdNamed(v, s); err != nil {
			return o, err
		}
	}
	if s := q.Get("since"); s != "" {
		if o.Since, err = population.ParseDate(s); err != nil {
			return o, cliout.Usagef("--changed-since must be a date such as 2026-03-31")
		}
	}
	blank, err := strconv.ParseUint(q.Get("blank"), 10, 16)
	o.Blank = int(blank)
	return o, err
}

func areaNamed(v *register.View, s string) (population.ID, error) {
	id, err := population.ParseID(s)
	if n, nerr := strconv.ParseUint(s, 10, 32); nerr == nil {
		id, err = v.AreaByNumber(uint32(n)), nil
	}
	if err != nil || v.Area(id) == nil {
		return 0, cliout.Refusedf("no area is called %s", s)
	}
	return id, nil
}

// householdNamed finds a household by id, or by area and number as in 3-100.
func householdNamed(v *register.View, s string) (population.ID, error) {
	id, err := population.ParseID(s)
	if err != nil {
		area, number, _ := strings.Cut(s, "-")
		if n, err := population.ParseHouseholdNumber(number); err == nil && !n.IsZero() {
			if a, err := areaNamed(v, area); err == nil {
				ids := v.HouseholdsNamed(v.Area(a).Number, n)
				if len(ids) > 1 {
					return 0, cliout.Refusedf("several households are or were called %s; give one of the ids %v", s, ids)
				}
				if len(ids) == 1 {
					id = ids[0]
				}
			}
		}
	}
	if id == 0 || v.Household(id) == nil {
		return 0, cliout.Refusedf("no household is called %s", s)
	}
	return id, nil
}

// CheckSheet is 'station print check'.
var CheckSheet = op.Op{Use: "check CODE", Short: "Verify by the code in its footer that a sheet is from this register", Example: "3-1A2B3C4D --dir station",
	Route: "GET /v1/print/check", JSONFails: true, Action: op.Do(Book.checkSheet, showSheet)}

type sheetRequest struct {
	Code string `name:"code" arg:""`
}

func showSheet(w io.Writer, a HeadCodeResponse) error {
	if !a.Known {
		return hint.Wrap(cliout.Refusedf("this book never stood as %s says", op.Request[sheetRequest](w).Code),
			"check the code; otherwise the sheet is from another station, or from records that a restored backup lacked")
	}
	_, err := fmt.Fprintf(w, "the sheet is of this book: record %d, written %s; %d records came since\n", a.Record, cliout.ShortTime(a.At), a.Since)
	return err
}

func (h Book) checkSheet(ctx context.Context, q sheetRequest) (HeadCodeResponse, error) {
	j := h.Store().Journal(journal.LaneRegister)
	seq, known, err := j.CheckHeadCode(q.Code)
	if errors.Is(err, journal.ErrHeadCode) {
		err = cliout.Usagef("%v", err)
	}
	if err != nil {
		return HeadCodeResponse{}, err
	}
	a := HeadCodeResponse{Known: known, Record: uint64(seq)}
	if known {
		head, _ := j.Head()
		a.Since = uint64(head - seq)
		err = h.View(ctx, func(v *register.View) error {
			if m, ok := v.Meta(uint64(seq)); ok {
				a.At = clock.RecordTime(m.Envelope.At, m.Envelope.Offset)
			}
			return v.Err()
		})
	}
	return a, err
}

// A0Line is a JSON line in the response to 'print a0'. Progress lines are followed by a line
// with the document's length, and then by the document.
type A0Line struct {
	Done    int             `json:"done,omitempty"`
	Total   int             `json:"total,omitempty"`
	Sheets  int             `json:"sheets,omitempty"`
	Bytes   int64           `json:"bytes,omitempty"`
	Code    string          `json:"code,omitempty"` // the head code in the footer
	Seconds float64         `json:"seconds,omitempty"`
	RSS     int64           `json:"rss_mb,omitempty"` // peak memory use
	Problem json.RawMessage `json:"problem,omitempty"`
}

// HeadCodeResponse reports whether the code in a printout's footer matches the journal, and at which record.
type HeadCodeResponse struct {
	Known  bool      `json:"known"`
	Record uint64    `json:"record"`
	At     time.Time `json:"written,omitzero"` // when that record was written
	Since  uint64    `json:"since"`            // records written after it
}
