//go:build e2e

package paperpages_test

import (
	"slices"
	"strings"
	"testing"

	"tramxa/replication/province/borders"
	"tramxa/replication/province/paperentry"
	"tramxa/replication/province/provincetest"
	"tramxa/replication/province/staff"
)

func TestBookOrPaper(t *testing.T) {
	w := provincetest.Empty(t, 1, january)
	book := w.Join(99001, january.First(), 60)
	for p := january; p < january+6; p++ {
		book.Record(p, 1, 1)
		book.Close(p)
	}
	c := newClerk(t, w)
	const path, commune = "/bao-cao-giay/tinh-so", "xa=99001&ky=2026-Q1&"
	const question = "sổ có 60 người, báo cáo giấy (Quý 1/2026) ghi 21.000. Tính theo sổ hay theo giấy?"
	wantQuestion := func(want bool) {
		t.Helper()
		for _, page := range []string{"/?ky=2026-Q1", "/?ky=2026-05", "/tong-hop?ky=2026-Q1", "/bao-cao-giay?ky=2026-05"} {
			c.get(page)
			if got := strings.Contains(c.page, "Tính theo sổ hay theo giấy?"); got != want {
				t.Errorf("%s asks which one counts: got %v, want %v", page, got, want)
			}
		}
	}
	file := paperentry.File{Name: "a.csv", Data: []byte("Xã Thử 1\nQuý 1 năm 2026\nSTT,Số lượng\n2,21000\n4,70\n")}
	c.upload([]paperentry.File{file}, question, "Lưu xong hãy trả lời")
	wantQuestion(false)
	c.post(formPath, commune+"so.2=21000&so.4=70", 200, "Đã lưu", question)
	wantQuestion(true)

	c.get(path+"?"+commune, question)
	c.post(path, commune, 422, "Hãy chọn sổ hay giấy")
	c.post(path, commune+"tinh=month&thang=13/2026", 422, "Hãy ghi tháng")
	c.post(path, commune+"tinh=month&thang=04/2062", 422, "Hãy ghi tháng")
	c.post(path, "xa=12345&tinh=always", 404, "không có xã mã “12345”")

	c.post(path, commune+"tinh=not-yet", 200, "Xã Thử 1: chưa tính sổ")
	c.wantTotal("2026-Q1", "end", 21000)
	c.wantTotal("2026-Q2", "births", -1)
	c.get("/?ky=2026-05", "kỳ này chưa tính sổ", "Gõ báo cáo")
	c.get("/bao-cao-giay/doi-chieu?"+commune, "21.000 60 −20.940")
	wantQuestion(false)

	c.post(path, commune+"tinh=month&thang=04/2026", 200, "tính theo sổ từ 04/2026")
	c.wantTotal("2026", "births", 73)
	wantQuestion(false)

	c.post(path, commune+"tinh=always&thang=04/2026", 200)
	c.wantTotal("2026-Q1", "end", 60)
	wantQuestion(false)

	c.post(path, commune+"tinh=always&bo=1", 200, "đã bỏ lựa chọn")
	wantQuestion(true)
	want := []string{
		"lan paper.book_start 99001 2026-04 → always", "lan paper.book_start 99001 always → unset",
		"lan paper.book_start 99001 not-yet → 2026-04", "lan paper.book_start 99001 unset → not-yet", "lan paper.enter 99001 2026-Q1",
	}
	if got := c.audited(); !slices.Equal(got, want) {
		t.Errorf("got the audit log %q, want %q", got, want)
	}
}

func TestQuestionAboutFormerCommune(t *testing.T) {
	w := provincetest.Empty(t, 2, january)
	for _, book := range []*provincetest.Book{w.Join(99001, january.First(), 60), w.Join(99002, january.First(), 60)} {
		for p := january; p < january+6; p++ {
			book.Close(p)
		}
	}
	c := newClerk(t, w)
	c.post(formPath, "xa=99002&ky=2026-Q1&so.2=21000&so.4=70", 200, "Đã lưu")
	merger := borders.Request{Kind: borders.Merge, Day: "2026-05-01", From: []string{"99002"}, To: "99001"}
	if _, err := borders.Apply(t.Context(), w.Hub, staff.AtConsole, merger); err != nil {
		t.Fatal(err)
	}
	const page, question = "/tong-hop?ky=2026-Q2&xa=99001", "Xã Thử 2: sổ có 60 người"
	c.get(page, question)
	c.post("/bao-cao-giay/tinh-so", "xa=99002&ky=2026-Q2&tinh=always", 200)
	c.get(page)
	if strings.Contains(c.page, question) {
		t.Error("got the question after its answer, want none")
	}
}
