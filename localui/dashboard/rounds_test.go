//go:build e2e

package dashboard_test

import (
	"crypto/ed25519"
	"encoding/json"
	"fmt"
	"html"
	"math/rand/v2"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/clock"
	"tramxa/appliance/fieldwork/round"
	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/disclosure"
	"tramxa/appliance/reporting/query"
	"tramxa/appliance/reporting/summary"
	"tramxa/appliance/synthetic"
	"tramxa/localui"
	"tramxa/localui/hubpages"
	"tramxa/localui/printout/document/documenttest"
	"tramxa/replication/docstore"
	"tramxa/replication/downlink"
	"tramxa/replication/health"
	"tramxa/replication/hub"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/provincetest"
	"tramxa/replication/province/staff"
	"tramxa/replication/province/submissions"
)

func plainText(page string) string {
	return strings.Join(strings.Fields(html.UnescapeString(markup.ReplaceAllString(page, " "))), " ")
}

// says checks the text of a page without its markup.
func (o fixture) says(t *testing.T, path string, parts ...string) string {
	t.Helper()
	text := plainText(o.get(t, path))
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("%s: got %s, want %q in it", path, text, part)
		}
	}
	return text
}

// answerSample makes a station open a sample of 20, of whom the first yes say yes and the others but two say no.
func answerSample(w *provincetest.Fixture, station journal.Station, o round.Order, frame uint32, yes int) {
	var ids []population.ID
	must(0, w.Hub.Register(station, func(v *register.View) error {
		return v.PersonSummaries(func(p *population.Person) bool {
			if p.Active() {
				ids = append(ids, p.ID)
			}
			return len(ids) < 20
		})
	}))
	w.Write(station, population.RoundChanged{Round: o.ID, Step: population.RoundOpened, Date: w.Today, Definition: o.Definition, Frame: frame},
		population.RoundChanged{Round: o.ID, Step: population.RoundListed, Date: w.Today, Parts: []population.RollPart{{Subjects: ids}}})
	var answers []population.Entry
	for i, id := range ids[:18] {
		values := []population.RoundValue{{Question: "c1", Value: "1"}}
		if i >= yes {
			values = []population.RoundValue{{Question: "c1", Value: "2"}, {Question: "c2", Value: "chuyện riêng"}}
		}
		answers = append(answers, population.RoundAnswered{Round: o.ID, Person: id, State: round.Answered, Date: w.Today, Values: values})
	}
	w.Write(station, answers...)
}

func TestHubShowsWaitingAnswers(t *testing.T) {
	w := provincetest.New(t, synthetic.ProvinceOptions{Seed: 1, Communes: 1, Persons: 100, Months: 1, Signed: -1, Punctual: true})
	o, d := newFixture(t, w), round.Template(round.OlderNeeds, 2026)
	d.Sample = 20
	must(submissions.PublishRound(t.Context(), w.Hub, staff.AtConsole, *d))
	order := must(downlink.Rounds.Collection.Read(w.Hub, hub.StationDocumentKey)).Value[0]
	answerSample(w, 1, order, 90, 18)
	o.says(t, "/dot/"+order.ID, "1 trong 1 xã")
	var record health.Stored
	record.Data = health.Record{Held: []string{order.ID}}.Marshal()
	must(0, docstore.Write(t.Context(), w.Hub, hub.HealthRecords.Set(hub.StationKey(1), record)))
	o.says(t, "/dot/"+order.ID, "0 trong 1 xã", "Còn câu trả lời chờ ở trạm (1)")
}

func TestHubShowsLastCount(t *testing.T) {
	w := provincetest.New(t, synthetic.ProvinceOptions{Seed: 1, Communes: 1, Persons: 100, Months: 1, Signed: -1, Punctual: true})
	o, d := newFixture(t, w), round.Template(round.OlderNeeds, 2026)
	d.Sample = 20
	must(submissions.PublishRound(t.Context(), w.Hub, staff.AtConsole, *d))
	order := must(downlink.Rounds.Collection.Read(w.Hub, hub.StationDocumentKey)).Value[0]
	answerSample(w, 1, order, 90, 18)
	other := population.RoundAnswered{Round: "khac", State: round.Absent, Date: w.Today}
	must(0, w.Hub.Register(1, func(v *register.View) error {
		other.Person = v.PersonIDs()[0]
		return nil
	}))
	writeMany := func() { // more than a page reads
		for range 10 {
			w.Write(1, slices.Repeat([]population.Entry{other}, 300)...)
		}
	}
	at := "/dot/" + order.ID
	writeMany()
	o.says(t, at, "Đang đếm. Tải lại trang sau ít phút.", "Đang đếm (1)")
	o.get(t, at+"?tep=xlsx") // a download waits for the count
	o.says(t, at, "1 trong 1 xã")
	writeMany()
	o.says(t, at, "Số đếm lúc "+w.Now().In(clock.Country).Format("15:04 02/01/2006"), "Đang đếm (1)", "0 trong 1 xã")
}

func TestRoundOfUnlikeProvinces(t *testing.T) {
	var w *provincetest.Fixture
	sent, provinces := summaries{}, []submissions.Province{{Code: "52", Name: "Gia Lai"}, {Code: "66", Name: "Đắk Lắk"}}
	for i, p := range provinces {
		w = provincetest.New(t, synthetic.ProvinceOptions{Seed: 1, Communes: 1, Persons: 30, Months: 1, Signed: -1, Punctual: true})
		d := round.Template(round.OlderNeeds, 2026)
		d.Title, d.Sample, d.Closes.Day = "Đợt "+p.Code, 50+i, uint8(20+i)
		must(submissions.PublishRound(t.Context(), w.Hub, staff.AtConsole, *d))
		sent[p.Code] = summariesOf(t, w, p.Code)
	}
	archive := submissions.NewArchive(sent, w.Now)
	nation := newTier(t, w, coverage.Nation, "Cục Dân số", func() []submissions.Scope { return archive.Scopes(provinces, nil) })
	nation.says(t, "/dot", "Gia Lai Đắk Lắk tùy tỉnh")
	nation.says(t, "/dot/tinh-nhu-cau-2026", "trở về trước · Hạn chót tùy tỉnh", "Gia Lai: Đợt 52;", "50); hạn chót 20/12/2026", "Đắk Lắk: Đợt 66;", "51); hạn chót 21/12/2026")
}

func TestRoundAtEveryTier(t *testing.T) {
	w := provincetest.New(t, synthetic.ProvinceOptions{Seed: 1, Communes: 3, Persons: 100, Months: 3, Signed: -1, Punctual: true})
	o := newFixture(t, w)
	post := func(path string, form url.Values, status int, parts ...string) {
		t.Helper()
		answered(t, must(o.client.PostForm(o.url+path, form)), status, parts...)
	}
	orders := func() []round.Order {
		return must(downlink.Rounds.Collection.Read(w.Hub, hub.StationDocumentKey)).Value
	}
	form := url.Values{"ma": {"the"}, "ten": {"Thẻ <bảo hiểm>"}, "ai": {"subject=persons"}, "co-mau": {"20"}, "cau": {"Có thẻ không?", "Vì sao?"},
		"loai": {"select_one", "text"}, "dap-an": {"Có\nKhông"}, "neu": {"", "1"}, "la": {"", "Không"}}
	post("/dot/moi", form, http.StatusOK, "Đã giao", "Chưa nơi nào gửi số liệu")
	answerSample(w, 1, orders()[0], 90, 18)
	answerSample(w, 2, orders()[0], 270, 6)

	// All of 90 and a third of 270 are half of 360.
	const at, states, answers = "/dot/tinh-the", "40 4 36 0 0 0 90,0%", "36 24 (50,0%;"
	first, second, third := w.Places[0].Title(), w.Places[1].Title(), w.Places[2].Title()
	byCommune := []string{"2 trong 3 xã", states, answers, second + " 18 6 (33,3%;", third + " ? ? ?", "Không tham gia được (1) " + third}
	o.says(t, at+"?theo=noi", byCommune...)
	o.says(t, at+"?theo=gioi", answers, "Nữ")
	o.says(t, at+"?theo=tuoi", answers, "18-59")
	documenttest.Holds(t, documenttest.Text(t, o.get(t, at+"?tep=docx")), "Thẻ <bảo hiểm>", "24 (50,0%;", third+" | ?")
	for file, want := range map[string]string{"xlsx": " 18 Có 6 33.3", "cong-bo": " 20 Có ẩn " + second + " 20 Không 10 "} {
		if got := plainText(workbook(t, o.get(t, at+"?tep="+file))); !strings.Contains(got, second+want) {
			t.Errorf("%s: got %s, want %q in it", file, got, second+want)
		}
	}
	// In a small group, whether anybody was asked "Vì sao?" reveals the first answer.
	small := hubpages.RoundView{Round: &submissions.Round{Definition: must(round.Decode(orders()[0].Definition)),
		Result: &round.Result{Total: round.Tally{States: round.States{round.Answered: 1}}}}, Words: localui.Localizer{Locale: must(localui.LoadLocales())["vi"], Lang: "vi"}}
	if got := small.Workbook(disclosure.Public)[2].Rows[0][1]; got.Text != "ẩn" {
		t.Errorf("got %+v for a question that the only respondent skipped, want it hidden", got)
	}
	if dir := os.Getenv("TRAMXA_SHOTS"); dir != "" {
		tab := o.openTab(t)
		for name, path := range map[string]string{"hub-rounds": "/dot", "hub-round-new": "/dot/moi", "hub-round": at} {
			tab.Go(o.url + path)
			tab.Screenshot(filepath.Join(dir, name+".png"))
		}
	}

	sent, d := summaries{"52": summariesOf(t, w, "52"), "66": summariesOf(t, w, "66")}, submissions.District{Name: "Ia Grai"}
	for i, p := range w.Places {
		sender := summary.Sender{Rounds: func(v *register.View) ([]byte, error) {
			return (&round.Rolls{Ask: query.SubjectIDs}).Summarize(t.Context(), v, []int{7, 7, 6}[i], w.Today)
		}}
		must(0, w.Hub.Register(journal.Station(p.Station), func(v *register.View) error {
			list, err := sender.Changed(v, journal.Hash{}, w.Now(), ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)), nil)
			sent[""] = append(sent[""], list...)
			return err
		}))
		d.Stations = append(d.Stations, submissions.DistrictStation{Station: journal.Station(p.Station), Commune: borders.Unit{Code: p.Code(), Kind: p.Kind, Name: p.Name}})
	}
	for _, s := range append(sent["52"], sent[""]...) {
		if got := string(must(json.Marshal(round.UnpackReports(must(s.Decode()).Rounds)))); strings.Contains(got, "chuyện riêng") {
			t.Errorf("got the summary %s, want no answer in words", got)
		}
	}
	archive := submissions.NewArchive(sent, w.Now)
	district := newTier(t, w, coverage.District, "Khu vực", func() []submissions.Scope {
		return []submissions.Scope{{Level: coverage.District, Source: archive.District(d)}}
	})
	district.says(t, at+"?theo=noi", byCommune...)
	answered(t, must(district.client.Get(district.url+"/dot/moi")), http.StatusNotFound)
	provinces := []submissions.Province{{Code: "01", Name: "Hà Nội", Communes: 126}, {Code: "52", Name: "Gia Lai"}, {Code: "66", Name: "Đắk Lắk"}}
	nation := newTier(t, w, coverage.Nation, "Cục Dân số", func() []submissions.Scope { return archive.Scopes(provinces, nil) })
	nation.says(t, "/dot", "Thẻ <bảo hiểm> Gia Lai Đắk Lắk")
	nation.says(t, at+"?theo=noi", "Theo tỉnh", "4 trong 132 xã", "72 48 (50,0%;", "Gia Lai * "+states, "Hà Nội ? ? ?")
	nation.get(t, at+"?don-vi=52", "2 trong 3 xã", `?theo=gioi&don-vi=52"`)

	// New borders move rows, and leave the total.
	must(borders.Apply(t.Context(), w.Hub, staff.AtConsole, borders.Request{Kind: borders.Split, Day: "2026-07-01", From: []string{"99001"}, To: "99060 Xã Mới", List: "1-1"}))
	r, sum := must(submissions.ReadRound(t.Context(), submissions.FromHub(w.Hub), staff.AtConsole, "tinh-the")), new(round.Tally)
	for _, p := range r.Parts {
		sum.Add(p.Tally)
	}
	if moved := r.Parts[3].Tally.States.Total(); moved == 0 || sum.States != (round.States{4, 36}) || sum.Questions["c1"].X != 360 {
		t.Errorf("got %d in the new commune and the sum %v of %v, want some, and 4 open and 36 answered of 360", moved, sum.States, sum.Questions["c1"].X)
	}
	must(borders.Apply(t.Context(), w.Hub, staff.AtConsole, borders.Request{Kind: borders.Merge, Day: "2026-07-02", From: []string{"99003"}, To: "99002"}))
	o.says(t, at, states, second+" * 20 2 18", "Không tham gia được (1) "+second)

	// A replaced station counts until its successor has the round.
	must(0, docstore.Write(t.Context(), w.Hub, hub.Successions.Set(hub.SuccessionsKey, []hub.Succession{{Old: 2, New: 3, From: w.Last + 1}})))
	o.says(t, at, answers, "Trạm đã đóng (1) "+second)
	answerSample(w, 3, orders()[0], 270, 0)
	o.says(t, at, "3 trong 3 xã", states, "36 18 (25,0%;")

	// A hub that has lost the order, as after a restore, finds the round in the registers.
	const history docstore.Collection[round.Order] = "round-order"
	must(0, docstore.Write(t.Context(), w.Hub, history.Remove(must(history.Read(w.Hub, "tinh-the"))), downlink.Rounds.Collection.Set(hub.StationDocumentKey, nil)))
	post(at, nil, http.StatusOK, "Đã kết thúc")
	if got := orders(); len(got) != 1 || got[0].Ended != w.Today || got[0].Definition != nil {
		t.Errorf("got the orders %v, want one that ended today, without its definition", got)
	}

	// Each of these rounds takes 18 kB of the 64.
	random := rand.New(rand.NewPCG(1, 2))
	for i := range 4 {
		var choices string
		for range 200 {
			choices += fmt.Sprintf("%x\n", [7]uint64{random.Uint64(), random.Uint64(), random.Uint64(), random.Uint64(), random.Uint64(), random.Uint64(), random.Uint64()})
		}
		form["ma"], form["dap-an"], form["la"] = []string{fmt.Sprint("lon", i)}, []string{choices}, []string{"", "1"}
		if i < 3 {
			post("/dot/moi", form, http.StatusOK, "Đã giao")
		} else {
			post("/dot/moi", form, http.StatusUnprocessableEntity, "Không đủ chỗ")
		}
	}

	for _, role := range []string{"analyst", "auditor", "agency"} {
		post("/nguoi-dung", url.Values{"login": {role}, "name": {"Võ Thị Hoa"}, "role": {role}, "password": {password}}, http.StatusOK)
	}
	for role, sees := range map[string]bool{"analyst": true, "auditor": false} {
		o.logIn(t, role)
		for _, got := range []string{o.says(t, at, states), documenttest.Text(t, o.get(t, at+"?tep=docx"))} {
			if strings.Contains(got, "25,0%") != sees {
				t.Errorf("%s: got %s, want answers: %t", role, got, sees)
			}
		}
		if got := strings.Contains(workbook(t, o.get(t, at+"?tep=xlsx")), "Có thẻ"); got != sees {
			t.Errorf("%s: got answers in the spreadsheet: %t, want %t", role, got, sees)
		}
		post("/dot/moi", form, http.StatusForbidden)
		post(at, nil, http.StatusForbidden)
		post(at+"/sua", form, http.StatusForbidden)
	}
	w.SetDay(w.Today.AddDays(10))
	o.says(t, at, "0 trong 3 xã", states, "Lâu không liên lạc (3) "+first)
	o.logIn(t, "agency")
	answered(t, must(o.client.Get(o.url+at)), http.StatusForbidden)
}

func TestOverstatedShareHasAWarning(t *testing.T) {
	total := round.Tally{States: round.States{round.Answered: 13}, Questions: map[string]*round.Figures{"uu_tien": {N: 5, X: 5, Overstated: true}}}
	view := hubpages.RoundView{
		Round: &submissions.Round{Definition: round.Template(round.HealthCheck, 2026), Result: &round.Result{Total: total}},
		Words: localui.Localizer{Locale: must(localui.LoadLocales())["vi"], Lang: "vi"},
	}
	tables, sheets := view.Tables(hubpages.ByPlace), view.Workbook(disclosure.None)
	for _, got := range []string{tables[len(tables)-1].Title, sheets[len(sheets)-1].Title} {
		if want := "Nhóm ưu tiên (tỷ lệ có thể cao hơn thực tế: chưa tính hết số không chọn gì)"; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
