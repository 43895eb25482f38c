package reportpages_test

import (
	"archive/zip"
	"fmt"
	"html"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"tramxa/localui/stationpages/pagetest"
)

func totalsClerk(t *testing.T) *pagetest.Browser {
	w, _ := pagetest.NewOpenedOn(t, pagetest.Day(2026, 8, 1), pagetest.WithLists)
	return w.Login("nam")
}

// monthlyForm returns the beginning of the official 01-DSX.
func monthlyForm(title string, births, boys, girls, pregnant any) string {
	return fmt.Sprintf("Biểu 01-DSX\n%s\nTên chỉ tiêu;;Đơn vị tính;Toàn xã;Ghi chú\n1.;Tổng số trẻ sinh;Người;%v\n;Trong tổng số:\n"+
		";- Số trẻ nam sinh ra;Người;%v\n;- Số trẻ nữ sinh ra;Người;%v\n2.;Số phụ nữ đang mang thai;Người;%v\n", title, births, boys, girls, pregnant)
}

// uploadForms uploads the files as one archive.
func uploadForms(b *pagetest.Browser, files ...string) pagetest.Response {
	var data strings.Builder
	z := zip.NewWriter(&data)
	for i, text := range files {
		w, err := z.Create(fmt.Sprintf("%c.csv", 'a'+i))
		if err != nil {
			b.Station.T.Fatal(err)
		}
		fmt.Fprint(w, text)
	}
	if err := z.Close(); err != nil {
		b.Station.T.Fatal(err)
	}
	return b.PostFile("/so-lieu-truoc/tep", "bieu.zip", data.String())
}

var (
	submittedInputs = regexp.MustCompile(`type="(text|hidden|radio|checkbox)" name="([^"]+)" value="([^"]*)"([^>]*)>`)
	selects         = regexp.MustCompile(`(?s)<select[^>]* name="([^"]+)"(.*?)</select>`)
	selectedOption  = regexp.MustCompile(`value="([^"]*)" selected`)
)

// submitTotals submits the page as a browser does, after changes of names and values, which alternate.
func submitTotals(b *pagetest.Browser, page pagetest.Response, changes ...string) pagetest.Response {
	form := page.HiddenFields()
	for _, m := range submittedInputs.FindAllStringSubmatch(page.Body, -1) {
		if m[1] == "text" || strings.Contains(m[4], " checked") {
			form.Set(m[2], html.UnescapeString(m[3]))
		}
	}
	for _, m := range selects.FindAllStringSubmatch(page.Body, -1) {
		if option := selectedOption.FindStringSubmatch(m[2]); option != nil {
			form.Set(m[1], html.UnescapeString(option[1]))
		}
	}
	for pair := range slices.Chunk(changes, 2) {
		form.Set(pair[0], pair[1])
	}
	return b.Post("/so-lieu-truoc", form)
}

// confirmTotals ticks every question and saves.
func confirmTotals(b *pagetest.Browser, page pagetest.Response) pagetest.Response {
	var ticks []string
	for _, m := range submittedInputs.FindAllStringSubmatch(page.Body, -1) {
		if m[1] == "checkbox" && strings.HasSuffix(m[2], "dung") {
			ticks = append(ticks, m[2], m[3])
		}
	}
	return submitTotals(b, page, ticks...)
}

func TestCarriedRunningTotals(t *testing.T) {
	b := totalsClerk(t)
	until := func(month, boys, girls int) string {
		return monthlyForm(fmt.Sprintf("TỪ THÁNG 01 ĐẾN THÁNG %d NĂM 2026", month), boys+girls, boys, girls, 40+month)
	}
	page := uploadForms(b, until(3, 33, 27), until(1, 11, 9), until(2, 22, 18), until(6, 66, 54), "%PDF-1.4\n").
		MustContain("còn thiếu: tháng 04/2026, tháng 05/2026", `20 <span class="soft">(20)`, "Không nhận: 1", ">e.csv<")
	// Correcting January changes February, which the user must see before it is saved.
	page = submitTotals(b, page, "so.2026-01.4", "21", "so.2026-01.4.1", "12").MustContain("chưa lưu", `19 <span class="soft">(21)`)
	submitTotals(b, page).MustContain("Đã lưu", "chưa được lấy")
	reportHas(b, "2026-02", "row 1", "19", "row 1.1", "10", "row 2", "42")
	reportHas(b, "2026-03", "row 1", "20")
	reportHas(b, "2026-06", "row 1", "")

	page = uploadForms(b, until(4, 30, 40)).MustContain("Dòng 1.1: số lũy kế là 30, nhỏ hơn tổng các kỳ trước là 33")
	confirmTotals(b, page).MustContain("Đã lưu")
	reportHas(b, "2026-04", "row 1", "10", "row 1.1", "")
	b.Post("/so-lieu-truoc", url.Values{"so.2026-01.4": {"22"}}).MustContain("lấy từ số lũy kế", "không bằng 22 trẻ sinh")
}

// uploadWithoutPeriod uploads a form of 3 births that names no period, and chooses period with it.
func uploadWithoutPeriod(b *pagetest.Browser, period string) pagetest.Response {
	const part = "--x\r\nContent-Disposition: form-data; %s\r\n\r\n%s\r\n"
	body := fmt.Sprintf(part, `name="ky"`, period) + fmt.Sprintf(part, `name="tep"; filename="a.csv"`, monthlyForm("", 3, 2, 1, 9)) + "--x--\r\n"
	return b.PostBody("/so-lieu-truoc/tep", "multipart/form-data; boundary=x", strings.NewReader(body))
}

func TestOneFileForTwoPeriodsInTwoTabs(t *testing.T) {
	b := totalsClerk(t)
	january := uploadWithoutPeriod(b, "2026-01")
	february := uploadWithoutPeriod(b, "2026-02")

	submitTotals(b, january).MustContain("Đã lưu")
	reportHas(b, "2026-01", "row 1", "3")
	reportHas(b, "2026-02", "row 1", "")

	// Saving in one tab leaves the other its file.
	submitTotals(b, february, "doc-lai", "1").Is(http.StatusOK).MustContain(`name="so.2026-02.4" value="3"`)
}

func TestUploadKeepsItsPeriodForAScript(t *testing.T) {
	b := totalsClerk(t)
	hidden := uploadWithoutPeriod(b, "2026-01").HiddenFields()

	form := url.Values{"lan-tai": hidden["lan-tai"], "da-dien": hidden["da-dien"]}
	for row, value := range map[string]string{"4": "3", "4.1": "2", "4.2": "1"} {
		form.Set("so.2026-01."+row, value)
	}
	b.Post("/so-lieu-truoc", form).MustContain("Đã lưu")
	reportHas(b, "2026-01", "row 1", "3")
}

func TestCarriedDashes(t *testing.T) {
	b := totalsClerk(t)
	page := uploadForms(b, monthlyForm("Tháng 1", 2, 2, "-", "-"), monthlyForm("Tháng 2", 1, "-", 1, 5)).MustContain("2 ô ghi dấu gạch")
	submitTotals(b, page).MustContain("Đã lưu")
	reportHas(b, "2026-01", "row 1.2", "0", "row 2", "")
	page = submitTotals(b, uploadForms(b, monthlyForm("Tháng 3", 3, 3, "-", 5)), "gach", "trong")
	submitTotals(b, page).MustContain("Đã lưu")
	reportHas(b, "2026-03", "row 1", "3", "row 1.2", "")
}

func TestCarriedQuestions(t *testing.T) {
	b := totalsClerk(t)
	submitTotals(b, uploadForms(b, monthlyForm("Tháng 1", 24, 14, 10, 40))).MustContain("Đã lưu")
	for question, file := range map[string]string{
		"giống hệt kỳ trước":     monthlyForm("Tháng 2", 24, 14, 10, 40),
		"không bằng 24 trẻ sinh": monthlyForm("Tháng 2", 24, 14, 9, 40),
		"lớn hơn":                monthlyForm("Tháng 2", 24, 14, 11, 40),
		"còn trống":              monthlyForm("Tháng 2", "", "", "", 41),
		"24 → 25":                monthlyForm("Tháng 1", 25, 15, 10, 40),
	} {
		submitTotals(b, uploadForms(b, file).MustContain(question)).Is(http.StatusUnprocessableEntity).MustContain(question)
	}
	page := uploadForms(b, monthlyForm("Tháng 2/2025", 5, 3, 2, 40), monthlyForm("Tháng 3", 0, "", "", ""), monthlyForm("Tháng 4", 2, 1, 1, 9),
		monthlyForm("Tháng 4", 3, 2, 1, 9)).MustContain("Tệp ghi Tháng 02/2025", "chưa điền", "cùng kỳ nhưng khác số")
	submitTotals(b, page, "lan-tai", "gone", "doc-lai", "1").Is(http.StatusGone).MustContain(`name="so.2026-04.4" value="2"`)
	submitTotals(b, submitTotals(b, page, "t0-0-0.3.ky", "2026-02", "t0-2-0.3.ky", "bo")).MustContain("Đã lưu")
	for period, want := range map[string]string{"2026-01": "24", "2026-02": "5", "2026-03": "", "2026-04": "3"} {
		reportHas(b, period, "row 1", want)
	}
}

func TestCarriedTotalsByPointing(t *testing.T) {
	b := totalsClerk(t)
	file := func(title string, births int) string {
		return fmt.Sprintf("%s\nqq;ww;ee;rr\n1;abc;70;%d\n2;def;80;40\n", title, births)
	}
	page := uploadForms(b, file("Tháng 1", 7), file("Tháng 2", 8)).Is(http.StatusUnprocessableEntity).MustContain("Cột nào")
	page = submitTotals(b, page, "t0-1-0.dong-ten", "2", "t0-1-0.nghia.A", "code", "t0-1-0.nghia.D", "value", "doc-lai", "1")
	submitTotals(b, page).MustContain("Đã lưu")
	submitTotals(b, uploadForms(b, file("Trạm y tế\nTháng 3", 9)).Is(http.StatusOK)).MustContain("Đã lưu")

	page = submitTotals(b, uploadForms(b, file("Tháng 4", 6)), "t0-0-0.nghia.D", "", "t0-0-0.nghia.C", "value")
	submitTotals(b, page).MustContain("Đã lưu")
	submitTotals(b, uploadForms(b, file("Tháng 5", 6))).MustContain("Đã lưu")
	for period, want := range map[string]string{"2026-01": "7", "2026-02": "8", "2026-03": "9", "2026-04": "70", "2026-05": "70"} {
		reportHas(b, period, "row 1", want)
	}
}

func TestCarriedEarlierMonthChanges(t *testing.T) {
	b := totalsClerk(t)
	const file = "Số lũy kế năm 2026\nChỉ tiêu;Tháng 1;Tháng 2;Tháng 3\nSố trẻ sinh;20;40;60\n"
	submitTotals(b, uploadForms(b, file)).MustContain("Đã lưu")
	correct := func(births string) pagetest.Response {
		return submitTotals(b, b.Get("/so-lieu-truoc"), "so.2026-01.4", births).Is(http.StatusUnprocessableEntity)
	}
	submitTotals(b, correct("41"), "tru-lai", "2026-02").Is(http.StatusUnprocessableEntity).MustContain(`"so.2026-02.4" value="-1"`)
	page := submitTotals(b, correct("23")).Is(http.StatusUnprocessableEntity).MustContain("20 → 17")
	submitTotals(b, page, "tru-lai", "2026-02").MustContain("Đã lưu")
	page = correct("24")
	none := regexp.MustCompile(`value="(\w+)"> Không kỳ nào`).FindStringSubmatch(page.MustContain("Không kỳ nào").Body)[1]
	submitTotals(b, page, "tru-lai", none).MustContain("Đã lưu")
	reportHas(b, "2026-02", "row 1", "17")

	// April is subtracted from the corrected February.
	page = uploadForms(b, monthlyForm("Tháng 1", 26, "", "", ""), monthlyForm("Lũy kế đến tháng 4", 80, "", "", ""))
	page = submitTotals(b, confirmTotals(b, page).MustContain("17 → 15"), "tru-lai", "2026-02")
	submitTotals(b, page).MustContain("Đã lưu")
	for period, want := range map[string]string{"2026-01": "26", "2026-02": "15", "2026-03": "20", "2026-04": "19"} {
		reportHas(b, period, "row 1", want)
	}
}

func TestCarriedTypedDoubts(t *testing.T) {
	b := totalsClerk(t)
	page := submitTotals(b, b.Get("/so-lieu-truoc"), "so.2026-Q1.4", "24", "so.2026-Q1.4.1", "14", "so.2026-Q1.4.2", "9").
		Is(http.StatusUnprocessableEntity).MustContain("không bằng 24 trẻ sinh", "còn trống")
	reportHas(b, "2026-Q1", "row 4", "")
	page = confirmTotals(b, page).MustContain("Đã lưu")
	submitTotals(b, page, "so.2026-Q1.5", "3").MustContain("Đã lưu")
	reportHas(b, "2026-Q1", "row 4", "24", "row 5", "3")
}

func TestCarriedNotRunning(t *testing.T) {
	b := totalsClerk(t)
	page := uploadForms(b, "Số lũy kế năm 2026\nChỉ tiêu;Tháng 1;Tháng 2\nSố trẻ sinh;2;3\n")
	page = submitTotals(b, page).Is(http.StatusUnprocessableEntity).MustContain("Có đúng là số lũy kế không")
	submitTotals(b, submitTotals(b, page, "t0-0-0.2.rieng", "1")).MustContain("Đã lưu")
	reportHas(b, "2026-02", "row 1", "3")
}

func TestCarriedOwnLabels(t *testing.T) {
	b := totalsClerk(t)
	const table = "\nChỉ tiêu;Số lượng\nSố ca đẻ;"
	page := uploadForms(b, "Tháng 1"+table+"7", "Tháng 2"+table+"8").MustContain("Hàng 3: Số ca đẻ")
	submitTotals(b, submitTotals(b, page, "t0-0-0.hang.3", "row:births")).MustContain("Đã lưu")
	submitTotals(b, uploadForms(b, "Trạm y tế\nTháng 3"+table+"9")).MustContain("Đã lưu")

	page = uploadForms(b, "Tháng 4\nqq;ww;ee\nThôn 1;9;2\nThôn 2;9;3\nCộng;18;5\n")
	page = submitTotals(b, page, "t0-0-0.dong-ten", "2", "t0-0-0.nghia.A", "commune")
	submitTotals(b, submitTotals(b, page, "t0-0-0.nghia.C", "row:births")).MustContain("Đã lưu")
	for period, want := range map[string]string{"2026-01": "7", "2026-02": "8", "2026-03": "9", "2026-04": "5"} {
		reportHas(b, period, "row 1", want)
	}
}
