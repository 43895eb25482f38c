package guide

import "maps"

// Hub is the guide of a province's server.
var Hub = &Book{
	parts: []link{
		{Prefix + "tinh", "Mục lục"},
		{Prefix + "tinh/bao-cao", "Báo cáo"},
		{Prefix + "tinh/bao-cao-giay", "Báo cáo giấy"},
		{Prefix + "tinh/dot-ra-soat", "Đợt rà soát"},
		{Prefix + "tinh/thong-ke", "Thống kê"},
		{Prefix + "tinh/hoi-so-lieu", "Hỏi số liệu"},
		{Prefix + "tinh/chia-se", "Chia sẻ"},
		{Prefix + "tinh/di-den", "Đi, đến, ghi trùng"},
		{Prefix + "tinh/chat-luong", "Chất lượng sổ"},
		{Prefix + "tinh/tram", "Trạm"},
		{Prefix + "tinh/tai-khoan", "Tài khoản"},
		{Prefix + "tinh/cai-dat", "Cài đặt"},
		{Prefix + "tinh/van-hanh", "Vận hành"},
		{Prefix + "tinh/khoi-phuc", "Sao lưu, khôi phục"},
		{Prefix + index, "Hướng dẫn cho xã"},
	},
	topics: withOfficeTopics(map[string]topic{
		"/han-nop":   {"tinh/bao-cao", "Bảng theo dõi"},
		"/lien-he":   {"tinh/bao-cao", "Bảng theo dõi"},
		"/nhac":      {"tinh/bao-cao", "Bảng theo dõi"},
		"/da-ky":     {"tinh/bao-cao", "Bảng theo dõi"},
		"/dia-gioi":  {"tinh/bao-cao", "Địa giới"},
		"/ke-hoach":  {"tinh/bao-cao", "Kế hoạch năm"},
		"/goc-ky-so": {"tinh/bao-cao", "Chứng thư gốc để kiểm chữ ký số"},

		"/bao-cao-giay": {"tinh/bao-cao-giay", ""},

		"/dot": {"tinh/dot-ra-soat", ""},

		"/hoi":           {"tinh/hoi-so-lieu", ""},
		"/hoi/xem-truoc": {"tinh/hoi-so-lieu", "Công bố một bảng cho cơ quan khác"},
		"/hoi/cong-bo":   {"tinh/hoi-so-lieu", "Công bố một bảng cho cơ quan khác"},

		"/co-quan":            {"tinh/chia-se", "Cấp mã cho một cơ quan"},
		"/co-quan/du-lieu-mo": {"tinh/chia-se", "Dữ liệu mở"},
		"/co-quan/dhis2":      {"tinh/chia-se", "DHIS2"},

		"/di-den":                  {"tinh/di-den", "Ở tỉnh"},
		"/chuyen-ho":               {"tinh/di-den", "Ở tỉnh"},
		"/chat-luong":              {"tinh/chat-luong", ""},
		"/chat-luong/chon-mau":     {"tinh/chat-luong", "Chọn mẫu phúc tra"},
		"/chat-luong/chuong-trinh": {"tinh/chat-luong", "Báo cáo năm của chương trình"},

		"/tram":            {"tinh/tram", "Hôm nay gọi trạm nào"},
		"/bang-tram":       {"tinh/tram", "Hôm nay gọi trạm nào"},
		"/tram/*":          {"tinh/tram", ""},
		"/tram/*/yeu-cau":  {"tinh/tu-xa", "Yêu cầu trạm làm một việc"},
		"/tram/*/khoa":     {"tinh/tram", "Thay khóa của trạm"},
		"/tram/moi":        {"tinh/tram", "Mời một trạm"},
		"/tram/trien-khai": {"tinh/tram", "Mời cả tỉnh"},
		"/tram/thiet-lap":  {"tinh/tu-xa", "Thiết lập cho các trạm"},
		"/tram/khu-vuc":    {"tinh/may-chu-khu-vuc", ""},
		"/mang-den":        {"tinh/van-hanh", "Trạm không có mạng, hộ chuyển bằng giấy"},
		"/phat-hanh":       {"tinh/van-hanh", "Phát hành bản mới cho các trạm"},

		"/bat-dau":            {"tinh/cai-dat", ""},
		"/thiet-lap":          {"tinh/cai-dat", ""},
		"/trang-thai":         {"tinh/van-hanh", "Trông coi, thêm, thay, bỏ máy chủ"},
		"/trang-thai/dia-chi": {"tinh/mang", "Báo địa chỉ cho các trạm"},
		"/hoan-tat":           {"tinh/van-hanh", "Cập nhật và hoàn tất"},
		"/sau-khoi-phuc":      {"tinh/khoi-phuc", "Sau khi khôi phục: xác nhận lại quyền truy cập"},
	}),
}

// District is the guide of a district server.
var District = &Book{
	parts: append([]link{{Prefix + "khu-vuc", "Máy chủ khu vực"}}, officeParts...),
	topics: withOfficeTopics(map[string]topic{
		"/bat-dau":         {"khu-vuc", "Cài đặt"},
		"/khu-vuc":         {"khu-vuc", "Mỗi ngày"},
		"/tram":            {"khu-vuc", "Mỗi ngày"},
		"/ky-thuat":        {"khu-vuc", "Mỗi ngày"},
		"/dot":             {"khu-vuc", "Đợt rà soát"},
		"/sao-luu":         {"khu-vuc", "Bản sao lưu của các trạm"},
		"/mang-den":        {"khu-vuc", "Mất đường lên tỉnh lâu ngày"},
		"/khu-vuc/ket-noi": {"khu-vuc", "Khi có sự cố"},
	}),
}

// Nation is the guide of the national server.
var Nation = &Book{
	parts: append([]link{{Prefix + "trung-uong", "Cấp trung ương"}}, officeParts...),
	topics: withOfficeTopics(map[string]topic{
		"/bat-dau":       {"trung-uong", "Cài đặt"},
		"/trang-thai":    {"trung-uong", "Sự cố"},
		"/co-quan":       {"trung-uong", "Xem và công bố số liệu"},
		"/bao-cao-giay":  {"trung-uong", "Tỉnh báo cáo giấy"},
		"/tong-hop/ky":   {"trung-uong", "Ký báo cáo cả nước"},
		"/dot":           {"trung-uong", "Đợt rà soát"},
		"/vung":          {"trung-uong", "Các vùng"},
		"/di-cu":         {"trung-uong", "Một người tính một lần"},
		"/sau-khoi-phuc": {"trung-uong", "Máy dự phòng và sao lưu"},
	}),
}

// officeParts are the province's chapters that also apply to a district and the nation.
var officeParts = []link{
	{Prefix + "tinh/bao-cao", "Báo cáo"},
	{Prefix + "tinh/thong-ke", "Thống kê"},
	{Prefix + "tinh/tai-khoan", "Tài khoản"},
}

// withOfficeTopics adds the topics of the pages that the hub, a district and the nation share.
func withOfficeTopics(topics map[string]topic) map[string]topic {
	maps.Copy(topics, map[string]topic{
		"/":         {"tinh/bao-cao", "Bảng theo dõi"},
		"/tong-hop": {"tinh/bao-cao", "Tổng hợp"},

		"/thong-ke":            {"tinh/thong-ke", ""},
		"/pham-vi":             {"tinh/thong-ke", ""},
		"/thong-ke/xep-hang":   {"tinh/thong-ke", "So sánh các xã"},
		"/thong-ke/chuyen-sau": {"tinh/thong-ke", "Chỉ số chuyên sâu"},
		"/thong-ke/cach-tinh":  {"cach-tinh", ""},
		"/ban-do":              {"tinh/thong-ke", "Bản đồ"},
		"/du-bao":              {"tinh/thong-ke", "Dự báo"},
		"/nien-giam":           {"tinh/thong-ke", "Niên giám"},

		"/dang-nhap":  {"tinh/tai-khoan", "Quên, mất, nghỉ việc"},
		"/tai-khoan":  {"tinh/tai-khoan", "Mã điện thoại"},
		"/nguoi-dung": {"tinh/tai-khoan", ""},
		"/nhat-ky":    {"tinh/tai-khoan", "Nhật ký"},
	})
	return topics
}
