package query_test

import (
	"encoding/json"
	"os"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/query"
)

var phraseHamlets = []string{"Thôn 1", "Thôn 12", "Làng Kép", "Tân Lập"}

// phrases maps requests on 4 January 2027 to their questions, or to "" if they have none.
var phrases = map[string]string{
	"trên 80 tuổi":                         "age-years=80-",
	"các cụ trên 90":                       "age-years=90-",
	"từ 60 tuổi trở lên":                   "age-years=60-",
	"người cao tuổi từ đủ 75 tuổi":         "age-years=75-",
	"80+ tuổi":                             "age-years=80-",
	">= 18 tuổi":                           "age-years=18-",
	"dưới 5 tuổi":                          "age-years=0-4",
	"trẻ dưới năm tuổi":                    "age-years=0-4",
	"5 tuổi trở xuống":                     "age-years=0-5",
	"15 đến 49 tuổi":                       "age-years=15-49",
	"phụ nữ 15-49 có chồng":                "age-years=15-49&sex=female&marital=2",
	"nam 17 tuổi":                          "age-years=17&sex=male",
	"nam từ 18 tuổi đến hết 27 tuổi":       "age-years=18-27&sex=male",
	"70, 75 và 80 tuổi":                    "age-years=70,75,80",
	"6-35 tháng":                           "age-months=6-35",
	"trẻ 6–59 tháng tuổi ngày 1/6":         "age-months=6-59&when=2027-06-01",
	"từ 6 đến dưới 36 tháng":               "age-months=6-35",
	"6 tháng đến dưới 5 tuổi":              "age-months=6-59",
	"trẻ dưới 24 tháng":                    "age-months=0-23",
	"trẻ 9 tháng":                          "age-months=9",
	"trẻ đủ 14 tuổi trong năm":             "birth-year=2013",
	"trẻ sinh năm 2020":                    "birth-year=2020",
	"nam sinh từ năm 2001 đến 2009":        "birth-year=2001-2009&sex=male",
	"sinh trước năm 1950":                  "birth-year=-1949",
	"năm sinh 1990":                        "birth-year=1990",
	"số trẻ sinh năm 2026":                 "subject=events&event=birth&when=2026",
	"người dân tộc thiểu số":               "ethnicity=minority",
	"các cụ tròn 90 tuổi":                  "birth-year=1937",
	"số sinh 6 tháng đầu năm":              "subject=events&event=birth&when=2026-01..2026-06",
	"hộ có 2 con":                          "sex=female&children=2",
	"xã có bao nhiêu dân":                  "rows=hamlet",
	"trên 80":                              "age-years=80-",
	"trẻ 6 đến 60 tháng uống vitamin A":    "age-months=6-60&when=campaign",
	"vitamin A ngày 2/6 thôn 1":            "age-months=6-35&when=2027-06-02&hamlet=Thôn 1",
	"người chết từ đầu năm đến nay":        "subject=events&event=death&when=this-year",
	"người trên 80 tuổi đang sinh sống":    "age-years=80-",
	"trẻ sơ sinh dưới 6 tháng":             "age-months=0-5",
	"trẻ vào lớp 6":                        "birth-year=2016",
	"trẻ mẫu giáo":                         "birth-year=2022-2024",
	"người cao tuổi thôn 12":               "age=60-&hamlet=Thôn 12",
	"trẻ em ở thôn Tân Lập":                "age=0-15&hamlet=Tân Lập",
	"số hộ làng Kép":                       "subject=households&hamlet=Làng Kép",
	"hộ có trẻ dưới 2 tuổi":                "age-years=0-1",
	"người dân tộc Gia Rai":                "ethnicity=Gia Rai",
	"hộ dân tộc thiểu số":                  "subject=households&ethnicity=minority",
	"phụ nữ có từ 3 con trở lên":           "sex=female&children=3-",
	"danh sách đặt vòng":                   "method=1",
	"số ca đặt vòng quý IV":                "subject=events&event=method-start&method=1&when=2026-Q4",
	"trẻ sinh trong tháng":                 "subject=events&event=birth&when=this-month",
	"sinh con thứ ba năm ngoái":            "subject=events&event=birth&birth-order=3-&when=last-year",
	"phụ nữ dưới 18 tuổi sinh con":         "subject=events&event=birth&mother-age=0-17",
	"trẻ dưới 5 tuổi tử vong năm 2026":     "subject=events&event=death&age=0-4&when=2026",
	"người chuyển đến, chuyển đi tháng 11": "subject=events&event=arrival,departure&when=2026-11",
	"dân số theo xã cũ":                    "rows=former-commune",

	"người cao tuổi dưới 80 tuổi":         "age-years=60-79",
	"trẻ em trên 6 tuổi":                  "age-years=6-15",
	"trẻ từ 6 tháng":                      "age-months=6-191",
	"phụ nữ trên 35 tuổi chưa tránh thai": "age-years=35-49&sex=female&marital=2&method=none",
	"người trên 60 đến 80 tuổi":           "age-years=60-80",
	"phụ nữ có dưới 2 con":                "sex=female&children=0-1",
	"phụ nữ có hơn 2 con":                 "sex=female&children=3-",
	"phụ nữ có 1 đến 2 con":               "sex=female&children=1-2",
	"trẻ sinh năm 2020 và 2022":           "birth-year=2020,2022",
	"trẻ mầm non năm 2026":                "birth-year=2021-2026&when=2026",
	"phụ nữ đã kết hôn":                   "sex=female&marital=2,3,4,5",
	"sinh con trước 20 tuổi":              "subject=events&event=birth&mother-age=0-19",
	"số trẻ sinh 9 tháng năm 2026":        "subject=events&event=birth&when=2026-01..2026-09",
	"số người chết 6/2026":                "subject=events&event=death&when=2026-06",
	"dưới 5 tuổi tính đến ngày 1/6":       "age-years=0-4&when=2027-06-01",

	"người chuyển đến quý III 2026":                "subject=events&event=arrival&when=2026-Q3",
	"người chết tháng 1 năm ngoái":                 "subject=events&event=death&when=2026-01",
	"các cụ tròn 90 tuổi năm sau":                  "birth-year=1938",
	"phụ nữ dự kiến sinh tháng 2":                  "sex=female&pregnant=yes",
	"phụ nữ đang mang thai dự kiến sinh tháng tới": "sex=female&pregnant=yes",
	"phụ nữ sinh đủ 2 con":                         "sex=female&children=2",

	"số người thường trú dưới 1 tuổi":      "age-years=0&residence=usual",
	"thường trú dưới 1 tuổi":               "age-years=0&residence=usual",
	"nhân khẩu thường trú dưới 1 tuổi":     "age-years=0&residence=usual",
	"trẻ dưới 6 tháng thường trú ở thôn 1": "age-months=0-5&residence=usual&hamlet=Thôn 1",
	"trẻ thường trú dưới 6 tháng":          "age-months=0-5&residence=usual",
	"số nhân khẩu thực tế thường trú":      "residence=usual",
	"nữ có hộ khẩu thường trú":             "sex=female&residence=usual",
	"nhân khẩu thường trú có mặt":          "residence=1",
	"người thường trú đang tạm vắng":       "residence=2",
	"nhân khẩu tạm trú dưới 1 tuổi":        "age-years=0&residence=3,4,5",
	"trẻ em thường trú và tạm trú":         "age=0-15&residence=usual,3,4,5",
	"số hộ thường trú":                     "subject=households",
	"số người thường trú chết năm 2026":    "subject=events&event=death&when=2026",
	"người không thường trú":               "",

	"phụ nữ sinh đủ hai con trước 35 tuổi": "",
	"phụ nữ có con dưới 5 tuổi":            "",
	"mẹ của trẻ dưới 2 tuổi":               "",
	"phụ nữ và trẻ em":                     "",
	"trẻ em và người cao tuổi":             "",
	"số hộ có người cao tuổi":              "",
	"hộ trên 5 người":                      "",
	"người tạm vắng trên 6 tháng":          "",
	"phụ nữ mang thai trên 3 tháng":        "",
	"số người chết từ năm 2024":            "",
	"số người chết đến tháng 6":            "",
	"số người chết 6 tháng cuối năm":       "",
	"trẻ sinh từ 1/1/2021 đến 31/12/2021":  "",
	"trên 80 tuổi trừ thôn 1":              "",
	"người cao tuổi ko có BHYT":            "",
	"nam có 2 con":                         "",
	"trẻ sơ sinh tử vong":                  "",
	"số người đến":                         "",

	"báo cáo 6 tháng":         "",
	"hộ 1-12":                 "",
	"Lê Thị Mai":              "",
	"danh sách hộ nghèo":      "",
	"trẻ chưa tiêm chủng":     "",
	"trên 500 tuổi":           "",
	"từ 49 đến 15 tuổi":       "",
	"dưới 0 tuổi":             "",
	"dưới 5 tuổi ngày 31/2":   "",
	"người chết năm 2031":     "",
	"trẻ dưới 6 tháng bị mất": "",
}

func TestParsePhrase(t *testing.T) {
	for request, want := range phrases {
		if want != "" {
			if !strings.Contains(want, "rows=") {
				want += "&rows=hamlet"
			}
			want = must(query.ParseQuery(want)).Encode()
		}
		for _, typed := range []string{request, strings.ToUpper(request), withoutMarks(request)} {
			got := ""
			if p, ok := query.ParsePhrase(typed, day("2027-01-04"), phraseHamlets); ok {
				got = p.Question.Encode() + p.Ignored
			}
			if got != want {
				t.Errorf("%q: got %q, want %q", typed, got, want)
			}
		}
	}
	if p, _ := query.ParsePhrase("người khuyết tật trên 60 tuổi", day("2027-01-04"), nil); p.Ignored != "khuyết tật" {
		t.Errorf("got the ignored words %q, want %q", p.Ignored, "khuyết tật")
	}
}

func TestCutPeriod(t *testing.T) {
	for request, want := range map[string]string{ // the words, the When and the rest
		"thù lao quý này":         "quý này|this-quarter|thù lao",
		"mừng thọ năm sau":        "năm sau|2028|mừng thọ",
		"thù lao quý tới":         "quý tới|2027-Q2|thù lao",
		"thù lao tháng sáu":       "tháng sáu|2026-06|thù lao",
		"tỷ suất sinh năm 2026":   "năm 2026|2026|tỷ suất sinh",
		"tảo hôn 9 tháng đầu năm": "9 tháng đầu năm|2026-01..2026-09|tảo hôn",
		"cử tri 15/3/2027":        "15/3/2027|2027-03-15|cử tri",
		"cử tri 31/2":             "31/2||cử tri",
		"tảo hôn 2025 và 2026":    "2025 2026||tảo hôn và",
		"dự sinh tháng 2":         "tháng 2||dự sinh",
		"lớp 1 sinh năm 2021":     "năm 2021||lớp 1 sinh",
		"trẻ dưới 6 tháng":        "||trẻ dưới 6 tháng",
	} {
		p, rest := query.CutPeriod(request, day("2027-01-04"))
		if got := p.Words + "|" + string(p.When) + "|" + rest; got != want {
			t.Errorf("%q: got %q, want %q", request, got, want)
		}
	}
}

// withoutMarks removes the diacritics of s and keeps its signs.
func withoutMarks(s string) string {
	return strings.Map(func(r rune) rune {
		if plain := []rune(population.PlainNameKey(string(r))); r > 127 && len(plain) == 1 {
			return plain[0]
		}
		return r
	}, s)
}

// Each term must give a question, and no two may have the same words without diacritics.
func TestEveryTermIsUnderstood(t *testing.T) {
	var terms []struct{ Words, Query string }
	must(0, json.Unmarshal(must(os.ReadFile("phrase.json")), &terms))
	seen := make(map[string]int)
	for i, term := range terms {
		for words := range strings.SplitSeq(term.Words, ", ") {
			key := population.PlainNameKey(words)
			if j, ok := seen[key]; ok && j != i {
				t.Errorf("got %q in terms %d and %d, want it in one", words, j, i)
			}
			seen[key] = i
			if term.Query == "" || strings.HasPrefix(term.Query, "ask=") || term.Query == "rows=month" {
				continue
			}
			for _, request := range []string{words, words + " năm 2026"} {
				if p, ok := query.ParsePhrase(request, day("2027-01-04"), nil); !ok || p.Ignored != "" {
					t.Errorf("%q: got %+v, %t, want a question", request, p, ok)
				}
			}
		}
	}
}

func FuzzParsePhrase(f *testing.F) {
	for request := range phrases {
		f.Add(request)
	}
	f.Fuzz(func(t *testing.T, request string) {
		query.CutPeriod(request, day("2027-01-04"))
		if p, ok := query.ParsePhrase(request, day("2027-01-04"), phraseHamlets); ok {
			if _, err := query.ParseQuery(p.Question.Encode()); err != nil {
				t.Errorf("%q: got %v, want a valid question", request, err)
			}
		}
	})
}
