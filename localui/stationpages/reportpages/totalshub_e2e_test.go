//go:build e2e

package reportpages_test

import (
	"cmp"
	"fmt"
	"html"
	"maps"
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/localui/stationpages/pagetest"
	"tramxa/replication/province/paperentry"
	"tramxa/replication/province/provincetest"
	"tramxa/replication/province/staff"
)

// An outcome is what a user is offered for the last of some files.
type outcome struct {
	values    string // births, boys and girls, with "?" for unknown; "" if the report is not taken
	questions string // the keys of questionWords, sorted
}

// questionWords has words of each question about a file.
var questionWords = map[string]string{
	"unfilled":    "có vẻ chưa điền",
	"by-code":     "được lấy theo số thứ tự",
	"other-form":  "Tệp giống biểu",
	"foreign-row": "có dùng đúng mẫu không",
	"repeated":    "của tệp: “",
	"missing":     "báo cáo còn thiếu",
	"negative":    "nhỏ hơn tổng các kỳ trước",
	"excess":      ", lớn hơn ",
	"running":     "Có đúng là số lũy kế không",
	"layout":      "Cột nào là số của toàn xã",
}

func questionsIn(text string) string {
	var found []string
	for _, name := range slices.Sorted(maps.Keys(questionWords)) {
		if strings.Contains(text, questionWords[name]) {
			found = append(found, name)
		}
	}
	return strings.Join(found, " ")
}

func TestStationAndHubReadAlike(t *testing.T) {
	const table = "\nChỉ tiêu;Số lượng\n"
	const numbered = "\nSTT;Chỉ tiêu;Số lượng\n1;Số trẻ sinh;20\n"
	january := monthlyForm("Tháng 1/2026", 20, 11, 9, 40)
	untilFebruary := func(births, boys, girls int) string {
		return monthlyForm("Từ tháng 1 đến tháng 2 năm 2026", births, boys, girls, 41)
	}
	tests := []struct {
		name, period string
		files        []string
		want         outcome
		wantAtHub    *outcome // only where one of formtotals.Options differs
	}{
		{name: "official form", period: "2026-01", files: []string{january}, want: outcome{"20 11 9", ""}},
		{name: "dash", period: "2026-01", files: []string{monthlyForm("Tháng 1/2026", 2, 2, "-", 5)}, want: outcome{"2 2 0", ""}},
		{name: "dash beside a zero", period: "2026-01", files: []string{monthlyForm("Tháng 1/2026", 2, 2, "-", 0)}, want: outcome{"2 2 ?", ""}},
		{name: "unfilled", period: "2026-01", files: []string{monthlyForm("Tháng 1/2026", 0, "", "", "")}, want: outcome{"", "unfilled"}},
		{name: "unknown layout", period: "2026-01", files: []string{"Tháng 1/2026\naa;bb;cc\nSố trẻ sinh;4;9\n"}, want: outcome{"", "layout"}},
		{name: "row by its code", period: "2026-01", files: []string{"Tháng 1/2026" + numbered + "2;Sảy thai;3\n"}, want: outcome{"20 ? ?", "by-code"}},
		{
			name: "quarterly numbering in a month", period: "2026-01",
			files: []string{"Tháng 1/2026\nSTT;Chỉ tiêu;Số lượng\n4;Số trẻ sinh;20\n5;Số người chết;3\n"},
			want:  outcome{"20 ? ?", "other-form"},
		},
		{
			name: "the same beside last month", period: "2026-02",
			files: []string{"Tháng 2/2026\nSTT;Chỉ tiêu;Tháng trước;Số lượng\n4;Số trẻ sinh;18;20\n5;Số người chết;2;3\n"},
			want:  outcome{"20 ? ?", "other-form"},
		},
		{name: "running total", period: "2026-02", files: []string{january, untilFebruary(42, 23, 19)}, want: outcome{"22 12 10", ""}},
		{name: "running total alone", period: "2026-02", files: []string{untilFebruary(42, 23, 19)}, want: outcome{"", "missing"}},
		{name: "running total that shrinks", period: "2026-02", files: []string{january, untilFebruary(30, 10, 19)}, want: outcome{"10 ? 10", "negative"}},
		{
			name: "running total with too many boys", period: "2026-02",
			files: []string{monthlyForm("Tháng 1/2026", 20, 5, 9, 40), untilFebruary(24, 11, 9)},
			want:  outcome{"4 6 0", "excess"},
		},
		{
			name: "perhaps no running total", period: "2026-02",
			files: []string{"Số lũy kế năm 2026\nChỉ tiêu;Tháng 1;Tháng 2\nSố trẻ sinh;2;3\n"},
			want:  outcome{"1 ? ?", "running"},
		},
		{
			name: "RefuseRepeatedRow", period: "2026-01",
			files: []string{"Tháng 1/2026" + table + "Số trẻ sinh;9\nSố trẻ sinh;12\n"},
			want:  outcome{"9 ? ?", "repeated"}, wantAtHub: &outcome{"", "repeated"},
		},
		{
			name: "AskAboutForeignRow", period: "2026-01",
			files: []string{"Tháng 1/2026" + table + "Số trẻ sinh;9\nSố người chết;3\n"},
			want:  outcome{"9 ? ?", ""}, wantAtHub: &outcome{"9 ? ?", "foreign-row"},
		},
	}

	// Both sides only preview, so the cases share them.
	clerk := totalsClerk(t)
	province := provincetest.Empty(t, 1, population.MonthPeriod(2026, 1))
	province.SetDay(population.Date{Year: 2026, Month: 8, Day: 1})
	for _, tt := range tests {
		if got := previewAtStation(clerk, tt.period, tt.files); got != tt.want {
			t.Errorf("%s, at the station: got %q, want %q", tt.name, got, tt.want)
		}

		want := *cmp.Or(tt.wantAtHub, &tt.want)
		if got := previewAtHub(t, paperentry.AtHub(province.Hub), tt.files); got != want {
			t.Errorf("%s, at the hub: got %q, want %q", tt.name, got, want)
		}
	}
}

func previewAtStation(b *pagetest.Browser, period string, files []string) outcome {
	page := uploadForms(b, files...)
	cells := make(map[string]string)
	for _, m := range submittedInputs.FindAllStringSubmatch(page.Body, -1) {
		cells[m[2]] = m[3]
	}

	got := outcome{questions: questionsIn(html.UnescapeString(page.Body))}
	if births := "so." + period + ".4"; cells[births] != "" {
		got.values = fmt.Sprint(cells[births], " ", cmp.Or(cells[births+".1"], "?"), " ", cmp.Or(cells[births+".2"], "?"))
	}
	return got
}

func previewAtHub(t *testing.T, office paperentry.Office, files []string) outcome {
	t.Helper()
	u := paperentry.Upload{Preview: true, Ask: true, Backlog: true}
	u.Answer = func(string) paperentry.Answer { return paperentry.Answer{Commune: "99001"} }
	for i, text := range files {
		u.Files = append(u.Files, paperentry.File{Name: fmt.Sprintf("%c.csv", 'a'+i), Data: []byte(text)})
	}
	results, err := paperentry.Import(t.Context(), office, staff.AtConsole, u)
	if err != nil {
		t.Fatal(err)
	}
	last := results[len(results)-1]

	var texts []string
	for _, finding := range slices.Concat(last.Faults, last.Questions) {
		texts = append(texts, finding.Vi)
	}
	got := outcome{questions: questionsIn(strings.Join(texts, "\n"))}
	if last.State == paperentry.Refused || last.Hold == paperentry.HoldUnfilled {
		return got
	}

	var values []string
	for _, f := range last.Figures {
		switch {
		case !strings.HasPrefix(f.Name, "births"):
		case f.Value == nil:
			values = append(values, "?")
		default:
			values = append(values, fmt.Sprint(*f.Value))
		}
	}
	got.values = strings.Join(values, " ")
	return got
}
