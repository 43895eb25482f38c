package localui_test

import (
	"net/http"
	"net/url"
	"sync/atomic"
	"testing"
	"time"

	"tramxa/appliance/lib/i18n"
	"tramxa/localui/stationpages"
)

// TestThePagesSayWhatTheLineDoes: when what waits will leave, how long sending takes, and
// what the line costs, which people change there.
func TestThePagesSayWhatTheLineDoes(t *testing.T) {
	var line atomic.Pointer[stationpages.Status] // the pages also ask in the background
	var metered, fixed atomic.Bool
	line.Store(new(stationpages.Status))
	w := newWorld(t, func(w *world, o *stationpages.Options) {
		o.SyncNow = func() {}
		o.Status = func() stationpages.Status {
			now, st := w.status(), line.Load()
			now.Head, now.Acked, now.AckedAt = 1045, 500, now.Now
			now.Line, now.Takes, now.Leaves, now.Metered = st.Line, st.Takes, st.Leaves, metered.Load()
			return now
		}
		o.SetMetered = func(on bool) error {
			if fixed.Load() {
				return i18n.NewError("Hãy hỏi kỹ thuật viên.", "")
			}
			metered.Store(on)
			return nil
		}
	}).withUsers()
	b := w.as("nam")
	for want, x := range map[string]stationpages.Status{
		"gửi trong lần nối tới":            {Line: stationpages.LineIdle},
		"tự gửi trong vòng một phút":       {Line: stationpages.LineIdle, Leaves: w.now.Add(40 * time.Second)},
		"gộp lại, tự gửi lúc":              {Line: stationpages.LineIdle, Leaves: w.now.Add(3 * time.Hour)},
		"đang gửi, còn khoảng 30 giây":     {Line: stationpages.LineSending, Takes: 25 * time.Second},
		"đang gửi, còn khoảng 4 phút":      {Line: stationpages.LineSending, Takes: 4 * time.Minute},
		"ngoại tuyến, sẽ tự thử lại":       {Line: stationpages.LineWaiting},
		`data-now="ask">Gửi ngay</button>`: {Line: stationpages.LineIdle},
	} {
		line.Store(&x)
		b.get("/trang-thai").is(http.StatusOK).has(want, `data-now="waiting">545<`)
	}
	b.post("/trang-thai/duong-truyen", url.Values{"metered": {"1"}}).is(http.StatusOK).has(`name="metered" value="1" checked`)
	b.post("/trang-thai/duong-truyen", nil).is(http.StatusOK)
	if metered.Load() {
		t.Error("the line still costs")
	}
	fixed.Store(true)
	b.post("/trang-thai/duong-truyen", url.Values{"metered": {"1"}}).is(http.StatusUnprocessableEntity).has("Hãy hỏi kỹ thuật viên.")
	w.as("kiem").post("/trang-thai/duong-truyen", nil).is(http.StatusForbidden)
}
