package guide

import (
	"net/url"
	"path"
	"regexp"
)

// A topic is a page of the guide and a heading on it. An empty heading means the top of the page.
type topic struct{ page, heading string }

// topics maps the URL paths of the station's pages to the sections of the guide that explain them.
var topics = map[string]topic{
	"/nhap":           {"vien-chuc/ngay-dau", "Nhập sổ có sẵn"},
	"/mo-so":          {"vien-chuc/ngay-dau", "Xem ngày mở sổ và ghi các số đã báo cáo"},
	"/so-lieu-truoc":  {"vien-chuc/ngay-dau", "Xem ngày mở sổ và ghi các số đã báo cáo"},
	"/cong-tac-vien":  {"vien-chuc/ngay-dau", "Ghi cộng tác viên"},
	"/nguoi-trung":    {"vien-chuc/ngay-dau", "Xem người ghi trùng"},
	"/quan-he":        {"vien-chuc/ngay-dau", "Xác nhận mẹ, vợ chồng"},
	"/tam-tru":        {"vien-chuc/ngay-dau", "Phân loại người tạm trú"},
	"/ghi-de":         {"vien-chuc/su-co", "Một người bị ghi đè khi nhập tệp"},
	"/in-so":          {"vien-chuc/ngay-dau", "In sổ A0 cho cộng tác viên"},
	"/dot":            {"vien-chuc/dot-ra-soat", ""},
	"/tim":            {"vien-chuc/hang-ngay", "Tìm một hộ, một người"},
	"/ho":             {"vien-chuc/hang-ngay", ""},
	"/nguoi":          {"vien-chuc/hang-ngay", ""},
	"/ghi":            {"vien-chuc/hang-ngay", "Ghi sinh, chết, chuyển đến, chuyển đi"},
	"/them-nguoi":     {"vien-chuc/hang-ngay", "Thêm người"},
	"/nguoi-tro-lai":  {"vien-chuc/hang-ngay", "Thêm người"},
	"/thiet-lap":      {"vien-chuc/tra-cuu", "Trang nào ở đâu"},
	"/kiem-tra-so":    {"vien-chuc/tra-cuu", "Trang nào ở đâu"},
	"/thai-qua-han":   {"vien-chuc/hang-ngay", "Ghi KHHGĐ, thai sản, khám"},
	"/bien-dong":      {"vien-chuc/hang-ngay", "Sửa hoặc hủy một việc ghi sai"},
	"/vua-ghi":        {"vien-chuc/su-co", "Mất điện khi đang làm"},
	"/da-luu":         {"vien-chuc/hang-ngay", "Sửa hoặc hủy một việc ghi sai"},
	"/dinh-chinh":     {"vien-chuc/hang-ngay", "Sửa hoặc hủy một việc ghi sai"},
	"/huy":            {"vien-chuc/hang-ngay", "Sửa hoặc hủy một việc ghi sai"},
	"/giay-chuyen-di": {"vien-chuc/hang-ngay", "Cấp giấy cho hộ chuyển khỏi xã"},
	"/nhan-ho":        {"vien-chuc/hang-ngay", "Nhận hộ có giấy chuyển đi"},
	"/giay-to":        {"vien-chuc/hang-ngay", "Ghi từ giấy chứng sinh, giấy báo tử điện tử"},
	"/phieu-thu-tin":  {"vien-chuc/hang-thang", "Gõ phiếu thu tin"},
	"/thang":          {"vien-chuc/hang-thang", "Kiểm tra số liệu"},
	"/theo-thon":      {"vien-chuc/hang-thang", "Tổng hợp theo thôn"},
	"/thu-lao":        {"vien-chuc/hang-thang", "Lập bảng thù lao cộng tác viên"},
	"/thang/khoa":     {"vien-chuc/hang-thang", "Chốt và ký báo cáo tháng"},
	"/thang/cong-van": {"vien-chuc/hang-thang", "In báo cáo và công văn"},
	"/khhgd":          {"vien-chuc/hang-thang", "Địa bàn chưa có danh sách KHHGĐ"},
	"/nguoi-ky":       {"vien-chuc/hang-thang", "In báo cáo và công văn"},
	"/trang-thai":     {"vien-chuc/hang-thang", "Gửi tỉnh"},
	"/so-lieu":        {"vien-chuc/cuoi-nam", "Ghi số liệu của xã"},
	"/chat-luong":     {"vien-chuc/cuoi-nam", "Phúc tra theo mẫu của tỉnh"},
	"/ra-soat":        {"vien-chuc/cuoi-nam", "Rà soát sổ hằng năm"},
	"/chi-tieu":       {"vien-chuc/cuoi-nam", "Ghi chỉ tiêu năm mới"},
	"/thong-ke":       {"vien-chuc/cuoi-nam", "In niên giám, xem thống kê"},
	"/ban-do":         {"vien-chuc/cuoi-nam", "In niên giám, xem thống kê"},
	"/du-bao":         {"vien-chuc/cuoi-nam", "In niên giám, xem thống kê"},
	"/nien-giam":      {"vien-chuc/cuoi-nam", "In niên giám, xem thống kê"},
	"/hoi":            {"vien-chuc/hoi-so-lieu", ""},
	"/hoi/danh-sach":  {"vien-chuc/hoi-so-lieu", "Xem và tải danh sách"},
	"/hoi/da-luu":     {"vien-chuc/hoi-so-lieu", "Lưu câu hỏi để dùng lại"},
	"/thon":           {"vien-chuc/viec-khac", "Đổi tên, sáp nhập, chia tách thôn"},
	"/xa-cu":          {"vien-chuc/viec-khac", "Ghi xã cũ của địa bàn"},
	"/diem-tram":      {"vien-chuc/viec-khac", "Lập điểm trạm"},
	"/dien-thoai":     {"vien-chuc/viec-khac", "Mời cộng tác viên dùng điện thoại"},
	"/nhap/co-quan":   {"vien-chuc/viec-khac", "Lập danh sách cho cơ quan khác"},
	"/so-danh-sach":   {"vien-chuc/viec-khac", "Đối chiếu biến động với công an, tư pháp, biên phòng"},
	"/mau-moi":        {"vien-chuc/viec-khac", "Áp dụng mẫu biểu mới"},
	"/ho-so-du-lieu":  {"vien-chuc/viec-khac", "Trả lời người hỏi về dữ liệu của mình"},
	"/ban-giao":       {"vien-chuc/viec-khac", "Bàn giao trạm"},
	"/tai-khoan":      {"vien-chuc/viec-khac", "Đổi mật khẩu"},

	"/trang-thai/dia-chi":    {"vien-chuc/viec-khac", "Mở trạm từ máy khác"},
	"/trang-thai/so-thieu":   {"vien-chuc/su-co", "Sổ thiếu việc đã lưu"},
	"/trang-thai/lay-lai-so": {"vien-chuc/su-co", "Máy cũ sửa xong"},
	"/trang-thai/ket-noi":    {"vien-chuc/su-co", "Không gửi được lên tỉnh"},

	"/khoa-may": {"ky-thuat/khoa-so", ""},
	"/mang-di":  {"vien-chuc/su-co", "Mất mạng lâu ngày"},
	"/ngay-gio": {"vien-chuc/su-co", "Ngày giờ của máy sai"},
	"/tep-hong": {"vien-chuc/su-co", "Phiếu hoặc tệp bị hỏng"},
	"/ghi-lai":  {"vien-chuc/su-co", "Máy tính của trạm hỏng"},

	"/tinh-hai-lan":        {"vien-chuc/su-co", "Một việc bị tính hai lần"},
	"/thang/phat-hanh-lai": {"vien-chuc/su-co", "Báo cáo đã ký bị sai"},
}

// URL returns the address of the section that explains the page at urlPath,
// or the nearest page above it. The default is the guide's first page.
func (b *Book) URL(urlPath string) string {
	for p := path.Join("/", urlPath); ; p = path.Dir(p) {
		t, ok := b.topics[p]
		if !ok {
			t, ok = b.topics[number.ReplaceAllString(p, "*")]
		}
		if ok {
			return (&url.URL{Path: Prefix + t.page, Fragment: anchor(t.heading)}).String()
		}
		if path.Dir(p) == "/" { // the home page's topic does not explain other pages
			return b.parts[0].Href
		}
	}
}

var number = regexp.MustCompile(`\b\d+\b`)
