package importpages_test

import (
	"net/url"
	"regexp"
	"strings"
	"testing"

	"tramxa/localui/stationpages/pagetest"
)

func TestImportProposesTheDateOfTheTitle(t *testing.T) {
	b := pagetest.New(t, pagetest.WithLists).WithUsers().Login("nam")
	b.UploadList("/nhap", "so.csv", "Sổ dân số (tính đến ngày 01/9/2026);;\n"+twoNamesakes).Is(200).MustContain(`name="ngay" value="01/09/2026"`, "theo tiêu đề")
	lastMonth := pagetest.Start.AddDate(0, -1, 1-pagetest.Start.Day()).Format("02/01/2006")
	b.UploadList("/nhap", "so.csv", "Sổ dân số (tính đến ngày 01/9/2090);;\n"+twoNamesakes).Is(200).MustContain(`name="ngay" value="` + lastMonth + `"`)
}

func TestImportLinksMarkedPersonsWhoAreStillCounted(t *testing.T) {
	b := pagetest.New(t, pagetest.WithLists).WithUsers().Login("nam")
	const file = "Thôn;Hộ số;Họ và tên;Quan hệ;Ngày sinh;Ghi chú\nLàng Kép;1;Lê Văn An;Chủ hộ;22/05/1974;\nLàng Kép;1;Lê Văn Cẩn;Bố;1940;\n"
	b.UploadList("/nhap", "so.csv", file).Is(200)
	b.WaitForTask(b.Post("/nhap/vao", nil)).Is(200)
	b.UploadList("/nhap", "so.csv", strings.Replace(file, "1940;", "13/02/1940;đã chết", 1)).Is(200).MustContain("Có nhập những người này")
	page := b.WaitForTask(b.Post("/nhap/cot", url.Values{"hoi.gone-rows": {"skip"}})).MustContain("Tệp ghi 1 người đã chết")
	link := regexp.MustCompile(`href="(/nguoi/[^"]+)">Lê Văn Cẩn`).FindStringSubmatch(page.Body)
	if link == nil {
		t.Fatalf("no link to the person:\n%s", page.Text())
	}
	b.Get(link[1]).Is(200).MustContain("Lê Văn Cẩn")
}

func TestEarlierTotalsWithShortRowNames(t *testing.T) {
	w, _ := pagetest.NewOpenedOn(t, pagetest.Day(2026, 8, 1))
	w.Login("nam").PostFile("/so-lieu-truoc/tep", "truoc.csv", "TT;Tên chỉ tiêu;Quý I\n1;Số trẻ sinh ra;13\n2;Số trẻ nam;7\n3;Số người chuyển đến;4\n"+
		"4;Chuyển đi;5\n5;Dân số cuối kỳ;900\n6;Tổng số hộ;200\n7;Số cặp kết hôn;3\n").Is(200).
		MustContain("Đã điền 6 số", `"so.2026-Q1.4" value="13"`, `"so.2026-Q1.4.1" value="7"`, `"so.2026-Q1.9" value="4"`, `"so.2026-Q1.10" value="5"`,
			`"so.2026-Q1.2" value="900"`, `"so.2026-Q1.1" value="200"`, "Số cặp kết hôn”")
}

func TestConfirmationIsAttributedToImport(t *testing.T) {
	w := pagetest.New(t, pagetest.WithLists).WithUsers()
	b := w.Login("nam")
	b.UploadList("/nhap", "so.csv", "Thôn;Hộ số;Họ và tên;Quan hệ;Giới tính;Ngày sinh;BPTT\nLàng Kép;1;Lê Thị Hoa;Chủ hộ;Nữ;13/07/1960;Vòng\n").Is(200)
	b.WaitForTask(b.Post("/nhap/vao", nil)).Is(200)
	var all strings.Builder
	for seq := range w.LastSeq() {
		all.WriteString(b.Get("/da-luu/" + pagetest.FormatSeq(seq+1)).Body)
	}
	if text := all.String(); strings.Contains(text, "đã hỏi lại") || !strings.Contains(text, "vào sổ cùng cả tệp") {
		t.Error("the confirmation of the method is not attributed to the import")
	}
}

func TestPreviewNamesHeldRowsAndOneWordNames(t *testing.T) {
	b := pagetest.New(t, pagetest.WithLists).WithUsers().Login("nam")
	b.UploadList("/nhap", "so.csv", "Thôn;Họ và tên;Quan hệ;Tên chủ hộ;Ngày sinh\n"+
		"Làng Kép;Blơ;Chủ hộ;;22/05/1974\nLàng Kép;Hnhach;Vợ;Blơ;13/07/1976\nLàng Kép;Thoan;Con;Khăm;14/04/2010\n").Is(200)
	b.WaitForTask(b.Post("/nhap/cot", url.Values{"hoi.number-in-order": {"yes"}})).
		MustContain("3 trong 3 tên chỉ có một chữ", "Thoan", "chủ hộ mà dòng này ghi không có dòng riêng")
}
