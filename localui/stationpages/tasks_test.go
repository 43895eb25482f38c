package stationpages_test

import (
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population"
	"tramxa/appliance/recovery/replay"
	"tramxa/localui/stationpages"
	"tramxa/localui/stationpages/pagetest"
	"tramxa/replication/stationstatus"
)

var stepItem = regexp.MustCompile(`<li class="([a-z ]+)" id="buoc-([a-z]+)">`)

// hasSteps checks the home page's steps, given as "name=class". The page has one main button at most.
func hasSteps(b *pagetest.Browser, want ...string) pagetest.Response {
	b.Station.T.Helper()
	page := b.Get("/").Is(http.StatusOK)
	got := make(map[string]string)
	for _, m := range stepItem.FindAllStringSubmatch(page.Body, -1) {
		got[m[2]] = m[1]
	}
	for _, step := range want {
		if name, class, _ := strings.Cut(step, "="); got[name] != class {
			b.Station.T.Errorf("step %s is %q, want %q", name, got[name], class)
		}
	}
	if n := strings.Count(page.Body, "main-act"); n > 1 {
		b.Station.T.Errorf("the page has %d main buttons", n)
	}
	return page
}

func TestStepsToGoLive(t *testing.T) {
	w := pagetest.New(t, pagetest.WithLists, pagetest.WithSlips).WithUsers()
	b := w.Login("nam")
	hasSteps(b, "import=open next", "health=open", "duplicates=open", "visitors=open", "sheets=open", "slips=")
	ids := w.AddFamily()
	hasSteps(b, "import=done", "health=open next", "opening=done", "collaborators=open", "slips=open").MustContain("Ngày mở sổ: 01/01/2027")

	b.Post("/viec", url.Values{"buoc": {"import"}}).Is(http.StatusBadRequest)
	w.Login("kiem").Post("/viec", url.Values{"buoc": {"health"}}).Is(http.StatusForbidden)
	b.Post("/viec", url.Values{"buoc": {"health"}}).Is(http.StatusOK)
	hasSteps(b, "health=skipped", "collaborators=open next")
	w.RecordConfirmed(population.ContraceptionStarted{Person: ids[2], Method: 1, How: 3, Date: pagetest.Day(2027, 1, 1)})
	hasSteps(b, "health=done")

	w.MustRecord(2, population.CollaboratorDefined{Number: population.FirstCollaborator, Name: "Lê Thị Mai", Date: pagetest.Day(2027, 1, 1)})
	w.MustRecord(2, population.AreasAssigned{Collaborator: population.FirstCollaborator, Areas: []population.ID{w.AreaID(1)}, Date: pagetest.Day(2027, 1, 1)})
	hasSteps(b, "collaborators=done", "sheets=open next")
	b.Post("/viec", url.Values{"buoc": {"sheets"}}).Is(http.StatusOK)
	hasSteps(b, "sheets=done", "slips=open next")

	b.SignReport("2027-01").Is(http.StatusOK)
	hasSteps(b, "import=", "sheets=", "slips=open next")
}

func TestTotalsAreAStepOfABookOpenedMidYear(t *testing.T) {
	w, _ := pagetest.NewOpenedOn(t, pagetest.Day(2027, 2, 1))
	page := hasSteps(w.Login("nam"), "households=done", "opening=open next").MustContain(`class="btn main-act" href="/so-lieu-truoc"`)
	if _, todo, _ := strings.Cut(page.Body, "Việc cần làm"); strings.Contains(todo, "/so-lieu-truoc") {
		t.Error("the step is repeated among the other tasks")
	}
}

func TestStepsOfAMonth(t *testing.T) {
	var acked atomic.Uint64
	w := pagetest.New(t, pagetest.WithSlips, func(w *pagetest.Station, o *stationpages.Options) {
		o.Status = func() stationstatus.Status { st := w.Status(); st.Acked = acked.Load(); return st }
	}).WithUsers()
	w.AddFamily()
	b := w.Login("nam")
	b.SignReport("2027-01").Is(http.StatusOK)
	hasSteps(b, "slips=open next", "checks=open", "sign=open", "send=open").MustContain("Tháng 02/2027 chưa chốt", "01-DSX tháng 01/2027 chưa tới tỉnh")
	b.Post(w.SlipURL(), pagetest.SlipRow("3", "a", "ho", "12", "nguoi", "3", "date", "6")).Is(http.StatusOK)
	hasSteps(b, "slips=open next").MustContain("phiếu của 0 trong 1 địa bàn")
	b.ApproveSlip(w.SlipURL())
	hasSteps(b, "slips=done", "sign=open next").MustContain(`class="btn main-act" href="/thang/khoa?ky=2027-02"`)
	b.SignReport("2027-02").Is(http.StatusOK)
	hasSteps(b, "slips=done", "checks=done", "sign=done", "send=open next")
	acked.Store(w.LastSeq())
	hasSteps(b, "slips=open next", "sign=open").MustContain("Tỉnh đã nhận 01-DSX tháng 02/2027", "Ký được từ ngày 01/04/2027",
		`<a href="/thang?ky=2027-02">Tháng 02/2027, đã ký`, "<b>2</b> <span>người", "<b>1</b> <span>hộ", "<b>0</b> <span>sinh", "<b>1</b> <span>chết")
	w.ClockOffset.Store(int64(20 * 24 * time.Hour))
	hasSteps(b, "slips=open next").MustContain("Tháng 03/2027 chưa chốt")

	b.SignReport("2027-03").Is(http.StatusOK)
	b.SignReport("2027-Q1").Is(http.StatusOK)
	acked.Store(w.LastSeq())
	_, main, _ := strings.Cut(b.Get("/").MustContain("Tỉnh đã nhận 01-DSX tháng 03/2027, Quý 1/2027").Body, "<main")
	if got := strings.Count(main, "Tỉnh đã nhận"); got != 1 {
		t.Errorf("got %d receipts, want 1", got)
	}
}

func TestSlipDoesNotFinishTheHealthStep(t *testing.T) {
	w := pagetest.New(t, pagetest.WithLists, pagetest.WithSlips).WithUsers()
	w.OpenHousehold(1, pagetest.Resident("Lê Văn An", population.RelHead, population.Male, 1990), pagetest.Resident("Võ Thị Lan", population.RelSpouse, population.Female, 1992))
	w.AddFamily()
	b, at := w.Login("nam"), w.SlipURL()
	b.Post(at, pagetest.SlipRow("7", "a", "ho", "1", "nguoi", "2", "method", "1", "date", "6", "du", "1")).Is(http.StatusOK)
	b.ApproveSlip(at).MustContain("Đã duyệt")
	hasSteps(b, "health=open next")
}

func TestIncompleteBookWarnsBeforeSigning(t *testing.T) {
	var sync atomic.Pointer[stationstatus.Status]
	sync.Store(new(stationstatus.Status))
	w := pagetest.New(t, func(w *pagetest.Station, o *stationpages.Options) {
		o.Leftovers = new(replay.Replayer)
		o.Status = func() stationstatus.Status {
			st, s := w.Status(), sync.Load()
			st.Line, st.Stopped, st.Left, st.Rebuilt, st.District = s.Line, s.Stopped, s.Left, s.Rebuilt, s.District
			st.Unconfirmed = s.Unconfirmed
			return st
		}
	}).WithUsers()
	wife := w.AddFamily()[2]
	w.RecordConfirmed(population.ContraceptionStarted{Person: wife, Method: 1, How: 3, Date: pagetest.Day(2027, 1, 1)})
	b := w.Login("nam")
	const signing, behind, refused = "/thang/khoa?ky=2027-01", `"/trang-thai">⚠ Sổ thiếu bản ghi`, `"/trang-thai">⚠ Sổ có thể còn thiếu`
	stopped := func(why string) stationstatus.Status {
		return stationstatus.Status{Line: stationstatus.LineStopped, Stopped: why}
	}
	for _, st := range []stationstatus.Status{{Line: stationstatus.LineWaiting}, stopped(stationstatus.StoppedForgotten)} {
		sync.Store(&st)
		b.Get(signing).MustContain("Không có gì vướng")
	}
	for _, c := range []struct {
		status stationstatus.Status
		want   string
	}{
		{stopped(stationstatus.StoppedBehind), behind},
		{stationstatus.Status{District: stationstatus.District{Behind: true}}, behind},
		{stopped(stationstatus.StoppedCopy), refused},
		{stationstatus.Status{Rebuilt: i18n.Text{Vi: "Máy này vừa dựng lại."}}, refused},
		{stopped(stationstatus.StoppedReplaced), `"/trang-thai">⚠ Tỉnh đã thay máy này`},
		{stopped(stationstatus.StoppedClosed), `"/trang-thai">⚠ Tỉnh không nhận dữ liệu`},
		{stationstatus.Status{Left: 2}, `"/ghi-lai">⚠ 2 việc chưa vào sổ`},
	} {
		sync.Store(&c.status)
		b.Get(signing).MustContain(c.want)
		link, text, _ := strings.Cut(c.want, "⚠ ")
		hasSteps(b, "checks=open").MustContain("</b> "+text, ". <a href="+link)
	}
	sync.Store(&stationstatus.Status{Line: stationstatus.LineWaiting, Unconfirmed: true})
	b.Get(signing).MustContain(`"/trang-thai">⚠ Sổ vừa lấy lại, tỉnh có thể còn giữ thêm`)
	b.SignReport("2027-01").Is(http.StatusOK)
	b.Get("/thang?ky=2027-01").MustContain("✓ đã ký")
}
