package reportpages_test

import (
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/access"
	"tramxa/appliance/population"
	"tramxa/localui/printout/document/documenttest"
	"tramxa/localui/stationpages/pagetest"
)

const wordLetter = "/thang/cong-van.docx?ky=2027-02"

// twoFebruaries returns a station with three persons on 1 January 2026, a death in February 2026, twins in
// February 2027, and one of four coils that 2027 should have. January 2027 is not reported.
func twoFebruaries(t *testing.T) (*pagetest.Station, *pagetest.Browser, []population.ID) {
	w, ids := pagetest.NewOpenedOn(t, pagetest.Day(2026, 1, 1), pagetest.WithDocuments)
	w.RecordConfirmed(population.Death{Person: ids[3], Date: pagetest.Day(2026, 2, 9)})
	for i, name := range []string{"Nguyễn Văn Bé", "Nguyễn Văn Lớn"} {
		w.RecordConfirmed(population.Birth{Household: ids[0], Order: uint8(i + 1), Child: population.Member{Relation: 3,
			Facts: population.Facts{Name: name, Sex: population.Male, Born: pagetest.Day(2027, 2, 4), Ethnicity: 1, Residence: 1, Mother: ids[2], Father: ids[1]}}})
	}
	w.RecordConfirmed(population.ContraceptionStarted{Person: ids[2], Method: 1, How: 1, Date: pagetest.Day(2027, 2, 25)})
	b := w.Login("nam")
	form := b.Get("/chi-tieu?nam=2027").HiddenFields()
	form.Set("ct.102", "4")
	b.Post("/chi-tieu", form).Is(http.StatusOK)
	return w, b, ids
}

func TestLetterForWord(t *testing.T) {
	w, b, ids := twoFebruaries(t)
	text := func(r pagetest.Response) string { return documenttest.Text(t, r.Is(http.StatusOK).Body) }
	b.Get("/thang?ky=2027-02").MustContain(`href="` + wordLetter + `"`)
	w.AccessLog = nil
	documenttest.Holds(t, text(b.Get(wordLetter)), "Kết quả công tác dân số tháng 2 năm 2027\n(số liệu tạm tính)", "toàn xã có 1 hộ, 4 người",
		"Dân số cuối kỳ là 4 người, tăng 2 người (100,0%) so với cùng kỳ năm trước.", "Số trẻ sinh | 2 | 0 | tăng 2 trẻ | ", "Số người chết | 0 | 1 | giảm 1 người (100,0%) | ",
		"Đặt vòng mới: ít nhất 1/4 người, đạt ít nhất 25,0% chỉ tiêu năm.", "1. Ưu điểm\n[Đơn vị ghi", "KIẾN NGHỊ, ĐỀ XUẤT\n[Đơn vị ghi")
	if !slices.ContainsFunc(w.AccessLog, func(s string) bool { return strings.HasPrefix(s, access.KindExport) }) {
		t.Errorf("got the access log %q, want an export", w.AccessLog)
	}
	w.Login("kiem").Get(wordLetter).Is(http.StatusForbidden)
	b.Get("/thang/cong-van.docx?ky=x").Is(http.StatusNotFound)

	// The running year, a year before the book, and a year-old month that was never reported are not compared.
	for _, period := range []string{"2027", "2026-02", "2027-03"} {
		documenttest.Holds(t, text(b.Get("/thang/cong-van.docx?ky="+period)), "nên chưa so sánh với cùng kỳ năm trước", "!) so với cùng kỳ", "!| tăng", "!| giảm", "!| không đổi")
	}

	documenttest.Holds(t, text(b.Get("/thang/cong-van.docx?ky=2027")), "Lũy kế từ đầu năm đến tháng 03/2027")
	documenttest.Holds(t, text(b.Get("/thang/cong-van.docx?ky=2027-01")), "Đặt vòng mới: chưa có số liệu; chỉ tiêu năm là 4 người.")

	typed := url.Values{"ky": {"2027-02"}, "viec": {"word"}, "duoc": {"Tốt <w:p/> & \x0b đủ.\r\nĐúng hạn."}, "dan-so": {"Xã có 4 người."}}
	for _, r := range []pagetest.Response{b.Post("/thang/cong-van", typed), b.Get(wordLetter)} {
		documenttest.Holds(t, text(r), "1. Ưu điểm\nTốt <w:p/> & đủ.\nĐúng hạn.\n2. Tồn tại", "Xã có 4 người.", "!Số liệu đã thay đổi")
	}
	w.RecordConfirmed(population.Death{Person: ids[2], Date: pagetest.Day(2027, 2, 26)})
	documenttest.Holds(t, text(b.Get(wordLetter)), "Xã có 4 người.\n[Số liệu đã thay đổi", "toàn xã có 1 hộ, 3 người")
}
