//go:build e2e

package dashboard_test

import (
	"strings"
	"testing"

	"tramxa/appliance/synthetic"
	"tramxa/replication/fsm"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/provincetest"
	"tramxa/replication/province/staff"
)

// The books open during 2025. In June 2026, one commune merges with another that has no book.
func TestLabelsSayWhatFiguresCover(t *testing.T) {
	o := newFixture(t, provincetest.New(t, synthetic.ProvinceOptions{Communes: 3, Persons: 150, Months: 16, Signed: -1}))
	must(0, o.Hub.AddUnits(t.Context(), []fsm.UnitRow{
		{Code: "99004", Kind: "xa", Name: "Không Sổ", Province: "99"}, {Code: "99005", Kind: "xa", Name: "Vắng Mặt", Province: "99"}}))
	if strings.Contains(o.get(t, "/thong-ke?ky=2025")+o.get(t, "/hoi?when=2025"), "Theo địa giới hiện nay") {
		t.Error("a page speaks of borders that have not changed")
	}
	must(borders.Apply(t.Context(), o.Hub, staff.AtConsole, borders.Request{Kind: borders.Merge, Day: o.Last.First().String(), From: []string{"99001", "99004"}, To: "99001 Xã Hợp Nhất"}))

	o.get(t, "/thong-ke/bang?ky=2026&chi-so=births", "01/2025 – 07/2025, chỉ cùng sổ, cùng tháng")
	o.get(t, "/thong-ke?ky=2026&noi=99001", "Xã Hợp Nhất: phần sáp nhập vào chưa có sổ", "Cùng kỳ năm trước, chỉ cùng sổ", ">Mọi xã<")
	if page := o.get(t, "/thong-ke?ky=2025", "0/4 xã", "Theo địa giới hiện nay", "Điểm này chỉ tính"); strings.Contains(page, "12 tháng liền trước") {
		t.Error("a trend claims twelve months")
	}
	o.get(t, "/hoi?when=2025", "3/5 xã", "Theo địa giới ngày 31/12/2025")
	o.get(t, "/chat-luong/chuong-trinh", "thiếu một phần")
	o.get(t, "/du-bao", "bắt đầu từ cuối tháng 12/2025", "/2025 đến 12/2025")
	o.get(t, "/ban-do", ">Xã Vắng Mặt</a>")
}
