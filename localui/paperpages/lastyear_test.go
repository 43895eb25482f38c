//go:build e2e

package paperpages_test

import (
	"strings"
	"testing"

	"tramxa/replication/province/paperentry"
	"tramxa/replication/province/provincetest"
)

func TestEnterLastYear(t *testing.T) {
	c := newClerk(t, provincetest.Empty(t, 2, january))
	c.get("/bao-cao-giay?ky=2025", "Năm 2025", "Nhập số tổng", "Còn 2 xã")
	c.confirm("xa=99001&ky=2025&so.2=21000&so.4=280", "Đã lưu báo cáo của Xã Thử 1")
	c.wantTotal("2025", "end", 21000)

	c.get("/bao-cao-giay?ky=2025-Q1", "cộng số của các đơn vị cũ")
	c.post(formPath, "xa=00000&ky=2025-Q1&so.2=40000&so.4=130&so.32=2", 200, "Đã lưu báo cáo của Toàn tỉnh", "Đã nhập 0 xã")
	c.post(formPath, "xa=00000&ky=2027-01&so.1=1", 404, "chỉ nhập cho các năm đã qua")
	c.post(formPath, "xa=99001&ky=2021&so.1=1", 404, "Không có biểu")
	c.get("/bao-cao-giay?ky=2027-01")
	if strings.Contains(c.page, "xa=00000") {
		t.Error("got a link to the own total of the current year, want none")
	}

	const rows = "STT,Tên chỉ tiêu,Số lượng\n2,Tổng số nhân khẩu thực tế thường trú (dân số) tính đến cuối quý,19000\n4,Tổng số trẻ sinh ra trong quý,120\n"
	files := []paperentry.File{
		{Name: "a.csv", Data: []byte("Biểu 02-DSX\nXã Thử 2\n6 tháng đầu năm 2025\n" + rows)},
		{Name: "b.csv", Data: []byte("Biểu 02-DSX\nXã Thử 2\nQuý 4 năm 2025\n" + rows)},
	}
	c.upload(files, "đang nhập bù")
	c.save("nhap-bu=1", "Đã lưu: 2")
	c.wantTotal("2025-Q4", "births", 120)
	c.get("/bao-cao-giay/doi-chieu?xa=99002&ky=2025-01..2025-06", "19.000", "120")
	c.upload(files, "Đã có, không đổi: 2")
}

func TestSumPageShowsLastYear(t *testing.T) {
	c := newClerk(t, provincetest.Empty(t, 2, january))
	const page, births = "/tong-hop?ky=2026-Q1", "150 báo cáo giấy 150 "
	c.post(formPath, "xa=99001&ky=2026-Q1&so.2=21000&so.4=70", 200)
	c.post(formPath, "xa=99002&ky=2026-Q1&so.2=19500&so.4=80", 200)
	c.get(page)
	if strings.Contains(c.page, "Cùng kỳ năm trước") {
		t.Error("got a column for a year without figures, want none")
	}

	c.confirm("xa=99001&ky=2025-Q1&so.2=20800&so.4=66")
	c.get(page, "Cùng kỳ năm trước", births+"66 chưa đủ")

	c.post(formPath, "xa=00000&ky=2025-Q1&so.2=40000&so.4=130", 200)
	c.get(page, "số tổng đã nhập", births+"130")
	c.get(page+"&ban=ky", births+"130")
	c.get(page+"&xa=99001", "70 báo cáo giấy 70 66")
	c.wantTotal("2025-Q1", "births", 66)
	c.wantTotal("2026-Q1", "births", 150)

	c.confirm("xa=99002&ky=2025-Q1&so.2=19300&so.4=68")
	c.get(page, births+"134")
}
