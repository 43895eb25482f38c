package roundpages_test

import (
	"archive/zip"
	"encoding/base64"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/beevik/etree"
	dsig "github.com/russellhaering/goxmldsig"

	"tramxa/appliance/population"
	"tramxa/localui/stationpages/pagetest"
)

// clinicFile returns a facility's file. A record is a name, a sex, a date of birth and a day, separated by "|".
func clinicFile(facility string, records ...string) string {
	text := "<KHAMSUCKHOE><THONGTINDONVI><MACSKCB>" + facility + "</MACSKCB></THONGTINDONVI><THONGTINHOSO><DANHSACHHOSO>"
	part := func(kind, format string, args ...any) string {
		return "<FILEHOSO><LOAIHOSO>" + kind + "</LOAIHOSO><NOIDUNGFILE>" + base64.StdEncoding.EncodeToString(fmt.Appendf(nil, "<X>"+format+"</X>", args...)) + "</NOIDUNGFILE></FILEHOSO>"
	}
	for _, r := range records {
		f := strings.Split(r, "|")
		text += "<HOSO>" + part("XML1", "<HO_TEN>%s</HO_TEN><GIOI_TINH>%s</GIOI_TINH><NGAY_SINH>%s</NGAY_SINH>", f[0], f[1], f[2]) + part("XML2", "<NGAY_VAO>%s</NGAY_VAO>", f[3]) + "</HOSO>"
	}
	return text + "</DANHSACHHOSO></THONGTINHOSO></KHAMSUCKHOE>"
}

func TestClinicsFiles(t *testing.T) {
	w, nam, ids := newStation(t)
	var archive strings.Builder
	z := zip.NewWriter(&archive)
	for i, text := range []string{
		clinicFile("64001", "LÊ THỊ MẬN|2|1950-03-04|202702050830", "LÊ THỊ MẬN|2|1950-03-04|20270206", "ĐINH VĂN LẠ|1|19400101|20270205", "PHAN VĂN NA|1|19830509|20270205"),
		clinicFile("64002", "VŨ THỊ ĐÀO|2|195103040000|07022027", "HỒ THỊ LỰU|2|1952|20270205", "NGÔ THỊ NA|2|19530304|20270231", "NGÔ THỊ NA|2|19530304|20271231", "PHAN VĂN LỰU|1|19830508|20270205"),
	} {
		f, _ := z.Create(fmt.Sprint(i, ".xml"))
		f.Write([]byte(text))
	}
	z.Close()
	nam.PostFile("/giay-to/tep", "kham.zip", archive.String()).Is(http.StatusOK).MustContain("Hãy mở đợt khám năm 2027")
	nam.Post("/dot/moi", url.Values{"mau": {"kham"}}).MustContain(`href="/giay-to"`)
	typeRows(nam, nam.Get(check+"/go"), map[population.ID]string{ids[0]: "|0|||3|4"}).Is(http.StatusOK)
	w.RecordConfirmed(population.Death{Person: ids[2] + 1, Date: pagetest.Day(2027, 1, 20)})
	pagetest.CheckPage(t, nam.Get("/giay-to").MustContain("2 hồ sơ ghi được, 1 đã có hoặc trùng, 6 chưa ghi được", "Đinh Văn Lạ (01/01/1940)</td><td>Không thấy", "Lựu (1952)</td><td>Không thấy",
		"(09/05/1983)</td><td>Không có trong danh sách", "mục NGAY_VAO", "không sau hôm nay", "đã chết trước ngày khám", "Không có chữ ký số"), "vi")

	confirm := url.Values{"kham": {"1"}, "noi-64001": {"2"}, "noi-64002": {"0"}}
	w.Login("kiem").Post("/giay-to", confirm).Is(http.StatusForbidden)
	nam.Post("/giay-to", confirm).MustContain("Đã lưu 2 lần khám")
	nam.Get(check+"/ds").MustContain("Đã khám · 05/02/2027 · Bệnh viện · Người có công", "Đã khám · 07/02/2027")
	seq := w.LastSeq()
	nam.PostFile("/giay-to/tep", "kham.zip", archive.String()).MustContain("0 hồ sơ ghi được, 3 đã có")
	lacks(t, nam.Post("/giay-to", confirm), "Đã lưu")
	if w.LastSeq() != seq {
		t.Errorf("got %d entries from the same file, want none", w.LastSeq()-seq)
	}

	page := nam.Get(check).MustContain("Cơ sở 64001: 1 dòng", "Cơ sở 64002: 1 dòng")
	nam.Post(check, url.Values{"huy": {regexp.MustCompile(`name="huy" value="(\d+)"`).FindStringSubmatch(page.Body)[1]}}).MustContain("Đã hủy lần nhập", "đã ra khỏi sổ", "05/02/2027")
	nam.Get(check+"/ds").MustContain("Chưa khám · Khó đi lại · Người có công", "Đã khám · 07/02/2027")
	nam.Post("/giay-to", confirm).MustContain("Đã lưu 1 lần khám")
	lacks(t, nam.Post("/giay-to/bo", nil), "Đinh Văn Lạ")
}

func TestDoubtfulChecksAreNotRecorded(t *testing.T) {
	w, nam, ids := newStation(t)
	for i, born := range []population.Date{{Year: 1951}, pagetest.Day(1952, 1, 1)} {
		w.RecordConfirmed(population.InformationChanged{Person: ids[i+1], Changed: []population.Field{population.FieldBorn}, To: population.Facts{Born: born}, Date: pagetest.Day(2027, 2, 1)})
	}
	nam.Post("/dot/moi", url.Values{"mau": {"kham"}})
	const man = "LÊ THỊ MẬN|2|19500304|20270205"
	doc := etree.NewDocument()
	doc.ReadFromString(clinicFile("64001", man))
	root, err := dsig.NewDefaultSigningContext(dsig.RandomKeyStoreForTest()).SignEnveloped(doc.Root())
	if err != nil {
		t.Fatal(err)
	}
	doc.SetRoot(root)
	signed, _ := doc.WriteToString()

	confirm, seq := url.Values{"kham": {"1"}, "noi-64001": {"2"}, "noi-64002": {"2"}}, w.LastSeq()
	for i, c := range []struct{ file, want string }{
		{strings.Replace(signed, "64001", "64002", 1), "không khớp với chữ ký số"},
		{clinicFile("64001", "VŨ THỊ ĐÀO|2|19510809|20270205"), "Đào (09/08/1951)</td><td>Không thấy"},
		{clinicFile("64001", "HỒ THỊ LỰU|2|19520101|20270205"), "Lựu (01/01/1952)</td><td>Không thấy"},
		{strings.Replace(clinicFile("64001", "NGÔ THỊ NA|2|19530304|20270205", man), "</HOSO><HOSO>", "", 1), "mục NGAY_SINH"},
		{clinicFile("64001", "|||"), "HO_TEN"},
		{clinicFile("64002", "|||"), "HO_TEN"},
	} {
		nam.PostFile("/giay-to/tep", "kham.xml", c.file).MustContain(c.want, fmt.Sprint(i+1, " chưa ghi được"))
		nam.Post("/giay-to", confirm)
		if w.LastSeq() != seq {
			t.Fatalf("file %d: got %d entries, want none", i, w.LastSeq()-seq)
		}
	}
	nam.PostFile("/giay-to/tep", "kham.xml", signed)
	nam.Post("/giay-to", confirm).MustContain("Đã lưu 1 lần khám")
}
