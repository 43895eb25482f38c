package guide

import (
	"net/url"
	"path"
)

// A topic is a page of the guide and a heading on it. An empty heading means the top of the page.
type topic struct{ page, heading string }

// topics maps the URL paths of the station's pages to the sections of the guide that explain them.
var topics = map[string]topic{
	"/nhap":           {"ngay-dau", "Nhập sổ có sẵn"},
	"/mo-so":          {"ngay-dau", "Xem ngày mở sổ và ghi các số đã báo cáo"},
	"/so-lieu-truoc":  {"ngay-dau", "Xem ngày mở sổ và ghi các số đã báo cáo"},
	"/cong-tac-vien":  {"ngay-dau", "Ghi cộng tác viên"},
	"/nguoi-trung":    {"ngay-dau", "Xem người ghi trùng"},
	"/quan-he":        {"ngay-dau", "Xác nhận mẹ, vợ chồng"},
	"/tam-tru":        {"ngay-dau", "Phân loại người tạm trú"},
	"/ghi-de":         {"su-co", "Một người bị ghi đè khi nhập tệp"},
	"/in-so":          {"ngay-dau", "In sổ A0 cho cộng tác viên"},
	"/tim":            {"hang-ngay", "Tìm một hộ, một người"},
	"/ho":             {"hang-ngay", ""},
	"/nguoi":          {"hang-ngay", ""},
	"/ghi":            {"hang-ngay", "Ghi sinh, chết, chuyển đến, chuyển đi"},
	"/them-nguoi":     {"hang-ngay", "Thêm người"},
	"/nguoi-tro-lai":  {"hang-ngay", "Thêm người"},
	"/thiet-lap":      {"tra-cuu", "Trang nào ở đâu"},
	"/kiem-tra-so":    {"tra-cuu", "Trang nào ở đâu"},
	"/thai-qua-han":   {"hang-ngay", "Ghi KHHGĐ, thai sản, khám"},
	"/bien-dong":      {"hang-ngay", "Sửa hoặc hủy một việc ghi sai"},
	"/vua-ghi":        {"su-co", "Mất điện khi đang làm"},
	"/da-luu":         {"hang-ngay", "Sửa hoặc hủy một việc ghi sai"},
	"/dinh-chinh":     {"hang-ngay", "Sửa hoặc hủy một việc ghi sai"},
	"/huy":            {"hang-ngay", "Sửa hoặc hủy một việc ghi sai"},
	"/giay-chuyen-di": {"hang-ngay", "Cấp giấy cho hộ chuyển khỏi xã"},
	"/nhan-ho":        {"hang-ngay", "Nhận hộ có giấy chuyển đi"},
	"/giay-to":        {"hang-ngay", "Ghi từ giấy chứng sinh, giấy báo tử điện tử"},
	"/phieu-thu-tin":  {"hang-thang", "Gõ phiếu thu tin"},
	"/thang":          {"hang-thang", "Kiểm tra số liệu"},
	"/theo-thon":      {"hang-thang", "Tổng hợp theo thôn"},
	"/thang/khoa":     {"hang-thang", "Chốt và ký báo cáo tháng"},
	"/thang/cong-van": {"hang-thang", "In báo cáo và công văn"},
	"/nguoi-ky":       {"hang-thang", "In báo cáo và công văn"},
	"/trang-thai":     {"hang-thang", "Gửi tỉnh"},
	"/so-lieu":        {"cuoi-nam", "Ghi số liệu của xã"},
	"/chat-luong":     {"cuoi-nam", "Phúc tra theo mẫu của tỉnh"},
	"/ra-soat":        {"cuoi-nam", "Rà soát sổ hằng năm"},
	"/chi-tieu":       {"cuoi-nam", "Ghi chỉ tiêu năm mới"},
	"/thong-ke":       {"cuoi-nam", "In niên giám, xem thống kê"},
	"/ban-do":         {"cuoi-nam", "In niên giám, xem thống kê"},
	"/du-bao":         {"cuoi-nam", "In niên giám, xem thống kê"},
	"/nien-giam":      {"cuoi-nam", "In niên giám, xem thống kê"},
	"/hoi":            {"hoi-so-lieu", ""},
	"/hoi/danh-sach":  {"hoi-so-lieu", "Xem và tải danh sách"},
	"/hoi/da-luu":     {"hoi-so-lieu", "Lưu câu hỏi để dùng lại"},
	"/thon":           {"viec-khac", "Đổi tên, sáp nhập, chia tách thôn"},
	"/xa-cu":          {"viec-khac", "Ghi xã cũ của địa bàn"},
	"/diem-tram":      {"viec-khac", "Lập điểm trạm"},
	"/dien-thoai":     {"viec-khac", "Mời cộng tác viên dùng điện thoại"},
	"/nhap/co-quan":   {"viec-khac", "Lập danh sách cho cơ quan khác"},
	"/so-danh-sach":   {"viec-khac", "Đối chiếu biến động với công an, tư pháp, biên phòng"},
	"/mau-moi":        {"viec-khac", "Áp dụng mẫu biểu mới"},
	"/ho-so-du-lieu":  {"viec-khac", "Trả lời người hỏi về dữ liệu của mình"},
	"/tai-khoan":      {"viec-khac", "Đổi mật khẩu"},

	"/trang-thai/dia-chi": {"viec-khac", "Mở trạm từ máy khác"},
	"/trang-thai/ket-noi": {"su-co", "Không gửi được lên tỉnh"},

	"/mang-di":  {"su-co", "Mất mạng lâu ngày"},
	"/ngay-gio": {"su-co", "Ngày giờ của máy sai"},
	"/tep-hong": {"su-co", "Phiếu hoặc tệp bị hỏng"},
	"/ghi-lai":  {"su-co", "Máy tính của trạm hỏng"},

	"/tinh-hai-lan":        {"su-co", "Một việc bị tính hai lần"},
	"/thang/phat-hanh-lai": {"su-co", "Báo cáo đã ký bị sai"},
}

// URL returns the address of the section that explains the station's page at urlPath,
// or the nearest page above it. The default is the guide's first page.
func URL(urlPath string) string {
	for p := path.Join("/", urlPath); p != "/"; p = path.Dir(p) {
		if t, ok := topics[p]; ok {
			return (&url.URL{Path: Prefix + index + "/" + t.page, Fragment: anchor(t.heading)}).String()
		}
	}
	return Prefix + index
}
